package backend

import (
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// session is one session of the connection. All its holds share its deadline.
type session struct {
	backend *Backend
	id      int64 // 0 between two sessions
	// dialed is a time before the session's first handshake, or zero. It is needed only on a connection of the
	// catalogue's caller, where the Backend sees no handshake.
	dialed time.Time

	mutex    sync.Mutex // never held across a wait
	evidence recipe.Evidence
	latest   time.Time // when the latest request of the evidence was sent
	until    time.Time // the latest deadline that the evidence has proved
}

// session returns the connection's current session. If that has changed, it ends the holds of the previous one.
func (b *Backend) session() *session {
	b.mutex.Lock()
	id := b.Client.SessionID()
	if b.closed.Load() {
		id = 0
	}
	changed := id != b.current.id
	if changed {
		next := &session{backend: b, id: id}
		switch {
		case b.transport != nil:
		case id == 0:
			next.dialed = b.runtime.Clock.Now() // the library dials again after an expiry
		case b.current.id == 0:
			next.dialed = b.current.dialed
		}
		b.current = next
	}
	s := b.current
	b.mutex.Unlock()
	if changed {
		for _, h := range b.renewals.Holds() {
			h.checkSession()
		}
	}
	return s
}

// followSession notices the end of a session without waiting for the next request.
func (b *Backend) followSession() {
	for !b.closed.Load() {
		// ranked: an event after the end of the Runtime has no effect
		select {
		case <-b.runtime.Context.Done():
			return
		case _, open := <-b.Events:
			b.closed.Store(!open)
			b.session()
		}
	}
}

// syncWhileIdle keeps the evidence fresh, so that the write that creates a node proves a deadline at once. Renewals do
// that while there are holds.
func (b *Backend) syncWhileIdle() {
	for impl.Sleep(b.runtime.Context, b.runtime.Clock, b.Timing.SyncPeriod()) == nil && !b.closed.Load() {
		if len(b.renewals.Holds()) == 0 {
			b.client.sync()
		}
	}
}

// synced records a sync of this session whose reply has just arrived.
func (s *session) synced(sent time.Time) {
	b := s.backend
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.admitLocked(sent) {
		b.Timing.AddSync(&s.evidence, recipe.Write{Sent: sent, Replied: b.runtime.Clock.Now()})
	}
}

// committed records a write of this session whose reply has just arrived. It was sent on the given connection or a
// later one; nil stands for an unknown connection.
func (s *session) committed(sent time.Time, on *conn) {
	b := s.backend
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !s.admitLocked(sent) {
		return
	}
	handshake := s.dialed
	if on != nil {
		handshake = on.opened
	}
	if !handshake.IsZero() && !b.suspendedSince(handshake) {
		s.evidence.AddHandshake(handshake)
	}
	b.Timing.AddWrite(&s.evidence, recipe.Write{Sent: sent, Replied: b.runtime.Clock.Now()})
	if deadline := b.deadline(&s.evidence); deadline.After(s.until) {
		s.until = deadline
	}
}

// admitLocked drops evidence that was timed by a clock that has since stood still. It reports whether a request may be
// added.
func (s *session) admitLocked(sent time.Time) bool {
	b := s.backend
	if !s.latest.IsZero() && b.suspendedSince(s.latest) {
		s.evidence, s.until = recipe.Evidence{}, time.Time{}
	}
	s.latest = sent
	return !b.suspendedSince(sent)
}

func (b *Backend) suspendedSince(t time.Time) bool {
	return b.runtime.Since(t) > b.runtime.Clock.Since(t)
}

// deadline is the time until which the session cannot expire.
func (s *session) deadline() time.Time {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.until
}

// timeLeft is the time until the deadline, and zero if that has passed.
func (s *session) timeLeft() time.Duration { return max(s.backend.runtime.Until(s.deadline()), 0) }

// canHold reports whether a new hold would last until its renewals move the deadline.
func (s *session) canHold() bool {
	b := s.backend
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return b.runtime.Until(s.until) >= b.reserve() && b.renewable(&s.evidence)
}

// untilReported is how long a write must wait before it can prove more about the session.
func (s *session) untilReported() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.backend.Timing.UntilReported(&s.evidence, s.backend.runtime.Clock.Now())
}

// untilRenewal is the time until one period after the latest write. It is negative if that has passed.
func (s *session) untilRenewal() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.backend.runtime.Until(s.evidence.Last.Sent.Add(s.backend.Timing.Period()))
}

// latency is how long the latest write has taken.
func (s *session) latency() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.evidence.Last.Replied.Sub(s.evidence.Last.Sent)
}

// loss returns why a node of this session is gone, or nil if the result of a request for it does not show that.
func (s *session) loss(result error) error {
	switch {
	case result == zk.ErrSessionExpired, result == zk.ErrNoNode && s != s.backend.session():
		return zk.ErrSessionExpired
	case result == zk.ErrNoNode:
		return errNodeDeleted
	}
	return nil
}
