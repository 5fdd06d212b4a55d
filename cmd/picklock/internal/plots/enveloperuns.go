package plots

import (
	"cmp"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/envelope"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// The directories of the runs on the two sides of a threshold.
const (
	heldSide  = "held"
	brokeSide = "broke"
)

func checkEnvelope(dir string) error {
	return cmp.Or(figureKind(envelopeName).Check(dir), reports.Replaceable(filepath.Join(dir, heldSide)),
		reports.Replaceable(filepath.Join(dir, brokeSide)))
}

// draftRun repeats the run on one side of the threshold, if there is one.
func (e *envelopeCommand) draftRun(cmd *cobra.Command, side string, probe *envelope.Probe) error {
	if probe == nil {
		return nil
	}
	setup := runner.Setup{
		Scenario: probe.Scenario, Implementation: e.search.Implementation, Seed: probe.Seed, Transport: e.search.Transport,
		Strategy: cmp.Or(probe.Scenario.Strategy, strategy.Uniform), Trace: sim.Full, Locks: e.search.Locks,
	}
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return cli.Internal(err)
	}
	_, broke := outcome.Find(runner.Wanted{Property: e.search.Property})
	if broke != probe.Broke {
		return cli.Fail(cli.ExitNotDeterministic, fmt.Sprintf("seed %d had another result when it was rerun", probe.Seed))
	}
	draft, err := e.stage.Draft()
	if err != nil {
		return cli.Internal(err)
	}
	panicked := panics.Catch(func() { err = save.DraftRun(draft, save.RunOf(setup, outcome, e.search.Property)) })
	switch {
	case panicked != nil: // the threshold does not depend on it
		note := fmt.Sprintf("%s could not be written: %v", filepath.Join(e.folder, side), panicked)
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", note)
	case err != nil:
		return cli.Internal(err)
	default:
		e.drafts[side] = draft
	}
	return nil
}

// publishRuns replaces those of an earlier search, and removes the ones that this search lacks.
func (e *envelopeCommand) publishRuns() (err error) {
	for _, side := range []string{heldSide, brokeSide} {
		if draft, dir := e.drafts[side], filepath.Join(e.folder, side); draft == "" {
			err = reports.RemoveFolder(dir)
		} else {
			err = reports.Publish(draft, dir, reports.Origin{Command: e.flags.In.Again("replay", dir)})
		}
		if err != nil {
			return cli.Internal(err)
		}
	}
	return nil
}
