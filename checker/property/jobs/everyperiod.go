package jobs

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckEveryPeriod checks the periods after that of the first work. Work that fails counts too, since a job need not
// try again.
func CheckEveryPeriod(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	calls, checked := tl.Owners.Calls(), 0
	for _, c := range calls {
		from, to := periodOf(tl, c)
		previous := lastWorkBefore(tl, from)
		if previous == nil || !c.Returned || tl.FaultBy(to) || wasStillRunning(tl, c, from) {
			continue
		}
		checked++
		if mayHaveWorked(tl, from, to) {
			continue
		}
		if isStuck(tl, options) {
			return findings.Undecided("the job is stuck, which another property reports")
		}
		v := findings.Violation{Kind: findings.KindSkippedPeriod, Key: tl.Header.Lock, From: c.Time, To: tl.TimeAt(c.End)}
		f.Add(v, []int{previous.Work, c.Begin, c.End}, []int{tl.Caller(c)},
			"%s called the job at %s, and nobody did the work of that period; it is due once in %s, and last began at %s",
			tl.Name(c.Process), c.Time, tl.Header.Job.Every.String(), tl.TimeAt(previous.Work))
		return f.Verdict()
	}
	if checked == 0 {
		return findings.Undecided("no call without a fault came in a later period than the first work")
	}
	return findings.Pass("%s came in later periods, and each of those had its work", quantity.Plural(checked, "call"))
}

// isStuck reports whether the job violates Orphan or Recovery. A gate that accepts that has accepted the lost periods.
func isStuck(tl *timeline.Timeline, options findings.Options) bool {
	stuck := &findings.List{Timeline: tl, Limit: 1}
	CheckLeftBehind(tl, options, stuck)
	CheckWorkResumes(tl, options, stuck)
	return stuck.Found > 0
}

// periodOf returns a span that contains the period of a call. For an hourly job that is called at 9:20, that is 9:00 to
// 10:00 by the calendar. Other periods can begin at any time, so the span is then 8:14 to 10:20, with a margin for a
// rounded TTL.
func periodOf(tl *timeline.Timeline, c *keys.Call) (from, to time.Duration) {
	every, end := tl.Header.Job.Every, tl.TimeAt(c.End)
	if !tl.Header.Job.Calendar {
		return c.Time - every - tolerance.TTL(every), end + every
	}
	from = c.Time - c.Clock.Sub(c.Clock.Truncate(every))
	return from, from + (end - from).Truncate(every) + every
}

// lastWorkBefore returns the latest call whose work began before a time, or nil.
func lastWorkBefore(tl *timeline.Timeline, at time.Duration) *keys.Call {
	for _, c := range slices.Backward(tl.Owners.Calls()) {
		if c.Work != none && tl.TimeAt(c.Work) < at {
			return c
		}
	}
	return nil
}

// wasStillRunning reports whether a call of an earlier period may have had the lock when c began. It may release that
// in the background after it has returned.
func wasStillRunning(tl *timeline.Timeline, c *keys.Call, periodStart time.Duration) bool {
	release := min(tl.Header.Lease/threshold.ReleasePart, tolerance.TTL(tl.Header.Job.Every))
	return slices.ContainsFunc(tl.Owners.Calls(), func(earlier *keys.Call) bool {
		return earlier.Time < periodStart && c.Time <= tl.TimeAt(earlier.End)+release
	})
}

// mayHaveWorked reports whether a span overlaps some work, a call that worked, or a call that never returned.
func mayHaveWorked(tl *timeline.Timeline, from, to time.Duration) bool {
	return slices.ContainsFunc(tl.Owners.Calls(), func(c *keys.Call) bool {
		return (c.Work != none || !c.Returned) && c.Time < to && from <= tl.TimeAt(c.End)
	}) || slices.ContainsFunc(tl.Works(), func(w timeline.Claim) bool { return w.Start.Time < to && from <= w.End.Time })
}
