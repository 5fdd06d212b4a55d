// ranked: a survey joins its base runs in its own order, whenever they end

package campaign

import (
	"context"
	"errors"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/survey"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Preparation tells how far the runs before the first seed have come.
type Preparation struct {
	Implementation string
	// HasKeys says that the search for the lock keys is over.
	HasKeys bool
	// Runs counts the finished ones among those that list the steps.
	Runs int
}

// Prepare finds the lock keys and lists the steps for the enumerated cases. Run does so too, unless it has been done.
// The end of ctx and Enough stop it at once.
func (c *Campaign) Prepare(ctx context.Context) error {
	_, err := c.preparedRows(ctx)
	return err
}

// preparedRows is rows, with one seed for each enumerated case. The workers get the steps with the scenario.
func (c *Campaign) preparedRows(ctx context.Context) ([]*Row, error) {
	rows, err := c.rows()
	if err != nil {
		return nil, err
	}
	ctx, cancel := endWith(ctx, c.Enough)
	defer cancel()
	seeds := 0
	for _, row := range rows {
		seeds += min(row.Seeds.Len(), c.Workers.Number)
	}
	for _, row := range rows {
		if row.Scenario.Cases == scenarios.Enumerated {
			if err := c.enumerate(ctx, row, c.Workers.local(seeds)); err != nil {
				return nil, err
			}
		}
	}
	return rows, nil
}

// enumerate leaves a row without a survey if ctx ends first.
func (c *Campaign) enumerate(ctx context.Context, row *Row, w Workers) (err error) {
	key := row.Scenario.Word() + " " + row.Implementation
	if known := c.Journal.surveys()[key]; known != "" {
		entry, _ := c.Locks.Lookup(row.Implementation) // rows has checked it
		row.Scenario = plan.WithSurvey(row.Scenario, entry.Guarantees, known)
	} else {
		row.Scenario = runner.EnumerateBy(row.Setup(1), func(s *survey.Surveyor, base runner.SurveyRequest) {
			if err = c.survey(ctx, s, base, w); ctx.Err() != nil {
				err = nil
			}
		})
		err = errors.Join(err, c.Journal.addSurvey(key, row.Scenario.Survey))
	}
	if len(c.Seeds) == 0 {
		row.Seeds = row.DefaultSeeds()
	}
	return err
}

// survey has the workers answer a surveyor. Each needs the footprint for its runs, so all start with that.
func (c *Campaign) survey(ctx context.Context, s *survey.Surveyor, base runner.SurveyRequest, w Workers) error {
	var asked []survey.Request
	now := Preparation{Implementation: base.Implementation}
	w.ticks = c.ticks(func() {
		if c.Progress != nil {
			c.Progress(Progress{Preparing: new(now)})
		}
	})
	return w.run(ctx, c.Locks, func() (task, bool) {
		q, some := s.Next()
		if !some && !now.HasKeys && len(asked) < w.Number {
			q, some = asked[0], true
		}
		if !some {
			return task{}, false
		}
		request := base
		request.Part = q
		asked = append(asked, q)
		return task{Place: len(asked) - 1, Implementation: base.Implementation, Survey: &request}, true
	}, func(a answer) error {
		q := asked[a.Place]
		s.Take(q, a.Reply.Surveyed, a.Reply.err())
		if now.HasKeys = true; q.Stage != survey.Footprint {
			now.Runs++
		}
		return nil
	})
}

// endWith returns a context that also ends when a channel is closed.
func endWith(ctx context.Context, end <-chan struct{}) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if closed(end) {
		cancel()
	}
	go func() {
		select {
		case <-end:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
