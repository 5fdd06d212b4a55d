package search

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// Shrink makes a run that broke a guarantee small: fewer faults, clients, operations and decisions, then smaller and
// rounder numbers, and every message as long on its way as any other. What is left breaks the same property in the same
// way, and is the least that this search finds: nothing of it can be left out by itself.
//
// The result has a scenario of its own, in which everything that was changed can be read.
type Shrink struct {
	// Setup is the run. Its plan and decisions must be there: ReadReplay makes such a setup.
	Setup         runner.Setup
	runner.Wanted // what must still be seen
	// Runs and Events limit the search to so many runs and simulated events. If both are 0, the limit is a million
	// events; those of a user-supplied lock count threefold.
	// Neither depends on the machine, so the result does not.
	Runs   int
	Events uint64
	// Enough ends the search early: once it is closed no further run is tried.
	Enough <-chan struct{}
	// Keeps, if set, must accept each smaller run of a Wanted with a Defect. It is given that run with a full trace.
	Keeps func(*runner.Outcome, runner.Choice) bool
	// Progress is told after each run; it may be nil.
	Progress func(ShrinkProgress)
}

// ShrinkProgress tells how far a Shrink has come.
type ShrinkProgress struct {
	Runs int
	Size Size
}

// Size is how large a run is, as far as a reader has to follow it.
type Size struct {
	Clients    int // those that do something
	Operations int // calls of the lock and writes to the resource
	Faults     int
	Decisions  int
}

// String renders the size in one line.
func (s Size) String() string {
	text := fmt.Sprintf(
		"%s, %s, %s",
		quantity.Plural(s.Clients, "client"),
		quantity.Plural(s.Operations, "operation"),
		quantity.Plural(s.Faults, "fault"),
	)
	if s.Decisions > 0 {
		text += ", " + quantity.Plural(s.Decisions, "decision")
	}
	return text
}

// Shrunk is what a Shrink has come to.
type Shrunk struct {
	// Setup is the small run. Its scenario is a file of its own.
	Setup         runner.Setup
	Outcome       *runner.Outcome
	Choice        runner.Choice
	Before, After Size
	Runs          int
	// Complete says that nothing is left to try; otherwise the search was ended.
	Complete bool
	// Interrupted says that Enough ended the search, so that the result depends on timing.
	Interrupted bool
}

// ErrNotRepeated says that a run did not show its violation when it was run again, so there is nothing to shrink.
var ErrNotRepeated = errors.New("the violation did not recur when the run was repeated")

// Run shrinks. t is what Run wants. ErrNotRepeated says that the violation does not show to begin with.
func (s *Shrink) Run(t *testing.T) (*Shrunk, error) {
	if !s.Setup.FixedPlan {
		return nil, errors.New("shrinking needs a fault plan: use the setup of a replay file")
	}
	r := &shrinking{Shrink: *s, t: t, tried: map[string]bool{}}
	first := newCandidate(s.Setup)
	r.best = first
	r.tried[first.key()] = true
	if err := r.begin(first); err != nil {
		return nil, err
	}
	r.search()
	return r.result()
}

// leastLasting is how long a violation still lasts when it has been shrunk, if it lasted so long before: one that lasts
// for no time that a reader can see is hard to believe.
const leastLasting = 5 * time.Millisecond

// shrinking is a Shrink under way.
type shrinking struct {
	Shrink
	t      *testing.T
	best   *candidate // the smallest that shows what is wanted
	size   Size       // of best
	before Size       // of the run as it was
	tried  map[string]bool
	shown  []mechanism.Finding // by the run as it was
	runs   int
	events uint64
	over   bool // the budget is spent
	leaks  bool // the run as it was leaves goroutines behind, so a candidate may too
	// defect is the name to keep. It is not in Wanted, which untraced runs are searched for.
	defect string
	// involved is nil for a built-in lock, whose runs are cheap enough to do without.
	involved *focusing
	// violators are the machines that the first violation names.
	violators []string
	// violationEnd is when that violation ends.
	violationEnd time.Duration

	interrupted bool
}

