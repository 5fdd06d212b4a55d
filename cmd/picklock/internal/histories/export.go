package histories

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/export"
	"github.com/picklock-dev/picklock/reports/page"
)

var exportFormats = []string{"perfetto", "shiviz", "csv"}

type exportCommand struct {
	reader                cli.HistoryReader
	to, table, trace, out string
}

// NewExport makes the command export.
func NewExport() *cobra.Command {
	x := &exportCommand{}
	cmd := &cobra.Command{
		Use:   "export DIR|HISTORY",
		Short: "Export a run for Perfetto or ShiViz, or as CSV",
		Long: `Export converts a run directory or a history for other tools. "-" reads a
history from standard input.

  perfetto  Trace Event Format, for Perfetto and Chrome's trace viewer
  shiviz    a log with vector clocks; needs the run's trace
  csv       a table of events, calls or holds`,
		Example: `  picklock export picklock-out/latest --to perfetto --out trace.json
  picklock export history.jsonl --to csv --table calls`,
		Args: cli.OneArgument("one run directory or history"),
		RunE: x.run,
	}
	x.reader.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&x.to, "to", exportFormats[0],
		"output `format`: "+strings.Join(exportFormats, ", ")+"; an --out that ends in .csv sets it too")
	flags.StringVar(&x.table, "table", reports.Tables()[0], "`table` for csv: "+strings.Join(reports.Tables(), ", "))
	flags.StringVar(&x.trace, "trace", "", "trace `file` (default that of the directory)")
	flags.StringVar(&x.out, "out", "", "output `file` (default standard output)")
	return cmd
}

func (x *exportCommand) run(cmd *cobra.Command, args []string) error {
	x.to, x.table = outputFormat(cmd, x.to, x.out), strings.ToLower(x.table)
	switch changed := cmd.Flags().Changed; {
	case x.to == "edn":
		return cli.Usage("export does not write EDN; use %s convert", cli.ProgramName())
	case !slices.Contains(exportFormats, x.to):
		return cli.Usage("--to %q: want one of %s", x.to, strings.Join(exportFormats, ", "))
	case changed("table") && x.to != "csv":
		return cli.Usage("--table needs --to csv")
	case !slices.Contains(reports.Tables(), x.table):
		return cli.Usage("--table %q: want one of %s", x.table, strings.Join(reports.Tables(), ", "))
	case changed("trace") && x.to == "csv":
		return cli.Usage("--trace cannot be used with --to csv")
	case changed("out") && x.out == "":
		return cli.Usage("--out: want a file name")
	}
	write, err := cli.UntilInterrupted(cmd.Context(), func() (func(io.Writer) error, error) {
		return x.prepare(cmd, args[0])
	})
	if err != nil {
		return err
	}
	return writeOutput(cmd, x.out, write)
}

// prepare reads a run, and returns the function that writes it in the chosen format.
func (x *exportCommand) prepare(cmd *cobra.Command, source string) (func(io.Writer) error, error) {
	run, err := x.reader.ReadRun(cmd, source)
	if err != nil {
		return nil, err
	} else if run.Timeline.Err != nil {
		return nil, fmt.Errorf("%s: %w", source, run.Timeline.Err)
	}
	run.Timeline = run.Timeline.Unexcused()
	if stopped := run.Timeline.StoppedHolders(); stopped != nil {
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", "the test stopped "+strings.Join(stopped, ", ")+
			" at the end of a lease; in production the work would go on")
	}
	if x.to == "csv" {
		return func(w io.Writer) error { return reports.WriteTable(w, run.Timeline, x.table) }, nil
	}
	trace, err := cli.ReadTrace(cmd, source, x.trace)
	if err != nil {
		return nil, err
	}
	p := page.New(run.Timeline, run.Verdicts, nil, trace)
	if x.to == "shiviz" {
		return func(w io.Writer) error { return export.WriteShiViz(w, p) }, nil
	}
	return func(w io.Writer) error {
		return export.WritePerfetto(w, export.Run{Timeline: run.Timeline, Page: p, Verdicts: run.Verdicts})
	}, nil
}
