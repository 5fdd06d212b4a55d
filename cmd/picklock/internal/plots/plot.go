package plots

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// plotCommand is "plot" with its flags.
type plotCommand struct {
	reader   cli.HistoryReader
	kinds    []string
	locks    []string
	labels   []string
	formulas formulaFlags
	figures  figureFlags
}

// NewPlot makes the command plot.
func NewPlot() *cobra.Command {
	p := &plotCommand{}
	cmd := &cobra.Command{
		Use:   "plot DIR|FILE...",
		Short: "Plot waits, handoffs, queues and fairness",
		Long: `Plot draws one run, every run below a directory, or a history file, which may
come from another tool. It writes each plot as SVG, PNG, PDF and CSV. Plots that
compare locks combine all runs of each lock; plots over time need a single run.

Given the directory of a sweep, it draws that sweep's figures again, for example
with --impl, --label and --width.

It exits 0 if it drew something, and 2 if not.`,
		Example: `  picklock plot picklock-out/latest
  picklock plot picklock-out --kind wait,fairness --out compared
  picklock plot picklock-out/sweep/contention/clients --label zk/herd=Herd
  picklock plot my-sweep --impl zk/herd --width 85mm --height 55mm --no-notes`,
		RunE: p.run,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&p.kinds, "kind", nil, "`kinds` of plots: "+strings.Join(chart.PlotKinds(), ", ")+
		", or those of a sweep (default all)")
	flags.StringSliceVar(&p.locks, "impl", nil, "`locks` to draw, with commas (default all)")
	p.reader.Register(cmd)
	registerLabels(cmd, &p.labels)
	p.formulas.register(cmd)
	flags.String("out", "", "output `directory` (default "+filepath.ToSlash(plotFolder())+")")
	p.figures.register(cmd)
	p.figures.registerScales(cmd)
	return cmd
}

// plotFolder is what is written without --out.
func plotFolder() string { return filepath.Join(cli.OutputFolder, "plots") }

func (p *plotCommand) run(cmd *cobra.Command, args []string) (err error) {
	if len(args) == 0 {
		return cli.Usage("want the directory of a run, or a history file")
	}
	if cmd.Flags().Changed("impl") && len(p.locks) == 0 {
		return cli.Usage("--impl: want the locks to draw, with commas")
	}
	p.locks = table.ExpandFamilies(p.locks)
	if file := savedSweep(args[0]); file != "" && len(args) == 1 {
		err = p.reader.RefuseFlags(file)
		if err != nil {
			return err
		}
		return p.redraw(cmd, file)
	}
	for _, flag := range []string{"label", "predicted", "x-axis", "x-scale", "y-scale"} {
		if cmd.Flags().Changed(flag) {
			return cli.Usage("--%s: want the directory of one sweep, with its %s", flag, SavedSweepFile)
		}
	}
	if p.kinds, err = kindsAmong(cmd, p.kinds, chart.PlotKinds()); err != nil {
		return err
	}
	result := plotKind(FigureFiles("", p.kinds...)...)
	folder, err := cli.FreeFolder(cmd, plotFolder(), result.Check)
	if err != nil {
		return err
	}
	files, err := findRuns(args)
	if err != nil {
		return err
	}
	samples, files, err := p.readSamples(cmd, files)
	if err != nil {
		return err
	}
	if len(samples) == 1 && slices.Contains(p.kinds, "clock") {
		samples[0].Page, err = cli.UntilInterrupted(cmd.Context(), func() (*spacetime.Page, error) {
			return tracedPage(cmd, files[0], samples[0]), nil
		})
		if err != nil {
			return err
		}
	}
	out, drawn := cmd.OutOrStdout(), 0
	err = writeResult(result, folder, func(d *draft) (err error) {
		drawn, err = cli.UntilInterrupted(cmd.Context(), func() (int, error) {
			return p.figures.draw(out, d, "", p.kinds, func(kind string) (*chart.Figure, error) {
				return chart.DrawPlot(kind, samples...)
			})
		})
		return err
	})
	if err != nil {
		return err
	} else if drawn == 0 {
		return cli.Exit(cli.ExitUnknown)
	}
	fmt.Fprintf(out, "\n%s of %s written to %s, each as .svg, .png, .pdf and .csv\n", quantity.Plural(drawn, "plot"),
		quantity.Plural(len(samples), "run"), folder)
	return nil
}

