package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// leaderChanged explains why the last two duties of the violation were done by different machines.
func (a *analysis) leaderChanged() []Clause {
	var duties []*history.Event
	for _, index := range a.v.Events {
		duties = append(duties, a.Event(index))
	}
	old, next := duties[len(duties)-2], duties[len(duties)-1]
	own, theirs := a.standingKeys(old), a.standingKeys(next)
	took := a.entered(DidDuty, next)
	if len(own) > 0 && len(theirs) > 0 && a.Index.LockKnown() && !shareLock(own, theirs) {
		return append(a.otherKey(own[0], theirs[0]), a.entered(DidDuty, old), took)
	}
	for _, duty := range slices.Backward(duties) {
		if c := a.notOwner(duty); c != nil {
			return c
		}
	}
	if len(own) == 0 || len(own) > 1 && !a.Index.LockKnown() {
		return nil
	}
	end, how := a.Loss(own[0])
	switch {
	case end == nil || end.By.Time > next.Time:
		return a.joined(own[0], took)
	case end.Exists():
		if shared := a.passedAsOwner(end.By, old.Process); shared != nil {
			return append(shared, took)
		}
		return append(a.changed(end), took)
	case how == ownership.Deleted:
		c := a.on(Deleted, end)
		c.Other = end.Previous.Writer
		return []Clause{c, took}
	}
	return append(a.ending(end), took)
}

// joined finds the write by which a second leader added its member to the key of the first.
func (a *analysis) joined(v *ledger.Version, took Clause) []Clause {
	for v = a.At(v.Slot, took.Event.Time); len(v.Members()) > 1; v = v.Previous {
		if v.NewMember() != "" && v.By.IsRequest() && v.Previous.Exists() {
			return append(a.changed(v), took)
		}
	}
	return nil
}

// standingKeys lists the lock keys that a process had at an event of its own.
func (a *analysis) standingKeys(at *history.Event) []*ledger.Version {
	return ledger.Filter(a.ownKeys(at), func(v *ledger.Version) bool { return a.stands(v, at) })
}

func shareLock(x, y []*ledger.Version) bool {
	return slices.ContainsFunc(x, func(v *ledger.Version) bool {
		return slices.ContainsFunc(y, func(w *ledger.Version) bool { return keys.Place(v.Key) == keys.Place(w.Key) })
	})
}

// firstAfterLoss is the first request for the lock that the server answered after the machine of a duty had lost its
// key. The loop could have known from then on.
func (a *analysis) firstAfterLoss(duty *history.Event, sent []*ledger.Entry) []Clause {
	var end *ledger.Version
	for _, e := range sent {
		for _, v := range e.Versions {
			if v.Writer == e && a.Keeps(v) && a.IsLockKey(v.Key) {
				if lost, how := a.Loss(v); how == ownership.Released {
					end = nil
				} else {
					end = lost
				}
			}
		}
	}
	for _, e := range sent {
		if end != nil && e.Number > end.By.Number && e.Answered(duty.Time) && e.Error == "" {
			c := a.replied(e, duty.Time)
			c.Value = end
			return []Clause{c}
		}
	}
	return nil
}

// notOwner finds that no key that existed at a duty had the data of its machine, and that one had another's. On
// ZooKeeper, where every machine has a node, it looks at the oldest.
func (a *analysis) notOwner(duty *history.Event) []Clause {
	state := a.locksAt(duty.Time)
	slices.SortStableFunc(state, func(x, y *ledger.Version) int { return x.Created.By.Number - y.Created.By.Number })
	if len(state) > 1 && a.OnZooKeeper() {
		state = state[:1]
	}
	if len(state) == 0 ||
		slices.ContainsFunc(state, func(v *ledger.Version) bool { return v.Writer.Client == duty.Node }) {
		return nil
	}
	c := a.entered(NotOwner, duty)
	c.Value, c.Other = state[0], state[0].Writer
	var clauses []Clause
	for _, v := range a.ownKeys(duty) {
		if end, _ := a.Loss(v); end != nil && !end.Exists() && end.By.IsRequest() &&
			end.By.Client != duty.Node && end.By.Time <= duty.Time {
			clauses = []Clause{a.on(Deleted, end)}
			clauses[0].Other = end.Previous.Writer
		}
	}
	sent := a.forLock(a.sentBetween(duty.Process, -1, duty.Time))
	if first := a.firstAfterLoss(duty, sent); first != nil && clauses == nil {
		clauses = first
	} else if last := ledger.Last(sent); last != nil {
		clauses = append(clauses, a.replied(last, duty.Time))
	}
	return append(clauses, c)
}

func (a *analysis) dutyAfterStop() []Clause {
	is := func(f string) *history.Event { return a.cited(func(e *history.Event) bool { return e.F == f }) }
	return []Clause{
		{Fact: Stopped, Event: is(history.Stop)},
		{Fact: CallEnded, Event: is(history.Return)},
		a.entered(DidDuty, is(history.Duty)),
	}
}

// lateDuty finds that a time without a duty had an end. It cites the last key that was removed or expired in it.
func (a *analysis) lateDuty() (clauses []Clause) {
	duty := a.LastEvent(a.v.To, func(e *history.Event) bool { return e.F == history.Duty })
	if duty == nil || duty.Time < a.v.To {
		return nil
	}
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.Time < duty.Time && !v.Exists() && v.Previous.Exists() && a.MayBeLock(v.Previous) &&
				!a.Demoted(v.Store, duty.Time) {
				clauses = []Clause{a.on(Gone, v)}
			}
		}
	}
	return append(clauses, a.entered(LateDuty, duty))
}

// onlyReads reports whether a loop kept looking at a free lock in the second half of the violation, and tried no write.
func (a *analysis) onlyReads(process int) bool {
	return a.subject.lasting && len(a.locksAt(a.at)) == 0 &&
		!slices.ContainsFunc(a.sentBetween(process, a.at, a.v.To), func(e *ledger.Entry) bool {
			return e.Writes || e.Nested != nil || e.Faults != nil
		})
}
