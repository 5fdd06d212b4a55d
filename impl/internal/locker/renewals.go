package locker

import (
	"container/list"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

// Renewals is the one job that renews all grants of a Backend. T is what the Backend keeps for each.
type Renewals[T any] struct {
	runtime *Runtime
	renew   func(holds []T) (pause time.Duration)

	mutex   sync.Mutex // never held across a wait
	holds   list.List
	timer   clockwork.Timer
	due     time.Time // of the next call; zero if none is planned
	running bool
}

// NewRenewals returns a job that calls renew with the live holds, oldest first, and again after the pause that renew
// returns. The calls do not overlap, and there are none without a hold.
func NewRenewals[T any](r *Runtime, renew func(holds []T) (pause time.Duration)) *Renewals[T] {
	return &Renewals[T]{runtime: r, renew: renew}
}

// Add includes hold until the context of its grant ends. The job runs within due, or as soon as it is free after that.
func (s *Renewals[T]) Add(g *Grant, hold T, due time.Duration) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.live.Err() != nil {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	element := s.holds.PushBack(hold)
	g.onStop = func() { s.remove(element) }
	s.planLocked(due)
}

// Holds returns the live holds, oldest first.
func (s *Renewals[T]) Holds() []T {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	holds := make([]T, 0, s.holds.Len())
	for element := s.holds.Front(); element != nil; element = element.Next() {
		holds = append(holds, element.Value.(T))
	}
	return holds
}

func (s *Renewals[T]) remove(element *list.Element) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.holds.Remove(element); s.holds.Len() == 0 {
		s.due = time.Time{}
		s.timer.Stop()
	}
}

// planLocked makes sure that the job runs within pause.
func (s *Renewals[T]) planLocked(pause time.Duration) {
	now := s.runtime.Clock.Now()
	if due := now.Add(pause); s.due.IsZero() || due.Before(s.due) {
		s.due = due
	}
	if pause = max(s.due.Sub(now), time.Microsecond); s.timer == nil {
		s.timer = s.runtime.Clock.AfterFunc(pause, s.run)
	} else {
		s.timer.Reset(pause)
	}
}

func (s *Renewals[T]) run() {
	if !s.start() {
		return
	}
	var pause time.Duration
	if holds := s.Holds(); len(holds) > 0 {
		pause = s.renew(holds)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.running = false; s.holds.Len() > 0 {
		s.planLocked(pause)
	}
}

// start reports whether the job is to run now. If it is already running, that run plans the next one.
func (s *Renewals[T]) start() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.running || s.runtime.Context.Err() != nil {
		return false
	}
	s.running, s.due = true, time.Time{}
	return true
}
