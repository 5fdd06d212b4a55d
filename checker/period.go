package checker

import (
	"math"
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// OncePerPeriod is a property of a job that declares Every: without a fault, it does its work once in a period.
const OncePerPeriod Property = "once-per-period"

// KindRepeated says that two calls did the work of one period.
const KindRepeated = "repeated"

// mayDifferInPeriod reports whether a period of the calendar can have begun between the clocks of some events. A job
// does not declare its time zone.
func (tl *Timeline) mayDifferInPeriod(positions ...int) bool {
	step := zoneStep
	for rest := tl.Header.Job.Every; rest != 0; {
		step, rest = rest, step%rest
	}
	first := tl.Events[positions[0]].Clock.Truncate(step)
	return slices.ContainsFunc(positions, func(i int) bool { return !tl.Events[i].Clock.Truncate(step).Equal(first) })
}

// judgePeriod finds work that follows the completed work of another call in the same period, before any fault.
func (tl *Timeline) judgePeriod(_ Options, f *findings) Verdict {
	calm, calls, judged := tl.firstFault(), tl.owners.Calls(), 0
	for _, done := range calls {
		if done.Work == none || done.Work > calm || !tl.completed(done) {
			continue
		}
		for _, c := range calls {
			decided := decidedAt(c)
			if decided <= done.Work || decided >= calm || c.Value != done.Value || c.Keys != done.Keys ||
				tl.timeAt(decided)-done.Time >= tl.Header.Job.Every/markerPart ||
				tl.mayDifferInPeriod(done.Begin, done.Work, c.Begin, decided) {
				continue
			}
			if judged++; c.Work != none && tl.nextWork(c.Work, tl.inputsOf(c)) == c.Work { // an overlap is reported as that
				v := Violation{Kind: KindRepeated, Key: tl.Header.Lock, From: tl.timeAt(done.Work), To: tl.timeAt(c.Work)}
				f.add(v, []int{done.Work, c.Work}, []int{tl.caller(c), tl.caller(done)},
					"%s did the work at %s and %s at %s, although it is due only once in %s", tl.Name(done.Process), v.From,
					tl.Name(c.Process), v.To, tl.Header.Job.Every.String())
				return f.verdict()
			}
		}
	}
	if judged == 0 {
		return unknown("no call without a fault followed the work of its period")
	}
	return holds("%s followed the work of their period, and none repeated it", quantity.Plural(judged, "call"))
}

// completed reports whether a call returned without an error, and none of its work failed or was cancelled.
func (tl *Timeline) completed(c *keys.Call) bool {
	return c.Returned && tl.Events[c.End].Error == "" &&
		!slices.ContainsFunc(tl.Events[c.Begin:], func(e history.Event) bool {
			return e.CallID == c.CallID && e.F == history.Release && e.Type == history.Invoke && e.Command != ""
		})
}

// withinPeriods is judgeExclusion for a job. With Every, a job may claim each period separately, and the work of
// two periods may then overlap.
func (tl *Timeline) withinPeriods(options Options, f *findings) Verdict {
	if tl.Header.Job.Every == 0 {
		return tl.judgeExclusion(options, f)
	}
	v := tl.judgeExclusion(options, &findings{tl: tl, cap: math.MaxInt})
	v.Violations = slices.DeleteFunc(v.Violations, tl.ofTwoPeriods)
	v.Found, v.Sum, v.Longest = len(v.Violations), 0, 0
	for _, o := range v.Violations {
		v.Sum, v.Longest = v.Sum+o.To-o.From, max(v.Longest, o.To-o.From)
	}
	if v.Violations = v.Violations[:min(v.Found, f.cap)]; v.Found == 0 && v.Result == Violated {
		v.Result = Holds
	}
	return v
}

func (tl *Timeline) ofTwoPeriods(overlap Violation) bool {
	var positions []int
	var claims []*ownership.Write
	for _, process := range overlap.Processes {
		var call *keys.Call
		for _, c := range tl.owners.Calls() {
			if c.Process == process && c.Work != none && tl.timeAt(c.Work) <= overlap.From {
				call = c
			}
		}
		if call == nil {
			return false
		}
		own := tl.owners.Kept(call.Node, call.Begin, call.Work)
		if len(own) == 0 || len(claims) > 0 && !tl.separateClaims(claims[0], own[len(own)-1]) {
			return false
		}
		claims, positions = append(claims, own[len(own)-1]), append(positions, call.Begin, call.Work)
	}
	return tl.mayDifferInPeriod(positions...)
}

// separateClaims reports whether two writes took different keys, or put different data into a marker. Unlike a lock, a
// marker is written while it exists, and is not released after work that has completed.
func (tl *Timeline) separateClaims(x, y *ownership.Write) bool {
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
		!slices.ContainsFunc(tl.owners.Tenures(), func(t *ownership.Tenure) bool {
			end := t.EndedBy
			return end != nil && end.Key == x.Key && !end.Keeps() && end.Call != nil && tl.completed(end.Call)
		})
}
