package exclusion

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Rule is the rule by which an overlap is excused. Its zero value is ready for use, with one timeline.
type Rule struct {
	pace time.Duration // see longestRenewalPause; 0 = not needed yet
}

// relianceOn describes the holder of a claim, who was given these deadlines.
func relianceOn(tl *timeline.Timeline, c *timeline.Claim, promises []timeline.Promise) *reliance {
	granted := &tl.Events[tl.Operations[c.Acquire].Ret]
	r := &reliance{Claim: c, promises: promises, lease: tl.LeaseLength(c), learns: neverTold}
	if c.Deadline != 0 {
		r.learns = byDeadline
	} else if granted.Notifies {
		r.learns = bySignal
	}
	return r
}

// Covers implements timeline.Excuses.
func (*Rule) Covers(tl *timeline.Timeline, e *impact.EarlyEnd) bool { return RowOf(tl, e) != nil }

// Of implements timeline.Excuses.
func (rule *Rule) Of(tl *timeline.Timeline, log *timeline.Lock) []timeline.Excuse {
	if len(tl.EarlyEnds) == 0 && (!tl.Header.Opaque || len(tl.Impacts) == 0) {
		return nil
	}
	contests, contestedUntil := make(map[*timeline.Claim][]time.Duration), make(map[*timeline.Claim]time.Duration)
	for next, open := range Conflicts(tl, log.Holds) {
		end := open.conflictEnd(next).Time
		for _, c := range append(open.RivalsOf(next), next) {
			contests[c] = append(contests[c], next.Start.Time)
			contestedUntil[c] = max(contestedUntil[c], min(c.End.Time, end))
		}
	}
	all := make([]timeline.Excuse, len(log.Holds))
	for k := range log.Holds {
		c, excuse := &log.Holds[k], &all[k]
		if c.Empty() {
			continue
		}
		r := relianceOn(tl, c, log.Promises[int32(k)])
		r.contests = contests[c]
		windows, lost := rule.exempt(tl, r)
		if lost < c.End.Time {
			excuse.Doubted = max(lost, c.Start.Time, 1)
		}
		// A built-in lock has to survive all but an early end. A lapse that did no harm leaves the hold in one piece.
		if len(r.contests) == 0 || !tl.Header.Opaque {
			windows = slices.DeleteFunc(windows, func(w window) bool { return w.row.manner != cutsShort })
		}
		windows, excuse.Overdue = withoutOverdue(windows, contestedUntil[c])
		for _, w := range windows {
			excuse.Windows = append(excuse.Windows, timeline.ExcusedTime{From: w.from, To: w.to, Limitation: w.row.Name})
		}
	}
	return all
}

// LostLease applies the rule to a client that relied on an acquire from start to end, and was never told of a loss.
// A client that never had the lock has lost nothing.
func LostLease(tl *timeline.Timeline, acquire, client int, start, end timeline.Instant) bool {
	o := &tl.Operations[acquire]
	r := &reliance{
		Claim: &timeline.Claim{Client: client, Acquire: acquire, Start: start, End: end}, learns: neverTold,
		lease:    tl.Header.Lease,
		promises: []timeline.Promise{{At: start, Began: start.Time}},
	}
	unleased := !slices.ContainsFunc(leasesOf(tl, r), func(l lease) bool { return l.Write != none })
	if (unleased || o.Outcome() == history.OK) && FailedOpen(tl, o) != nil {
		return true
	}
	return (!unleased || granted(tl, o)) && len(new(Rule).losses(tl, r)) > 0
}
