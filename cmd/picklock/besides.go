package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// The kinds of rows that a result has beside those of its campaign.
const (
	kindPinned     = "pinned"
	kindTestFailed = "test-failed"
)

// besides is the conclusion for such a row that fails.
var besides = map[string]campaign.Conclusion{kindPinned: campaign.Unexpected, kindTestFailed: campaign.Inconclusive}

// besideRow completes such a row with its only problem.
func besideRow(row ci.Row, p ci.Problem) ci.Row {
	conclusion := besides[p.Kind]
	if row.Passed {
		conclusion = campaign.AsExpected
	}
	p.Severity, p.Weight = severity(conclusion), int(conclusion)
	row.Result, row.Problems = conclusion.String(), []ci.Problem{p}
	row.Properties, row.Mechanisms, row.Faults = []tally.Property{}, []tally.Mechanism{}, []tally.Fault{}
	return row
}

// concludeBesides joins the conclusions of such rows.
func concludeBesides(rows []ci.Row) (c campaign.Conclusion) {
	for _, row := range rows {
		if !row.Passed {
			c = max(c, besides[row.Problems[0].Kind])
		}
	}
	return c
}

// addBesides adds such rows to a result.
func addBesides(result *ci.Campaign, rows []ci.Row) {
	for _, row := range rows {
		if result.Rows = append(result.Rows, row); row.Passed {
			result.Passed++
		} else {
			result.Failed++
		}
	}
}

// writeBesides gives each such row a line.
func writeBesides(out io.Writer, rows []ci.Row) {
	for _, row := range rows {
		verdict := "FAILED"
		if row.Passed {
			verdict = "as pinned"
		}
		fmt.Fprintf(out, "%s: %s, %s: %s\n", verdict, row.File, row.Implementation, row.Problems[0].Text)
	}
}

// failedTests are the rows for the tests of --in that failed when they were asked for their locks.
func (in *lockSource) failedTests() (rows []ci.Row) {
	if in.pkg == nil {
		return nil
	}
	name := filepath.ToSlash(in.pkg.Name)
	add := func(test string, p ci.Problem) {
		p.Kind = kindTestFailed
		rows = append(rows, besideRow(ci.Row{
			Scenario: name, File: name, Implementation: visible.Line(test), Transport: string(runner.Wire),
			Hash: fmt.Sprintf("%016x", 0),
		}, p))
	}
	for _, f := range in.pkg.Failed {
		add(f.Name, ci.Problem{
			Text:  "the test fails without running a lock, so its locks may be missing; correct it",
			Story: kept.Lines(f.Output) + "\n",
		})
	}
	if e := in.unloadable; e != nil {
		p, at := ci.Problem{Text: visible.Line(e.Message)}, lockcode.Blame(lockcode.Parse(e.Detail))
		p.File, p.Line = inRepository(at.File, at.Line)
		add("loading", p)
	}
	return rows
}

// tellFailedTests writes the machine-readable result of a package whose failed tests have left no lock to run.
func (r *reporter) tellFailedTests(cmd *cobra.Command) error {
	if err := r.readFormats(); err != nil {
		return err
	}
	result := r.resultOf(nil, nil, decide.Result{Conclusion: campaign.NothingRan, Complete: true})
	result.ExitCode = exitUsage
	addBesides(result, r.in.failedTests())
	return ci.Write(cmd.OutOrStdout(), r.formats, result, func(io.Writer) {})
}

// playPinned runs the replay files and scripts of a folder, without those of locks that are not chosen. Each is a row
// of the result.
func (r *runCommand) playPinned(cmd *cobra.Command, locks []string) (rows []ci.Row, err error) {
	if r.pinned == "" {
		return nil, nil
	}
	if info, err := os.Stat(r.pinned); cmd.Flags().Changed("pinned") && (err != nil || !info.IsDir()) {
		return nil, usage("--pinned: there is no directory %s", r.pinned)
	}
	files, err := search.Pinned(r.pinned)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		c, err := r.in.files().ReadCase(file)
		if err != nil {
			return nil, err
		}
		if len(locks) > 0 && !slices.Contains(locks, c.Implementation) {
			continue
		}
		run, _, err := c.Play(new(testing.T))
		if err != nil {
			return nil, err
		}
		name := filepath.ToSlash(file)
		rows = append(rows, besideRow(ci.Row{
			Scenario: name, File: name, Implementation: run.Implementation, Transport: string(run.Transport),
			Passed: run.AsPinned, Wanted: 1, Ran: 1, Hash: fmt.Sprintf("%016x", run.Hash),
		}, ci.Problem{Kind: kindPinned, Text: run.Text, Command: r.in.again("replay", file)}))
	}
	return rows, nil
}
