package compare

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/scenarios/table"
)

const runsFolder = "runs"

// tableKind has the table, its page and its plots. Each counterexample is a result of its own.
var tableKind = outdir.Kind{
	Name: "compare", Files: tableFiles(), Recognize: outdir.ByMainFile(tableName+".csv", "lock,fault,runs,overlap,"),
}

func tableFiles() []string {
	files := append(plots.FigureFiles("", tableName, downtimeName), witnessesFile, tableName+".md", pageFile)
	for _, e := range experiments {
		files = append(files, path.Join(e.scenario, plots.SavedSweepFile), path.Join(e.scenario, scenarios.ScenarioFile))
		for _, p := range e.plots {
			files = append(files, plots.FigureFiles(e.scenario, p.kind)...)
		}
	}
	return files
}

func checkFolder(dir string) error {
	runs := filepath.Join(dir, runsFolder)
	info, err := os.Stat(runs)
	if err == nil && !info.IsDir() {
		return &outdir.ConflictError{File: runs, Why: "is not a directory"}
	}
	return tableKind.Check(dir)
}

// publish adds the table's files to a draft, and puts them and the counterexamples in the place of an earlier table.
func (t *comparison) publish(draft, folder string, drawn []plot) error {
	staged := t.placeCounterexamples(folder)
	err := t.writeFiles(draft, drawn)
	if err == nil {
		// The table is worth having even if a counterexample cannot be published.
		err = cmp.Or(t.publishCounterexamples(staged, folder), tableKind.Publish(draft, folder))
	}
	if err != nil {
		return cli.Internal(fmt.Errorf("cannot write the table to %s: %w", folder, err))
	}
	return nil
}

func (t *comparison) publishCounterexamples(staged []counterexample, folder string) error {
	err := removeCounterexamples(folder)
	for _, c := range staged {
		dir := filepath.Join(folder, c.place)
		origin := reports.Origin{Command: t.in.Again("replay", dir), Listing: filepath.Join(folder, pageFile)}
		err = cmp.Or(err, reports.Publish(c.staged, dir, origin))
	}
	return err
}

// placeCounterexamples gives each saved one a free place. Those of further flaws come last, so that they get the
// numbered names.
func (t *comparison) placeCounterexamples(folder string) (staged []counterexample) {
	taken := map[string]bool{}
	placed := func(c counterexample) counterexample {
		if c.staged == "" {
			return c
		}
		c.place = outdir.Free(c.place, func(place string) error {
			if taken[place] { // the names of two locks can give one directory
				return &outdir.ConflictError{File: place, Why: "is taken"}
			}
			return checkUntouched(filepath.Join(folder, place))
		})
		taken[c.place], staged = true, append(staged, c)
		return c
	}
	for _, c := range t.Applicable() {
		for _, r := range table.BadResults {
			if saved, exists := t.findingsOf(c).saved[r]; exists {
				t.findingsOf(c).saved[r] = placed(saved)
			}
		}
	}
	for _, c := range t.Applicable() {
		further := t.findingsOf(c).further
		for i := range further {
			further[i] = placed(further[i])
		}
	}
	return staged
}

// checkUntouched returns a conflict if somebody has edited, shrunk or plotted a counterexample.
func checkUntouched(dir string) error {
	for _, added := range []string{cli.ShrunkFolder, "plots"} {
		_, err := os.Stat(filepath.Join(dir, added))
		if err == nil {
			return &outdir.ConflictError{File: dir, Why: "has been worked on"}
		}
	}
	return reports.Replaceable(dir)
}

var numberSuffix = regexp.MustCompile(`-\d+$`)

// removeCounterexamples removes the untouched ones of an earlier table.
func removeCounterexamples(folder string) error {
	replays, err := fs.Glob(os.DirFS(folder), runsFolder+"/*/*/*/"+search.ReplayFile)
	if err != nil {
		return err
	}
	for _, replay := range replays {
		place := filepath.Dir(filepath.FromSlash(replay))
		key := numberSuffix.ReplaceAllString(filepath.Base(place), "")
		isOfTable := slices.ContainsFunc(table.BadResults, func(r table.Result) bool { return r.Key == key })
		if !isOfTable || checkUntouched(filepath.Join(folder, place)) != nil {
			continue
		}
		err = reports.RemoveFolder(filepath.Join(folder, place))
		if err != nil {
			return err
		}
		for ; place != "."; place = filepath.Dir(place) {
			outdir.RemoveIfEmpty(filepath.Join(folder, place))
		}
	}
	return nil
}
