package plots

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/envelope"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// bisect finds the threshold of one quantity and reports it.
func (e *envelopeCommand) bisect(cmd *cobra.Command, axis envelope.Axis) error {
	p := save.NewProgress(cmd.ErrOrStderr(), "searching")
	e.search.Progress = p.Runs
	bound, err := e.search.Bisect(cmd.Context(), axis)
	p.End()
	if err := cmp.Or(cli.Interrupted(cmd), err); err != nil {
		return err
	}
	out, text := cmd.OutOrStdout(), axis.Magnitude.ValueText
	varied := axis.Magnitude.String()
	if direction := e.direction(axis); direction != "" {
		varied += " (" + direction + ")"
	}
	fmt.Fprintf(out, "%s, against %s, %s at each value:\n", e.subject(), varied,
		quantity.Plural(e.search.Seeds.Len(), "seed"))
	held, broke := filepath.Join(e.folder, heldSide), filepath.Join(e.folder, brokeSide)
	err = cmp.Or(e.draftRun(cmd, heldSide, bound.Held), e.draftRun(cmd, brokeSide, bound.Broke))
	if err != nil {
		return err
	}
	code := cli.ExitExpected
	safe, unsafe := "up to", "from"
	if bound.Falling {
		safe, unsafe = unsafe, safe
	}
	switch {
	case bound.Held == nil:
		fmt.Fprintf(out, "  already broken at the start of the range, %s\n", text(axis.From))
	case bound.Held.Tested == 0:
		fmt.Fprintf(out, "  unknown at %s: the property was not exercised, or no fault was injected\n",
			text(bound.Held.Value))
		code = cli.ExitUnknown
	default:
		fmt.Fprintf(out, "  held %s %s, run it with: %s\n", safe, text(bound.Held.Value), e.flags.In.Again("replay", held))
	}
	if b := bound.Broke; b != nil {
		fmt.Fprintf(out, "  breaks %s %s (seed %d), run it with: %s\n", unsafe, text(b.Value), b.Seed,
			e.flags.In.Again("replay", broke))
	} else {
		fmt.Fprintf(out, "no violation up to %s\n", text(axis.To))
	}
	if len(bound.Against) > 0 {
		fmt.Fprintf(out, "there are several thresholds, or too few seeds: no violation at %s\n", text(bound.Against[0].Value))
		code = cli.ExitUnknown
	}
	sayConfidence(out, bound.Probes)
	e.missed = missedFaults(bound.Probes)
	var probes []chart.Probe
	for _, p := range bound.Probes {
		probes = append(probes, chart.Probe{
			Value: p.Value, Seeds: p.Ran, Tested: p.Tested, Broke: p.Broke, Untested: p.Tested == 0, Seed: p.Seed,
		})
	}
	return cmp.Or(e.writeFigure(out, bound.Probes[len(probes)-1].Scenario, func() (*chart.Figure, error) {
		threshold := chart.Threshold{
			Subject: e.subject(), X: e.phaseAxis(0, axis), Fractional: axis.Magnitude.Fractional(), Probes: probes,
			Unit: axis.Magnitude.Unit(), Direction: e.labelDirection(0),
		}
		return threshold.Figure()
	}), cli.Exit(code))
}

// writeFigure says in the figure how the runs differ from those of compare, and from a real network.
func (e *envelopeCommand) writeFigure(out io.Writer, s *scenarios.Scenario, draw func() (*chart.Figure, error)) error {
	conditions, err := e.describe()
	if err != nil {
		return cli.Internal(err)
	}
	figure, err := draw()
	lock, _ := e.search.Locks.Lookup(e.search.Implementation) // the search has found it
	if err == nil {
		figure = figure.WithRemark(conditions)
	}
	if err == nil && trial.LacksResends(s, lock) {
		figure = figure.WithRemark(sweep.NoResendNote)
	}
	if err == nil && s.DropsPackets() {
		figure = figure.WithWarning(sweep.PacketLossWarning)
	}
	if err == nil && e.missed != "" {
		table.Wrap(out, "", "", e.missed)
		figure = figure.WithWarning(e.missed)
	}
	if err == nil && e.gateView {
		table.Wrap(out, "", "", sweep.GateViewWarning)
		figure = figure.WithWarning(sweep.GateViewWarning)
	}
	return e.figures.write(out, e.folder, envelopeName, func() (*chart.Figure, error) { return figure, err },
		e.publishRuns)
}

