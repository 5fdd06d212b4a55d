package gate

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// RegressionCase is a saved run that a gate repeats.
type RegressionCase struct {
	*search.Case
	// Command is the command line that replays it.
	Command string
}

// Rule says when a regression case passes.
type Rule int

const (
	// AsRecorded wants the result that the file has recorded, which may be a violation.
	AsRecorded Rule = iota
	// NoDefect wants no defect but an accepted one, whatever the file has recorded. The first case that fails ends the
	// gate.
	NoDefect
)

// Replay is the result of a regression case.
type Replay struct {
	RegressionCase
	Passed bool
	// Remark explains the result. Under NoDefect it is empty unless there is something to know.
	Remark string
	// Story is the counterexample of a failure under NoDefect.
	Story string

	run *search.PinnedRun
}

func (g *gate) replayRegressionCases() (all []Replay, err error) {
	g.Console.While(Replaying, func() {
		for _, c := range g.RegressionCases {
			var r Replay
			if r, err = g.replay(c); err != nil {
				return
			}
			if all = append(all, r); g.endsAfter(all) {
				return
			}
		}
	})
	return all, err
}

// endsAfter reports whether the last of some regression cases ends the gate.
func (g *gate) endsAfter(replays []Replay) bool {
	return g.Rule == NoDefect && len(replays) > 0 && !replays[len(replays)-1].Passed
}

func (g *gate) replay(c RegressionCase) (Replay, error) {
	if g.Rule == NoDefect {
		c.Trace = sim.Full
	}
	run, outcome, err := c.Play(new(testing.T))
	if err != nil {
		return Replay{}, err
	}
	r := Replay{RegressionCase: c, run: run}
	if g.Rule == AsRecorded {
		r.Passed, r.Remark = run.AsPinned, run.Text
		return r, nil
	}
	choices := outcome.Defects(nil)
	if len(choices) == 0 {
		if i := slices.Index(outcome.Strikes, 0); i >= 0 {
			r.Remark = fmt.Sprintf("passes, but its fault %q was not injected; that is expected if a fix removed the request",
				outcome.Plan[i])
		}
		r.Passed = true
		return r, nil
	}
	for _, choice := range choices {
		if r.Remark, r.Passed = accepts(g.entriesOf(c.Implementation), choice.Defect); !r.Passed {
			g.warn(panics.Catch(func() { r.Story = artifact.Story(outcome, choice).String() }))
			break
		}
	}
	return r, nil
}

func (g *gate) entriesOf(name string) []impl.KnownDefect {
	for _, lock := range g.Locks {
		if lock.Name == name {
			return lock.Known
		}
	}
	return nil
}

// accepts compares the defect of a regression case with a lock's entries. The remark says which entry accepts it, or
// why the entry with its name does not.
func accepts(entries []impl.KnownDefect, d cause.Defect) (remark string, accepts bool) {
	for _, k := range entries {
		if accepted.Accepts(k, d) {
			return "shows the accepted defect " + d.Name, true
		}
		if k.Name == d.Name {
			remark = fmt.Sprintf("%s is accepted, but not with the signature %q", d.Name,
				accepted.Add("", accepted.Uncovered(k, d)...))
		}
	}
	return remark, false
}

// rowsOf gives each regression case a row of the result.
func rowsOf(replays []Replay) (rows []ci.Row) {
	for _, r := range replays {
		file, text := filepath.ToSlash(r.File), cmp.Or(r.Remark, "shows no defect")
		if !r.Passed {
			text = cmp.Or(r.Remark, "shows a defect")
		}
		rows = append(rows, summary.BesideRow(ci.Row{
			Scenario: file, File: file, Implementation: r.run.Implementation, Transport: string(r.run.Transport),
			Passed: r.Passed, Wanted: 1, Ran: 1, Hash: fmt.Sprintf("%016x", r.run.Hash),
		}, ci.Problem{Kind: summary.KindRegressionCase, Text: text, Command: r.Command, Story: r.Story}))
	}
	return rows
}
