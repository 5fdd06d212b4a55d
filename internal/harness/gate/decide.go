package gate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Decide is the decision of a gate, for rows that have run without one.
func Decide(rows []*campaign.Row, o decide.Options) decide.Result {
	o.LongHolds = runLongHolds(rows, o)
	return decide.Rows(rows, o)
}

// decideAndSpendBudget decides the rows. For as long as they pass, it adds the seeds for which there is time.
func (g *gate) decideAndSpendBudget(
	ctx context.Context, rows []*campaign.Row, besides []ci.Row,
) (decide.Result, error) {
	o := g.decideOptions()
	o.Besides, o.LongHolds = summary.ConcludeBesides(besides), runLongHolds(rows, o)
	decided := decide.Rows(rows, o)
	parts := budgetParts(g.Campaign.Scenarios)
	for i := 0; i < len(parts) && g.hasTimeLeft(ctx) && decided.RowsPass(); i++ {
		more, err := g.runExtraSeeds(ctx, parts[i], time.Until(g.SpendUntil)/time.Duration(len(parts)-i))
		if err != nil {
			return decided, err
		}
		o.Extra = append(o.Extra, more...)
		decided = decide.Rows(rows, o)
	}
	return decided, nil
}

func (g *gate) decideOptions() decide.Options {
	o := decide.Options{
		Locks: g.Locks, Tolerate: g.Tolerate, OwnSeeds: len(g.Campaign.Seeds) > 0 || g.FewerSeeds, Records: g.Records,
		PlainBuild: g.PlainBuild,
	}
	if b := g.Campaign.Baseline; b != nil {
		o.Records = o.Records.With(b.Passing)
	}
	return o
}

// runLongHolds makes the runs that a decision needs beside the campaign's.
func runLongHolds(rows []*campaign.Row, o decide.Options) map[string]decide.LongHold {
	holds := map[string]decide.LongHold{}
	for _, lock := range o.Locks {
		if o.NeedsLongHold(rows, lock) {
			holds[lock.Name] = runLongHold(decide.Of(rows, lock.Name)[0].Locks, lock)
		}
	}
	return holds
}

// runLongHold has one client hold the lock for three leases, to see whether it renews.
func runLongHold(locks *runner.Locks, lock campaign.Description) decide.LongHold {
	const text = "name: held\nservers: %d\nlock: {lease: %v}\nclients: 1\nprogram: {c1: [lock, work 3 leases, unlock]}\n" +
		"until: 4 leases\n"
	held, err := scenarios.Parse("held.yaml", fmt.Appendf(nil, text, max(lock.Servers, 1), lock.Lease))
	if err != nil {
		return decide.LongHold{Err: err}
	}
	outcome, err := runner.Finish(new(testing.T), runner.Setup{
		Scenario: held, Implementation: lock.Name, Locks: locks, Seed: 1, Exchanges: true,
	})
	if err != nil {
		return decide.LongHold{Err: err}
	}
	if keys := outcome.Timeline.Header.LockKeys; keys != nil { // a heartbeat on another key is no renewal
		for _, x := range outcome.Exchanges {
			maps.DeleteFunc(x.Left, func(key string, _ time.Duration) bool { return !slices.Contains(keys, key) })
		}
	}
	if renewal, found := runner.Renewal(outcome.Exchanges); found {
		return decide.LongHold{Renewal: strings.ToUpper(renewal.Args[0])}
	}
	return decide.LongHold{}
}