// begin makes sure that the run can be repeated, in the form in which it is going to be changed.
func (r *shrinking) begin(first *candidate) error {
	setup := first.Setup
	if entry, _ := setup.Locks.Lookup(setup.Implementation); r.Defect != "" || setup.Scenario.IsBlackBox(entry) {
		setup.Trace = sim.Full
	}
	outcome, err := r.spend(setup)
	if err != nil {
		return err
	}
	choice, shows := outcome.Find(r.Wanted)
	if !shows {
		return ErrNotRepeated
	}
	r.Wanted = choice.Wanted()
	if r.defect, r.Defect = r.Defect, ""; r.defect != "" && outcome.Timeline.Header.Opaque {
		r.Mechanism = "" // the name says more
	}
	if r.Lasting = 0; r.Kind != findings.KindErrors { // a call may fail at once, and then one of them says it all
		r.Lasting = min(choice.Violation.To-choice.Violation.From, leastLasting)
	}
	if outcome.Timeline.Header.Opaque {
		r.involved = involvedIn(first, outcome, choice.Violation)
	}
	r.violators, r.violationEnd = choice.Violation.Nodes, choice.Violation.To
	r.shown, r.leaks = outcome.Mechanisms, len(outcome.Leaks) > 0
	r.size = first.size(outcome)
	r.before = r.size
	return nil
}

// sameCause reports whether a run shows what is wanted, and in the same way as the first. Where no mechanism explains
// the violation itself, it may be a consequence of one that the run shows besides, so no other may come in. A dead
// record that stays has no consequences.
func (r *shrinking) sameCause(outcome *runner.Outcome) bool {
	_, shows := outcome.Find(r.Wanted)
	named := r.Mechanism != "" || r.defect != ""
	return shows && (named || !slices.ContainsFunc(outcome.Mechanisms, func(f mechanism.Finding) bool {
		return f.Violation.Kind != findings.KindRemains &&
			!slices.ContainsFunc(r.shown, func(g mechanism.Finding) bool { return f.Mechanism == g.Mechanism })
	}))
}

// try runs a candidate and takes it over if it shows the target.
func (r *shrinking) try(c *candidate) bool {
	outcome := r.showing(c)
	if outcome == nil {
		return false
	}
	c, outcome = r.shortened(c, outcome)
	size := c.size(outcome)
	if size.Operations > r.mostOperations(c, size) || r.pollsMore(c, outcome) || !r.sameDefect(c) {
		return false
	}
	r.best, r.size, c.events = c, size, outcome.Events
	return true
}

// showing returns the run of a candidate if that shows the target. A candidate that was tried before is not run again.
func (r *shrinking) showing(c *candidate) *runner.Outcome {
	if c == nil || r.enough() {
		return nil
	}
	c.Scenario.Conditions = plan.Present(c.Scenario, c.Plan) // or the plan stage would put back what was dropped
	key := c.key()
	if r.tried[key] {
		return nil
	}
	r.tried[key] = true
	outcome := r.run(c)
	if outcome == nil || !r.sameCause(outcome) {
		return nil
	}
	return outcome
}

// pollsMore reports whether other times make a user-supplied lock send a tenth more. Its clients then ask too early,
// and their refused requests crowd the counterexample.
func (r *shrinking) pollsMore(c *candidate, outcome *runner.Outcome) bool {
	return r.involved != nil && c.retimed && r.best.events > 0 && outcome.Events > r.best.events+r.best.events/10
}

// sameDefect runs a candidate again with evidence, if the name of a defect is to be kept.
func (r *shrinking) sameDefect(c *candidate) bool {
	if r.defect == "" || r.Mechanism != "" { // a built-in lock's defect is named after its bug pattern
		return true
	}
	setup := c.Setup
	setup.Trace = sim.Full
	outcome, err := r.spend(setup)
	if err != nil {
		return false
	}
	choice, shows := outcome.Find(r.named())
	return shows && (r.Keeps == nil || r.Keeps(outcome, choice))
}

