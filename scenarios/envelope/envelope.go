// Package envelope finds the value at which a lock breaks: by bisection over one number of a scenario, or on a
// grid over two.
package envelope

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Envelope is a search for the value at which a property is violated.
type Envelope struct {
	Scenario       *scenarios.Scenario
	Implementation string
	Locks          *runner.Locks
	Seeds          scenarios.Seeds
	Transport      runner.Transport
	Workers        campaign.Workers
	Property       checker.Property
	GateView       bool                // see campaign.Sweep
	Progress       func(done, all int) // in runs; may be nil
}

// Axis is a magnitude and its range.
type Axis struct {
	Magnitude *Magnitude
	From, To  int64
	Step      int64 // resolution of Bisect; 0 = a round number, at most 1/10,000 of the range
	Points    int   // values that Grid tries, including both ends
}

func (a *Axis) check() error {
	if a.To <= a.From {
		return fmt.Errorf("vary %q: the range must end above its start, %s", a.Magnitude, a.Magnitude.ValueText(a.From))
	}
	if a.Step < 0 {
		return fmt.Errorf("vary %q: the step %s is below zero", a.Magnitude, a.Magnitude.ValueText(a.Step))
	}
	return nil
}

// value returns the i-th point, without overflowing.
func (a *Axis) value(i int) int64 {
	grains, intervals := (a.To-a.From)/a.Magnitude.grain, int64(a.Points-1)
	return a.From + a.Magnitude.grain*(grains/intervals*int64(i)+grains%intervals*int64(i)/intervals)
}

// Probe is the result of one value. Its seeds run until one fails.
type Probe struct {
	Value    int64
	Scenario *scenarios.Scenario
	Ran      int
	Broke    bool
	Tested   int    // seeds that could have shown a violation; see Envelope.count
	Seed     uint64 // the failing seed, or else the first
	// NeverInjected are the faults that its seeds have lacked.
	NeverInjected []string
}

// Bound is the result of a bisection.
type Bound struct {
	Held, Broke *Probe   // the two sides of the threshold nearest to the safe end; nil if not in the range
	Probes      []*Probe // in ascending order
	Against     []*Probe // values that held beyond one that broke
	Falling     bool     // the start of the range broke and its end held, as with a lease
}

// Confidence is what the values without a violation prove. Seeds is the fewest seeds that count at one of them, 0 if
// there is none. Rate is the upper end of the 95 % Wilson interval of its violation rate.
func Confidence(probes []*Probe) (seeds int, rate float64) {
	for _, p := range probes {
		if !p.Broke && p.Tested > 0 && (seeds == 0 || p.Tested < seeds) {
			seeds = p.Tested
		}
	}
	const z = 1.959964
	return seeds, z * z / (float64(seeds) + z*z)
}

// checks is how many extra values are tried on each side of a threshold, to detect a second one.
const checks = 4

// Bisect finds the threshold between the values that violate the property and those that do not.
func (e *Envelope) Bisect(ctx context.Context, axis Axis) (*Bound, error) {
	if err := errors.Join(e.check(), axis.check()); err != nil {
		return nil, err
	}
	b := &bisection{envelope: e, axis: axis, step: axis.step()}
	b.last = (axis.To - axis.From + b.step - 1) / b.step
	for span := b.last; span > 0; span /= 2 {
		b.all++
	}
	b.all += 2 + 2*checks
	if err := b.run(ctx); err != nil {
		return nil, err
	}
	return b.bound(), nil
}

// bisection measures values in steps from the start of the axis.
type bisection struct {
	envelope *Envelope
	axis     Axis
	step     int64
	last     int64
	probes   []*Probe
	all      int
}

func (b *bisection) value(steps int64) int64 { return min(b.axis.From+steps*b.step, b.axis.To) }

func (b *bisection) steps(p *Probe) int64 { return (p.Value - b.axis.From + b.step - 1) / b.step }

func (b *bisection) run(ctx context.Context) error {
	for _, steps := range []int64{0, b.last} {
		if _, err := b.probe(ctx, steps); err != nil {
			return err
		}
	}
	if err := b.narrow(ctx); err != nil {
		return err
	}
	from, to := int64(0), b.last
	if bound := b.bound(); bound.Held != nil && bound.Broke != nil {
		low, high := b.sides(bound)
		if err := b.between(ctx, high, b.last); err != nil {
			return err
		}
		to = low
	}
	if err := b.between(ctx, from, to); err != nil {
		return err
	}
	return b.narrow(ctx)
}

