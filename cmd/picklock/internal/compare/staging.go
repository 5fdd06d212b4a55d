package compare

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/reports"
)

// staging keeps the counterexamples of the finished cells in a hidden directory. Those of an earlier table are
// replaced only once the new table is.
type staging struct {
	folder string // the output directory
	dir    string // "" until the first counterexample
	// madeFolder says that the output directory did not exist.
	madeFolder bool
	kept       int
}

// keep returns the directory that it has written.
func (s *staging) keep(run reports.Run) (string, error) {
	if err := s.open(); err != nil {
		return "", fmt.Errorf("cannot write to %s: %w", s.folder, disk.Plain(err))
	}
	s.kept++
	dir := filepath.Join(s.dir, fmt.Sprint(s.kept))
	return dir, reports.WriteFolder(dir, run)
}

func (s *staging) open() error {
	if s.dir != "" {
		return nil
	}
	_, err := os.Stat(s.folder)
	s.madeFolder = errors.Is(err, fs.ErrNotExist)
	err = os.MkdirAll(s.folder, 0o777)
	if err != nil {
		return err
	}
	s.dir, err = os.MkdirTemp(s.folder, "."+runsFolder+".partial-")
	return err
}

// publish moves the counterexamples of a table to their places in a directory. Those of further flaws come last, so
// that they get the numbered names.
func publish(t *table, folder string) error {
	taken := map[string]bool{}
	for _, c := range t.applicable() {
		for _, r := range badResults {
			saved, exists := c.saved[r]
			if !exists {
				continue
			}
			if err := saved.publish(folder, taken); err != nil {
				return err
			}
			c.saved[r] = saved
		}
	}
	for _, c := range t.applicable() {
		for i := range c.further {
			if err := c.further[i].publish(folder, taken); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *counterexample) publish(folder string, taken map[string]bool) error {
	if c.staged == "" {
		return nil
	}
	c.place = freePlace(folder, c.place, taken)
	if err := move(c.staged, filepath.Join(folder, c.place)); err != nil {
		return fmt.Errorf("cannot write the counterexample %s: %w", c.place, disk.Plain(err))
	}
	return nil
}

// move replaces a directory only if it is as a run has left it.
func move(from, to string) error {
	if err := reports.Replaceable(to); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(to), os.MkdirAll(filepath.Dir(to), 0o777)); err != nil {
		return err
	}
	return os.Rename(from, to)
}

// discard removes what was not published.
func (s *staging) discard() {
	if s.dir == "" {
		return
	}
	_ = os.RemoveAll(s.dir) // at worst, a hidden directory stays
	if s.madeFolder {
		_ = os.Remove(s.folder) // fails unless it is empty
	}
}

// freePlace numbers a directory if another lock's name gave the same one, or if somebody has edited its files.
func freePlace(folder, base string, taken map[string]bool) string {
	const most = 100
	place := base
	for n := 2; n <= most && (taken[place] || !untouched(filepath.Join(folder, place))); n++ {
		place = fmt.Sprintf("%s-%d", base, n)
	}
	taken[place] = true
	return place
}
