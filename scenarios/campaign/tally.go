package campaign

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// Tally counts what consecutive seeds of a row showed. It takes the same room however many they are. Two that follow
// each other can be joined, and the sum is the same wherever the seeds were parted: into blocks or machines.
type Tally struct {
	Ran int `json:"ran"` // seeds run
	// Hash is over the hashes of all runs, in the order of seeds.
	Hash       uint64            `json:"hash"`
	Properties []tally.Property  `json:"properties,omitempty"` // of a row in the order of checker.Properties
	Mechanisms []tally.Mechanism `json:"mechanisms,omitempty"` // those found; of a row in the order of mechanism.All
	Faults     []tally.Fault     `json:"faults,omitempty"`     // in the order of the scenario; only a row has their texts
	Drawn      []tally.Drawn     `json:"drawn,omitempty"`      // sorted by From
	// Marks counts, in the order of strategy.AllMarks, the seeds that came to where locks break.
	Marks    []int   `json:"marks,omitempty"`
	Failures Remarks `json:"failures,omitzero"` // seeds that could not be finished
	Leaks    Remarks `json:"leaks,omitzero"`    // seeds that left goroutines behind
	Warned   Remarks `json:"warned,omitzero"`   // seeds that showed the warning of the scenario
	Unstable Remarks `json:"unstable,omitzero"` // seeds that ran differently when they were run again
	Crashes  Remarks `json:"crashes,omitzero"`  // seeds in which the lock cost its worker, with the whole report
	// Warnings are the seeds that showed other warnings than that of the scenario.
	Warnings []Warned `json:"warnings,omitempty"` // sorted by name
	// Unsupported are the seeds in which the lock used a feature that the simulated server lacks.
	Unsupported Remarks `json:"unsupported,omitzero"`
	// CutShort are the seeds that were ended early, with a violation.
	CutShort Remarks `json:"cut_short,omitzero"`
	// Starved counts those of Failures that were given up for want of CPU time.
	Starved int `json:"starved,omitempty"`
	// Cases are the enumerated ones that have a result, in the order of their seeds.
	Cases []tally.Case `json:"cases,omitempty"`
	// Defects groups the failing seeds by name, if the campaign names them.
	Defects []Defect `json:"defects,omitempty"` // sorted by name
	// Calls counts how those of a job or a leader loop ended; nil for a lock.
	Calls *tally.Calls `json:"calls,omitempty"`
	// Errors has each kind of error in which a call of a user-supplied lock ended without a fault or a timeout.
	Errors []tally.Error `json:"errors,omitempty"`
	// Leniency is what a pass of the seeds rests on.
	Leniency tally.Leniency `json:"leniency,omitzero"`
	// Blame is of the first seed of Failures or Unsupported whose line is known.
	Blame Blame `json:"blame,omitzero"`
}

// Remarks are seeds of which something is to be said: how many they are, and the first ones that it is said of.
type Remarks struct {
	Seeds int      `json:"seeds"`
	First []Remark `json:"first"` // one for each text, of so many texts as mostTexts says
}

// Remark is something to say of one seed.
type Remark struct {
	Seed uint64 `json:"seed"`
	Text string `json:"text,omitempty"`
}

// mostTexts is how many different texts are kept of all remarks of a kind.
const mostTexts = 5

// remark makes one remark.
func remark(seed uint64, text string) Remarks { return Remarks{1, []Remark{{seed, text}}} }

func (r *Remarks) join(next Remarks) {
	r.Seeds += next.Seeds
	for _, other := range next.First {
		same := func(known Remark) bool { return known.Text == other.Text }
		if len(r.First) < mostTexts && !slices.ContainsFunc(r.First, same) {
			r.First = append(r.First, other)
		}
	}
}

// failed is the tally of a seed that could not be finished.
func failed(seed uint64, why string) Tally {
	why, _, _ = strings.Cut(why, "\n")
	return Tally{Ran: 1, Failures: remark(seed, why)}
}

// crashed is the tally of a seed in which the lock cost its worker.
func crashed(seed uint64, crash *lockcode.Crash) Tally {
	return Tally{Ran: 1, Crashes: remark(seed, crash.Report)}
}