// missedFaults says at how many values the runs lacked a fault of the scenario; "" if they did at none.
func missedFaults(probes []*envelope.Probe) string {
	lacking := slices.DeleteFunc(slices.Clone(probes), func(p *envelope.Probe) bool { return p.NeverInjected == nil })
	if len(lacking) == 0 {
		return ""
	}
	return fmt.Sprintf("A fault was never injected at %d of %s, first %q.", len(lacking),
		quantity.Plural(len(probes), "point"), lacking[0].NeverInjected[0])
}

// sayConfidence states how often a value may fail although none of its seeds did.
func sayConfidence(out io.Writer, probes []*envelope.Probe) {
	if seeds, rate := envelope.Confidence(probes); seeds > 0 {
		table.Wrap(out, "", "  ", fmt.Sprintf("confidence: a value that held may still fail in up to %s of runs "+
			"(95 %% Wilson interval, %s); more --seeds narrow that",
			quantity.PercentUp(rate), quantity.Plural(seeds, "seed")))
	}
}

func (e *envelopeCommand) subject() string {
	property := string(e.search.Property)
	if e.search.Property == checker.Linearizability && e.gateView {
		property += " (all calls)"
	} else if e.search.Property == checker.Linearizability {
		property += " (grants)"
	}
	return fmt.Sprintf("%s of %s with %s", property, e.flags.Named[0], e.search.Scenario.Name)
}

func (e *envelopeCommand) phaseAxis(i int, a envelope.Axis) chart.PhaseAxis {
	return chart.PhaseAxis{Name: e.names[i], Duration: a.Magnitude.Duration()}
}

// grid runs every pair of values and draws the phase diagram.
func (e *envelopeCommand) grid(cmd *cobra.Command, x, y envelope.Axis) (err error) {
	phase := &chart.Phase{Subject: e.subject(), X: e.phaseAxis(0, x), Y: e.phaseAxis(1, y)}
	phase.FractionalX, phase.FractionalY = x.Magnitude.Fractional(), y.Magnitude.Fractional()
	phase.UnitX, phase.UnitY = x.Magnitude.Unit(), y.Magnitude.Unit()
	phase.DirectionX, phase.DirectionY = e.labelDirection(0), e.labelDirection(1)
	for i, text := range e.predicted {
		err = phase.Predict(text, e.names[len(e.vary)+i], x.Magnitude.String(), y.Magnitude.String())
		if err != nil {
			return cli.Usage("--predicted %.60q: %w", text, err)
		}
	}
	p := save.NewProgress(cmd.ErrOrStderr(), "searching")
	e.search.Progress = p.Runs
	cells, err := e.search.Grid(cmd.Context(), x, y)
	p.End()
	if err := cmp.Or(cli.Interrupted(cmd), err); err != nil {
		return err
	}
	broken, violated, untested, runs := 0, 0, 0, 0
	var probes []*envelope.Probe
	for _, c := range cells {
		probes = append(probes, &envelope.Probe{
			Broke: c.Violated > 0, Tested: c.Ran - c.Untested, NeverInjected: c.NeverInjected,
		})
		phase.Cells = append(phase.Cells, chart.PhaseCell{
			X: c.X, Y: c.Y, Seeds: c.Ran, Violated: c.Violated, Untested: c.Untested,
		})
		broken, violated, untested, runs = broken+min(c.Violated, 1), violated+c.Violated, untested+c.Untested, runs+c.Ran
	}
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "%s: violated at %d of %d points, in %d of %d runs\n", e.subject(), broken, len(cells),
		violated, runs)
	sayConfidence(out, probes)
	e.missed = missedFaults(probes)
	err = e.writeFigure(out, cells[len(cells)-1].Scenario, func() (*chart.Figure, error) { return chart.PhasePlot(phase) })
	if err == nil && untested == runs {
		return cli.Fail(cli.ExitUnknown, fmt.Sprintf("no run exercised %s", e.search.Property))
	}
	return err
}
