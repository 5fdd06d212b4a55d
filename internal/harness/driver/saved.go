package driver

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// savedFolder is where regression cases belong. Every text file in it must be one; elsewhere in testdata, files that
// are not are the user's own business.
const savedFolder = "testdata/picklock"

// replaySaved runs this lock's saved failures, and describes the first that still fails.
func (tr *trial) replaySaved() (failure string, err error) {
	if scenarioFlag.String() != "" || seedFlag.String() != "" {
		return "", nil
	}
	err = filepath.WalkDir("testdata", func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err == nil && entry.Type().IsRegular() && filepath.ToSlash(path) == savedFolder {
			return fmt.Errorf("%s is a file: make it a directory, and put the case into it as NAME.txt", savedFolder)
		} else if err != nil || entry.IsDir() || filepath.Ext(path) != ".txt" {
			return err
		}
		if failure, err = tr.replay(path); failure != "" {
			return fs.SkipAll
		}
		return err
	})
	return failure, err
}

// accepts compares the defect of a regression case with the lock's entries. The remark says which entry accepts it, or
// why the entry with its name does not.
func (tr *trial) accepts(d cause.Defect) (remark string, accepts bool) {
	if tr.lock.Known == nil {
		return "", false
	}
	for _, k := range *tr.lock.Known {
		switch fit := accepted.Match(k, d); {
		case fit >= accepted.Renamed && k.Name == d.Name:
			return "shows the accepted defect " + d.Name, true
		case fit == accepted.Renamed:
			remark, accepts = fmt.Sprintf("shows the accepted defect %s, which is now named %s", k.Name, d.Name), true
		case fit == accepted.OtherSignature && !accepts:
			remark = fmt.Sprintf("; %s is accepted, but not with the signature %q", d.Name,
				accepted.Add("", accepted.Uncovered(k, d)...))
		}
	}
	return remark, accepts
}

// replay runs a file if it is a regression case of this lock.
func (tr *trial) replay(path string) (failure string, err error) {
	lock, _, err := search.LockOf(path)
	if err != nil && filepath.Dir(path) == filepath.FromSlash(savedFolder) {
		return "", err
	} else if err != nil || lock != tr.lock.Name {
		return "", nil
	}
	c, err := search.Files{Locks: tr.locks}.ReadCase(path)
	if err != nil {
		return "", err
	}
	c.Trace = sim.Full
	_, outcome, err := c.Play(tr.t) // whatever the file has recorded, the lock must now pass
	if err != nil {
		return "", errors.New(artifact.Lines(err.Error()))
	}
	tr.replayed++
	if choice, fails := outcome.Defect(nil); fails {
		remark, accepts := tr.accepts(choice.Defect)
		if accepts {
			tr.t.Logf("%s %s", visible.Line(path), remark)
			return "", nil
		}
		story := artifact.Of(c.Setup, outcome, choice).Story
		return fmt.Sprintf("%s\n(regression case %s%s)", story, visible.Line(path), remark), nil
	}
	if i := slices.Index(outcome.Strikes, 0); i >= 0 {
		tr.t.Logf("%s passes, but its fault %q was not injected; that is expected if a fix removed the request",
			visible.Line(path), outcome.Plan[i])
	}
	return "", nil
}
