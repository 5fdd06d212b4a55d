package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeExclusion sweeps over the claims of each lock: two at one simulated time are a violation, whatever the server
// thought. A claim that ends at the time at which another starts does not overlap it, whatever the order of the two
// events: histories from elsewhere have clocks too coarse to tell. One that nothing ended outlasts the history, so that
// it overlaps all that start after it, at the last time of the history too.
func (tl *Timeline) judgeExclusion(_ Options, f *findings) Verdict {
	decided := tl.decideHolds(func(log *lockLog) bool { return tl.sweep(log, f) })
	if decided.Disagreement {
		return decided
	}
	var v Verdict
	if decided.Result == Violated {
		v = f.verdict()
		v.Why = sentence("%s; %s in all, %s in total, the longest %s",
			v.Violations[0].Text, quantity.Plural(f.found, "overlap"), f.sum, f.longest)
		v.Exempted = tl.exempted.count
	} else {
		v = tl.withExcuses(tl.excluded(), tl.exempted)
		if v.Exempted == 0 && len(tl.earlyEnds) > 0 && v.Result == Holds {
			v.Limit = tl.rowOf(tl.earlyEnds[0]).Text
		}
	}
	v.By = decided.By
	return v
}

// excluded is the verdict on a history without conflicts.
func (tl *Timeline) excluded() Verdict {
	claims, handovers, full := 0, 0, tl.permits() == 1
	for _, log := range tl.locks {
		n, h := countHolds(log.claims)
		claims, handovers = claims+n, handovers+h
		for c, open := range tl.entries(log.claims) {
			if full = full || !tl.leavesRoom(c.access, open.permitsTaken(c)+c.takenBy(c.access)); full {
				break
			}
		}
	}
	if otherwise, short := tl.unexercised(claims); short {
		return otherwise
	}
	switch {
	case !full:
		return unknown("all %d permits were never taken at once, so the limit was not exercised", tl.permits())
	case tl.readersAlone():
		return unknown("there were only readers and no two held the lock at once, so sharing was not exercised")
	case !tl.IsMutex():
		return holds("%s, %s", quantity.Plural(claims, "hold"), tl.exempted.or("none in conflict with another"))
	}
	return holds("%s with %s between clients, %s", quantity.Plural(claims, "hold"),
		quantity.Plural(handovers, "handoff"), tl.exempted.or("no two at once"))
}

// countHolds counts claims that lasted, and how often one was followed by that of another client.
func countHolds(claims []claim) (n, handovers int) {
	last := none
	for i := range claims {
		c := &claims[i]
		if c.empty() {
			continue
		}
		n++
		if last != none && last != c.client {
			handovers++
		}
		last = c.client
	}
	return n, handovers
}

// unexercised gives the verdict for histories in which clients could not get in each other's way.
func (tl *Timeline) unexercised(n int) (Verdict, bool) {
	if len(tl.locks) == 0 {
		return unknown("no client used a lock"), true
	}
	if n == 0 {
		return unknown("no client ever held %s", tl.lockNames()), true
	}
	for _, log := range tl.locks {
		if _, handovers := countHolds(log.claims); handovers > 0 {
			return Verdict{}, false
		}
	}
	return unknown("no lock passed from one client to another, so the property was not exercised (%s)",
		quantity.Plural(n, "hold")), true
}

// lockNames renders the names of a few locks.
func (tl *Timeline) lockNames() string {
	var names []string
	for i, log := range tl.locks {
		if i == 3 && len(tl.locks) > 4 {
			names = append(names, fmt.Sprintf("%d other locks", len(tl.locks)-3))
			break
		}
		names = append(names, log.key)
	}
	return quantity.List(names)
}

// over reports whether a claim has ended when another starts at a time.
func (c *claim) over(at time.Duration) bool { return c.ending != EndsNot && c.end.time <= at }

// sweep describes the overlaps among the claims of one lock, and reports whether there is one.
func (tl *Timeline) sweep(log *lockLog, f *findings) (found bool) {
	var covered instant // up to here too many held, as far as the sweep has come
	for c, open := range tl.conflicts(log.claims) {
		found = true
		end := open.conflictEnd(c)
		f.longest = max(f.longest, end.time-c.start.time)
		if from := later(c.start, covered); from.before(end) {
			f.sum += end.time - from.time
			covered = end
		}
		switch {
		case f.hasRoom(log.key):
			tl.describeConflict(log, c, open.rivalsOf(c), end, f)
		case tl.permits() > 1:
			f.found++
		default:
			f.found += open.count(c.rivals)
		}
	}
	return found
}

// describeConflict describes a claim that began while its rivals held the lock, in a conflict with this end.
func (tl *Timeline) describeConflict(log *lockLog, c *claim, rivals []*claim, end instant, f *findings) {
	if tl.permits() > 1 {
		tl.excess(log, append(rivals, c), end, f)
		return
	}
	for _, o := range rivals {
		tl.overlap(log, o, c, f)
	}
}

