package search

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// excerpt is a part of a transcript. In its run, everything that is kept happens at about the time that it did, less
// the idle time at the start.
type excerpt struct {
	*transcript
	// These hide those of the transcript, and are in the same order.
	sections []*section
	strikes  []strike
	// starts has the sections whose acquire begins later than it did, since it has fewer holders to wait for.
	starts map[*section]time.Duration
	// latencies gives requests and replies the latencies that they had. Otherwise all messages have the same.
	latencies bool
}

func (x *excerpt) start(s *section) time.Duration { return max(s.from, x.starts[s]) }

// begin is when a section's first step must begin for its first request to leave at its start. That is earlier if the
// section now has to connect.
func (x *excerpt) begin(s *section) time.Duration {
	machine := machineOf(s.thread)
	if slices.ContainsFunc(x.sections, func(other *section) bool {
		return machineOf(other.thread) == machine && x.start(other) < x.start(s)
	}) {
		return x.start(s)
	}
	if took, began := x.connecting(machine); x.start(s) != began {
		return x.start(s) - took
	}
	return x.start(s)
}

// candidate is the run of the excerpt; nil if its steps make no programs.
func (x *excerpt) candidate() *candidate {
	c, idle := x.run.clone(), x.idleTime()
	s := c.Scenario
	for _, name := range scenarios.ProgramNames(s.Programs) {
		if x.restarts(machineOf(name)) {
			continue
		}
		p := x.program(name, idle)
		if p.Link() != nil {
			return nil
		}
		if s.Programs[name] = p; len(p.Steps) == 0 && strings.Contains(name, "/") {
			delete(s.Programs, name)
		} else if len(p.Steps) == 0 {
			s.Programs[name] = idleProgram
		}
	}
	if len(s.Conditions) == 0 { // a condition may consist in a late heal
		earlier := min(idle, s.Heal).Truncate(100 * time.Millisecond)
		s.Heal, s.Until = s.Heal-earlier, max(s.Until-earlier, time.Millisecond)
	}
	c.Plan, c.Decisions = nil, nil
	for _, f := range x.strikes {
		c.Plan = append(c.Plan, x.fault(f, idle))
	}
	if s.Latency = sim.Fixed(plainLatency(s.Latency)); x.latencies {
		c.Decisions = x.decisions()
	}
	return c
}

// restarts reports whether a client has sections after a restart. Its programs then stay as they are, since each
// incarnation runs them from their start.
func (x *excerpt) restarts(machine string) bool {
	return slices.ContainsFunc(x.strikes, func(f strike) bool {
		return (f.Kind == faults.Restart || f.Kind == faults.Down) && f.machine() == machine &&
			slices.ContainsFunc(x.sections, func(s *section) bool {
				return machineOf(s.thread) == machine && s.from >= f.event.Time
			})
	})
}

// idleTime is the time before the first section or fault. The errors of clocks last, so they do not count.
func (x *excerpt) idleTime() time.Duration {
	first := x.outcome.End
	for _, s := range x.sections {
		if first = min(first, x.begin(s)); x.restarts(machineOf(s.thread)) {
			return 0
		}
	}
	for _, f := range x.strikes {
		if !f.Kind.SetsClock() {
			first = min(first, f.event.Time)
		}
	}
	return max(first, 0)
}

func (x *excerpt) program(thread string, now time.Duration) scenarios.Program {
	p := scenarios.Program{Rounds: 1}
	for _, s := range x.sections {
		if s.thread != thread {
			continue
		}
		if pause := x.begin(s) - now; pause > 0 {
			p.Steps = append(p.Steps, scenarios.Step{Verb: scenarios.Wait, For: sim.Fixed(pause)})
		}
		first := len(p.Steps)
		p.Steps, now = append(p.Steps, s.steps...), s.to
		if step, late := &p.Steps[first], x.start(s)-s.from; step.Timed && step.For.Min > late && !s.calls[0].succeeded() {
			step.For = sim.Fixed(step.For.Min - late) // it gives up when it did
		}
	}
	return p
}

func (c call) succeeded() bool { return c.returned != nil && c.returned.Type == history.OK }

