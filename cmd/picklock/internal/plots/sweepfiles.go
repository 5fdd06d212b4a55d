package plots

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// folder is that of --out. Otherwise the scenario and the quantities name it, with a number if it has another sweep.
// Before the runs, there is no table to tell that by.
func (s *sweepCommand) folder(
	cmd *cobra.Command, runs *campaign.Sweep, totals *sweep.Totals, table *disk.Spool,
) (string, error) {
	quantities := cli.FileName(strings.Join(s.quantities(), " "))
	usual := filepath.Join(cli.OutputFolder, "sweep", runs.Entrants[0].Scenario.Name, quantities)
	return cli.ResultFolder(cmd, usual, func(dir string) error {
		if file := filepath.Join(dir, SweepFile); table != nil && table.Conflicts(file) {
			return &outdir.ConflictError{File: file, Why: "has other runs"}
		}
		return s.kind(dir, totals).Check(dir)
	})
}

func (s *sweepCommand) reads(file string) bool {
	input, _ := os.Stat(s.scenarioWord) // a built-in scenario has no file
	other, _ := os.Stat(file)
	return os.SameFile(input, other)
}

// kind leaves out the scenario if the sweep's input is in its place already, and is the user's. So one can edit a
// sweep's scenario and run it into the same directory.
func (s *sweepCommand) kind(dir string, totals *sweep.Totals) outdir.Kind {
	kind := sweepKind(totals)
	recorded := outdir.Kind{Name: kind.Name, Files: kind.Copies, Copies: kind.Copies}
	if s.reads(filepath.Join(dir, scenarios.ScenarioFile)) && recorded.Check(dir) != nil {
		kind.Files = slices.DeleteFunc(kind.Files, func(file string) bool { return file == scenarios.ScenarioFile })
	}
	return kind
}

// write writes the tables and the figures.
func (s *sweepCommand) write(
	cmd *cobra.Command, folder string, runs *campaign.Sweep, totals *sweep.Totals, table *disk.Spool,
) error {
	out := cmd.OutOrStdout()
	failed := totals.WriteText(out)
	fmt.Fprintln(out)
	files := []disk.File{
		{Name: SweepFile, Write: table.CopyTo},
		{Name: index.SummaryFile, Write: totals.WriteSummary},
		{Name: SavedSweepFile, Write: totals.Save},
	}
	kind := s.kind(folder, totals)
	if slices.Contains(kind.Files, scenarios.ScenarioFile) {
		files = append(files, disk.File{Name: scenarios.ScenarioFile, Write: disk.Text(string(s.scenarioText))})
	}
	if s.found != nil {
		files = append(files, disk.File{Name: foundFile, Write: disk.Text(s.found.ScenarioText)})
	}
	kinds := s.kinds
	drawsFind := s.find != "" && slices.Contains(kinds, findPlot)
	if drawsFind { // the figure that was asked for comes first
		kinds = append([]string{findPlot}, slices.DeleteFunc(kinds, func(kind string) bool { return kind == findPlot })...)
	}
	err := writeResult(kind, folder, func(d *draft) error {
		err := disk.WriteFiles(d.dir, files...)
		if err != nil {
			return cli.Internal(fmt.Errorf("cannot write the table %s: %w", filepath.Join(folder, SweepFile), err))
		}
		_, err = s.figures.drawSweep(out, d, totals, kinds)
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\nwritten to %s:\n  %s (one row per run), %s (this table), %s,\n"+
		"  each plot as .svg, .png, .pdf and .csv, and all of them in %s\n", folder, SweepFile, index.SummaryFile,
		scenarios.ScenarioFile, SweepPageFile)
	if drawsFind {
		fmt.Fprintf(out, "the plot for --find %s is %q\n", s.find, findPlot)
	}
	s.sayFound(out, folder, runs)
	sayIncomplete(out, totals)
	if failed != nil {
		return cli.Fail(cli.ExitUnknown, fmt.Sprintf("a run failed: %s, %s, seed %d: %s", failed.Implementation,
			failed.Varied(), failed.Seed, failed.Error))
	}
	return nil
}