// tallyOf is the tally of one run. The scenario has so many faults.
func tallyOf(seed uint64, outcome *runner.Outcome, faults int) Tally {
	if crash, is := errors.AsType[*lockcode.Crash](outcome.Err); is {
		return crashed(seed, crash)
	}
	if outcome.Err != nil {
		t := failed(seed, outcome.Err.Error())
		_, at := lockcode.Describe(outcome.Err)
		t.Blame = blame(seed, at.File, at.Line)
		if t.Hash = outcome.Hash; errors.Is(outcome.Err, lockcode.ErrStarved) {
			t.Starved = 1
		}
		return t
	}
	t := Tally{Ran: 1, Hash: outcome.Hash, Faults: make([]tally.Fault, faults), Marks: slices.Clone(outcome.Marks)}
	t.Calls, t.Errors, t.Blame = outcome.Calls, outcome.Errors, blame(seed, outcome.Refused.File, outcome.Refused.Line)
	if tl := outcome.Timeline; tl != nil && tl.Unsupported() != "" {
		t.Unsupported = remark(seed, tl.Unsupported())
	}
	if tl := outcome.Timeline; tl != nil && tl.Header.Opaque {
		t.Leniency = tally.LeniencyOf(tl.Events, outcome.Verdicts)
	}
	if outcome.CutShort != "" {
		t.CutShort = remark(seed, "was cut short after its violation, and ended the test: if it goes on, "+
			outcome.CutShort+"; correct the violation, or accept it and run again")
	}
	if outcome.Warned != "" {
		t.Warned = remark(seed, outcome.Warned)
	}
	for name := range outcome.Warnings { // order-free: warn sorts
		t.warn(warnedIn(seed, outcome, name))
	}
	if len(outcome.Leaks) > 0 {
		t.Leaks = remark(seed, strings.Join(outcome.Leaks, ", "))
	}
	for i, origin := range outcome.Origins {
		t.Faults[origin] = tally.Fault{Planned: 1, Struck: min(outcome.Strikes[i], 1)}
	}
	if t.Drawn = drawnOf(outcome); outcome.Case != nil {
		t.Cases = []tally.Case{*outcome.Case}
	}
	for i := range t.Marks {
		t.Marks[i] = min(t.Marks[i], 1)
	}
	for _, v := range outcome.Verdicts {
		p := propertyOf(seed, v)
		if tl := outcome.Timeline; p.Holds > 0 && tl != nil && !checker.Challenged(tl, v.Property) {
			p.Unchallenged = 1
		}
		t.Properties = append(t.Properties, p)
	}
	for _, f := range outcome.Mechanisms {
		m := t.mechanism(tally.Mechanism{Number: f.Mechanism.Ref, Name: f.Mechanism.Name, First: tally.First{Seed: seed}})
		m.Seeds = 1
		m.Properties = union(m.Properties, []checker.Property{f.Property})
	}
	return t
}

// drawnOf counts the faults of one run.
func drawnOf(outcome *runner.Outcome) (all []tally.Drawn) {
	strikes := outcome.Strikes
	for _, d := range []tally.Drawn{
		{From: "faults", Planned: len(outcome.Origins)},
		{From: "swarm", Planned: outcome.Swarmed},
		{From: "target", Planned: outcome.Targeted},
	} {
		for _, n := range strikes[:d.Planned] {
			d.Injected += min(n, 1)
		}
		if strikes = strikes[d.Planned:]; d.Planned > 0 {
			d.Seeds, d.Idle = 1, 1-min(d.Injected, 1)
			all = append(all, d)
		}
	}
	return all
}

func (t *Tally) joinDrawn(next tally.Drawn) {
	i, found := slices.BinarySearchFunc(t.Drawn, next.From, func(d tally.Drawn, from string) int {
		return strings.Compare(d.From, from)
	})
	if !found {
		t.Drawn = slices.Insert(t.Drawn, i, tally.Drawn{From: next.From})
	}
	mine := &t.Drawn[i]
	mine.Seeds += next.Seeds
	mine.Idle += next.Idle
	mine.Planned += next.Planned
	mine.Injected += next.Injected
}

// propertyOf counts one verdict.
func propertyOf(seed uint64, v checker.Verdict) tally.Property {
	p := tally.Property{
		Property: v.Property, Limit: v.Limit, Exempted: v.Exempted, Answers: v.Answers, Excused: v.Excused,
	}
	if slices.Index(v.By, findings.ByPorcupine) == 0 {
		p.Porcupine = 1
	}
	if v.GaveUp {
		p.GaveUp = 1
	}
	switch {
	case v.Skipped:
		p.Skipped = 1
	case v.Result == checker.Holds:
		p.Holds = 1
	case v.Result == checker.Violated:
		p.Violated, p.First = 1, &tally.First{Seed: seed}
	default:
		p.Unknown = 1
	}
	return p
}

