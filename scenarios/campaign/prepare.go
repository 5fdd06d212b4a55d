// ranked: a survey joins its base runs in its own order, whenever they end

package campaign

import (
	"context"
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/survey"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Preparation tells how far the runs that list a program's steps have come.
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
	r, err := c.admitWritten()
	if err != nil {
		return err
	}
	return r.listSteps(ctx)
}

func (row *rowRun) isEnumerated() bool { return row.Scenario.Cases == scenarios.Enumerated }

// runOpening runs the first seed of each written scenario. Listing the steps can take minutes, and most defects show
// without them.
func (r *underway) runOpening(ctx context.Context) error {
	if !r.TakeTurns || !slices.ContainsFunc(r.rows, (*rowRun).isEnumerated) {
		return nil
	}
	w := r.Workers
	if w.Queue != nil { // its workers go home after one use
		w = w.local(w.Number)
	}
	w.resumes = true
	r.settle()
	return r.runBlocks(ctx, w, func() (task, bool) {
		if row := r.turn(); row == nil || r.rank(row, row.cursor).turn != openingTurn {
			return task{}, false
		}
		return r.next()
	})
}

// admitEnumerated gives the remaining rows one seed for each of their cases.
func (r *underway) admitEnumerated(ctx context.Context) error {
	err := r.listSteps(ctx)
	for _, row := range r.rows {
		if err != nil || row.admitted {
			continue
		}
		if err = r.admit(row); r.halted[row.Implementation] {
			r.halt(row.Implementation)
		}
	}
	if err == nil {
		r.settle()
	}
	return err
}

// listSteps gives the scenarios with enumerated cases their surveys, with which the workers get them. No run is made
// for a row that the opening has ended.
func (r *underway) listSteps(ctx context.Context) error {
	ctx, cancel := endWith(ctx, r.Enough)
	defer cancel()
	ended, end := context.WithCancel(ctx)
	end()
	seeds := 0
	for _, row := range r.rows {
		seeds += min(row.Seeds.Len(), r.Workers.Number)
	}
	w := r.Workers.local(seeds)
	w.resumes = true
	for _, row := range r.rows {
		if !row.isEnumerated() {
			continue
		}
		own := ctx
		if r.last != nil || r.halted[row.Implementation] {
			own = ended
		}
		if err := r.enumerate(own, row.Row, w); err != nil {
			return err
		}
	}
	return nil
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
