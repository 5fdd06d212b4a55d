package index

import (
	"cmp"
	"encoding/csv"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Figures is a folder of figures and tables over many runs.
type Figures struct {
	Folder string // with slashes, as seen from the index
	About  string
	Files  []string // as seen from that folder, the one to look at first in front
	Plots  []Plot
	// Table is a sweep's summary, header first. Notice says why it is missing or incomplete.
	Table  [][]string
	Notice string
}

// Plot is a figure that the index shows.
type Plot struct {
	File    string // relative to the folder; the PNG if there is one, because an SVG depends on installed fonts
	Caption string // empty if the figure contains its caption
}

// The folders beside those of scenarios that hold figures.
const (
	plotsFolder  = "plots"
	sweepsFolder = "sweep"
)

const (
	// SummaryFile has one row for each lock and value of a sweep.
	SummaryFile  = "summary.csv"
	captionsFile = "captions.txt"
	sweepPage    = "sweep.html"
	leadPlot     = "violated.svg"

	mostRows        = 500
	mostFigureFiles = 2000
)

var numberSuffix = regexp.MustCompile(`-\d+$`)

// withoutNumber undoes the numbering of a directory whose usual name was taken.
func withoutNumber(name string) string { return numberSuffix.ReplaceAllString(name, "") }

// figures lists the folders of figures that belong to no scenario.
func (x *Index) figures(folder fs.FS) error {
	if _, err := fs.Stat(folder, SummaryFile); err == nil { // written by sweep --out
		x.addFigures(folder, ".", "Sweep")
	} else if hasFigures(folder, ".") && !IsTable(folder, ".") {
		x.addFigures(folder, ".", "Figures")
	}
	plots := "Plots of runs"
	if len(x.Runs) > 0 && x.Runs[0].Shrunk {
		plots = "Plots of the run before shrinking"
	}
	names, err := folders(folder, ".")
	if err != nil {
		return err
	}
	for _, figures := range [][2]string{
		{plotsFolder, plots},
		{"herd", "Server load per handoff"}, // stored results of the former command
		{"strategies", "Seeds needed by each search strategy"},
	} {
		for _, name := range names {
			if withoutNumber(name) == figures[0] {
				x.addFigures(folder, name, figures[1])
			}
		}
	}
	sweeps, err := folders(folder, sweepsFolder)
	if err != nil {
		return err
	}
	for _, scenario := range sweeps {
		dir := path.Join(sweepsFolder, scenario)
		if _, err := fs.Stat(folder, path.Join(dir, "sweep.csv")); err == nil { // lockstep had no folder per quantity
			x.addFigures(folder, dir, "Sweep of "+scenario)
		}
		quantities, err := folders(folder, dir)
		if err != nil {
			return err
		}
		for _, quantity := range quantities {
			x.addFigures(folder, path.Join(dir, quantity), "Sweep of "+scenario+" over "+quantity)
		}
	}
	return nil
}

// addFigures lists a folder if there is something in it to look at.
func (x *Index) addFigures(folder fs.FS, dir, about string) {
	files := listFiles(folder, dir, mostFigureFiles, func(string) bool { return true })
	if len(files) == 0 || slices.Contains(files, verdictFile) { // none, or a run of somebody's own
		return
	}
	rank := func(name string) int {
		order := []string{sweepPage, leadPlot, ".svg", ".csv", ".png", ""}
		return 10*strings.Count(name, "/") +
			slices.IndexFunc(order, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
	}
	slices.SortStableFunc(files, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	f := Figures{Folder: dir, About: about, Files: files}
	for _, name := range files {
		if kind, isPlot := strings.CutSuffix(path.Base(name), ".svg"); isPlot {
			plot := Plot{File: name}
			if png := strings.TrimSuffix(name, ".svg") + ".png"; slices.Contains(files, png) {
				plot.File = png
			}
			if captions := path.Join(path.Dir(name), captionsFile); slices.Contains(files, captions) {
				plot.Caption = readCaption(folder, path.Join(dir, captions), kind)
			}
			f.Plots = append(f.Plots, plot)
		}
	}
	if slices.Contains(files, SummaryFile) {
		f.Table, f.Notice = readTable(folder, path.Join(dir, SummaryFile))
	}
	x.Figures = append(x.Figures, f)
}

// readCaption finds the line "kind: caption" that is written beside figures for print.
func readCaption(folder fs.FS, name, kind string) string {
	file, err := folder.Open(name)
	if err != nil {
		return ""
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, mostBytes)) // the plot is worth showing without a caption
	for line := range strings.Lines(strings.TrimPrefix(string(text), "\ufeff")) {
		if caption, found := strings.CutPrefix(line, kind+": "); found {
			return strings.TrimSpace(caption)
		}
	}
	return ""
}

func readTable(folder fs.FS, name string) (rows [][]string, notice string) {
	file, err := folder.Open(name)
	if err != nil {
		return nil, err.Error()
	}
	defer file.Close()
	for reader := csv.NewReader(io.LimitReader(file, mostBytes)); ; {
		row, err := reader.Read()
		switch {
		case err == io.EOF:
			return rows, ""
		case err != nil:
			return nil, SummaryFile + " cannot be read: " + err.Error()
		case len(rows) > mostRows:
			return rows, "The table continues in " + SummaryFile + "."
		}
		row[0] = strings.TrimPrefix(row[0], "\ufeff") // a spreadsheet may have saved it
		rows = append(rows, row)
	}
}
