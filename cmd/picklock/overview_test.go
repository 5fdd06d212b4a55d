package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestOverviewHasARowForEachLock(t *testing.T) {
	row := func(lock string, exclusion tally.Property, patterns ...tally.Mechanism) *campaign.Row {
		r := new(campaign.Row)
		exclusion.Property, r.Judgement.Conclusion = checker.MutualExclusion, campaign.AsExpected
		r.Implementation, r.Properties, r.Mechanisms = lock, []tally.Property{exclusion}, patterns
		return r
	}
	var out strings.Builder
	writeOverview(&out, []*campaign.Row{
		row("safe", tally.Property{Holds: 3, Porcupine: 3, Exempted: 2}),
		row("safe", tally.Property{Holds: 5, Porcupine: 4}),
		row("safe!mutant", tally.Property{Violated: 1}),
		row("racy", tally.Property{Violated: 1, Porcupine: 1}, tally.Mechanism{Number: "R1", Name: "loser-enters"}),
		row("odd", tally.Property{Holds: 1, Violated: 1, Porcupine: 2}),
		row("idle", tally.Property{Unknown: 1}),
	})
	want := regexp.MustCompile(`FOUND
idle +1 +0 +not exercised
odd +1 +0 +violates mutual-exclusion
racy +1 +0 +loser-enters \(R1\)
safe +2 +2 +nothing in these scenarios
Porcupine checked 10 histories`)
	if !want.MatchString(out.String()) {
		t.Error(out.String())
	}
}