// sides returns the two sides of a threshold in ascending order.
func (b *bisection) sides(bound *Bound) (low, high int64) {
	held, broke := b.steps(bound.Held), b.steps(bound.Broke)
	return min(held, broke), max(held, broke)
}

// narrow bisects until the two sides of the threshold are one step apart.
func (b *bisection) narrow(ctx context.Context) error {
	for {
		bound := b.bound()
		if bound.Held == nil || bound.Broke == nil {
			return nil
		}
		low, high := b.sides(bound)
		if high-low <= 1 {
			return nil
		}
		if _, err := b.probe(ctx, low+(high-low)/2); err != nil {
			return err
		}
	}
}

// between probes evenly spaced values.
func (b *bisection) between(ctx context.Context, low, high int64) error {
	for i := int64(1); i <= checks; i++ {
		if _, err := b.probe(ctx, low+(high-low)*i/(checks+1)); err != nil {
			return err
		}
	}
	return nil
}

// probe runs a value unless its result is known.
func (b *bisection) probe(ctx context.Context, steps int64) (*Probe, error) {
	value := b.value(steps)
	i, known := slices.BinarySearchFunc(b.probes, value, func(p *Probe, v int64) int { return cmp.Compare(p.Value, v) })
	if known {
		return b.probes[i], nil
	}
	s, err := b.envelope.scenarioAt(b.axis.Magnitude.at(value))
	if err != nil {
		return nil, err
	}
	p, err := b.envelope.try(ctx, s, b.progress)
	if err != nil {
		return nil, err
	}
	p.Value = value
	b.probes = slices.Insert(b.probes, i, p)
	return p, nil
}

// progress counts all seeds of a finished value as run, also if one of them ended it early.
func (b *bisection) progress(current campaign.Progress) {
	if seeds := b.envelope.Seeds.Len(); b.envelope.Progress != nil {
		b.envelope.Progress(len(b.probes)*seeds+current.Done, max(b.all, len(b.probes)+1)*seeds)
	}
}

func (b *bisection) bound() *Bound {
	bound := &Bound{Probes: b.probes, Falling: b.probes[0].Broke && !b.probes[len(b.probes)-1].Broke}
	fromSafeEnd := slices.All(b.probes)
	if bound.Falling {
		fromSafeEnd = slices.Backward(b.probes)
	}
	for _, p := range fromSafeEnd {
		switch {
		case p.Broke && bound.Broke == nil:
			bound.Broke = p
		case !p.Broke && bound.Broke == nil:
			bound.Held = p
		case !p.Broke:
			bound.Against = append(bound.Against, p)
		}
	}
	return bound
}

// Cell is the result of one pair of values.
type Cell struct {
	X, Y     int64
	Scenario *scenarios.Scenario
	Ran      int
	Violated int
	Untested int // seeds that could not have shown a violation
	// NeverInjected are the faults that its seeds have lacked.
	NeverInjected []string
}

// Grid runs all seeds for each pair of values. The first axis varies fastest.
func (e *Envelope) Grid(ctx context.Context, x, y Axis) ([]Cell, error) {
	if err := e.check(); err != nil {
		return nil, err
	}
	if members := checker.Members(e.Property); len(members) > 1 {
		return nil, fmt.Errorf("a phase diagram shows one property: choose one of %v", members)
	}
	var cells []Cell
	c := &campaign.Campaign{
		Implementations: []string{e.Implementation}, Seeds: e.Seeds, Transport: e.Transport, Workers: e.Workers,
		Locks: e.Locks,
	}
	for _, axis := range []*Axis{&x, &y} {
		if err := axis.check(); err != nil {
			return nil, err
		}
		if axis.Points < 2 {
			return nil, fmt.Errorf("vary %q: a grid needs at least 2 values", axis.Magnitude)
		}
		// Of a few clients, each number is tried once.
		axis.Points = int(min(int64(axis.Points), (axis.To-axis.From)/axis.Magnitude.grain+1))
	}
	if x.Magnitude.name == y.Magnitude.name {
		return nil, fmt.Errorf("vary %q and %q: they are the same number; want two that differ", x.Magnitude, y.Magnitude)
	}
	for j := range y.Points {
		for i := range x.Points {
			s, err := e.scenarioAt(x.Magnitude.at(x.value(i)), y.Magnitude.at(y.value(j)))
			if err != nil {
				return nil, err
			}
			cells, c.Scenarios = append(cells, Cell{X: x.value(i), Y: y.value(j), Scenario: s}), append(c.Scenarios, s)
		}
	}
	if e.Progress != nil {
		c.Progress = func(p campaign.Progress) { e.Progress(p.Done, p.All) }
	}
	rows, err := c.Run(ctx)
	if err != nil {
		return nil, err
	}
	for i, row := range rows {
		if err := unfinished(row); err != nil {
			return nil, err
		}
		violated, tested := e.count(row)
		cells[i].Ran, cells[i].Violated, cells[i].Untested = row.Ran, violated, row.Ran-tested
		cells[i].NeverInjected = row.NeverInjected()
	}
	return cells, nil
}