// fault rewrites the triggers of a fault, so that they count only what is kept.
func (x *excerpt) fault(f strike, idle time.Duration) faults.Fault {
	fault, at := f.Fault, f.event.Time
	named := func(ref *faults.NodeRef, machine string) {
		if ref.IsRole() && machine != "" {
			*ref = faults.NodeRef(machine)
		}
	}
	named(&fault.Node, f.event.Node)
	named(&fault.Link.From, f.event.Fault.From)
	named(&fault.Link.To, f.event.Fault.To)
	fault.When = slices.Clone(fault.When)
	for i := range fault.When {
		t := &fault.When[i]
		if t.Node == f.Node || t.Node == f.Link.From {
			named(&t.Node, f.machine())
		}
		switch {
		case t.Moment == faults.AtTime:
			t.At = max(t.At-idle, 0)
		case t.Moment == faults.AtDeadline || t.Node.IsRole():
			*t = faults.Trigger{Moment: faults.AtTime, At: max(at-idle, 0)}
		case !x.restarts(string(t.Node)):
			n := x.count(t, at)
			if t.Command != "" && t.Moment != faults.AfterExecution && f.Kind.Has(faults.StopsMachine) && fault.Node == t.Node {
				n++ // the request never left, so it was not recorded
			}
			t.Nth = max(min(n, t.Nth), 1)
		}
	}
	return fault
}

// count counts the occasions of a trigger up to a time. It lowers t.Request by the requests that the last call skips.
func (x *excerpt) count(t *faults.Trigger, until time.Duration) (n int64) {
	var sizes []int64 // of the calls that the trigger counts
	skipped := int64(0)
	for _, s := range x.sections {
		if machineOf(s.thread) != string(t.Node) {
			continue
		}
		for _, at := range s.works {
			if t.Moment == faults.InSection && at <= until {
				n++
			}
		}
		for i, c := range s.calls {
			all := x.requests[c.invoked.Index]
			kept := slices.DeleteFunc(slices.Clone(all), func(e *evidence.Entry) bool {
				return e.Sent < x.start(s) || e.Sent > until
			})
			n += countRequests(t, c, kept)
			if c.invoked.Time <= until && isCall(t.Call, c.invoked, i == 0) {
				sizes = append(sizes, max(int64(len(kept)), 1))
				skipped = int64(slices.IndexFunc(all, func(e *evidence.Entry) bool { return e.Sent >= x.start(s) }))
			}
		}
	}
	if len(sizes) > 0 && t.Request > 0 {
		t.Request = max(t.Request-max(skipped, 0), 1)
		earlier := slices.DeleteFunc(sizes[:len(sizes)-1], func(size int64) bool { return size < t.Request })
		n = int64(len(earlier)) + 1
	}
	return n
}

// countRequests counts those requests of a call that a trigger names by their command, or as background work.
func countRequests(t *faults.Trigger, c call, requests []*evidence.Entry) (n int64) {
	is := func(command string, e *evidence.Entry) bool {
		return command == faults.AnyCommand || len(e.Args) > 0 && strings.EqualFold(command, e.Args[0])
	}
	for i, e := range requests {
		fits := is(t.Command, e)
		switch {
		case t.Call == faults.Renewal || t.Call == faults.CleanUp:
			fits = c.returned != nil && e.Sent > c.returned.Time
		case t.Moment == faults.BetweenRequests:
			fits = fits && i > 0 && is(t.Previous, requests[i-1])
		}
		if fits {
			n++
		}
	}
	return n
}

// isCall reports whether an invocation is of the kind that a trigger names.
func isCall(kind faults.Call, e *history.Event, outermost bool) bool {
	switch e.F {
	case history.Acquire, history.TryAcquire:
		return kind == faults.Acquire || kind == faults.Reentry && !outermost
	case history.Release:
		return kind == faults.Release || kind == faults.InnerRelease && e.Count > 0 ||
			kind == faults.OuterRelease && e.Count == 0
	case history.Extend:
		return kind == faults.Renewal
	case history.IsLocked, history.IsHeld:
		return kind == faults.Query
	}
	return kind == faults.Write
}

// decisions has the latencies of the requests of the kept sections and of their replies, without what faults added.
func (x *excerpt) decisions() (all []strategy.Decision) {
	var requests []*evidence.Entry
	for _, s := range x.sections {
		for _, c := range s.calls {
			requests = append(requests, slices.DeleteFunc(slices.Clone(x.requests[c.invoked.Index]),
				func(e *evidence.Entry) bool { return e.Sent < x.start(s) || len(e.Args) == 0 })...)
		}
	}
	slices.SortStableFunc(requests, func(a, b *evidence.Entry) int { return cmp.Compare(a.Sent, b.Sent) })
	counts, allowed := map[strategy.Decision]int{}, x.run.Scenario.Latency
	add := func(from, to string, e *evidence.Entry, takes time.Duration) {
		d := strategy.Decision{From: from, To: to, What: strings.ToUpper(e.Args[0])}
		counts[d]++
		if d.Nth, d.Takes = counts[d], takes; allowed.Min <= takes && takes <= allowed.Max {
			all = append(all, d)
		}
	}
	for _, e := range requests {
		add(e.Client, e.Server, e, e.Time-e.Sent)
		add(e.Server, e.Client, e, e.Arrived-e.Time)
	}
	return all
}
