// Package recheck remembers the defects of a run, so that the next one tries them first and says which are fixed.
// Those tries are extra runs, which count in no row: no result or hash depends on this package.
package recheck

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// State is what has become of a failure, in the words that are printed.
type State string

// One seed can only show that a defect is still there. That it is fixed takes the whole scenario.
const (
	StillFails State = "still fails"
	Passes     State = "no longer shows in its seed"
	Replaced   State = "no longer shows in its seed, which has another defect now"
	StepGone   State = "was at a step that the code no longer takes"
	Unknown    State = "got no result from its seed"
	Fixed      State = "is fixed"
	// Absent is Fixed beside a new defect, which may only be hiding it.
	Absent State = "no longer occurs, but a new defect does"
)

// Result is the state of one failure of the last run.
type Result struct {
	Lock, Name string
	State      State
}

func (r Result) String() string {
	return visible.Line(fmt.Sprintf("%s: the last run's %s %s", r.Lock, r.Name, r.State))
}

// Try runs the seed of each failure whose scenario the campaign has, and reports its result at once.
func (m *Memory) Try(ctx context.Context, c *campaign.Campaign, report func(Result)) {
	if len(m.failures) == 0 || c.Prepare(ctx) != nil { // running the campaign reports the error
		return
	}
	for _, f := range m.failures {
		i := slices.IndexFunc(c.Scenarios, func(s *scenarios.Scenario) bool {
			return s.Word() == f.Scenario && (c.Only[s] == nil || slices.Contains(c.Only[s], m.lock))
		})
		if i < 0 || ctx.Err() != nil {
			continue
		}
		if state := m.try(ctx, c, c.Scenarios[i], f); ctx.Err() == nil {
			report(Result{m.lock, f.Name, state})
		}
	}
}

func (m *Memory) try(ctx context.Context, c *campaign.Campaign, s *scenarios.Scenario, f failure) State {
	row := &campaign.Row{Scenario: s, Implementation: m.lock, Locks: c.Locks}
	row.Scenario = runner.Enumerate(new(testing.T), row.Setup(1)) // Prepare has made the survey
	seed, exists := f.seedIn(row)
	if !exists {
		return StepGone
	}
	one := campaign.Campaign{
		Scenarios: []*scenarios.Scenario{s}, Implementations: []string{m.lock}, Locks: c.Locks,
		Seeds: scenarios.Seeds{{First: seed, Last: seed}}, Transport: c.Transport, Strategy: c.Strategy,
		Oversleep: c.Oversleep, Brief: c.Brief, Sparing: c.Sparing, NameDefects: true,
	}
	rows, err := one.Run(ctx)
	switch {
	case err != nil || len(rows) != 1 || !finished(rows[0]):
		return Unknown
	case rows[0].Defect(f.Name).Seeds > 0:
		return StillFails
	case slices.ContainsFunc(rows[0].Defects, func(d campaign.Defect) bool { return d.Property != campaign.Leaks }):
		return Replaced
	}
	return Passes
}

// seedIn finds an enumerated case by its name, since an edit that adds a request renumbers the cases.
func (f failure) seedIn(row *campaign.Row) (seed uint64, exists bool) {
	if f.Case == "" || row.CaseOf(f.Seed) == f.Case {
		return f.Seed, true
	}
	return row.SeedOf(f.Case)
}

func finished(row *campaign.Row) bool {
	return row.Ran == row.Seeds.Len() && row.Failures.Seeds+row.Unsupported.Seeds == 0
}

// retestedBy reports whether a row would have shown the failure, had the code not changed.
func (f failure) retestedBy(row *campaign.Row) bool {
	untested := slices.ContainsFunc(row.Judgement.Reasons, func(r campaign.Reason) bool {
		return r.Conclusion == campaign.Inconclusive
	})
	if row.Scenario.Word() != f.Scenario || !finished(row) || untested {
		return false
	}
	usual := row.Scenario.DefaultSeeds(row.Expectation)
	seed, exists := f.seedIn(row)
	for _, r := range row.Seeds {
		if !exists || r.First <= seed && seed <= r.Last {
			return row.Ran >= usual.Len()
		}
	}
	return false
}

// Update replaces the failures by those of a result, and returns the ones that are gone. A failure that the rows have
// not tested again is kept.
func (m *Memory) Update(rows []*campaign.Row, defects []decide.Defect) (gone []Result, err error) {
	rows = decide.Of(rows, m.lock)
	var now []failure
	state := Fixed
	for _, d := range defects {
		if d.Row.Implementation != m.lock || !d.Shows() || d.Under != "" {
			continue
		}
		now = append(now, failure{d.Name, d.Row.Scenario.Word(), d.Seed, d.Row.CaseOf(d.Seed)})
		if !slices.ContainsFunc(m.failures, func(f failure) bool { return f.Name == d.Name }) {
			state = Absent
		}
	}
	for _, f := range m.failures {
		switch {
		case slices.ContainsFunc(rows, func(row *campaign.Row) bool { return row.Defect(f.Name).Seeds > 0 }):
		case slices.ContainsFunc(rows, f.retestedBy):
			gone = append(gone, Result{m.lock, f.Name, state})
		default:
			now = append(now, f)
		}
	}
	return gone, m.save(now)
}