func (a *Axis) step() int64 {
	if a.Step > 0 {
		return a.Step
	}
	step, limit := int64(1), (a.To-a.From)/10_000
	for power := int64(1); power <= limit; power *= 10 {
		for _, factor := range []int64{1, 2, 5} {
			if factor*power <= limit {
				step = factor * power
			}
		}
	}
	return max(step, a.Magnitude.grain)
}

func (e *Envelope) check() error {
	lock, err := e.Locks.Lookup(e.Implementation)
	switch {
	case err != nil:
		return err
	case !measure.IsResult(e.Property) && !checker.IsProperty(e.Property):
		return fmt.Errorf("no property is named %q: want one of %v", e.Property,
			append(checker.Properties(), measure.StaleWrite, measure.Stuck, measure.TokenRefused))
	}
	s := e.Scenario
	if !e.GateView {
		s = s.Measured()
	}
	if why := campaign.Unmeasurable(s, lock, string(e.Property)); why != "" {
		return fmt.Errorf("--property %s: %s", e.Property, why)
	}
	return runner.Check(runner.Setup{Scenario: e.Scenario, Implementation: e.Implementation, Locks: e.Locks, Seed: 1})
}

// try runs seeds until one violates the property.
func (e *Envelope) try(ctx context.Context, s *scenarios.Scenario, progress func(campaign.Progress)) (*Probe, error) {
	c := campaign.Campaign{
		Scenarios: []*scenarios.Scenario{s}, Seeds: e.Seeds, Transport: e.Transport, Workers: e.Workers,
		Locks: e.Locks, Progress: progress,
		Until: []runner.Wanted{{Property: e.Property}},
	}
	rows, err := c.Run(ctx)
	if err != nil {
		return nil, err
	}
	row := rows[0]
	_, tested := e.count(row)
	p := &Probe{Scenario: s, Ran: row.Ran, Broke: row.Catch != nil, Tested: tested, Seed: e.Seeds.At(0)}
	p.NeverInjected = row.NeverInjected()
	if p.Broke {
		p.Seed = row.Catch.Seed
	}
	return p, unfinished(row)
}

// count returns how many seeds violated the property, and how many could have: all that finished with a verdict. A
// seed in which no second client got the lock is one without an overlap. But nothing was tested if no seed exercised
// the property, or if no fault of the scenario was ever injected.
func (e *Envelope) count(row *campaign.Row) (violated, tested int) {
	for _, p := range row.Properties {
		if checker.Covers(e.Property, p.Property) && !p.Untested() {
			violated, tested = max(violated, p.Violated), max(tested, p.Violated+p.Holds+p.Unknown-p.GaveUp)
		}
	}
	if len(row.Faults) > 0 && !slices.ContainsFunc(row.Faults, func(f tally.Fault) bool { return f.Struck > 0 }) {
		tested = violated
	}
	return violated, tested
}

// unfinished returns an error if a seed of the row has no verdict.
func unfinished(row *campaign.Row) error {
	if bad := slices.Concat(row.Crashes.First, row.Failures.First, row.Unsupported.First); len(bad) > 0 {
		headline, _, _ := strings.Cut(bad[0].Text, "\n")
		if _, problem, unusable := strings.Cut(headline, declared.BadParameter); unusable {
			return fmt.Errorf("%s: %s", row.Implementation, problem)
		}
		return fmt.Errorf("scenario %s with %s, seed %d could not be finished: %s", row.Scenario.Name, row.Implementation,
			bad[0].Seed, headline)
	}
	if row.Interrupted {
		return errors.New("interrupted")
	}
	return nil
}
