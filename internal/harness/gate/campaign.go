package gate

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// runCampaign retries the last failures, and then runs the seeds.
func (g *gate) runCampaign(ctx context.Context) ([]*campaign.Row, error) {
	if g.Rows != nil {
		return g.Rows, nil
	}
	ctx, cancel := g.untilDeadline(ctx)
	defer cancel()
	g.Campaign.AcceptsAll = g.WriteBaseline != ""
	own := g.Campaign.Progress
	g.Campaign.Progress = func(now campaign.Progress) {
		if g.follow(now); own != nil {
			own(now)
		}
	}
	g.retryLastFailures(ctx)
	return g.Campaign.Run(ctx)
}

// follow saves each defect when it is first seen, and shows the progress.
func (g *gate) follow(now campaign.Progress) {
	if now.Sighted != nil {
		rerun := (&summary.Summary{Rerun: g.Rerun}).RerunDefect
		g.warn(panics.Catch(func() { g.warn(g.firstSeen.save(g.FirstSeen, now.Sighted, rerun)) }))
	}
	g.Console.Progress(now)
}

// untilDeadline cancels a context at the deadline. A campaign takes only a cancellation for an interrupt.
func (g *gate) untilDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if g.Deadline.IsZero() {
		return ctx, cancel
	}
	timer := time.AfterFunc(time.Until(g.Deadline), cancel)
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}
