// Package covered says what a passing campaign did and did not check, for picklock.Test and the command.
package covered

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// declared are the properties that are skipped, and not merely unknown, where the lock lacks what they need.
var declared = []checker.Property{checker.Renewal, checker.Reentrancy, checker.Order, checker.Resource}

// optional are the properties that a user can switch on, by giving the lock what they need.
var optional = []checker.Property{
	checker.OneLeader, checker.Renewal, checker.Reentrancy, checker.TokenOrder, checker.ResourceFenced, checker.Order,
	checker.TruthfulRefusal, checker.PhantomEffect, checker.Clobber, checker.Starvation,
}

// Lines describes the coverage of one lock's rows.
func Lines(rows []*campaign.Row) []string {
	tested := subjectOf(rows)
	lines := checked.For(tested)(rows)
	for _, row := range rows {
		for _, p := range row.Properties {
			if line := "limitation: " + limitation(tested, p.Limit); p.Limit != "" && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	for _, row := range rows {
		lines = append(lines, missedFaults(row)...)
	}
	return lines
}

// missedFaults names the faults of a user's file that were never injected. The suite is written for any lock, so it
// always has some triggers that a given lock never meets.
func missedFaults(row *campaign.Row) (lines []string) {
	if s := row.Scenario; row.EndedEarly || s.Source == "" || s.Source == s.Name {
		return nil
	}
	for _, f := range row.Faults {
		if f.Planned > 0 && f.Struck == 0 {
			lines = append(lines, visible.Line(fmt.Sprintf("%s: %q was never injected: correct its trigger, or run more seeds",
				row.Scenario.Source, f.Text)))
		}
	}
	return lines
}

// Scenarios names the scenarios of the rows that meet a condition, each once.
func Scenarios(rows []*campaign.Row, meets func(*campaign.Row) bool) (names []string) {
	for _, row := range rows {
		if meets(row) && !slices.Contains(names, row.Scenario.Name) {
			names = append(names, row.Scenario.Name)
		}
	}
	return names
}

// properties says which properties were checked and how, and how many overlaps were exempted.
func properties(rows []*campaign.Row) []string {
	sums, exempted, seeds := map[checker.Property]tally.Property{}, 0, 0
	for _, row := range rows {
		seeds += row.Ran
		for _, p := range row.Properties {
			sum := sums[p.Property]
			sum.Holds, sum.Porcupine = sum.Holds+p.Holds, sum.Porcupine+p.Porcupine
			sum.Unknown, sum.Answers, sum.Excused = sum.Unknown+p.Unknown, sum.Answers+p.Answers, sum.Excused+p.Excused
			sums[p.Property], exempted = sum, exempted+p.Exempted
		}
	}
	var checked []string
	for _, p := range checker.Properties() {
		if sums[p].Holds > 0 {
			checked = append(checked, string(p))
		}
	}
	lines := []string{"checked: " + strings.Join(checked, ", ")}
	lines = append(lines, fmt.Sprintf("Porcupine checked %d of %d histories for mutual exclusion and linearizability",
		min(sums[checker.MutualExclusion].Porcupine, sums[checker.Linearizability].Porcupine), seeds))
	if sum := sums[checker.Linearizability]; sum.Excused > 0 {
		lines = append(lines, fmt.Sprintf("%d of %d refusals, queries and extensions were checked; a fault or a call of "+
			"unknown effect could explain any result of the others", sum.Answers, sum.Answers+sum.Excused))
	}
	lines = append(lines, unchecked(sums)...)
	if exempted > 0 {
		lines = append(lines, quantity.Plural(exempted, "overlap")+" exempted by the limitations below")
	}
	return lines
}

// unchecked names the properties that apply but that no seed exercised, and those that the user can switch on. It
// leaves out those that cannot be checked for such a lock.
func unchecked(sums map[checker.Property]tally.Property) (lines []string) {
	var idle, needs []string
	waiting := map[string][]string{} // by what they need
	for _, p := range checker.Properties() {
		switch need := p.Needs(); {
		case sums[p].Holds > 0:
		case need == "" || sums[p].Unknown > 0 && slices.Contains(declared, p):
			idle = append(idle, string(p))
		case slices.Contains(optional, p):
			if waiting[need] = append(waiting[need], string(p)); !slices.Contains(needs, need) {
				needs = append(needs, need)
			}
		}
	}
	if len(idle) > 0 {
		lines = append(lines, "not exercised by these seeds: "+strings.Join(idle, ", "))
	}
	for i, need := range needs {
		needs[i] = fmt.Sprintf("%s (%s)", strings.Join(waiting[need], ", "), need)
	}
	if len(needs) > 0 {
		lines = append(lines, "checked only if the lock has what is in brackets: "+strings.Join(needs, "; "))
	}
	return lines
}
