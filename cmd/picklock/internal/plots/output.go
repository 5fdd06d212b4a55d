package plots

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
)

// FigureFiles names the files of some figures in a subdirectory, which can be "".
func FigureFiles(sub string, figures ...string) (files []string) {
	for _, figure := range figures {
		for _, extension := range []string{".csv", ".pdf", ".png", ".svg"} {
			files = append(files, path.Join(sub, figure+extension))
		}
	}
	return files
}

// recognizeFigure knows the files of a figure by its SVG and its PNG, since an SVG alone may have been copied among the
// user's files. It knows the captions by any figure beside them.
func recognizeFigure(file string, has outdir.Has) bool {
	figure := strings.TrimSuffix(file, path.Ext(file))
	switch path.Base(file) {
	case SweepPageFile:
		return has(file, "<title>picklock: ")
	case CaptionsFile:
		figure = path.Join(path.Dir(file), "*")
	}
	svg := figure + ".svg"
	isOurs := has(svg, "Plotinum VG") && has(svg, "font-family:Liberation Sans")
	return isOurs && (file == svg || has(figure+".png", "PNG"))
}

// figureKind is the result of a command that draws one figure.
func figureKind(name string) outdir.Kind {
	return outdir.Kind{
		Name: name, Files: FigureFiles("", name), Shared: []string{CaptionsFile}, Recognize: recognizeFigure,
	}
}

// plotKind is for plot, which adds its figures to those that are there.
func plotKind(files ...string) outdir.Kind {
	return outdir.Kind{Name: "plots", Shared: append(files, CaptionsFile), Recognize: recognizeFigure}
}

func sweepKind(totals *sweep.Totals) outdir.Kind {
	tables := []string{SweepFile, index.SummaryFile, SavedSweepFile, scenarios.ScenarioFile, foundFile}
	return outdir.Kind{
		Name: "sweep", Files: append(tables, sweepFigureFiles(totals, chart.SweepKinds())...), Shared: []string{CaptionsFile},
		Copies: []string{scenarios.ScenarioFile},
		Recognize: func(file string, has outdir.Has) bool {
			return has(SavedSweepFile, `"sweep_format"`) || has(SweepFile, "varied,scenario,implementation,") ||
				recognizeFigure(file, has)
		},
	}
}

// sweepFigureFiles names what drawSweep can write. The planned runs are enough to tell.
func sweepFigureFiles(totals *sweep.Totals, kinds []string) []string {
	files := append(FigureFiles("", kinds...), SweepPageFile)
	for _, kind := range kinds {
		files = append(files, FigureFiles("", kind+"-map", kind+"-map-*")...)
	}
	for besides := range totals.Parts {
		if sub := cli.FileName(besides); sub != "" {
			files = slices.Concat(files, FigureFiles(sub, kinds...), []string{path.Join(sub, CaptionsFile)})
		}
	}
	return files
}

// draft has the files of a command until all are written.
type draft struct {
	dir      string               // where they are
	folder   string               // where they will be
	captions map[string][]caption // by subdirectory
}

// writeResult publishes what fill writes, and updates the captions and the index.
func writeResult(kind outdir.Kind, folder string, fill func(*draft) error) error {
	var unfilled error
	err := kind.Write(folder, func(dir string) error {
		d := &draft{dir, folder, map[string][]caption{"": nil}}
		unfilled = fill(d)
		if unfilled != nil {
			return unfilled
		}
		return d.writeCaptions(kind)
	})
	if err != nil {
		return cmp.Or(unfilled, cli.Internal(err))
	}
	return save.PublishFigures(folder)
}

// writeCaptions also drops those of the figures that go away with the earlier result.
func (d *draft) writeCaptions(kind outdir.Kind) error {
	earlier, err := kind.Existing(d.folder)
	if err != nil {
		return err
	}
	for sub, captions := range d.captions { // order-free: each has its own file
		for _, file := range earlier {
			figure, isSVG := strings.CutSuffix(path.Base(file), ".svg")
			if isSVG && path.Dir(file) == path.Clean(sub) {
				captions = append(captions, caption{figure: figure})
			}
		}
		err = updateCaptions(filepath.Join(d.folder, sub, CaptionsFile), filepath.Join(d.dir, sub, CaptionsFile), captions)
		if err != nil {
			return err
		}
	}
	return nil
}
