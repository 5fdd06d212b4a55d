package runner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/subject"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// floodSize says what counts as a flood: one call sends so many requests, at a pace at which the run would use a
// percentage of its limit on events by the end of the scenario. Less is needed if the pace grows, as when two leaders
// each schedule a successor for every task, so that the tasks double in each period.
type floodSize struct{ requests, percent, percentIfGrowing int }

// A short flood cuts a run that has a violation, and a long one fails a loop that has none. A traced run is too costly
// to go on until either, so it stops at a possible one.
func possibleFlood(eventLimit int) floodSize { return floodSize{eventLimit / 500, 10, 1} }
func shortFlood(eventLimit int) floodSize    { return floodSize{eventLimit / 100, 50, 5} }
func longFlood(eventLimit int) floodSize     { return floodSize{eventLimit / 10, 100, 100} }

// executeUpToViolation executes the case. A run with a violation and then a flood would take minutes, so it is made
// again and ends with the violation.
func (c *testCase) executeUpToViolation(t *testing.T) *recording {
	if !c.endsAtFlood() {
		return newRun(c).execute(t)
	}
	r, isTraced := newRun(c), c.setup.Trace == sim.Full
	if isTraced {
		rec, flood := r.executeUpTo(t, possibleFlood(c.eventLimit))
		if flood == "" {
			return rec
		}
		r = newRun(c)
		r.setup.Trace, r.setup.BreakAt = sim.HashOnly, nil
	}
	rec, flood := r.executeUpTo(t, shortFlood(c.eventLimit))
	if flood == "" && !isTraced {
		return rec
	}
	r = newRun(c)
	if flood == "" {
		return r.execute(t)
	}
	if end, violated := endOfFirstViolations(rec.history); violated {
		r.enough = func() bool { return r.world.Now() > end }
		r.recording.outcome.CutShort = flood
		return r.execute(t)
	}
	if c.lastsUntilItsEnd() {
		return r.failAtLongFlood(t)
	}
	return r.execute(t) // the flood may end by itself
}

// endsAtFlood is false for a lock with accepted defects, whose test could not pass any more with a run that is cut
// short. A saved run says for itself whether it was.
func (c *testCase) endsAtFlood() bool {
	isMeasurement := c.scenario.Grants > 0 || c.scenario.AsDeployed || c.hasTableResults()
	mayBeAccepted := len(c.entry.Known) > 0 && !c.setup.FixedPlan
	return c.policy.contain && !isMeasurement && !mayBeAccepted && !c.setup.WholeFlood
}

// lastsUntilItsEnd is true of a loop's enumerated case. Other runs end with their calls or when their clients have
// recovered, so their pace does not prove that they are too long.
func (c *testCase) lastsUntilItsEnd() bool {
	return c.policy.subject == subject.Loop && c.setup.Scenario.Cases == scenarios.Enumerated
}

func (r *run) failAtLongFlood(t *testing.T) *recording {
	rec, flood := r.executeUpTo(t, longFlood(r.eventLimit))
	if flood != "" {
		rec.outcome.Err = fmt.Errorf("%w: %s, and would exceed the limit on events at that pace; look for work that "+
			"multiplies, make the loop pause, or raise %s", ErrTooLong, flood, eventLimitVariable)
	}
	return rec
}

// executeUpTo ends a run at a flood, and describes that. The text is empty if there was none.
func (r *run) executeUpTo(t *testing.T, size floodSize) (*recording, string) {
	w := &floodWatch{floodSize: size, calls: map[*sim.Node]*watchedCall{}}
	r.floods, r.enough = w, func() bool { return w.flood != "" }
	rec := r.execute(t)
	return rec, w.flood
}

// floodWatch follows the requests of each machine since its latest call began. A nil watch follows none.
type floodWatch struct {
	floodSize

	calls map[*sim.Node]*watchedCall
	flood string
}

type watchedCall struct {
	call *requests.Call
	sent []usage // for each request
}

// usage is how much of its limits a run has used by a time, in history events.
type usage struct {
	at     time.Duration
	events int64
}

func (r *run) usage() usage {
	bySteps := int64(r.runaway.steps) * int64(r.eventLimit) / int64(r.stepLimit())
	return usage{r.world.Now(), max(int64(len(r.recorder.history.Events)), bySteps)}
}

// sends counts a request. The polls of a waiter do not count, since they end when it gets the lock.
func (w *floodWatch) sends(r *run, m *sim.Message) {
	if w == nil || w.flood != "" || isHousekeeping(m) {
		return
	}
	c := r.clientOn(m.Client())
	if c == nil || slices.ContainsFunc(r.recorder.waiting, func(other *client) bool { return other.node == c.node }) {
		return
	}
	watched := w.calls[c.node]
	if watched == nil || watched.call != c.calls.Latest() {
		watched = &watchedCall{call: c.calls.Latest()}
		w.calls[c.node] = watched
	}
	now := r.usage()
	for range max(len(m.Requests()), 1) {
		watched.sent = append(watched.sent, now)
	}
	n, percent := len(watched.sent), w.percent
	if n < w.requests {
		return
	}
	first, middle := watched.sent[0], watched.sent[n/2]
	if 3*(now.at-middle.at) < 2*(middle.at-first.at) { // the latter half came 1.5 times as fast
		percent = w.percentIfGrowing
	}
	if now.reaches(int64(r.eventLimit)*int64(percent)/100, r.scenario.Until, middle) {
		w.flood = fmt.Sprintf("one call on %s sends %d requests in the first %v, the last %d of them within %v",
			c.node.Name(), n, now.at.Round(time.Millisecond), n-n/2, (now.at - middle.at).Round(time.Millisecond))
	}
}

// reaches reports whether a run gets to a limit by a time, if it keeps the pace that it has had since an earlier usage.
func (u usage) reaches(limit int64, by time.Duration, earlier usage) bool {
	if u.events >= limit {
		return true
	}
	more := u.events - earlier.events
	return more > 0 && (u.at-earlier.at)/time.Duration(more) < (by-u.at)/time.Duration(limit-u.events)
}

// finalProperties are those whose violations no later event can undo.
var finalProperties = []checker.Property{
	checker.MutualExclusion, checker.OneLeader, checker.GrantExclusivity, checker.ReleaseByOwner, checker.OncePerPeriod,
}

// endOfFirstViolations is when a history has shown the first violation of each final property that it violates.
func endOfFirstViolations(h *history.History) (end time.Duration, violated bool) {
	for _, v := range onlyFinalViolations(checker.NewTimeline(h).Check(checker.RecordedOptions(h))) {
		if len(v.Violations) == 0 {
			continue
		}
		first := v.Violations[0]
		end, violated = max(end, first.To), true
		for _, index := range first.Events {
			end = max(end, h.Events[index-1].Time)
		}
	}
	return end, violated
}

// onlyFinalViolations drops the verdicts that a run which was cut short cannot give.
func onlyFinalViolations(verdicts []checker.Verdict) []checker.Verdict {
	for i, v := range verdicts {
		if !v.Skipped && (v.Result != checker.Violated || !slices.Contains(finalProperties, v.Property)) {
			verdicts[i] = checker.Verdict{Property: v.Property, Result: checker.Unknown, Why: "the run was cut short"}
		}
	}
	return verdicts
}
