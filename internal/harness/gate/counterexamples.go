package gate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// shrink finds a counterexample for each defect that needs a fix, and shrinks it. Those of strong warnings and of minor
// defects are not shrunk. After an interrupt nothing can be run, so the seeds that were seen first take their place.
func (g *gate) shrink(ctx context.Context, decided decide.Result) (all []summary.Counterexample) {
	major := decide.Showing(decided.Defects)
	minor := slices.DeleteFunc(slices.Clone(decided.Defects), func(d decide.Defect) bool {
		return !g.SaveMinor || d.Under == "" && d.Status != decide.Waived
	})
	var warnings []decide.Defect
	for _, w := range decided.Warnings {
		if w.IsStrong() {
			warnings = append(warnings, w.Defect)
		}
	}
	g.firstSeen.adopt(decided.Rows)
	if ctx.Err() != nil {
		all = g.firstSeen.of(slices.Concat(major, minor)...)
	} else if len(major)+len(warnings)+len(minor) > 0 {
		g.Console.While(Shrinking, func() {
			all = slices.Concat(g.reproduceAll(ctx, major, g.ShrinkBudget), g.reproduceAll(ctx, warnings, 0),
				g.reproduceAll(ctx, minor, 0))
		})
	}
	return all
}

// reproduceAll runs the seeds of the first defects again and shrinks them. Each gets an equal part of the time that is
// left of the limit.
func (g *gate) reproduceAll(
	ctx context.Context, defects []decide.Defect, limit time.Duration,
) (all []summary.Counterexample) {
	defects = defects[:min(len(defects), summary.MaxCounterexamples)]
	end, left := time.Now().Add(limit), 0
	for _, d := range defects {
		if d.HasHistory() {
			left++
		}
	}
	for _, d := range defects {
		c := summary.Counterexample{Defect: d}
		if d.HasHistory() {
			err := panics.Catch(func() {
				c = g.reproduce(d)
				c.Faultless = withoutFaults(&c)
				shrinkWithin(ctx, &c, time.Until(end)/time.Duration(left))
			})
			if err != nil {
				c.Err = fmt.Errorf("it could not be explained: %w", err)
			}
			left--
		}
		all = append(all, c)
	}
	return all
}

// reproduce takes the run that was seen first if it is of the same seed, or if this one does not fail again.
func (g *gate) reproduce(d decide.Defect) summary.Counterexample {
	first := g.firstSeen.of(d)
	if len(first) > 0 && first[0].Row == d.Row && first[0].Seed == d.Seed {
		return first[0]
	}
	found, err := artifact.ReproduceDefect(d.Row, d.Defect)
	if err != nil && len(first) > 0 {
		return first[0]
	} else if err != nil {
		found.Outcome = nil
	}
	return summary.Counterexample{Defect: d, Found: found, Err: err}
}

// withoutFaults describes what the seed of a counterexample violates if no fault is injected; nil if that passes.
func withoutFaults(c *summary.Counterexample) *campaign.Defect {
	if c.Found.Outcome == nil || c.Found.Warning != "" || !c.Described().Severity.Needs.IsFault() {
		return nil
	}
	plain, fails := c.Found.WithoutFaults()
	if !fails {
		return nil
	}
	d := plain.Choice.Defect
	return &campaign.Defect{
		Name: d.Name, About: d.About, Source: d.Site(), Fix: artifact.Fix(plain.Outcome, plain.Choice, d.Name),
	}
}

func shrinkWithin(ctx context.Context, c *summary.Counterexample, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// Shrinking keeps only the name, so it could turn a regression into the accepted bug.
	if ctx.Err() == nil && c.Found.Outcome != nil && c.Found.Warning == "" && c.Status != decide.Regressed {
		shrink := c.Found.Shrink()
		shrink.Enough, shrink.Keeps = ctx.Done(), keepsLevel(c)
		c.Shrunk, c.Err = shrink.Run(new(testing.T))
	}
}

// keepsLevel keeps a run from being shrunk to a milder one than the summary reports. It is nil if the seed itself is
// milder, as when its level comes from a rerun with fewer faults.
func keepsLevel(c *summary.Counterexample) func(*runner.Outcome, runner.Choice) bool {
	keeps := func(run *runner.Outcome, choice runner.Choice) bool {
		_, kept := c.Described().DescribedBy(run, choice)
		return kept
	}
	if !keeps(c.Found.Outcome, c.Found.Choice) {
		return nil
	}
	return keeps
}

// save words the counterexamples and writes their directories. If all are written, they replace those seen first.
func (g *gate) save(all []summary.Counterexample) {
	allSaved := true
	for i := range all {
		c := &all[i]
		var err error
		panicked := panics.Catch(func() { err = g.saveOne(c) })
		err = cmp.Or(panicked, err)
		if c.Text == "" { // the panic came before the text was complete
			c.Err = fmt.Errorf("it could not be explained: %w", err)
			c.Text, allSaved = c.Format(reports.Run{}, g.Columns), false
		} else if err != nil {
			c.Text, allSaved = c.Text+"\n"+visible.Line("it could not be saved: "+err.Error()), false
		}
	}
	if allSaved {
		g.firstSeen.discard()
	}
}

func (g *gate) saveOne(c *summary.Counterexample) error {
	run, exists := c.Run()
	c.Text = c.Format(run, g.Columns)
	if !exists {
		return nil
	}
	c.Cites = run.Story.Source
	if c.Number == 0 && !g.SaveMinor {
		return nil
	}
	place, err := g.Store.SaveCounterexample(c, run)
	if err != nil {
		return err
	}
	c.Saved = summary.NewSavedRun(g.Out, place, c.Seed, c.Plan(), run.Story)
	return nil
}
