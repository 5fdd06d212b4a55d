package exclusion

import (
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Check sweeps over the claims of each lock: two at one simulated time are a violation, whatever the server
// thought. A claim that ends at the time at which another starts does not overlap it, whatever the order of the two
// events: histories from elsewhere have clocks too coarse to tell. One that nothing ended outlasts the history, so that
// it overlaps all that start after it, at the last time of the history too.
func Check(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	decided := DecideHolds(tl, func(log *timeline.Lock) bool { return sweep(tl, log, f) })
	if decided.Disagreement {
		return decided
	}
	var v findings.Verdict
	exempted := ExcusedOverlaps(tl)
	if decided.Result == findings.Violated {
		v = f.Verdict()
		v.Why = findings.Sentence("%s; %s in all, %s in total, the longest %s",
			v.Violations[0].Text, quantity.Plural(f.Found, "overlap"), f.Sum, f.Longest)
		v.Exempted = exempted.Count
	} else {
		v = WithExcuses(tl, excluded(tl, exempted), exempted)
		if v.Exempted == 0 && len(tl.EarlyEnds) > 0 && v.Result == findings.Holds {
			v.Limit = RowOf(tl, tl.EarlyEnds[0]).Text
		}
	}
	v.By = decided.By
	return v
}

// excluded is the verdict on a history without conflicts.
func excluded(tl *timeline.Timeline, exempted Excused) findings.Verdict {
	claims, handovers, full := 0, 0, tl.Permits() == 1
	for _, log := range tl.Locks {
		n, h := timeline.CountHolds(log.Claims)
		claims, handovers = claims+n, handovers+h
		for c, open := range entries(tl, log.Claims) {
			if full = full || !leavesRoom(tl, c.Access, open.permitsTaken(c)+c.TakenBy(c.Access)); full {
				break
			}
		}
	}
	if undecided, found := lateOverlap(tl); found {
		return undecided
	}
	if otherwise, short := Unexercised(tl, claims); short {
		return otherwise
	}
	switch {
	case !full:
		return findings.Undecided("all %d permits were never taken at once, so the limit was not exercised", tl.Permits())
	case readersAlone(tl):
		return findings.Undecided("there were only readers and no two held the lock at once, so sharing was not exercised")
	case !tl.IsMutex():
		return findings.Pass("%s, %s", quantity.Plural(claims, "hold"), exempted.Or("none in conflict with another"))
	}
	return findings.Pass("%s with %s between clients, %s", quantity.Plural(claims, "hold"),
		quantity.Plural(handovers, "handoff"), exempted.Or("no two at once"))
}

// Unexercised gives the verdict for histories in which clients could not get in each other's way.
func Unexercised(tl *timeline.Timeline, n int) (findings.Verdict, bool) {
	if len(tl.Locks) == 0 {
		return findings.Undecided("no client used a lock"), true
	}
	if n == 0 {
		return findings.Undecided("no client ever held %s", findings.LockNames(tl)), true
	}
	for _, log := range tl.Locks {
		if _, handovers := timeline.CountHolds(log.Claims); handovers > 0 {
			return findings.Verdict{}, false
		}
	}
	return findings.Undecided("no lock passed from one client to another, so the property was not exercised (%s)",
		quantity.Plural(n, "hold")), true
}

// sweep describes the overlaps among the claims of one lock, and reports whether there is one.
func sweep(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) (found bool) {
	var covered timeline.Instant // up to here too many held, as far as the sweep has come
	for c, open := range Conflicts(tl, log.Claims) {
		found = true
		end := open.conflictEnd(c)
		f.Longest = max(f.Longest, end.Time-c.Start.Time)
		if from := timeline.Later(c.Start, covered); from.Before(end) {
			f.Sum += end.Time - from.Time
			covered = end
		}
		switch {
		case f.HasRoom(log.Key):
			describeConflict(tl, log, c, open.RivalsOf(c), end, f)
		case tl.Permits() > 1:
			f.Found++
		default:
			f.Found += open.count(c.Rivals)
		}
	}
	return found
}

// describeConflict describes a claim that began while its rivals held the lock, in a conflict with this end.
func describeConflict(
	tl *timeline.Timeline, log *timeline.Lock, c *timeline.Claim, rivals []*timeline.Claim, end timeline.Instant,
	f *findings.List,
) {
	if tl.Permits() > 1 {
		excess(tl, log, append(rivals, c), end, f)
		return
	}
	for _, o := range rivals {
		overlap(tl, log, o, c, f)
	}
}

// excess describes more holders than permits.
func excess(
	tl *timeline.Timeline, log *timeline.Lock, holders []*timeline.Claim, end timeline.Instant, f *findings.List,
) {
	v := findings.Violation{
		Kind: findings.KindOverlap, Key: log.Key, From: holders[len(holders)-1].Start.Time, To: end.Time,
	}
	v.Overdue = overdueAmong(v.From, holders...)
	positions, clients := []int{end.Position}, []int(nil)
	for _, c := range holders {
		positions, clients = append(positions, tl.Operations[c.Acquire].Ret), append(clients, c.Client)
	}
	if tl.Weighted {
		taken := 0
		for _, c := range holders {
			taken += 1 + int(c.Extra)
		}
		f.Add(v, positions, clients, "%s held %d permits of %s %s, which has %d", quantity.List(tl.ClientNames(clients)),
			taken,
			log.Key, quantity.Span(v.From, v.To), tl.Permits())
		return
	}
	f.Add(v, positions, clients, "%s all held %s %s, which has %d permits", quantity.List(tl.ClientNames(clients)),
		log.Key,
		quantity.Span(v.From, v.To), tl.Permits())
}

// overlap describes two claims, the one that started first in front.
func overlap(tl *timeline.Timeline, log *timeline.Lock, x, y *timeline.Claim, f *findings.List) {
	if f.Full(log.Key) {
		return
	}
	end := timeline.Earlier(x.End, y.End)
	v := findings.Violation{Kind: findings.KindOverlap, Key: log.Key, From: y.Start.Time, To: end.Time}
	positions := []int{tl.Operations[x.Acquire].Ret, tl.Operations[y.Acquire].Ret, end.Position}
	if !y.Continued {
		positions = append(positions, y.Start.Position)
	} else if positions[1] < positions[0] { // y overstayed an exemption
		x, y = y, x
	}
	v.Cause, v.Overdue = causeOfOverlap(tl, log, x, y), overdueAmong(v.From, x, y)
	clients := []int{x.Client, y.Client}
	if !y.Continued && tl.Events[y.Start.Position].F == history.Extend {
		f.Add(v, positions, clients, "%s's extension of an expired hold succeeded at %s, while %s held %s",
			tl.ClientName(y.Client), v.From, tl.ClientName(x.Client), log.Key)
		return
	}
	if !tl.IsMutex() {
		f.Add(v, positions, clients, "%s held %s while %s held %s, %s", tl.ClientName(x.Client),
			findings.Wanted(tl, log, &tl.Operations[x.Acquire]), tl.ClientName(y.Client),
			findings.Wanted(tl, log, &tl.Operations[y.Acquire]),
			quantity.Span(v.From, v.To))
		return
	}
	f.Add(v, positions, clients, "%s both held %s %s", quantity.List(tl.ClientNames(clients)), log.Key,
		quantity.Span(v.From, v.To))
}

// CauseOfLoss says why the hold of a claim was over, or counted as over, at a position at which its client still relied
// on it: its clock or that of a server was wrong, it stood still, the server ended the hold before its time, or none of
// these, and then the lock itself is to blame. It is empty where the history does not tell.
func CauseOfLoss(tl *timeline.Timeline, log *timeline.Lock, c *timeline.Claim, at int) findings.Cause {
	o := &tl.Operations[c.Acquire]
	if len(log.Facts) == 0 {
		return FaultOf(tl, c, at)
	}
	t := tl.TermOf(log, c.Client, o.Call, at)
	switch {
	case t == nil || t.Displaced():
		return findings.CauseAlgorithm
	case t.Ending == timeline.TermDropped && t.To < at:
		return findings.CauseEarly
	case t.Ending != timeline.TermLapsed || t.To >= at:
		return findings.CauseAlgorithm // the record still names it, or it gave it back
	}
	if cause := FaultOf(tl, c, at); cause != "" {
		return cause
	}
	if t.Over != 0 && tl.Events[t.To].Time < t.Over {
		return findings.CauseEarly
	}
	return findings.CauseAlgorithm
}

// FaultOf says which fault explains that a client relied on a claim for too long.
func FaultOf(tl *timeline.Timeline, c *timeline.Claim, at int) findings.Cause {
	if tl.InjectedSinceAcquire(history.FaultPause, c, at) {
		return findings.CausePause
	}
	if tl.ClockFaultBefore(at) {
		return findings.CauseSkew
	}
	return ""
}

// causeOfOverlap says why two clients believed at one time that they held a lock: x did so first, y came in at its
// start.
func causeOfOverlap(tl *timeline.Timeline, log *timeline.Lock, x, y *timeline.Claim) findings.Cause {
	if len(log.Facts) > 0 {
		o := &tl.Operations[y.Acquire]
		if o.Before == 0 && tl.TermOf(log, y.Client, o.Call, o.Ret) == nil && !tl.HeldBefore(o) {
			return findings.CauseAlgorithm // it was let in without a grant
		}
	}
	return CauseOfLoss(tl, log, x, y.Start.Position)
}
