// Package summary words the result of a gate: as lines of text for people, and as a ci.Campaign for the
// machine-readable formats. It decides nothing, and starts no simulation.
package summary

import (
	"fmt"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Summary is all that the formats report of a gate.
type Summary struct {
	decide.Result
	// Locks are the user-supplied ones.
	Locks []campaign.Description
	// Besides are the rows that are not the campaign's: failed tests and regression cases.
	Besides []ci.Row
	// Counterexamples has those of the defects to fix first.
	Counterexamples []Counterexample
	// Violations has the saved run of some rows' first violation.
	Violations map[*campaign.Row]*SavedRun
	// Rerun returns the command line that shows what a reason is about.
	Rerun func(*campaign.Row, campaign.Reason) string
	// Timed adds the time of each row. Without it, equal campaigns give equal bytes.
	Timed bool
	// PlainBuild says that the Go code under test is not instrumented.
	PlainBuild bool
}

// Campaign is the result in the form that the machine-readable formats have in common.
func (s *Summary) Campaign() *ci.Campaign {
	c := &ci.Campaign{
		Schema: ci.Schema, Version: artifact.Version(), Complete: s.Complete, Result: s.Conclusion.String(),
		ExitCode: ExitCode(s.Conclusion), Hash: fmt.Sprintf("%016x", s.hash()), Rows: append(s.rows(), s.Besides...),
		Defects: s.defects(), Applications: inRepository(Applications(s.Rows)), Gaps: s.gaps(), Checked: s.checked(),
	}
	for i, row := range s.Rows {
		c.Seeds, c.AllSeeds = c.Seeds+c.Rows[i].Ran, c.AllSeeds+c.Rows[i].Wanted
		if !row.Shard.Whole() {
			c.Shard = row.Shard.String()
		}
	}
	for _, row := range c.Rows {
		switch {
		case row.LeftOut:
			c.LeftOut++
		case row.Passed:
			c.Passed++
		default:
			c.Failed++
		}
	}
	return c
}

// Join combines the summaries of gates for different locks.
func Join(a, b Summary) Summary {
	violations := map[*campaign.Row]*SavedRun{}
	maps.Copy(violations, a.Violations)
	maps.Copy(violations, b.Violations)
	return Summary{
		Result: decide.Join(a.Result, b.Result), Locks: slices.Concat(a.Locks, b.Locks),
		Besides: slices.Concat(a.Besides, b.Besides), Counterexamples: slices.Concat(a.Counterexamples, b.Counterexamples),
		Violations: violations, Timed: a.Timed || b.Timed, PlainBuild: a.PlainBuild || b.PlainBuild,
		Rerun: func(row *campaign.Row, reason campaign.Reason) string {
			if slices.Contains(b.Rows, row) {
				return b.Rerun(row, reason)
			}
			return a.Rerun(row, reason)
		},
	}
}

// ExitCode is the command's exit code for a conclusion.
func ExitCode(c campaign.Conclusion) int {
	return [...]int{
		campaign.AsExpected: 0, campaign.Violation: 1, campaign.Inconclusive: 2, campaign.Unexpected: 3,
		campaign.NothingRan: 4, campaign.NotDeterministic: 5, campaign.Broken: 70,
	}[c]
}

// hash leaves out the rows whose seeds depend on when the campaign was stopped.
func (s *Summary) hash() uint64 {
	return campaign.Hash(slices.DeleteFunc(slices.Clone(s.Rows), isCutOff))
}

func isCutOff(row *campaign.Row) bool {
	status := decide.StatusOf(row)
	return status == decide.Unfinished || status == decide.Skipped
}

func (s *Summary) gaps() (all []ci.Gap) {
	for _, g := range s.Gaps {
		own := ci.Gap{Kind: string(g.Kind), Text: g.Text, Implementation: g.Lock, Blocking: g.Blocking}
		own.Properties = propertyNames(g.Properties)
		for _, row := range g.Rows {
			own.Rows = append(own.Rows, slices.Index(s.Rows, row))
		}
		all = append(all, own)
	}
	return all
}

// checked lists the properties that the rows have checked, for each user-supplied lock.
func (s *Summary) checked() (all []ci.Checked) {
	for _, lock := range s.Locks {
		if own := decide.Of(s.Rows, lock.Name); len(own) > 0 {
			all = append(all, ci.Checked{
				Implementation: lock.Name, Properties: propertyNames(decide.GuaranteesOf(own).Checked),
				Conditions: s.conditions(lock),
			})
		}
	}
	return all
}

func propertyNames(properties []checker.Property) []string {
	names := []string{} // [] in JSON, and not null
	for _, p := range properties {
		names = append(names, string(p))
	}
	return names
}
