package timeline

import (
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// Success describes an acquire that succeeded, for the questions that Owners answers about it.
func (tl *Timeline) Success(o *Operation) ownership.Acquire { return success{tl, o} }

// success is an ownership.Acquire.
type success struct {
	tl *Timeline
	*Operation
}

func (s success) Span() (machine string, call, ret int) {
	return s.tl.Clients[s.Client].Node, s.Call, s.Ret
}

func (s success) Answered() bool {
	traffic := s.tl.Events[s.Ret].Traffic
	return traffic == nil || !traffic.Unanswered
}

func (s success) ByOtherThread(i int) bool {
	id := s.tl.OperationOf(&s.tl.Events[i], i)
	return id != none && s.tl.Operations[id].Client != s.Client
}

func (s success) MayRelease(i int) bool {
	id := s.tl.OperationOf(&s.tl.Events[i], i)
	return id == none || s.tl.Operations[id].F() == history.Release
}

func (s success) FailedSince(from int) bool {
	tl := s.tl
	for i := from; i < s.Call; i++ {
		if id := tl.OperationAt(i); id != none && tl.Events[i].Node == tl.Clients[s.Client].Node {
			if o := &tl.Operations[id]; o.Ret == i && o.Lock != none && o.Outcome() != history.OK {
				return true
			}
		}
	}
	return false
}

func (s success) EndedEarly(from, to time.Duration) bool { return s.tl.Jumped(s.Client, from, to) > 0 }
