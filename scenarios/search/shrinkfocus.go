package search

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// focus tries a few excerpts of the run: first only what the violation and its cause cite, then more and more of what
// happened around that. The other passes remove one thing at a time and so move everything after it, which takes more
// runs than a user-supplied lock can afford.
func (r *shrinking) focus() {
	if r.involved == nil || r.best.Scenario.FixedSeed != 0 { // an enumerated case is short, and tied to events
		return
	}
	x, found := r.firstExcerpt()
	if !found {
		return
	}
	// The conditions that are left name the cause, so they come next, however small the budget is.
	before := r.best
	if r.dropConditions(); r.best != before {
		if r.enough() || !r.retrace() {
			return
		}
		x, found = r.firstExcerpt()
	}
	if found {
		r.narrow(x)
	}
}

func (r *shrinking) firstExcerpt() (excerpt, bool) {
	for _, x := range r.involved.excerpts() {
		if r.try(x.candidate()) {
			return x, true
		}
	}
	return excerpt{}, false
}

// retrace finds what the violation involves in the smallest run so far.
func (r *shrinking) retrace() bool {
	setup := r.best.Setup
	setup.Trace = sim.Full
	outcome, err := r.spend(setup)
	if err != nil {
		return false
	}
	choice, shows := outcome.Find(r.named())
	if shows {
		r.involved = involvedIn(r.best, outcome, choice.Violation)
	}
	return shows
}

// narrow removes the faults and sections that an excerpt does not need, while the others keep their times.
func (r *shrinking) narrow(x excerpt) {
	try := func(y excerpt) bool {
		if !r.try(y.candidate()) {
			return false
		}
		x = y
		return true
	}
	minimize(len(x.strikes), func(kept []int) bool {
		y := x
		y.strikes = pick(x.strikes, kept)
		return try(y)
	})
	minimize(len(x.sections), func(kept []int) bool {
		y := x
		y.sections = pick(x.sections, kept)
		return len(kept) > 0 && try(y)
	})
	y := x
	y.latencies = false
	try(y)
}

// focusing chooses the parts of a transcript that a violation involves.
type focusing struct {
	*transcript
	violation checker.Violation
	cited     cited
}

func involvedIn(run *candidate, o *runner.Outcome, v checker.Violation) *focusing {
	return &focusing{transcribe(run, o), v, citedBy(o, v)}
}

// excerpts are worth trying in this order. The last are the whole run up to the violation.
func (f *focusing) excerpts() (all []excerpt) {
	core := f.sectionsThat(f.isCited)
	since := f.violation.From
	for _, s := range core {
		since = min(since, f.lateStart(s))
	}
	around := f.sectionsThat(func(s *section) bool { return f.isCited(s) || s.to >= since && f.wrote(s) })
	before := f.sectionsThat(func(*section) bool { return true })
	for _, sections := range [][]*section{core, around, before} {
		if len(sections) == 0 { // only calls of the recovery check are cited
			continue
		}
		x := excerpt{transcript: f.transcript, sections: sections, strikes: f.strikesOn(sections)}
		late := x
		late.starts = map[*section]time.Duration{}
		for _, s := range sections {
			late.starts[s] = f.lateStart(s)
		}
		all = append(all, late, x)
		late.latencies, x.latencies = true, true
		all = append(all, late, x)
	}
	return all
}

// sectionsThat leaves out those that began after the violation.
func (f *focusing) sectionsThat(are func(*section) bool) []*section {
	return slices.DeleteFunc(slices.Clone(f.sections), func(s *section) bool {
		return s.from > f.violation.To || !are(s)
	})
}

func (f *focusing) isCited(s *section) bool {
	tl := f.outcome.Timeline
	return slices.ContainsFunc(f.cited.events, func(index int64) bool {
		at, known := tl.Position(index)
		return known && s.has(&tl.Events[at])
	})
}

// wrote reports whether a section changed data before the violation ended.
func (f *focusing) wrote(s *section) bool {
	return slices.ContainsFunc(s.calls, func(c call) bool {
		return slices.ContainsFunc(f.requests[c.invoked.Index], func(e *evidence.Entry) bool {
			return len(e.Changes) > 0 && e.Time <= f.violation.To
		})
	})
}

// strikesOn are the faults that are cited, and those before the violation that can have affected the sections.
func (f *focusing) strikesOn(sections []*section) []strike {
	isClient := func(machine string) bool { _, is := f.run.Scenario.Programs[machine]; return is }
	return slices.DeleteFunc(slices.Clone(f.strikes), func(k strike) bool {
		machine := k.machine()
		if !isClient(machine) && isClient(k.event.Fault.To) {
			machine = k.event.Fault.To
		}
		once := k.Kind.StrikesRequest() || k.Kind.StrikesReply()
		affects := !isClient(machine) || slices.ContainsFunc(sections, func(s *section) bool {
			return machineOf(s.thread) == machine && (!once || s.from <= k.event.Time)
		})
		return !slices.Contains(f.cited.events, k.event.Index) && (!affects || k.event.Time > f.violation.To)
	})
}

// lateStart is when a section's acquire began the first of its attempts that matters: one that is cited, was hit by a
// fault or won, or else the first after the cited writes. An attempt begins with a request that follows a pause.
func (f *focusing) lateStart(s *section) time.Duration {
	acquire, start := s.calls[0], s.from
	if s.steps[0].Verb != scenarios.Lock {
		return start
	}
	written := time.Duration(0)
	for _, e := range f.cited.entries {
		if len(e.Changes) > 0 && e.Time <= f.violation.To {
			written = max(written, e.Time)
		}
	}
	answered := s.from
	for _, e := range f.requests[acquire.invoked.Index] {
		if acquire.returned != nil && e.Sent >= acquire.returned.Time {
			break
		}
		if e.Sent > answered {
			if f.struckBetween(s, start, e.Sent) {
				return start
			}
			start = e.Sent
		}
		if slices.Contains(f.cited.entries, e) || !acquire.succeeded() && start >= written {
			return start
		}
		answered = max(answered, e.Arrived)
	}
	if acquire.succeeded() || f.struckBetween(s, start, s.to) {
		return start
	}
	return s.from
}

// struckBetween reports whether a fault hit the machine of a section in a span of time.
func (f *focusing) struckBetween(s *section, from, to time.Duration) bool {
	return slices.ContainsFunc(f.strikes, func(k strike) bool {
		return k.machine() == machineOf(s.thread) && from <= k.event.Time && k.event.Time < to
	})
}
