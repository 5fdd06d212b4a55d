package observer

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/sim"
)

// go-zookeeper writes from a goroutine of its own. If several callers wait in the same method, any of them may have
// sent a request. Its calls cannot be cancelled, so the sender is the one that moves on when the reply arrives.

// sender is a goroutine that waits inside a client library.
type sender struct {
	stack []evidence.Frame
	call  int64
}

func (s sender) is(other sender) bool {
	return s.call == other.call && slices.Equal(s.stack, other.stack)
}

func (e *entry) sentBy(s sender) { e.Stack, e.Call, e.Ambiguous = s.stack, s.call, false }

// findSenders settles the requests of a connection whose sender has moved on since the last look. It must be called
// before each reply is delivered.
func (o *Observer) findSenders(c *conn, goroutines func() []sim.Origin) {
	answered := slices.DeleteFunc(slices.Clone(c.unattributed), func(e *entry) bool { return e.Arrived == 0 })
	c.unattributed = slices.DeleteFunc(c.unattributed, func(e *entry) bool { return e.Arrived != 0 || c.failed })
	if len(answered) != 1 || c.failed { // several replies in one message, or an error, wake several callers
		return
	}
	e := answered[0]
	waiting := o.waitingIn(o.servers[c.server], goroutines(), e.Args)
	moved := slices.DeleteFunc(e.senders, func(s sender) bool { return slices.ContainsFunc(waiting, s.is) })
	if len(moved) != 1 {
		return
	}
	e.sentBy(moved[0])
	c.unattributed = slices.DeleteFunc(c.unattributed, func(later *entry) bool {
		if later.senders = slices.DeleteFunc(later.senders, moved[0].is); len(later.senders) == 1 {
			later.sentBy(later.senders[0])
		}
		return len(later.senders) <= 1
	})
}

// waitingIn lists the goroutines that wait in a function which can have sent a request.
func (o *Observer) waitingIn(s server, goroutines []sim.Origin, args []string) (senders []sender) {
	for _, g := range goroutines {
		if p := o.siteOf(g.Stack); p.own != nil && p.library != nil && s.sends(p.library, args) {
			senders = append(senders, sender{p.own, indexOf(g.Purpose)})
		}
	}
	return senders
}
