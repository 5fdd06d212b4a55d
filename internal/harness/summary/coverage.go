package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// optional are the properties that a user can switch on, by giving the lock what they need.
var optional = []checker.Property{
	checker.OneLeader, checker.Renewal, checker.Reentrancy, checker.TokenOrder, checker.ResourceFenced, checker.Order,
	checker.TruthfulRefusal, checker.PhantomEffect, checker.Clobber, checker.Starvation,
}

// coverageOf has the lines that only one subject needs.
var coverageOf = subject.Table[func([]*campaign.Row) []string]{Lock: ofLock, Job: Invariant, Loop: Invariant}

// RacesUnchecked is what a pass of Go code says without the race detector.
const RacesUnchecked = "data races were not checked"

// Coverage describes the coverage of one lock's rows.
func Coverage(rows []*campaign.Row) []string {
	tested, g := decide.SubjectOf(rows), decide.GuaranteesOf(rows)
	lines := append([]string{"checked: " + cmp.Or(g.List(g.Checked), "nothing")}, coverageOf.For(tested)(rows)...)
	for _, row := range rows {
		for _, p := range row.Properties {
			if line := "limitation: " + limitation(tested, p.Limit); p.Limit != "" && !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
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

// ofLock says how the properties were checked, and which further ones could be.
func ofLock(rows []*campaign.Row) []string {
	sums := map[checker.Property]tally.Property{}
	for _, row := range rows {
		for _, p := range row.Properties {
			sum := sums[p.Property]
			sum.Porcupine, sum.Answers, sum.Excused = sum.Porcupine+p.Porcupine, sum.Answers+p.Answers, sum.Excused+p.Excused
			sums[p.Property] = sum
		}
	}
	lines := []string{fmt.Sprintf(
		"Porcupine checked %d histories for mutual exclusion and linearizability of all calls",
		min(sums[checker.MutualExclusion].Porcupine, sums[checker.Linearizability].Porcupine))}
	if sum := sums[checker.Linearizability]; sum.Excused > 0 {
		lines = append(lines, fmt.Sprintf("%d of %d refusals, queries and extensions were checked; a fault or a call of "+
			"unknown effect could explain any result of the others", sum.Answers, sum.Answers+sum.Excused))
	}
	return append(lines, undeclared(decide.GuaranteesOf(rows))...)
}

// undeclared names the properties that the user can switch on.
func undeclared(g decide.Guarantees) []string {
	var needs []string
	waiting := map[string][]string{} // by what they need
	for _, p := range checker.Properties() {
		if !slices.Contains(optional, p) || slices.Contains(g.Checked, p) || slices.Contains(g.NotExercised, p) {
			continue
		}
		need := checker.Needs(p)
		if waiting[need] = append(waiting[need], string(p)); !slices.Contains(needs, need) {
			needs = append(needs, need)
		}
	}
	if len(needs) == 0 {
		return nil
	}
	for i, need := range needs {
		needs[i] = fmt.Sprintf("%s (%s)", strings.Join(waiting[need], ", "), need)
	}
	return []string{
		"checked only if the lock has what is in brackets: " + strings.Join(needs, "; ") + "; see picklock explain NAME",
	}
}
