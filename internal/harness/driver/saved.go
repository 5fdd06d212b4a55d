package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// savedFolder is where regression cases belong. Every text file in it must be one; elsewhere in testdata, files that
// are not are the user's own business.
const savedFolder = "testdata/picklock"

// regressionCases reads this lock's saved failures.
func (tr *trial) regressionCases() (all []gate.RegressionCase, err error) {
	if tr.Options.Scenario != "" || tr.Options.Seed != "" {
		return nil, nil
	}
	err = filepath.WalkDir("testdata", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) == ".txt" {
			tr.inputs = append(tr.inputs, path)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err == nil && entry.Type().IsRegular() && filepath.ToSlash(path) == savedFolder {
			return fmt.Errorf("%s is a file: make it a directory, and put the case into it as NAME.txt", savedFolder)
		} else if err != nil || entry.IsDir() || filepath.Ext(path) != ".txt" {
			return err
		}
		lock, _, err := search.LockOf(path)
		if err != nil && filepath.Dir(path) == filepath.FromSlash(savedFolder) {
			return err
		} else if err != nil || lock != tr.lock.Name {
			return nil
		}
		c, err := search.Files{Locks: tr.locks}.ReadCase(path)
		all = append(all, gate.RegressionCase{Case: c, Command: tr.command()})
		return err
	})
	return all, err
}

// logReplays logs the remarks on regression cases that pass, and describes the one that fails; "" if none does.
func (tr *trial) logReplays(replays []gate.Replay) (failure string) {
	for _, r := range replays {
		switch file := visible.Line(r.File); {
		case !r.Passed:
			failure = fmt.Sprintf("%s\n(regression case %s)", r.Story, strings.Join(nonEmpty([]string{file, r.Remark}), "; "))
		case r.Remark != "":
			tr.log(file + " " + r.Remark)
		}
	}
	return failure
}

// store saves the counterexamples of a test. It draws no plots, which importers would have to compile.
type store struct{ trial *trial }

func (store) SaveRuns(context.Context, []*campaign.Row) (map[*campaign.Row]*summary.SavedRun, error) {
	return nil, nil
}

func (s store) SaveCounterexample(c *summary.Counterexample, run reports.Run) (place string, err error) {
	tr := s.trial
	lock := strings.ReplaceAll(c.Row.Implementation, "/", "-")
	place = filepath.Join(c.Row.Scenario.Name, lock, fmt.Sprintf("seed-%d%s", c.Seed, c.FolderSuffix()))
	place = reports.FreePlace(tr.outFolder(), place)
	run.Origin = reports.Origin{
		Command: tr.counterexampleCommand(c), Listing: filepath.Join(tr.outFolder(), index.Name(tr.outFolder())),
	}
	return place, reports.WriteFolder(filepath.Join(tr.outFolder(), place), run)
}

func (tr *trial) outFolder() string { return cmp.Or(tr.Options.Out, "picklock-out") }

// writeIndex lists the reports that this and earlier tests have saved.
func (tr *trial) writeIndex(r *gate.Result) error {
	if !slices.ContainsFunc(r.Counterexamples, func(c summary.Counterexample) bool { return c.Saved != nil }) {
		return nil
	}
	return index.Write(tr.outFolder())
}