// excess describes more holders than permits.
func (tl *Timeline) excess(log *lockLog, holders []*claim, end instant, f *findings) {
	v := Violation{Kind: KindOverlap, Key: log.key, From: holders[len(holders)-1].start.time, To: end.time}
	v.Overdue = overdueAmong(v.From, holders...)
	positions, clients := []int{end.position}, []int(nil)
	for _, c := range holders {
		positions, clients = append(positions, tl.operations[c.acquire].ret), append(clients, c.client)
	}
	if tl.weighted {
		taken := 0
		for _, c := range holders {
			taken += 1 + int(c.extra)
		}
		f.add(v, positions, clients, "%s held %d permits of %s %s, which has %d", quantity.List(tl.names(clients)), taken,
			log.key, quantity.Span(v.From, v.To), tl.permits())
		return
	}
	f.add(v, positions, clients, "%s all held %s %s, which has %d permits", quantity.List(tl.names(clients)), log.key,
		quantity.Span(v.From, v.To), tl.permits())
}

// overlap describes two claims, the one that started first in front.
func (tl *Timeline) overlap(log *lockLog, x, y *claim, f *findings) {
	if f.full(log.key) {
		return
	}
	end := earlier(x.end, y.end)
	v := Violation{Kind: KindOverlap, Key: log.key, From: y.start.time, To: end.time}
	positions := []int{tl.operations[x.acquire].ret, tl.operations[y.acquire].ret, end.position}
	if !y.continued {
		positions = append(positions, y.start.position)
	} else if positions[1] < positions[0] { // y overstayed an exemption
		x, y = y, x
	}
	v.Cause, v.Overdue = tl.causeOfOverlap(log, x, y), overdueAmong(v.From, x, y)
	clients := []int{x.client, y.client}
	if !y.continued && tl.Events[y.start.position].F == history.Extend {
		f.add(v, positions, clients, "%s's extension of an expired hold succeeded at %s, while %s held %s",
			tl.name(y.client), v.From, tl.name(x.client), log.key)
		return
	}
	if !tl.IsMutex() {
		f.add(v, positions, clients, "%s held %s while %s held %s, %s", tl.name(x.client),
			tl.wanted(log, &tl.operations[x.acquire]), tl.name(y.client), tl.wanted(log, &tl.operations[y.acquire]),
			quantity.Span(v.From, v.To))
		return
	}
	f.add(v, positions, clients, "%s both held %s %s", quantity.List(tl.names(clients)), log.key,
		quantity.Span(v.From, v.To))
}

func earlier(x, y instant) instant {
	if y.before(x) {
		return y
	}
	return x
}

func later(x, y instant) instant {
	if x.before(y) {
		return y
	}
	return x
}

// sortViolations puts violations in order of time, then of their first event.
func sortViolations(violations []Violation) {
	first := func(v Violation) []int64 { return v.Events[:min(len(v.Events), 1)] }
	slices.SortStableFunc(violations, func(x, y Violation) int {
		return cmp.Or(cmp.Compare(x.From, y.From), slices.Compare(first(x), first(y)))
	})
}

// causeOfLoss says why the hold of a claim was over, or counted as over, at a position at which its client still relied
// on it: its clock or that of a server was wrong, it stood still, the server ended the hold before its time, or none of
// these, and then the lock itself is to blame. It is empty where the history does not tell.
func (tl *Timeline) causeOfLoss(log *lockLog, c *claim, at int) Cause {
	o := &tl.operations[c.acquire]
	if len(log.facts) == 0 {
		return tl.faultOf(c, at)
	}
	t := tl.termOf(log, c.client, o.call, at)
	switch {
	case t == nil || t.displaced():
		return CauseAlgorithm
	case t.ending == dropped && t.to < at:
		return CauseEarly
	case t.ending != lapsed || t.to >= at:
		return CauseAlgorithm // the record still names it, or it gave it back
	}
	if cause := tl.faultOf(c, at); cause != "" {
		return cause
	}
	if t.over != 0 && tl.Events[t.to].Time < t.over {
		return CauseEarly
	}
	return CauseAlgorithm
}

// faultOf says which fault explains that a client relied on a claim for too long.
func (tl *Timeline) faultOf(c *claim, at int) Cause {
	if tl.injectedSinceAcquire(history.FaultPause, c, at) {
		return CausePause
	}
	if tl.clockFaultBefore(at) {
		return CauseSkew
	}
	return ""
}

// causeOfOverlap says why two clients believed at one time that they held a lock: x did so first, y came in at its
// start.
func (tl *Timeline) causeOfOverlap(log *lockLog, x, y *claim) Cause {
	if len(log.facts) > 0 {
		o := &tl.operations[y.acquire]
		if o.before == 0 && tl.termOf(log, y.client, o.call, o.ret) == nil && !tl.heldBefore(o) {
			return CauseAlgorithm // it was let in without a grant
		}
	}
	return tl.causeOfLoss(log, x, y.start.position)
}
