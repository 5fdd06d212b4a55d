package runner

import (
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim/redis"
)

// A release of the built-in fair lock can write the key for the next waiter. The history records that as two facts: the
// releaser has removed its record, and the waiter's acquire has set a new one.

// queuedAcquire is the request with which a waiter has joined the queue.
type queuedAcquire struct {
	by      *client
	request requests.Request
}

// noteHandoff sees each command of a script. It reports whether that has written the lock key for another call.
func (s *storedRecord) noteHandoff(e redis.Executed) bool {
	r := s.recorder
	request := r.log.Arrived(e.Conn)
	if request.Call == nil || len(e.Args) < 3 {
		return false
	}
	switch command, key := strings.ToUpper(e.Args[0]), e.Args[1]; {
	case command == "ZADD" && key == r.lock+":queue":
		if r.queued == nil {
			r.queued = map[string]*queuedAcquire{}
		}
		r.queued[e.Args[len(e.Args)-1]] = &queuedAcquire{r.sender(e.Conn), request}
	case command == "SET" && key == r.lock:
		id, _, _ := strings.Cut(e.Args[2], " ")
		if waiter := r.queued[id]; waiter != nil && waiter.request.Call != request.Call {
			s.handedTo = waiter
			return true
		}
	}
	return false
}

// recordHandoff records the effects of the script that noteHandoff has reported.
func (s *storedRecord) recordHandoff(command string, releaser *client) {
	r, waiter := s.recorder, s.handedTo
	s.handedTo = nil
	what := unchanged
	if s.record != nil && s.overdue() {
		s.changed(history.CommandExpire, nil, "", nil)
	} else if s.record != nil {
		s.changed(command, releaser, "", nil)
		what = changeOf(r.caused, releaser.identity)
	}
	r.served(releaser, what, "")

	r.executing = waiter.request
	r.executing.Left = r.world.Now() // the time in the queue is no delay of the request
	s.refresh(command, waiter.by)
	r.served(waiter.by, gained, r.holder())
}
