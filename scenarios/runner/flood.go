package runner

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/judge"
	"github.com/picklock-dev/picklock/sim"
)

// floodPart is the part of its limit on events at which a gate's run may end, if it has a final violation by then. For
// example, two leaders that each schedule a successor for every task would never get to the end of the scenario.
const floodPart = 10

// tracedPart gives the requests, as a part of that limit, up to which a run is traced before it is known whether it
// floods. A trace of a flood is too costly. This only saves time, and changes no result.
const tracedPart = 200

// mayPassWithViolation says that a run should not be cut short, since it could then not pass.
func (c *testCase) mayPassWithViolation() bool {
	return c.setup.WholeFlood || len(c.entry.Known) > 0 && !c.setup.FixedPlan
}

// executeWithinShare ends the run at a violation that it has by its share of the limit. Without one it goes on, and
// ends at a later violation only if it then exceeds the limit.
func (c *driver) executeWithinShare() *recording {
	isTraced := c.setup.Trace == sim.Full
	if isTraced {
		traced := newRun(&c.testCase)
		rec, stopped := traced.executeUntil(c.t, traced.mayFlood)
		if !stopped {
			return rec
		}
	}
	var end time.Duration
	var violated bool
	rec, flood := c.untracedRun().executeUpToFlood(c.t)
	if flood != "" {
		end, violated = judge.EndOfFirstViolations(rec.History)
	}
	if flood != "" && !violated {
		rec = c.untracedRun().execute(c.t)
	}
	if !violated && errors.Is(rec.Outcome.Err, ErrTooLong) {
		end, violated = judge.EndOfFirstViolations(rec.History)
		flood = "it would exceed the limit on events"
	}
	if !violated && !isTraced {
		return rec
	}
	again := newRun(&c.testCase)
	if violated {
		again.enough = func() bool { return again.world.Now() > end }
		again.recording.Outcome.CutShort = flood
	}
	return again.execute(c.t)
}

func (c *testCase) untracedRun() *run {
	r := newRun(c)
	if c.setup.Trace == sim.Full {
		r.setup.Trace, r.setup.BreakAt = sim.HashOnly, nil
	}
	return r
}

// executeUpToFlood ends a run at a flood, and describes that. The text is empty if there was none.
func (r *run) executeUpToFlood(t *testing.T) (rec *recording, flood string) {
	rec, stopped := r.executeUntil(t, r.hasUsedShare)
	if stopped {
		flood = fmt.Sprintf("it uses 1/%d of the limit on events in its first %v", floodPart,
			rec.Outcome.End.Round(time.Millisecond))
	}
	return rec, flood
}

// executeUntil ends a run as soon as a condition holds during its workload.
func (r *run) executeUntil(t *testing.T, holds func() bool) (rec *recording, stopped bool) {
	r.enough = func() bool {
		stopped = stopped || r.recording.Outcome.End == 0 && holds()
		return stopped
	}
	rec = r.execute(t)
	return rec, stopped
}

func (r *run) hasUsedShare() bool { return r.usedEvents() >= int64(r.eventLimit/floodPart) }

func (r *run) mayFlood() bool { return r.sent >= r.eventLimit/tracedPart || r.hasUsedShare() }

// usedEvents is how much of its two limits the run has used, in history events.
func (r *run) usedEvents() int64 {
	bySteps := int64(r.runaway.steps) * int64(r.eventLimit) / int64(r.stepLimit())
	return max(int64(len(r.recorder.history.Events)), bySteps)
}
