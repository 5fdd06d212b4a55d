package campaign

import (
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/gap"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// surveys has the survey of each row with enumerated cases, by its scenario and its lock. A journal keeps them, so that
// shards are merged without the program.
type surveys map[string]string

// enumeratedRows is rows, with one seed for each enumerated case. The workers get the steps with the scenario.
func (c *Campaign) enumeratedRows(known surveys) ([]*Row, surveys, error) {
	rows, err := c.rows()
	made := surveys{}
	for _, row := range rows {
		if row.Scenario.Cases != scenarios.Enumerated {
			continue
		}
		key := row.Scenario.Word() + " " + row.Implementation
		if entry, _ := c.Locks.Lookup(row.Implementation); known[key] != "" {
			row.Scenario = plan.WithSurvey(row.Scenario, entry.Guarantees, known[key])
		} else {
			row.Scenario = runner.Enumerate(new(testing.T), row.Setup(1))
		}
		if made[key] = row.Scenario.Survey; len(c.Seeds) == 0 {
			row.Seeds = row.Scenario.DefaultSeeds(row.Expectation)
		}
	}
	return rows, made, err
}

func (j *Journal) surveys() surveys {
	if j == nil {
		return nil
	}
	return j.document.Surveys
}

// enumeration is nil unless the row has enumerated cases.
func (row *Row) enumeration() *plan.Enumeration {
	entry, err := row.Locks.Lookup(row.Implementation)
	if err != nil || row.Scenario.Cases != scenarios.Enumerated {
		return nil
	}
	e, _ := plan.NewEnumeration(row.Scenario, entry.Guarantees) // its runs report the error
	return e
}

// Gaps lists the steps and disturbances that have no result among the row's Cases.
func (row *Row) Gaps() []gap.Gap {
	e := row.enumeration()
	if e == nil {
		return nil
	}
	gaps := e.Gaps()
	if all := len(e.Cases()); len(row.Cases) < all {
		gaps = append(gaps, gap.Gap{Kind: gap.CasesNotRun, Text: fmt.Sprintf(
			"%d of %d cases have no result; seeds 1-%[2]d of %s run them all", all-len(row.Cases), all, row.Scenario.Name)})
	}
	return gaps
}

// Omissions words the row's Gaps.
func (row *Row) Omissions() (lines []string) {
	for _, g := range row.Gaps() {
		lines = append(lines, g.Text)
	}
	return lines
}

// CaseOf names the enumerated case of a seed; "" if the row has none.
func (row *Row) CaseOf(seed uint64) string {
	e := row.enumeration()
	if e == nil {
		return ""
	}
	c, _ := e.CaseOf(seed)
	return c.Name()
}

// SeedOf is the first seed of the enumerated case with a name.
func (row *Row) SeedOf(name string) (seed uint64, exists bool) {
	e := row.enumeration()
	if e == nil {
		return 0, false
	}
	i := slices.IndexFunc(e.Cases(), func(c plan.StepCase) bool { return c.Name() == name })
	return uint64(i + 1), i >= 0
}

// surveyed judges a row whose steps are not all known, unless its seeds show why, or whose invariant has no result.
func (j *judging) surveyed() {
	for _, g := range j.row.Gaps() {
		if g.Kind == gap.SurveyFailed && j.row.Crashes.Seeds+j.row.Failures.Seeds == 0 {
			j.add(Inconclusive, KindUntested, nil, "%s", g.Text)
		}
	}
	for _, p := range j.row.Properties {
		if p.Property == checker.Invariant && len(j.row.Cases) > 0 && p.Holds+p.Violated+p.Exempted == 0 {
			j.add(Inconclusive, KindUntested, nil, "no run evaluated the invariant: it, or a call, does not return")
		}
	}
}
