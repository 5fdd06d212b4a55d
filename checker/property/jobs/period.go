package jobs

import (
	"math"
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// mayDifferInPeriod reports whether a period of the calendar can have begun between the clocks of some events. A job
// does not declare its time zone.
func mayDifferInPeriod(tl *timeline.Timeline, positions ...int) bool {
	step := threshold.ZoneStep
	for rest := tl.Header.Job.Every; rest != 0; {
		step, rest = rest, step%rest
	}
	first := tl.Events[positions[0]].Clock.Truncate(step)
	return slices.ContainsFunc(positions, func(i int) bool { return !tl.Events[i].Clock.Truncate(step).Equal(first) })
}

// CheckPeriod finds work that follows the completed work of another call in the same period, before any fault.
func CheckPeriod(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	calm, calls, judged := tl.FirstFault(), tl.Owners.Calls(), 0
	for _, done := range calls {
		if done.Work == none || done.Work > calm || !completed(tl, done) {
			continue
		}
		for _, c := range calls {
			decided := decidedAt(c)
			if decided <= done.Work || decided >= calm || c.Value != done.Value || c.Keys != done.Keys ||
				tl.TimeAt(decided)-done.Time >= tl.Header.Job.Every/threshold.MarkerPart ||
				mayDifferInPeriod(tl, done.Begin, done.Work, c.Begin, decided) {
				continue
			}
			if judged++; c.Work != none && nextWork(tl, c.Work, inputsOf(tl, c)) == c.Work { // an overlap is reported as that
				v := findings.Violation{
					Kind: findings.KindRepeated, Key: tl.Header.Lock, From: tl.TimeAt(done.Work), To: tl.TimeAt(c.Work),
				}
				f.Add(v, []int{done.Work, c.Work}, []int{tl.Caller(c), tl.Caller(done)},
					"%s did the work at %s and %s at %s, although it is due only once in %s", tl.Name(done.Process), v.From,
					tl.Name(c.Process), v.To, tl.Header.Job.Every.String())
				return f.Verdict()
			}
		}
	}
	if judged == 0 {
		return findings.Undecided("no call without a fault followed the work of its period")
	}
	return findings.Pass("%s followed the work of their period, and none repeated it", quantity.Plural(judged, "call"))
}

// completed reports whether a call returned without an error, and none of its work failed or was cancelled.
func completed(tl *timeline.Timeline, c *keys.Call) bool {
	return c.Returned && tl.Events[c.End].Error == "" &&
		!slices.ContainsFunc(tl.Events[c.Begin:], func(e history.Event) bool {
			return e.CallID == c.CallID && e.F == history.Release && e.Type == history.Invoke && e.Command != ""
		})
}

// withinPeriods is Check for a job. With Every, a job may claim each period separately, and the work of
// two periods may then overlap.
func withinPeriods(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if tl.Header.Job.Every == 0 {
		return exclusion.Check(tl, options, f)
	}
	v := exclusion.Check(tl, options, &findings.List{Timeline: tl, Limit: math.MaxInt})
	v.Violations = slices.DeleteFunc(v.Violations, func(o findings.Violation) bool { return ofTwoPeriods(tl, o) })
	v.Found, v.Sum, v.Longest = len(v.Violations), 0, 0
	for _, o := range v.Violations {
		v.Sum, v.Longest = v.Sum+o.To-o.From, max(v.Longest, o.To-o.From)
	}
	if v.Violations = v.Violations[:min(v.Found, f.Limit)]; v.Found == 0 && v.Result == findings.Violated {
		v.Result = findings.Holds
	}
	return v
}

func ofTwoPeriods(tl *timeline.Timeline, overlap findings.Violation) bool {
	var positions []int
	var claims []*ownership.Write
	for _, process := range overlap.Processes {
		var call *keys.Call
		for _, c := range tl.Owners.Calls() {
			if c.Process == process && c.Work != none && tl.TimeAt(c.Work) <= overlap.From {
				call = c
			}
		}
		if call == nil {
			return false
		}
		own := tl.Owners.Kept(call.Node, call.Begin, call.Work)
		if len(own) == 0 || len(claims) > 0 && !separateClaims(tl, claims[0], own[len(own)-1]) {
			return false
		}
		claims, positions = append(claims, own[len(own)-1]), append(positions, call.Begin, call.Work)
	}
	return mayDifferInPeriod(tl, positions...)
}

// separateClaims reports whether two writes took different keys, or put different data into a marker. Unlike a lock, a
// marker is written while it exists, and is not released after work that has completed.
func separateClaims(tl *timeline.Timeline, x, y *ownership.Write) bool {
	if keys.Place(x.Key) != keys.Place(y.Key) {
		return true
	}
	request := func(w *ownership.Write) (data string) {
		for _, own := range w.Tenure.Writes {
			if own.Position <= w.Position && !own.OnlyTTL {
				data = tl.Events[own.Position].Value
			}
		}
		return data
	}
	return x.Tenure.Life == y.Tenure.Life && request(x) != request(y) &&
		!slices.ContainsFunc(tl.Owners.Tenures(), func(t *ownership.Tenure) bool {
			end := t.EndedBy
			return end != nil && end.Key == x.Key && !end.Keeps() && end.Call != nil && completed(tl, end.Call)
		})
}
