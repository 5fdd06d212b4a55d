package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// notRenewed explains a renewed hold that ended before its release.
func (a *analysis) notRenewed() Cause {
	holder := a.grantOf(a.v.Processes[0])
	if holder == nil || len(holder.writes) == 0 || a.OnZooKeeper() {
		return Cause{}
	}
	a.at = min(a.at, max(holder.hold.End, holder.hold.Start))
	set := holder.writes[0]
	for set.Next.Exists() && set.Next.By.Time <= a.at {
		set = set.Next
	}
	if end := set.Next; end != nil && !end.Exists() && end.By.IsRequest() && end.By.Time < a.at {
		return a.removal(holder, holder, end, "")
	}
	set = set.ttlSet()
	c := first(func() Cause { return a.refusedRenewal(holder, set) }, func() Cause { return a.unrenewed(holder, set) })
	c.Value, c.Holders, c.To = set, []int{holder.process}, a.at
	return c
}

// renewals lists what a holder's lock sent in the background after a write to its key, until the hold ended.
func (a *analysis) renewals(holder *grant, set *Version) (sent []*Entry) {
	for _, e := range a.Entries {
		if e.Client == a.machines[holder.process] && e.IsRequest() && (e.Op == none || a.Late(e) && e.Op >= holder.op) &&
			a.from(e, holder.process) && e.Sent > set.By.Sent && e.Sent < holder.hold.End && e != set.By &&
			(slices.Contains(e.Args, set.Key) || e.Mentions(set.Key)) {
			sent = append(sent, e)
		}
	}
	return sent
}

// refusedRenewal finds a renewal that was answered after the key had gone, while the holder went on relying on it.
func (a *analysis) refusedRenewal(holder *grant, set *Version) Cause {
	end := set.End()
	if end == nil {
		return Cause{}
	}
	for _, e := range a.renewals(holder, set) {
		if e.Kind == evidence.Executed && e.Number > end.By.Number && e.Server == set.Store && len(e.Versions) == 0 &&
			!strings.HasPrefix(e.Reply, "NOSCRIPT") && e.Arrived != 0 && e.Arrived+onTime < a.v.To &&
			e.Arrived+onTime < holder.hold.End && e.Time-e.Sent <= onTime && e.Arrived <= a.at && a.Log.Servers <= 1 &&
			!a.failedBefore(holder, set, e) {
			return a.blame(Refused, e)
		}
	}
	return Cause{}
}

// failedBefore reports whether the key had run through its whole TTL before a renewal: the holder was then overdue
// already.
func (a *analysis) failedBefore(holder *grant, set *Version, e *Entry) bool {
	return e.Sent >= set.By.Time+set.Value.TTL && a.disturbance(holder, set) != nil
}

// unrenewed explains why nothing set the TTL of a renewed key again in time.
func (a *analysis) unrenewed(holder *grant, set *Version) Cause {
	if a.Log.WritesOnly {
		return a.blame(LateDeadline, set.By) // renewals that failed are not on record
	}
	sent, fault := a.renewals(holder, set), a.disturbance(holder, set)
	if idle := a.idleRenewal(sent, set); idle != nil && fault == nil {
		return a.blame(NoEffect, idle)
	}
	var tried *Entry
	for _, e := range sent {
		if e.Sent <= a.at && (tried == nil || e.Sent >= tried.Sent) {
			tried = e
		}
	}
	renewer, looked := a.renewer(holder)
	goesOn := renewer != nil || slices.ContainsFunc(sent, func(e *Entry) bool { return e.Sent > a.at })
	if !looked && tried != nil && !tried.answered(a.at) && len(a.silentLosses(tried.Client, tried.Sent, a.at)) > 0 {
		goesOn = true // it may be waiting still
	}
	example := cmp.Or(tried, a.anyRenewal())
	var c Cause
	// A stall makes no request fail.
	switch failed := fault != nil && fault.Fault.Kind != history.FaultStall ||
		tried != nil && tried.Sent < set.By.Time+set.Value.TTL; {
	case example == nil && !goesOn && (fault == nil || !a.Log.Spawned):
		return a.blameCall(NeverRenewed, holder.op)
	case !goesOn && failed:
		c = a.blame(GaveUp, tried)
	case !goesOn && tried == nil:
		c = a.blame(Stopped, nil)
	case failed:
		c = a.blame(Unanswered, tried)
	default:
		c = a.blame(TooLate, tried)
	}
	if c.Fault, c.Source = fault, a.Source(example); c.Source.File == "" && renewer != nil {
		c.Source = renewer.Stack[len(renewer.Stack)-1] // the inner frames are helpers that sleep
	}
	c.Source = cmp.Or(c.Source, a.Source(set.By))
	return c
}

// idleRenewal is the last renewal that met a key and changed nothing, if all that were sent in its time were answered.
func (a *analysis) idleRenewal(sent []*Entry, set *Version) (idle *Entry) {
	end := set.By.Time + set.Value.TTL
	if gone := set.End(); gone != nil {
		end = min(end, gone.By.Time)
	}
	for _, e := range sent {
		switch {
		case e.Sent >= end || e.Server != set.Store:
		case !e.answered(min(end, a.at)) || len(e.Versions) > 0:
			return nil
		default:
			idle = e
		}
	}
	return idle
}

// renewer is a goroutine that the holder's acquire had started and that still ran at the violation. Looked says that
// the run has recorded the goroutines at that instant.
func (a *analysis) renewer(holder *grant) (found *evidence.Goroutine, looked bool) {
	for i, g := range a.Log.Background {
		if g.Time != a.at || g.Machine != a.machines[holder.process] {
			continue
		}
		if looked = true; len(g.Stack) > 0 && (g.Call == 0 || g.Call >= a.Invocation(holder.op).Index) {
			found = &a.Log.Background[i]
		}
	}
	return found, looked
}

// anyRenewal is the first request of the run that renewed a key; nil if there is none.
func (d *Data) anyRenewal() *Entry {
	for _, e := range d.Entries {
		if role := d.role(e); e.IsRequest() && (role == Renewal || role == Background) &&
			slices.ContainsFunc(e.Versions, (*Version).Exists) {
			return e
		}
	}
	return nil
}
