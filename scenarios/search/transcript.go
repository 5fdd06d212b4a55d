package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// transcript is what the threads and the faults of one run did, and when. Any part of it can be made into a run of its
// own, see excerpt.
type transcript struct {
	run     *candidate
	outcome *runner.Outcome
	// sections are in the order of their starts.
	sections []*section
	strikes  []strike
	// requests are by the index of their call's invocation.
	requests map[int64][]*evidence.Entry
}

// section is an outermost acquire with all steps up to its release, or another step outside of those that calls the
// lock.
type section struct {
	thread   string
	process  int
	from, to time.Duration
	// steps take the times that they took.
	steps []scenarios.Step
	// works are the starts of its work steps.
	works []time.Duration
	calls []call
}

// call is an invocation with its return, which is nil while it is open.
type call struct{ invoked, returned *history.Event }

// strike is a fault that was injected.
type strike struct {
	faults.Fault
	event *history.Event
}

// transcribe reads the outcome of a candidate that ran with a full trace.
func transcribe(run *candidate, o *runner.Outcome) *transcript {
	t := &transcript{run: run, outcome: o, requests: map[int64][]*evidence.Entry{}}
	t.findSections()
	t.findCalls()
	t.findStrikes()
	if o.Evidence == nil {
		return t
	}
	for i := range o.Evidence.Entries {
		if e := &o.Evidence.Entries[i]; e.Kind == evidence.Executed || e.Kind == evidence.Unanswered {
			t.requests[e.Call] = append(t.requests[e.Call], e)
		}
	}
	for _, requests := range t.requests { // order-free: each is sorted by itself
		slices.SortStableFunc(requests, func(a, b *evidence.Entry) int { return cmp.Compare(a.Sent, b.Sent) })
	}
	return t
}

func (t *transcript) findSections() {
	starts := t.outcome.Steps
	// ended is when a step ended; false if it never did.
	ended := func(i int) (time.Duration, bool) {
		if i+1 < len(starts) && starts[i+1].Process == starts[i].Process {
			return starts[i+1].At, true
		}
		return t.outcome.End, false
	}
	for i := 0; i < len(starts); {
		first, steps := starts[i], t.run.Scenario.Programs[starts[i].Thread].Steps
		if first.Step == len(steps) || steps[first.Step].Verb == scenarios.Wait {
			i++
			continue
		}
		s := &section{thread: first.Thread, process: first.Process, from: first.At}
		for k := first.Step; k < max(steps[first.Step].SkipTo, first.Step+1); k++ {
			if i < len(starts) && starts[i].Process == first.Process && starts[i].Step == k {
				end, over := ended(i)
				s.addStep(steps[k], starts[i].At, end, over)
				i++
			} else if slices.Contains(paired, steps[k].Verb) {
				s.steps = append(s.steps, steps[k])
			}
		}
		t.sections = append(t.sections, s)
	}
	slices.SortStableFunc(t.sections, func(a, b *section) int { return cmp.Compare(a.from, b.from) })
}

// paired are the steps that a valid program has even if they were not reached.
var paired = []scenarios.Verb{scenarios.Lock, scenarios.Try, scenarios.Unlock, scenarios.Downgrade}

// addStep adds a step with the time that it took.
func (s *section) addStep(step scenarios.Step, from, to time.Duration, over bool) {
	if step.Verb == scenarios.Work || step.Verb == scenarios.Lead {
		s.works = append(s.works, from)
	}
	if step.Verb == scenarios.Work || step.Verb == scenarios.Lead || step.Verb == scenarios.Wait {
		if step.For.Min = step.For.Max; over {
			step.For = sim.Fixed(to - from)
		}
	}
	s.steps, s.to = append(s.steps, step), to
}

// findCalls gives each section its calls, and its first acquire the timeout that was drawn.
func (t *transcript) findCalls() {
	tl := t.outcome.Timeline
	left := map[int][]*section{} // by process: those that are not over
	for _, s := range t.sections {
		left[s.process] = append(left[s.process], s)
	}
	for _, op := range tl.Calls() {
		c := call{invoked: &tl.Events[op.Begin]}
		if op.End >= 0 {
			c.returned = &tl.Events[op.End]
		}
		own := left[c.invoked.Process]
		// A release that takes no time is at the start of the next section.
		at := c.invoked.Time
		for len(own) > 1 && (own[1].from < at || own[1].from == at && c.invoked.F != history.Release) {
			own = own[1:]
		}
		if left[c.invoked.Process] = own; len(own) > 0 && c.invoked.Time <= own[0].to {
			own[0].calls = append(own[0].calls, c)
		}
	}
	t.sections = slices.DeleteFunc(t.sections, func(s *section) bool { return len(s.calls) == 0 })
	for _, s := range t.sections {
		if step := &s.steps[0]; step.Verb == scenarios.Lock && step.For.Min != step.For.Max {
			step.For = sim.Fixed(s.calls[0].invoked.Wait)
		}
	}
}

func (t *transcript) findStrikes() {
	tl, taken := t.outcome.Timeline, map[int]bool{}
	for i := range tl.Events {
		e := &tl.Events[i]
		if e.F != history.FaultApplied {
			continue
		}
		for k, f := range t.outcome.Plan {
			// The event of a failover names the replica too.
			same := tl.Header.Plan[k] == e.Command || f.Kind == faults.FailOver && string(e.Fault.Kind) == f.Kind.String()
			if same && !taken[k] && t.outcome.Strikes[k] > 0 {
				taken[k], t.strikes = true, append(t.strikes, strike{f, e})
				break
			}
		}
	}
}

// connecting is how long the first call of a machine took to send a request, and when that call began.
func (t *transcript) connecting(machine string) (took, began time.Duration) {
	for _, s := range t.sections {
		if requests := t.requests[s.calls[0].invoked.Index]; machineOf(s.thread) == machine && len(requests) > 0 {
			return min(requests[0].Sent-s.from, handshakeMessages*t.run.Scenario.Latency.Max), s.from
		}
	}
	return 0, 0
}

// handshakeMessages bounds the messages that set up a connection, so that a fault's delay is not taken for them.
const handshakeMessages = 8

// has reports whether an event belongs to the section.
func (s *section) has(e *history.Event) bool {
	switch {
	case e.Process < 0:
		return slices.ContainsFunc(s.calls, func(c call) bool { return c.invoked.Index == e.Call })
	case e.Type == history.Invoke:
		return slices.ContainsFunc(s.calls, func(c call) bool { return c.invoked == e })
	}
	return e.Process == s.process && e.Index > s.calls[0].invoked.Index && e.Time <= s.to
}

// machine is the one that a fault struck, or the first end of its link.
func (f strike) machine() string { return cmp.Or(f.event.Node, f.event.Fault.From) }
