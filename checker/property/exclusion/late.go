package exclusion

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// lateOverlap is the verdict on an overlap that another program's history can neither prove nor rule out. Its leases
// are counted from each call, so a client that has waited for a whole lease has no claim. Yet it may have been granted
// the lock just before its call returned.
func lateOverlap(tl *timeline.Timeline) (findings.Verdict, bool) {
	for _, log := range tl.Locks {
		if !tl.IsExternal || !slices.ContainsFunc(log.Claims, func(c timeline.Claim) bool { return isLate(tl, &c) }) {
			continue
		}
		possible := slices.Clone(log.Claims)
		for k := range possible {
			if c := &possible[k]; isLate(tl, c) {
				c.End = latestEnd(tl, log, c)
			}
		}
		for next, open := range Conflicts(tl, possible) {
			return findings.Undecided("%s and %s may both have held %s at %s: a call took a whole lease, so record the "+
				"deadline of each grant", tl.ClientName(open.RivalsOf(next)[0].Client), tl.ClientName(next.Client), log.Key,
				next.Start.Time), true
		}
	}
	return findings.Verdict{}, false
}

func isLate(tl *timeline.Timeline, c *timeline.Claim) bool {
	granted := &tl.Events[tl.Operations[c.Acquire].Ret]
	return granted.Assumed && granted.Deadline != 0 && granted.Deadline <= granted.Time && c.Empty()
}

// latestEnd is one lease after a grant returned, unless its client gave the hold up or renewed it before.
func latestEnd(tl *timeline.Timeline, log *timeline.Lock, c *timeline.Claim) timeline.Instant {
	expired := c.Start.Time + tl.LeaseLength(c)
	for i := c.Start.Position + 1; i < len(tl.Events) && tl.Events[i].Time < expired; i++ {
		e := &tl.Events[i]
		ends := e.F == history.Release || e.F == history.Lost || e.F == history.Crash ||
			e.Deadline > e.Time // a renewal or a further grant begins a claim of its own
		if e.ByClient() && ends && (e.Key == log.Key || e.Key == "") && tl.HolderIn(e) == c.Client {
			return tl.InstantOf(i)
		}
	}
	return timeline.Instant{Time: expired, Position: none}
}
