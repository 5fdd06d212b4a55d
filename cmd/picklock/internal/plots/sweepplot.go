package plots

import (
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// SweepPageFile is the page with all figures of a sweep.
const SweepPageFile = "sweep.html"

// SavedSweepFile has the totals of a sweep, from which "plot" draws its figures again.
const SavedSweepFile = "sweep.json"

const (
	findPlot = "violated"

	largestSavedSweep = 256 << 20
)

func registerLabels(cmd *cobra.Command, labels *[]string) {
	cmd.Flags().StringArrayVar(labels, "label", nil, "`NAME=LABEL` relabels a lock, a quantity, a --find, "+
		"\"predicted\", or the vertical axis of a kind of plot in a sweep's figures; repeatable")
}

// formulaFlags are the formulas of the varied quantities that the figures of a sweep show.
type formulaFlags struct {
	predicted []string
	axis      string
}

func (f *formulaFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.predicted, "predicted", nil, "`[KIND=]FORMULA` to draw beside a sweep's points, such "+
		"as 'throughput=1/(work + 2ms)'; repeatable")
	cmd.Flags().StringVar(&f.axis, "x-axis", "", "`[LABEL=]FORMULA` to show in place of a sweep's first quantity, such "+
		"as 'contenders=clients - 1'")
}

func (f *formulaFlags) addTo(totals *sweep.Totals) error {
	for _, text := range f.predicted {
		if err := totals.Predict(text); err != nil {
			return cli.Usage("--predicted %.60q: %w", text, err)
		}
	}
	if f.axis == "" {
		return nil
	}
	if err := totals.SetAxis(f.axis); err != nil {
		return cli.Usage("--x-axis %.60q: %w", f.axis, err)
	}
	return nil
}

func (f *figureFlags) registerScales(cmd *cobra.Command) {
	cli.Parse(cmd, &f.xScale, "x-scale", "`scale` of a sweep's quantity: linear or log (default as --y-scale)",
		chart.ParseScale)
	cli.Parse(cmd, &f.yScale, "y-scale", "`scale` of a sweep's measures: linear or log (default as --x-scale, or log "+
		"unless a value is 0)", chart.ParseScale)
}

// drawSweep writes the figures of a sweep and their page, and counts them. Where several quantities were varied and
// there are several locks, each value of the others has a folder of plots.
func (f *figureFlags) drawSweep(out io.Writer, d *draft, totals *sweep.Totals, kinds []string) (int, error) {
	figuresOf := func(part *sweep.Totals) chart.Sweep {
		return chart.Sweep{Totals: part, XScale: f.xScale, YScale: f.yScale}
	}
	if !f.cmd.Flags().Changed("kind") {
		kinds = slices.DeleteFunc(slices.Clone(kinds), totals.IsForOtherSubjects)
	}
	maps, names := map[string]*chart.Figure{}, []string{}
	for _, m := range figuresOf(totals).HeatMaps() {
		if kind, _, _ := strings.Cut(m.Name, "-map"); slices.Contains(kinds, kind) {
			maps[cli.FileName(m.Name)], names = m.Figure, append(names, cli.FileName(m.Name))
		}
	}
	var all []chart.NamedFigure
	drawIn := func(sub string, names []string, part *sweep.Totals) error {
		_, err := f.draw(out, d, sub, names, func(name string) (figure *chart.Figure, err error) {
			if figure = maps[name]; figure == nil {
				figure, err = figuresOf(part).Draw(name)
			}
			if err == nil {
				all = append(all, chart.NamedFigure{Name: path.Join(sub, name), Figure: figure})
			}
			return figure, err
		})
		return err
	}
	for besides, part := range totals.Parts {
		if besides == "" {
			kinds, names = append(kinds, names...), nil
		}
		if err := drawIn(cli.FileName(besides), kinds, part); err != nil {
			return 0, err
		}
	}
	if err := drawIn("", names, nil); err != nil {
		return 0, err
	}
	page := disk.File{Name: SweepPageFile, Write: func(w io.Writer) error {
		return figuresOf(totals).WritePage(w, all, save.ListingOfFigures(d.folder))
	}}
	if err := disk.WriteFiles(d.dir, page); err != nil {
		return 0, cli.Internal(err)
	}
	return len(all), nil
}

// SweepOrigin describes this process. It leaves out credentials, and the flags that change no result.
func SweepOrigin() sweep.Origin {
	words, args := []string{"picklock"}, os.Args[1:]
	for i := 0; i < len(args); i++ {
		flag, _, hasValue := strings.Cut(args[i], "=")
		if flag != "--out" && flag != "--jobs" {
			words = append(words, visible.WithoutCredentials(args[i], args[i]))
		} else if !hasValue {
			i++
		}
	}
	return sweep.Origin{Version: artifact.Version(), Command: visible.Shell(words...)}
}

// savedSweep finds the file of the sweep that an argument of plot names; "" if it names none.
func savedSweep(arg string) string {
	for _, file := range []string{filepath.Join(arg, SavedSweepFile), arg} {
		if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() &&
			(strings.EqualFold(filepath.Base(file), SavedSweepFile) || hasSweepFormat(file)) {
			return file
		}
	}
	return ""
}

// hasSweepFormat recognizes a saved sweep that was renamed by its first key.
func hasSweepFormat(name string) bool {
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(textfile.NewReader(file), 64))
	return strings.HasPrefix(strings.TrimLeft(string(start), "{ \t\r\n"), `"sweep_format"`)
}

// redraw draws the figures of a saved sweep.
func (p *plotCommand) redraw(cmd *cobra.Command, file string) error {
	text, err := textfile.Read(file, largestSavedSweep)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	totals, err := sweep.Read([]byte(text))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	names := slices.Concat(totals.Names(), sweep.PredictionNames(len(p.formulas.predicted)))
	if totals.Labels, err = sweep.ParseLabels(p.labels, names); err != nil {
		return cli.Usage("--label %w", err)
	}
	if len(p.locks) > 0 {
		if totals, err = totals.Select(p.locks); err != nil {
			return cli.Usage("--impl: %w", err)
		}
	}
	if err := p.formulas.addTo(totals); err != nil {
		return err
	}
	kinds, err := kindsAmong(cmd, p.kinds, chart.SweepKinds())
	if err != nil {
		return err
	}
	kind := plotKind(sweepFigureFiles(totals, kinds)...)
	folder, err := cli.FreeFolder(cmd, plotFolder(), kind.Check)
	if err != nil {
		return err
	}
	drawn := 0
	err = writeResult(kind, folder, func(d *draft) (err error) {
		drawn, err = cli.UntilInterrupted(cmd.Context(), func() (int, error) {
			return p.figures.drawSweep(cmd.OutOrStdout(), d, totals, kinds)
		})
		return err
	})
	if err != nil {
		return err
	}
	if !totals.HasPlan() {
		fmt.Fprintln(cmd.OutOrStdout(), "\nThis sweep does not record whether it was cut short.")
	}
	defer sayIncomplete(cmd.OutOrStdout(), totals)
	if drawn == 0 {
		return cli.Exit(cli.ExitUnknown)
	}
	fmt.Fprintf(cmd.OutOrStdout(), "\n%s written to %s, each as .svg, .png, .pdf and .csv, and all in %s\n",
		quantity.Plural(drawn, "plot"), folder, SweepPageFile)
	return nil
}

// sayIncomplete ends the output with what the figures of a sweep lack.
func sayIncomplete(out io.Writer, totals *sweep.Totals) {
	if missing := totals.Incomplete(); missing != "" {
		fmt.Fprintln(out)
		table.Wrap(out, "", "", missing)
	}
}
