package campaign

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The campaign is interrupted among the likely cases, and resumed.
func TestOrderOfCasesChangesNoResult(t *testing.T) {
	long.ForChange(t)
	const first = 25
	c, dir := stepsCampaign(t, Workers{}), t.TempDir()
	c.Seeds = nil
	var err error
	if c.Journal, err = BeginJournal(dir, c, Build{}); err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c.Progress = func(now Progress) {
		if now.Done == first {
			interrupt()
		}
	}
	rows, err := c.Run(ctx)
	if c.Journal.Close(); err != nil {
		t.Fatal(err)
	}
	if ran := rows[0].Cases; len(ran) != first || !slices.ContainsFunc(ran, func(c tally.Case) bool {
		return c.Seed > first && c.Step == "work" && c.Disturbance == "pause"
	}) {
		t.Errorf("the first cases are %+v", ran)
	}
	if c.Journal, err = ReadJournal(dir); err != nil || c.Journal.Resume() != nil {
		t.Fatal("the journal cannot be resumed:", err)
	}
	defer c.Journal.Close()
	row := runCampaign(t, c)[0]
	want := newTally(row)
	inOrder := newPerformer().perform(c.Locks, task{
		Scenario: string(row.Scenario.Text), Implementation: row.Implementation, Seeds: row.Seeds,
		Strategies: []string{row.Strategy},
	})
	want.join(&inOrder.Tally)
	want.inOrder()
	if diff := cmp.Diff(want, row.Tally); diff != "" {
		t.Errorf("the result differs from that in the order of the seeds:\n%s", diff)
	}
}

// A quick worker can report a catch with a low place, which comes after a likely case with a high one.
func TestOnlyTheFirstCatchCounts(t *testing.T) {
	c := stepsCampaign(t, Workers{})
	c.Scenarios, c.Until = append(c.Scenarios, mustLoad(t, "dead-record")), []runner.Wanted{{}}
	c.Seeds = scenarios.SeedsUpTo(2)
	r, err := c.begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range []answer{
		{block: block{Row: 1}, Catch: &Catch{Seed: 1, Place: 1}},
		{},
		{block: block{Place: 1}, Catch: &Catch{Seed: 2, Place: 2}},
	} {
		a.Ran = 1
		_ = r.absorb(a) // the last one ends the campaign
	}
	if rows := r.end(false); FirstCatch(rows) != rows[0] {
		t.Errorf("the catch is that of %s", FirstCatch(rows).Scenario.Name)
	}
}
