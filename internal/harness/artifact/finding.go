package artifact

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// Finding is a failing seed of a campaign, run again with a full trace.
type Finding struct {
	Setup   runner.Setup
	Outcome *runner.Outcome
	Choice  runner.Choice
	// Warning is set if Choice has the incident of a warning, and no violation.
	Warning scenarios.Warning
	// Nondeterministic says that the seed did not run as it had in the campaign.
	Nondeterministic bool
}

// maxReruns is how often a nondeterministic seed is run in the hope of seeing its violation again.
const maxReruns = 30

// ErrNotReproduced says that no rerun showed the violation.
var ErrNotReproduced = errors.New("it did not fail when it was run again")

// Reproduce runs the seed that a row has caught until it shows what was wanted. The Setup is valid after an error too.
func Reproduce(row *campaign.Row, wanted ...runner.Wanted) (Finding, error) {
	var named []runner.Wanted
	for _, w := range wanted {
		if w.Defect = row.Catch.Defect; w.Defect != "" && w.Mechanism == "" {
			named = append(named, w)
		}
	}
	return reproduce(row, *row.Catch, append(named, wanted...)...)
}

// ReproduceDefect is Reproduce for the first seed of one of the row's defects.
func ReproduceDefect(row *campaign.Row, d campaign.Defect) (Finding, error) {
	if accepted.IsWarning(d.Name) {
		return reproduceWarning(row, d.Seed, scenarios.Warning(d.Name))
	}
	return reproduce(row, campaign.Catch{Seed: d.Seed, Strategy: row.Strategy, Hash: d.Hash},
		runner.Wanted{Property: d.Property, Defect: d.Name, Signature: d.Signature}, runner.Wanted{Property: d.Property})
}

func reproduce(row *campaign.Row, catch campaign.Catch, wanted ...runner.Wanted) (Finding, error) {
	f := Finding{Setup: row.Setup(catch.Seed)}
	f.Setup.Strategy = catch.Strategy
	err := f.Repeat(maxReruns, func(outcome *runner.Outcome) (runner.Choice, bool) {
		choice, shows := outcome.Find(wanted...)
		f.Nondeterministic = f.Nondeterministic || !shows || outcome.Hash != catch.Hash
		return choice, shows
	})
	return f, rerunError(err)
}

// Repeat runs the finding's Setup with a full trace, until choose finds what it looks for in the outcome. It returns
// ErrNotReproduced if that has not happened after so many attempts.
func (f *Finding) Repeat(attempts int, choose func(*runner.Outcome) (runner.Choice, bool)) (err error) {
	f.Setup.Trace = sim.Full
	for range attempts {
		f.Outcome, err = runner.Finish(new(testing.T), f.Setup)
		if err != nil {
			return err
		}
		var shows bool
		f.Choice, shows = choose(f.Outcome)
		if shows {
			return nil
		}
	}
	return ErrNotReproduced
}

// rerunError words an error of Repeat for a sentence about a seed.
func rerunError(err error) error {
	if err == nil || errors.Is(err, ErrNotReproduced) {
		return err
	}
	return fmt.Errorf("it could not be run again: %w", err)
}

// Run is the finding as it was found.
func (f Finding) Run() reports.Run {
	if f.Warning != "" {
		return f.warningRun()
	}
	return Of(f.Setup, f.Outcome, f.Choice)
}

// Shrink prepares the search for a smaller run with the same violation.
func (f Finding) Shrink() *search.Shrink {
	setup := f.Setup
	setup.Plan, setup.FixedPlan, setup.Decisions = f.Outcome.Plan, true, f.Outcome.Decisions
	setup.Oversleep = f.Outcome.Oversleep
	return &search.Shrink{Setup: setup, Wanted: f.Choice.Wanted()}
}

// WithoutFaults runs the seed once more, without its faults. It reports whether that violates the same property.
func (f Finding) WithoutFaults() (Finding, bool) {
	plain := Finding{Setup: search.WithoutFaults(f.Shrink().Setup)}
	err := plain.Repeat(1, func(outcome *runner.Outcome) (runner.Choice, bool) {
		return outcome.Defect(func(p checker.Property) bool { return p == f.Choice.Property })
	})
	return plain, err == nil && len(impact.In(plain.Outcome.Timeline.History)) == 0
}

// Crash is a seed in which a lock cost its worker process.
type Crash struct {
	*campaign.Row
	campaign.Remark
}

// FirstCrash is the unaccepted crash that comes first when scenarios take turns; nil if there is none.
func FirstCrash(rows []*campaign.Row) (first *Crash) {
	for _, row := range rows {
		for _, crash := range row.UnacceptedCrashes() {
			if first == nil || crash.Seed < first.Seed {
				first = &Crash{row, campaign.Remark{Seed: crash.Seed, Text: crash.Crash}}
			}
		}
	}
	return first
}

func (c *Crash) String() string {
	return fmt.Sprintf("%s\n\n(%s failed in seed %d of %s)", Lines(c.Text), visible.Line(c.Implementation), c.Seed,
		c.Scenario.Name)
}

// Lines makes a user's text safe for a terminal and a CI log, and keeps its lines.
func Lines(text string) string {
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(text, "\t", "    ")), "\n")
	for i, line := range lines {
		if lines[i] = visible.Line(line); strings.HasPrefix(strings.TrimSpace(line), "::") {
			lines[i] = "> " + lines[i]
		}
	}
	return strings.Join(lines, "\n")
}
