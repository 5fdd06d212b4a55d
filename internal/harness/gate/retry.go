package gate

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

// FailureState is what has become of a failure, in the words that are printed.
type FailureState string

// One seed can only show that a defect is still there. That it is fixed takes the whole scenario.
const (
	StillFails FailureState = "still fails"
	Passes     FailureState = "no longer shows in its seed"
	Replaced   FailureState = "no longer shows in its seed, which has another defect now"
	StepGone   FailureState = "was at a step that the code no longer takes"
	Unknown    FailureState = "got no result from its seed"
	Fixed      FailureState = "is fixed"
	// Absent is Fixed beside a new defect, which may only be hiding it.
	Absent FailureState = "no longer occurs, but a new defect does"
)

// LastFailure is the state of one failure of the last run.
type LastFailure struct {
	Lock, Name string
	State      FailureState
}

func (r LastFailure) String() string {
	return visible.Line(fmt.Sprintf("%s: the last run's %s %s", r.Lock, r.Name, r.State))
}

// retryLastFailures reads the failures of the last run, and runs their seeds so that the user hears of them at once.
// These are extra runs, which count in no row: no result or hash depends on them.
func (g *gate) retryLastFailures(ctx context.Context) {
	if g.Program == "" || !g.Campaign.Shard.Whole() {
		return
	}
	for _, lock := range g.Locks {
		if !slices.Contains(g.Campaign.Implementations, lock.Name) {
			continue
		}
		file, err := openFailures(g.Out, g.Program, lock.Name)
		g.warn(err)
		if g.lastFailures = append(g.lastFailures, file); g.RetryFailures {
			file.retry(ctx, &g.Campaign, g.Console.Retried)
		}
	}
}

// rememberFailures keeps the defects for the next run, and returns those of the last that are gone.
func (g *gate) rememberFailures(decided decide.Result) (gone []LastFailure) {
	for _, file := range g.lastFailures {
		own, err := file.update(decided.Rows, decided.Defects)
		g.warn(err)
		gone = append(gone, own...)
	}
	return gone
}

// retry runs the seed of each failure whose scenario the campaign has, and reports its result at once.
func (file *failureFile) retry(ctx context.Context, c *campaign.Campaign, report func(LastFailure)) {
	if _, err := c.Size(); err != nil { // running the campaign reports it
		return
	}
	for _, f := range file.failures {
		i := slices.IndexFunc(c.Scenarios, func(s *scenarios.Scenario) bool {
			return s.Word() == f.Scenario && (c.Only[s] == nil || slices.Contains(c.Only[s], file.lock))
		})
		if i < 0 || f.Folded || ctx.Err() != nil {
			continue
		}
		if c.Scenarios[i].Cases == scenarios.Enumerated && c.Prepare(ctx) != nil {
			return
		}
		if state := file.retryOne(ctx, c, c.Scenarios[i], f); ctx.Err() == nil {
			report(LastFailure{file.lock, f.Name, state})
		}
	}
}

func (file *failureFile) retryOne(
	ctx context.Context, c *campaign.Campaign, s *scenarios.Scenario, f failure,
) FailureState {
	row := &campaign.Row{Scenario: s, Implementation: file.lock, Locks: c.Locks}
	row.Scenario = runner.Enumerate(new(testing.T), row.Setup(1)) // Prepare has made the survey
	seed, exists := f.seedIn(row)
	if !exists {
		return StepGone
	}
	one := campaign.Campaign{
		Scenarios: []*scenarios.Scenario{s}, Implementations: []string{file.lock}, Locks: c.Locks,
		Seeds: scenarios.Seeds{{First: seed, Last: seed}}, Transport: c.Transport, Strategy: c.Strategy,
		Oversleep: c.Oversleep, Brief: c.Brief, NameDefects: true,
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
	return row.Ran == row.Seeds.Len() && row.Failures.Seeds+row.Unsupported.Seeds+row.CutShort.Seeds == 0
}

// retestedBy reports whether a row would have shown the failure, had the code not changed.
func (f failure) retestedBy(row *campaign.Row) bool {
	untested := slices.ContainsFunc(row.Judgement.Reasons, func(r campaign.Reason) bool {
		return r.Conclusion == campaign.Inconclusive
	})
	if row.Scenario.Word() != f.Scenario || !finished(row) || untested {
		return false
	}
	usual := row.DefaultSeeds()
	seed, exists := f.seedIn(row)
	for _, r := range row.Seeds {
		if !exists || r.First <= seed && seed <= r.Last {
			return row.Ran >= usual.Len()
		}
	}
	return false
}

// update replaces the failures by those of a result, and returns the ones that are gone. A failure that the rows have
// not tested again is kept.
func (file *failureFile) update(rows []*campaign.Row, defects []decide.Defect) (gone []LastFailure, err error) {
	rows = decide.Of(rows, file.lock)
	var now []failure
	state := Fixed
	for _, d := range defects {
		if d.Row.Implementation != file.lock || !d.Shows() {
			continue
		}
		now = append(now, failure{d.Name, d.Row.Scenario.Word(), d.Seed, d.Row.CaseOf(d.Seed), d.Under != ""})
		if d.Under == "" && !slices.ContainsFunc(file.failures, func(f failure) bool { return f.Name == d.Name }) {
			state = Absent
		}
	}
	for _, f := range file.failures {
		switch {
		case slices.ContainsFunc(rows, func(row *campaign.Row) bool { return row.Defect(f.Name).Seeds > 0 }):
		case !slices.ContainsFunc(rows, f.retestedBy):
			now = append(now, f)
		case !f.Folded && !slices.Contains(gone, LastFailure{file.lock, f.Name, state}): // defects can share a name
			gone = append(gone, LastFailure{file.lock, f.Name, state})
		}
	}
	return gone, file.save(now)
}
