package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// EveryPeriod is a property of a job that declares Every: without a fault, it does its work in each period in which it
// is called and is not still running.
const EveryPeriod Property = "every-period"

// KindSkippedPeriod says that no call did the work of a period.
const KindSkippedPeriod = "skipped-period"

// judgeEveryPeriod checks the periods after that of the first work. Work that fails counts too, since a job need not
// try again.
func (tl *Timeline) judgeEveryPeriod(options Options, f *findings) Verdict {
	calls, checked := tl.owners.Calls(), 0
	for _, c := range calls {
		from, to := tl.periodOf(c)
		previous := tl.lastWorkBefore(from)
		if previous == nil || !c.Returned || tl.faultBy(to) || tl.wasStillRunning(c, from) {
			continue
		}
		checked++
		if tl.mayHaveWorked(from, to) {
			continue
		}
		if tl.isStuck(options) {
			return unknown("the job is stuck, which another property reports")
		}
		v := Violation{Kind: KindSkippedPeriod, Key: tl.Header.Lock, From: c.Time, To: tl.timeAt(c.End)}
		f.add(v, []int{previous.Work, c.Begin, c.End}, []int{tl.caller(c)},
			"%s called the job at %s, and nobody did the work of that period; it is due once in %s, and last began at %s",
			tl.Name(c.Process), c.Time, tl.Header.Job.Every.String(), tl.timeAt(previous.Work))
		return f.verdict()
	}
	if checked == 0 {
		return unknown("no call without a fault came in a later period than the first work")
	}
	return holds("%s came in later periods, and each of those had its work", quantity.Plural(checked, "call"))
}

// isStuck reports whether the job violates Orphan or Recovery. A gate that accepts that has accepted the lost periods.
func (tl *Timeline) isStuck(options Options) bool {
	stuck := &findings{tl: tl, cap: 1}
	tl.judgeLeftBehind(options, stuck)
	tl.judgeWorkResumes(options, stuck)
	return stuck.found > 0
}

// periodOf returns a span that contains the period of a call. For an hourly job that is called at 9:20, that is 9:00 to
// 10:00 by the calendar. Other periods can begin at any time, so the span is then 8:14 to 10:20, with a margin for a
// rounded TTL.
func (tl *Timeline) periodOf(c *keys.Call) (from, to time.Duration) {
	every, end := tl.Header.Job.Every, tl.timeAt(c.End)
	if !tl.Header.Job.Calendar {
		return c.Time - every - tolerance.TTL(every), end + every
	}
	from = c.Time - c.Clock.Sub(c.Clock.Truncate(every))
	return from, from + (end - from).Truncate(every) + every
}

// lastWorkBefore returns the latest call whose work began before a time, or nil.
func (tl *Timeline) lastWorkBefore(at time.Duration) *keys.Call {
	for _, c := range slices.Backward(tl.owners.Calls()) {
		if c.Work != none && tl.timeAt(c.Work) < at {
			return c
		}
	}
	return nil
}

// wasStillRunning reports whether a call of an earlier period may have had the lock when c began. It may release that
// in the background after it has returned.
func (tl *Timeline) wasStillRunning(c *keys.Call, periodStart time.Duration) bool {
	release := min(tl.Header.Lease/releasePart, tolerance.TTL(tl.Header.Job.Every))
	return slices.ContainsFunc(tl.owners.Calls(), func(earlier *keys.Call) bool {
		return earlier.Time < periodStart && c.Time <= tl.timeAt(earlier.End)+release
	})
}

// mayHaveWorked reports whether a span overlaps some work, a call that worked, or a call that never returned.
func (tl *Timeline) mayHaveWorked(from, to time.Duration) bool {
	return slices.ContainsFunc(tl.owners.Calls(), func(c *keys.Call) bool {
		return (c.Work != none || !c.Returned) && c.Time < to && from <= tl.timeAt(c.End)
	}) || slices.ContainsFunc(tl.works(), func(w claim) bool { return w.start.time < to && from <= w.end.time })
}