// readSamples reads the runs of the locks that are to be drawn, and returns them with their files.
func (p *plotCommand) readSamples(cmd *cobra.Command, all []string) (samples []chart.Sample, files []string, _ error) {
	var locks []string
	for _, file := range all {
		sample, err := cli.UntilInterrupted(cmd.Context(), func() (chart.Sample, error) { return p.readSample(cmd, file) })
		if err != nil {
			return nil, nil, err
		}
		lock := cmp.Or(sample.Header.Implementation, "unnamed")
		if !slices.Contains(locks, lock) {
			locks = append(locks, lock)
		}
		if len(p.locks) == 0 || slices.ContainsFunc(p.locks, func(l string) bool { return strings.TrimSpace(l) == lock }) {
			samples, files = append(samples, sample), append(files, file)
		}
	}
	for _, name := range p.locks {
		if name = strings.TrimSpace(name); !slices.Contains(locks, name) {
			return nil, nil, cli.Usage("--impl: no run is of %q; %s", name,
				cmp.Or(near.Meant(name, locks), "there are runs of "+quantity.List(locks)))
		}
	}
	return samples, files, nil
}

// kindsAmong checks the kinds of plots that were asked for; without the flag they are all.
func kindsAmong(cmd *cobra.Command, named, all []string) (kinds []string, err error) {
	if !cmd.Flags().Changed("kind") {
		return all, nil
	}
	for kind := range strings.SplitSeq(strings.Join(named, ","), ",") {
		kind = strings.TrimSpace(kind)
		if !slices.Contains(all, kind) {
			return nil, cli.Usage("--kind %q: want one of %s", kind, strings.Join(all, ", "))
		}
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds, nil
}

// findRuns lists the runs that arguments name, those below a folder in the order of their paths.
func findRuns(args []string) ([]string, error) {
	var runs []string
	for _, arg := range args {
		info, err := os.Stat(arg)
		if arg == "-" || err == nil && !info.IsDir() {
			runs = append(runs, arg)
			continue
		}
		folder, err := filepath.EvalSymlinks(arg) // a walk follows no link, not even the one at which it begins
		if err != nil {
			return nil, fmt.Errorf("%s: %w", arg, cli.Cause(err))
		}
		found := len(runs)
		err = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && path != folder && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == cli.ShrunkFolder):
				return fs.SkipDir // unfinished, or the run in whose folder it lies once more
			case entry.Name() == cli.HistoryFile && entry.Type().IsRegular():
				runs = append(runs, filepath.Dir(path))
			}
			return nil
		})
		if err != nil {
			return nil, disk.Plain(err)
		}
		if _, err := os.Stat(filepath.Join(folder, SweepFile)); err == nil && len(runs) == found {
			return nil, fmt.Errorf("%s: name a sweep alone; if it has no %s, run it again", arg, SavedSweepFile)
		} else if len(runs) == found {
			return nil, fmt.Errorf("%s: there is no %s in it or below it; name the directory of a run", arg, cli.HistoryFile)
		}
	}
	return runs, nil
}

// readSample reads and measures a run.
func (p *plotCommand) readSample(cmd *cobra.Command, source string) (chart.Sample, error) {
	run, err := p.reader.ReadRun(cmd, source)
	if err != nil {
		return chart.Sample{}, err
	}
	sample := chart.Sample{Violation: chart.FirstViolation(run.Verdicts), Story: run.Story}
	if len(run.Verdicts) > 0 {
		sample.Result = checker.Overall(run.Verdicts)
	}
	if sample.Run, err = measure.Of(run.Timeline); err != nil {
		return chart.Sample{}, fmt.Errorf("%s: %w", source, err)
	}
	return sample, nil
}

// tracedPage reads the trace of a run, which has its clocks more precisely than the history; nil if it has none.
func tracedPage(cmd *cobra.Command, source string, sample chart.Sample) *spacetime.Page {
	trace, err := cli.ReadTrace(cmd, source, "")
	if err != nil {
		cli.WriteLine(cmd.ErrOrStderr(), "note: clocks are drawn from the history: ", err.Error())
	}
	if trace == nil {
		return nil
	}
	return page.New(sample.Timeline, nil, nil, trace)
}
