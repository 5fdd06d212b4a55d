package backend

import (
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// session is one session of the connection. All its holds share its deadline.
type session struct {
	backend *Backend
	id      int64 // 0 between two sessions

	mutex    sync.Mutex // never held across a wait
	evidence recipe.Evidence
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
		b.current = &session{backend: b, id: id}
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

// checkStall records a stall if a request or a timer has taken much longer than expected.
func (b *Backend) checkStall(began time.Time, expected time.Duration) {
	if elapsed := b.runtime.Since(began); elapsed > expected+b.tolerance() {
		s, now := b.session(), b.runtime.Clock.Now()
		s.mutex.Lock()
		defer s.mutex.Unlock()
		b.Timing.AddStall(&s.evidence, now.Add(-elapsed), now)
	}
}

// committed records a write of this session whose reply has just arrived.
func (s *session) committed(sent time.Time) {
	b := s.backend
	s.mutex.Lock()
	defer s.mutex.Unlock()
	now := b.runtime.Clock.Now()
	if last := s.evidence.Last.Sent; !last.IsZero() && b.suspendedSince(last) {
		// The evidence is timed by a clock that has stood still, and no ping was sent meanwhile.
		s.evidence, s.until = recipe.Evidence{}, time.Time{}
		b.Timing.AddStall(&s.evidence, now.Add(-b.runtime.Since(last)), now)
	}
	if b.suspendedSince(sent) {
		return
	}
	b.Timing.AddWrite(&s.evidence, recipe.Write{Sent: sent, Replied: now})
	if deadline := b.deadline(&s.evidence); deadline.After(s.until) {
		s.until = deadline
	}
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

// untilUnstalled is how long a write must wait before it can prove the session again.
func (s *session) untilUnstalled() time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.backend.Timing.UntilUnstalled(&s.evidence, s.backend.runtime.Clock.Now())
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
