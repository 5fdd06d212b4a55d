package gate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// longHolds has the long hold of each lock that has made one, by its name.
type longHolds map[string]decide.LongHold

func (h longHolds) of(locks *runner.Locks, lock campaign.Description) decide.LongHold {
	if _, made := h[lock.Name]; !made {
		h[lock.Name] = runLongHold(locks, lock)
	}
	return h[lock.Name]
}

// unlessInterrupted makes a long hold, and does not wait for it beyond ctx. It then reports no renewal.
func (h longHolds) unlessInterrupted(
	ctx context.Context, locks *runner.Locks, lock campaign.Description,
) decide.LongHold {
	made := make(chan decide.LongHold, 1)
	go func() { made <- runLongHold(locks, lock) }()
	select {
	case h[lock.Name] = <-made:
	case <-ctx.Done():
	}
	return h[lock.Name]
}

// completeFor makes the runs that a decision needs beside the campaign's.
func (h longHolds) completeFor(rows []*campaign.Row, o decide.Options) longHolds {
	for _, lock := range o.Locks {
		if o.NeedsLongHold(rows, lock) {
			h.of(decide.Of(rows, lock.Name)[0].Locks, lock)
		}
	}
	return h
}

// checkSetUp returns a failed row for each lock if all of them renew without declaring it. No seed could then give a
// pass. It leaves the check to the decision if the user runs one scenario or one shard, or if the seeds have run.
func (g *gate) checkSetUp(ctx context.Context) (mistakes []ci.Row) {
	c := &g.Campaign
	if _, err := c.Size(); err != nil || g.Rows != nil || len(c.Scenarios) < 2 || !c.Shard.Whole() {
		return nil
	}
	if !g.SpendUntil.IsZero() { // the hold can take longer than the budget
		return nil
	}
	for _, name := range c.Implementations {
		i := slices.IndexFunc(g.Locks, func(lock campaign.Description) bool { return lock.Name == name })
		if i < 0 || !decide.MayHideRenewal(g.Locks[i]) {
			return nil
		}
		var hold decide.LongHold
		g.Console.While(Holding, func() { hold = g.longHolds.unlessInterrupted(ctx, c.Locks, g.Locks[i]) })
		if hold.Renewal == "" { // if the run has failed, the seeds show why
			return nil
		}
		text := decide.CheckRenewal(hold, g.Locks[i]).Error()
		mistakes = append(mistakes, summary.FailedTest(g.Program, name, ci.Problem{Text: text}))
	}
	return mistakes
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
	// An acquire may take the key with a short TTL and then extend it.
	duringHold := outcome.Exchanges
	if claims := checker.Claims(outcome.Timeline); len(claims) > 0 {
		duringHold = slices.DeleteFunc(duringHold, func(x runner.Exchange) bool { return x.At < claims[0].Start })
	}
	if renewal, found := runner.Renewal(duringHold); found {
		return decide.LongHold{Renewal: strings.ToUpper(renewal.Args[0])}
	}
	return decide.LongHold{}
}
