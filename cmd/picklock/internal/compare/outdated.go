package compare

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/search"
)

const runsFolder = "runs"

// isResultFolder reports whether a directory has a name that freePlace can have given it.
func isResultFolder(name string) bool {
	key := numberSuffix.ReplaceAllString(name, "")
	return slices.ContainsFunc(badResults, func(r result) bool { return r.key == key })
}

var numberSuffix = regexp.MustCompile(`-\d+$`)

// removeOutdated removes the counterexamples and plots of an earlier table, and nothing that the user has added.
func removeOutdated(folder string) error {
	replays, err := fs.Glob(os.DirFS(folder), runsFolder+"/*/*/*/"+search.ReplayFile)
	if err != nil {
		return err
	}
	for _, replay := range replays {
		place := filepath.Dir(filepath.FromSlash(replay))
		if !isResultFolder(filepath.Base(place)) || !untouched(filepath.Join(folder, place)) {
			continue
		}
		if err := os.RemoveAll(filepath.Join(folder, place)); err != nil {
			return disk.Plain(err)
		}
		removeEmpty(folder, filepath.Dir(place))
	}
	for _, e := range experiments {
		if err := e.remove(folder); err != nil {
			return disk.Plain(err)
		}
	}
	return nil
}

// untouched reports whether nobody has edited, shrunk or plotted a counterexample.
func untouched(dir string) bool {
	for _, added := range []string{"shrunk", "plots"} {
		if _, err := os.Stat(filepath.Join(dir, added)); err == nil {
			return false
		}
	}
	return reports.Replaceable(dir) == nil
}

// remove leaves a directory alone if it has the sweep of another scenario.
func (e experiment) remove(folder string) error {
	dir := filepath.Join(folder, e.scenario)
	saved, _ := os.ReadFile(filepath.Join(dir, scenarios.ScenarioFile)) // without it, the directory is not ours
	if !bytes.Equal(saved, embedded("plots/"+e.scenario)) {
		return nil
	}
	var names []string
	for _, p := range e.plots {
		names = append(names, p.kind+".csv", p.kind+".pdf", p.kind+".png", p.kind+".svg")
	}
	for _, name := range append(names, plots.SavedSweepFile, scenarios.ScenarioFile) {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	removeEmpty(folder, e.scenario)
	return nil
}

func removeEmpty(folder, place string) {
	for ; place != "."; place = filepath.Dir(place) {
		if info, err := os.Lstat(filepath.Join(folder, place)); err == nil && info.IsDir() {
			_ = os.Remove(filepath.Join(folder, place)) // fails unless it is empty
		}
	}
}