// named is what a fully traced run must show.
func (r *shrinking) named() runner.Wanted {
	w := r.Wanted
	w.Defect = r.defect
	return w
}

// run runs a candidate; nil when it does not make a run.
func (r *shrinking) run(c *candidate) *runner.Outcome {
	outcome, err := r.spend(c.Setup)
	if r.Progress != nil {
		r.Progress(ShrinkProgress{r.runs, r.size})
	}
	if err != nil || len(outcome.Leaks) > 0 && !r.leaks {
		return nil
	}
	return outcome
}

// change tries the smallest candidate with a change. One that changes nothing is not run, as it was tried before.
func (r *shrinking) change(how func(c *candidate)) bool {
	c := r.best.clone()
	how(c)
	return r.try(c)
}

// otherSeeds is how many other seeds are tried with what is left out: as long as much is drawn, leaving something out
// changes what is drawn for the rest.
const otherSeeds = 3

// tryAny tries a candidate with its seed and with some others.
func (r *shrinking) tryAny(c *candidate) bool {
	if c == nil {
		return false
	}
	if r.try(c) {
		return true
	}
	for seed := uint64(1); seed <= otherSeeds && !c.settled(); seed++ {
		other := c.clone()
		other.Seed, other.retimed = seed, c.retimed
		if r.try(other) {
			return true
		}
	}
	return false
}

// search applies every pass until none of them finds anything more.
func (r *shrinking) search() {
	whole := r.best
	r.focus() // an excerpt ends at the violation too
	if r.best == whole {
		r.try(whole.cutAt(r.violationEnd))
	}
	r.dropCrowd()
	r.advanceFaults()
	r.repeat(r.dropConditions, r.dropFaults, r.dropClients, r.dropRounds, r.dropSteps)
	r.dropOversleep()
	r.settle()
	r.dropIdleCrowd()
	r.repeat(
		r.dropFaults, r.dropClients, r.dropRounds, r.dropSteps, r.dropTriggers, r.dropDecisions, r.plain,
	)
	r.repeat(
		r.dropConditions, r.dropFaults, r.dropSteps, r.dropDecisions, r.roundNumbers, r.renumber, r.plain, r.dropOversleep,
	)
}

// dropOversleep lets the waiters make their attempts, so that the saved run depends on no rule for skipping them.
func (r *shrinking) dropOversleep() {
	r.change(func(c *candidate) { c.Oversleep = c.Oversleep.Sparing() })
}

// repeat applies passes until a round of them changes nothing.
func (r *shrinking) repeat(passes ...func()) {
	for before := (*candidate)(nil); before != r.best && !r.over; {
		before = r.best
		for _, pass := range passes {
			pass()
		}
	}
}

// result runs the smallest candidate once more, as the file that it is going to be.
func (r *shrinking) result() (*Shrunk, error) {
	setup := r.best.Setup
	setup.Scenario = r.best.file()
	setup.Trace = sim.Full
	outcome, err := runner.Run(r.t, setup)
	if err != nil {
		return nil, err
	}
	choice, shows := outcome.Find(r.named())
	if outcome.Err != nil || !shows {
		return nil, fmt.Errorf("the shrunk run loses the violation when it is saved and reloaded: %w",
			errors.Join(outcome.Err, ErrNotRepeated))
	}
	if setup.Oversleep = outcome.Oversleep; setup.Oversleep.After == 0 { // a scenario by itself never oversleeps
		r.expect(setup.Scenario, choice)
	}
	return &Shrunk{
		Setup: setup, Outcome: outcome, Choice: choice, Before: r.before, After: r.best.size(outcome), Runs: r.runs,
		Complete: !r.over, Interrupted: r.interrupted,
	}, nil
}

