package campaign

import (
	"fmt"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/gap"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// surveys has the survey of each row with enumerated cases, by its scenario and its lock. A journal keeps them, so that
// shards are merged without the program.
type surveys map[string]string

func (j *Journal) surveys() surveys {
	if j == nil {
		return nil
	}
	return j.document.Surveys
}

// addSurvey saves one, unless it is empty or the journal is only read.
func (j *Journal) addSurvey(key, survey string) error {
	if j == nil || j.file == nil || survey == "" {
		return nil
	}
	j.document.Surveys, _ = j.document.Surveys.joined(surveys{key: survey})
	if err := j.writeDocument(); err != nil {
		return fmt.Errorf("the campaign cannot be saved: %w", err)
	}
	return nil
}

// joined has the surveys of both, and reports whether they agree. A shard that ended while it prepared lacks some.
func (s surveys) joined(other surveys) (all surveys, agree bool) {
	all, reversed := surveys{}, surveys{}
	maps.Copy(all, s)
	maps.Copy(all, other)
	maps.Copy(reversed, other)
	maps.Copy(reversed, s)
	return all, maps.Equal(all, reversed)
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

// DefaultSeeds are those that the row runs unless others are asked for. They differ from the scenario's if that has
// more enumerated cases than its limit.
func (row *Row) DefaultSeeds() scenarios.Seeds {
	seeds := row.Scenario.DefaultSeeds(row.Expectation)
	if e := row.enumeration(); e != nil {
		return e.SeedsWithin(seeds.Len())
	}
	return seeds
}

// Gaps lists the steps and disturbances that have no result among the row's Cases.
func (row *Row) Gaps() []gap.Gap {
	e := row.enumeration()
	if e == nil {
		return nil
	}
	if row.Scenario.Survey == "" {
		return []gap.Gap{{Kind: gap.CasesNotRun, Text: "all cases, since the run ended before the steps were listed"}}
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
		if g.Kind == gap.SurveyFailed && j.row.Crashes.Seeds+j.row.Failures.Seeds+j.row.CutShort.Seeds == 0 {
			j.add(Inconclusive, KindUntested, nil, "%s", g.Text)
		}
	}
	for _, p := range j.row.Properties {
		if p.Property == checker.Invariant && len(j.row.Cases) > 0 && p.Holds+p.Violated+p.Exempted == 0 {
			j.add(Inconclusive, KindUntested, nil, "no run evaluated the invariant: it, or a call, does not return")
		}
	}
}