// join adds the seeds that follow.
func (t *Tally) join(next *Tally) {
	t.Ran += next.Ran
	t.Hash = t.Hash*power(next.Ran) + next.Hash
	for _, p := range next.Properties {
		mine := t.property(p.Property)
		mine.Holds += p.Holds
		mine.Unchallenged += p.Unchallenged
		mine.Violated += p.Violated
		mine.Unknown += p.Unknown
		mine.Skipped += p.Skipped
		mine.GaveUp += p.GaveUp
		mine.Porcupine += p.Porcupine
		mine.Exempted += p.Exempted
		mine.Answers += p.Answers
		mine.Excused += p.Excused
		mine.Limit, mine.First = cmp.Or(mine.Limit, p.Limit), cmp.Or(mine.First, p.First)
	}
	for _, m := range next.Mechanisms {
		mine := t.mechanism(tally.Mechanism{Number: m.Number, Name: m.Name, First: m.First})
		mine.Seeds += m.Seeds
		mine.Properties = union(mine.Properties, m.Properties)
	}
	for i, f := range next.Faults {
		if i == len(t.Faults) {
			t.Faults = append(t.Faults, tally.Fault{})
		}
		t.Faults[i].Planned += f.Planned
		t.Faults[i].Struck += f.Struck
	}
	for _, d := range next.Drawn {
		t.joinDrawn(d)
	}
	for i, seeds := range next.Marks {
		if i == len(t.Marks) {
			t.Marks = append(t.Marks, 0)
		}
		t.Marks[i] += seeds
	}
	t.Failures.join(next.Failures)
	t.joinErrors(next)
	t.Leniency.Add(next.Leniency)
	t.Starved += next.Starved
	t.Crashes.join(next.Crashes)
	t.Unsupported.join(next.Unsupported)
	t.CutShort.join(next.CutShort)
	t.Warned.join(next.Warned)
	for _, w := range next.Warnings {
		t.warn(w)
	}
	for _, d := range next.Defects {
		t.joinDefect(d)
	}
	t.Cases = tally.JoinCases(t.Cases, next.Cases)
	t.Leaks.join(next.Leaks)
	t.Unstable.join(next.Unstable)
}

// power is what the hash of earlier seeds is multiplied with when so many follow. The hash of a row is a polynomial in
// prime whose coefficients are the hashes of its runs, modulo 2^64.
func power(seeds int) uint64 {
	result := uint64(1)
	for base := uint64(prime); seeds > 0; seeds >>= 1 {
		if seeds&1 == 1 {
			result *= base
		}
		base *= base
	}
	return result
}

const prime = 0x100000001b3

// property is the count of one property.
func (t *Tally) property(name checker.Property) *tally.Property {
	i := slices.IndexFunc(t.Properties, func(p tally.Property) bool { return p.Property == name })
	if i < 0 {
		i, t.Properties = len(t.Properties), append(t.Properties, tally.Property{Property: name})
	}
	return &t.Properties[i]
}

// mechanism is the count of a mechanism, which begins as first if it was not found yet.
func (t *Tally) mechanism(first tally.Mechanism) *tally.Mechanism {
	i := slices.IndexFunc(t.Mechanisms, func(m tally.Mechanism) bool { return m.Number == first.Number })
	if i < 0 {
		i, t.Mechanisms = len(t.Mechanisms), append(t.Mechanisms, first)
	}
	return &t.Mechanisms[i]
}

// union adds what is not there yet.
func union(properties, more []checker.Property) []checker.Property {
	for _, p := range more {
		if !slices.Contains(properties, p) {
			properties = append(properties, p)
		}
	}
	return properties
}

// newTally is the tally of a row before any seed: all that is counted has its place and its name.
func newTally(row *Row) Tally {
	t := Tally{Marks: make([]int, len(strategy.AllMarks()))}
	for _, p := range checker.Properties() {
		t.property(p)
	}
	for _, template := range row.Scenario.FaultsFor(row.Expectation) {
		t.Faults = append(t.Faults, tally.Fault{Text: template.String(), Optional: mayBeAbsent(template.Low(), row)})
	}
	return t
}

// mayBeAbsent reports whether a fault aims at what this lock need not have. A built-in lock has the preemption points
// that its scenarios name.
func mayBeAbsent(f faults.Fault, row *Row) bool {
	return f.MayMiss() && (f.Kind != faults.Stall || isBlackBox(row))
}

// inOrder puts the mechanisms of a row into the order in which they are known.
func (t *Tally) inOrder() {
	order := func(m tally.Mechanism) int {
		return slices.IndexFunc(mechanism.All(), func(known mechanism.Mechanism) bool { return known.Ref == m.Number })
	}
	slices.SortStableFunc(t.Mechanisms, func(a, b tally.Mechanism) int { return order(a) - order(b) })
}

// Hash is over the hashes of all rows, in their order. Equal campaigns of one program have equal hashes, on any machine
// and with any number of workers.
func Hash(rows []*Row) uint64 {
	sum := uint64(0)
	for _, row := range rows {
		sum = sum*prime + row.Hash
	}
	return sum
}
