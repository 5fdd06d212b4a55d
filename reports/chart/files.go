package chart

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports"
)

// WriteFigure writes a figure as NAME.csv, .svg, .png and .pdf, over any files of these names. It creates the
// directory.
func WriteFigure(dir, name string, figure *Figure) error {
	files := append(figure.files(name), disk.File{Name: name + ".pdf", Write: figure.WritePDF})
	if err := disk.WriteFiles(filepath.Clean(dir), files...); err != nil {
		return fmt.Errorf("cannot write the figure %s: %w", filepath.Join(dir, name), err)
	}
	return nil
}

// files lists the forms of the figure that lie in the folder of a run.
func (f *Figure) files(name string) []disk.File {
	return []disk.File{
		{Name: name + ".csv", Write: f.WriteCSV},
		{Name: name + ".svg", Write: f.WriteSVG},
		{Name: name + ".png", Write: f.WritePNG},
	}
}

// WritePlots draws each kind of plot of a run into a folder; it is made for [reports.Run]. Which there are not, and
// why, stands in plots.txt: the history does not support them, or has so little to show that a table of the run says
// more.
func WritePlots(dir string, run *reports.Run) error {
	measured, err := measure.Of(run.Timeline)
	if err != nil {
		return disk.WriteFiles(dir, missing(fmt.Sprintf("There are no plots: %v.\n", err)))
	}
	summary := measured.Summary()
	sample := Sample{Run: measured, Result: checker.Overall(run.Verdicts), Violation: FirstViolation(run.Verdicts)}
	sample.Page, sample.Story = tracedClocks(run), run.Story
	var without, lacking strings.Builder
	for _, kind := range plotKinds {
		figure, err := DrawPlot(kind.name, sample)
		if kind.name == holdersKind { // its title names the run
			figure, err = HolderPlot(run.Timeline, sample.Violation)
		} else if err == nil && summary.Got < fewest && kind.name != clockKind && kind.name != sequenceKind {
			err = fmt.Errorf("there is too little data (%s)", quantity.Plural(summary.Got, "grant"))
		} else if n := len(summary.Overlaps); err == nil && n < fewest && kind.name == overlapKind {
			err = fmt.Errorf("there is too little data (%s)", quantity.Plural(n, "overlap"))
		}
		if err != nil {
			fmt.Fprintf(&without, "There is no plot %s: %v.\n", kind.name, err)
		} else if err := disk.WriteFiles(dir, figure.files(kind.name)...); err != nil {
			return err
		} else if letters := figure.letters().png; len(letters) > 0 {
			fmt.Fprintf(&lacking, "%s.png cannot show %s; the SVG does.\n", kind.name, someLetters(letters))
		}
	}
	if without.Len() > 0 {
		without.WriteString("\"picklock plot\" also draws plots with little data.\n")
	} else if lacking.Len() == 0 {
		return nil
	}
	return disk.WriteFiles(dir, missing(without.String()+lacking.String()))
}

// fewest is how many grants of the lock, or overlaps, make plots of waits, queues and the like worth a look.
const fewest = 10

func missing(text string) disk.File { return disk.File{Name: "plots.txt", Write: disk.Text(text)} }

// FirstViolation picks what the plot of holders is about, nil if nothing was violated. An overlap comes first, as in
// the order of the properties.
func FirstViolation(verdicts []checker.Verdict) *checker.Violation {
	for _, v := range verdicts {
		if len(v.Violations) > 0 {
			return &v.Violations[0]
		}
	}
	return nil
}
