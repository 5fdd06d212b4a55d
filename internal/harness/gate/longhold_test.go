package gate

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// silentWorker is interrupted during its run, which lasts until the test has ended.
type silentWorker struct {
	runner.Remote

	interrupt context.CancelFunc
	ended     <-chan struct{}
}

func (w silentWorker) Run(runner.Setup) (*runner.Outcome, error) {
	w.interrupt()
	<-w.ended
	return nil, errors.New("the worker has ended")
}

// A check that waits for the run deadlocks the bubble.
func TestInterruptEndsTheCheckForRenewals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		entry := impl.Entry{Name: "own", Backend: "redis", Library: true, Lease: time.Second}
		o := optionsOf(t, false)
		o.Locks = []campaign.Description{campaign.DescriptionOf(entry, 1, entry.Lease)}
		c := &o.Campaign
		c.Scenarios, c.Implementations = append(c.Scenarios, c.Scenarios...), []string{entry.Name}
		c.Locks = c.Locks.WithRemote(entry, silentWorker{interrupt: interrupt, ended: t.Context().Done()})

		mistakes := (&gate{Options: o, longHolds: longHolds{}}).checkSetUp(ctx)
		if ctx.Err() == nil {
			t.Error("the check has made no run")
		}
		if len(mistakes) > 0 {
			t.Errorf("an interrupted check reports %+v", mistakes)
		}
	})
}
