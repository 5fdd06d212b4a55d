package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// concludeBesides joins the conclusions of such rows.
func concludeBesides(rows []ci.Row) (c campaign.Conclusion) {
	for _, row := range rows {
		if !row.Passed {
			c = max(c, source.Besides[row.Problems[0].Kind])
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

// tellFailedTests writes the machine-readable result of a package whose failed tests have left no lock to run.
func (r *reporter) tellFailedTests(cmd *cobra.Command, exitCode int) error {
	if err := r.readFormats(); err != nil {
		return err
	}
	result := r.resultOf(nil, nil, decide.Result{Conclusion: campaign.NothingRan, Complete: true})
	result.ExitCode = exitCode
	addBesides(result, r.in.FailedTests())
	return ci.Write(cmd.OutOrStdout(), r.formats, result, func(io.Writer) {})
}

// playPinned runs the replay files and scripts of a folder, without those of locks that are not chosen. Each is a row
// of the result.
func (r *runCommand) playPinned(cmd *cobra.Command, locks []string) (rows []ci.Row, err error) {
	if r.pinned == "" {
		return nil, nil
	}
	if info, err := os.Stat(r.pinned); cmd.Flags().Changed("pinned") && (err != nil || !info.IsDir()) {
		return nil, cli.Usage("--pinned: there is no directory %s", r.pinned)
	}
	files, err := search.Pinned(r.pinned)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		c, err := r.in.Files().ReadCase(file)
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
		rows = append(rows, source.BesideRow(ci.Row{
			Scenario: name, File: name, Implementation: run.Implementation, Transport: string(run.Transport),
			Passed: run.AsPinned, Wanted: 1, Ran: 1, Hash: fmt.Sprintf("%016x", run.Hash),
		}, ci.Problem{Kind: source.KindPinned, Text: run.Text, Command: r.in.Again("replay", file)}))
	}
	return rows, nil
}
