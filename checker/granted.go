package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// granted reports whether data on a server can stand for a successful acquire.
func (tl *Timeline) granted(o *operation) bool {
	if tl.owners.Complete() && tl.worksAgain(o) {
		return tl.stillGranted(o)
	}
	return tl.owners.Granted(success{tl, o})
}

// success is an ownership.Acquire.
type success struct {
	tl *Timeline
	*operation
}

func (s success) Span() (machine string, call, ret int) {
	return s.tl.clients[s.client].node, s.call, s.ret
}

func (s success) Answered() bool {
	traffic := s.tl.Events[s.ret].Traffic
	return traffic == nil || !traffic.Unanswered
}

func (s success) ByOtherThread(i int) bool {
	id := s.tl.operationOf(&s.tl.Events[i], i)
	return id != none && s.tl.operations[id].client != s.client
}

func (s success) MayRelease(i int) bool {
	id := s.tl.operationOf(&s.tl.Events[i], i)
	return id == none || s.tl.operations[id].f() == history.Release
}

func (s success) FailedSince(from int) bool {
	tl := s.tl
	for i := from; i < s.call; i++ {
		if id := tl.operationAt(i); id != none && tl.Events[i].Node == tl.clients[s.client].node {
			if o := &tl.operations[id]; o.ret == i && o.lock != none && o.outcome() != history.OK {
				return true
			}
		}
	}
	return false
}

func (s success) EndedEarly(from, to time.Duration) bool { return s.tl.jumped(s.client, from, to) > 0 }

// sentDuring lists the requests of its machine that were executed during a call.
func (tl *Timeline) sentDuring(o *operation) []int {
	all := tl.owners.Requests(tl.clients[o.client].node)
	return all[firstAfter(all, o.call):firstAfter(all, o.ret)]
}

// failedOpen is the row that excuses an acquire without a grant, if the lock is declared to go on when a fault keeps
// the server from answering. It is nil after a refusal.
func (tl *Timeline) failedOpen(o *operation) *exemption {
	if tl.worksAgain(o) {
		return tl.failedOpenAgain(o)
	}
	if row := tl.rowFor(neverGranted, ""); row != nil && tl.affected(o) && tl.unanswered(o) {
		return row
	}
	return nil
}

// unanswered reports whether a request of a call failed for good. Traffic is that of the whole machine, so beside
// another call a repetition that succeeded proves nothing.
func (tl *Timeline) unanswered(o *operation) bool {
	call, traffic := &tl.Events[o.call], tl.Events[o.ret].Traffic
	if tl.Header.Checks != nil && tl.Header.Checks.Nodes && (traffic != nil && traffic.Disturbed || tl.lackedSession(o)) {
		return true
	}
	// A write to a connection that the server has reset fails without a request.
	if tl.impactsOn(o.client).Between(o.call, o.ret).Has(func(i impact.Impact) bool {
		return i.ResetsConnections && i.InForceSince(tl.timeAt(o.ret))
	}) {
		return true
	}
	beside := func(c *keys.Call) bool {
		return c.Node == call.Node && c.CallID != call.CallID && c.Begin < o.ret && o.call < c.End
	}
	return traffic != nil && (traffic.Unanswered || traffic.Disturbed && slices.ContainsFunc(tl.owners.Calls(), beside))
}

// lackedSession reports whether a fault can have left a client of ZooKeeper without a connection during a call. Its
// requests then fail before they are sent. A call that went back to waiting for its turn has got over earlier faults.
func (tl *Timeline) lackedSession(o *operation) bool {
	since, waited := tl.owners.LastWait(success{tl, o})
	if !waited {
		since = tl.Events[o.call].Time - tl.Header.Lease
	}
	return tl.impactsOn(o.client).Before(o.ret).Has(func(i impact.Impact) bool {
		return (i.Effect == impact.Obstructs || i.Effect == impact.Freezes) && i.InForceSince(since)
	})
}

// withoutGrant finds the acquires that succeeded without a grant. It is no fault if the lock says at once that the
// hold is over, but a deadline that was only assumed does not tell the application so.
func (tl *Timeline) withoutGrant(log *lockLog, f *findings) {
	for k := range log.holds {
		c := &log.holds[k]
		o := &tl.operations[c.acquire]
		if tl.end != none && o.ret > tl.end { // the recovery check has rules of its own
			break
		}
		// A deadline before the run began is recorded as its first nanosecond, since 0 means that there is none.
		over := c.empty() || c.deadline == time.Nanosecond
		if o.ret != c.start.position || over && (c.ending != EndsExpired || !tl.Events[o.ret].Assumed) ||
			tl.failedOpen(o) != nil {
			continue
		}
		v := Violation{Kind: KindUngranted, Key: log.key, From: c.start.time, To: c.start.time}
		if !tl.granted(o) {
			f.add(v, []int{o.call, o.ret}, []int{c.client}, "%s acquired %s at %s, although it had no lock key on the server",
				tl.name(c.client), log.key, c.start.time)
		} else if holder := tl.ignoredHolder(log, o); holder != nil {
			f.add(v, []int{tl.operations[holder.acquire].ret, o.call, o.ret}, []int{c.client, holder.client},
				"%s acquired %s again at %s, although its lease had ended and %s held the lock", tl.name(c.client), log.key,
				c.start.time, tl.name(holder.client))
		}
	}
}

// ignoredHolder finds a rival that held the lock throughout a re-entry which began after the caller's lease; nil if
// there is none. The workload does not rely on such a re-entry, but only by an assumed deadline, which an application
// does not have. The lock could know, unless a server has ended its lease early.
func (tl *Timeline) ignoredHolder(log *lockLog, o *operation) *claim {
	call, ret := &tl.Events[o.call], &tl.Events[o.ret]
	lease := cmp.Or(ret.Lease, tl.Header.Lease)
	// An assumed deadline is one margin before the end of the lease, and the lock may be wrong by another.
	if !ret.Assumed || call.Time <= ret.Deadline+2*tolerance.Clock(lease) || !tl.recordedEffects() || tl.permits() > 1 ||
		tl.jumped(o.client, ret.Deadline-lease, ret.Time) > 0 {
		return nil
	}
	for k := range log.claims {
		if c := &log.claims[k]; c.client != o.client && c.rivals(tl.accessOf(o)) &&
			c.start.before(tl.instantOf(o.call)) && tl.instantOf(o.ret).before(c.end) {
			return c
		}
	}
	return nil
}