// seedsOfExpectation is how far a seed may be for the scenario of a shrunk run to state that it must be found.
const seedsOfExpectation = 100

// expect writes into the scenario of a shrunk run what it must show, so that it is a scenario like any other: the
// violation within the seed at which it was found. A run that depends on decisions states nothing: without them it is
// another one.
func (r *shrinking) expect(s *scenarios.Scenario, choice runner.Choice) {
	if len(r.best.Decisions) > 0 || r.best.Seed > seedsOfExpectation {
		return
	}
	what := cmp.Or(r.Mechanism, string(r.Property))
	if r.defect != "" {
		what = cmp.Or(choice.Wanted().Mechanism, what)
	}
	s.Implementations[0].Find = []scenarios.MustFind{{What: what, Within: max(int(r.best.Seed), 1)}}
	s.AsFile()
}

// candidate is a run that may show what is wanted. It is never changed once it was tried.
type candidate struct {
	runner.Setup

	// retimed says that it differs from the best only in its times.
	retimed bool
	events  uint64 // of its run, once it is the best
}

func newCandidate(setup runner.Setup) *candidate {
	setup.Scenario = setup.Concrete()
	// The plan and the decisions say what the scenario's faults and strategy have done.
	setup.Scenario = plan.Fixed(setup.Scenario.Alone(setup.Implementation), nil)
	setup.Strategy, setup.Trace = "", sim.HashOnly
	return (&candidate{Setup: setup}).clone()
}

// clone makes a candidate to be changed. Programs are replaced as a whole, never written into.
func (c *candidate) clone() *candidate {
	d, s := candidate{Setup: c.Setup}, *c.Scenario
	s.Programs = maps.Clone(s.Programs)
	d.Scenario, d.Plan, d.Decisions = &s, slices.Clone(c.Plan), slices.Clone(c.Decisions)
	for i := range d.Plan {
		d.Plan[i].When = slices.Clone(d.Plan[i].When)
	}
	return &d
}

// file is the candidate's scenario as a file: its faults are those of the plan, as far as they are fixed text.
func (c *candidate) file() *scenarios.Scenario {
	s := plan.Fixed(c.Scenario, c.Plan)
	const suffix, longest = "-shrunk", 64
	origin := strings.TrimSuffix(s.Name, suffix)
	if len(origin)+len(suffix) <= longest {
		s.Name = origin + suffix
	}
	s.About = fmt.Sprintf("A shrunk run of %s.", origin)
	s.AsFile()
	return s
}

// key tells candidates apart.
func (c *candidate) key() string {
	var b strings.Builder
	b.Write(c.Scenario.YAML())
	b.WriteString(c.Plan.String())
	for _, d := range c.Decisions {
		b.WriteString(d.String() + "\n")
	}
	fmt.Fprint(&b, c.Decisions != nil, c.Seed, c.Oversleep)
	return b.String()
}

// size measures the result of the candidate.
func (c *candidate) size(o *runner.Outcome) Size {
	size := Size{Decisions: len(c.Decisions)}
	for _, f := range c.Plan {
		if !f.Kind.Has(faults.Schedules) {
			size.Faults++
		}
	}
	busy := map[string]bool{}
	workload := true // the recovery check after it cannot be shrunk
	for _, e := range o.Timeline.Events {
		if workload = workload && e.F != history.WorkloadEnd; e.Type == history.Invoke {
			if busy[e.Node] = true; workload {
				size.Operations++
			}
		}
	}
	size.Clients = len(busy)
	return size
}

// settled says that next to nothing is left to the seed: every message and every span takes one time.
func (c *candidate) settled() bool {
	if c.Scenario.Latency.Min != c.Scenario.Latency.Max {
		return false
	}
	for _, p := range c.Scenario.Programs { // order-free: it is asked whether all are
		for _, step := range p.Steps {
			if step.For.Min != step.For.Max || step.Levels[0] != step.Levels[1] {
				return false
			}
		}
	}
	return true
}
