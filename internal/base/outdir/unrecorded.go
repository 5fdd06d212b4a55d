package outdir

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// keptFolder is hidden, so that no command takes its files for a further result.
const keptFolder = ".previous"

// keepUnrecorded copies the files that are about to be lost and have no checksum, since the user may have edited them.
func (k Kind) keepUnrecorded(dir string, earlier []string, entries []entry) error {
	if k.Volatile {
		return nil
	}
	names := slices.Clone(earlier)
	for _, e := range entries {
		names = append(names, e.name)
	}
	slices.Sort(names)
	d := newDirectory(dir)
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return !exists(d.path(name)) || len(d.entriesOf(name)) > 0
	})
	if len(names) == 0 {
		return nil
	}
	kept := Free(d.path(keptFolder), func(folder string) error {
		if exists(folder) {
			return &ConflictError{folder, "exists"}
		}
		return nil
	})
	err := d.copyAll(names, kept)
	if err != nil {
		return fmt.Errorf("copying the earlier result to %s: %w", kept, err)
	}
	// Any command or test that writes a result can get here, so the note is printed in this one place.
	fmt.Fprintf(os.Stderr, "note: the earlier result has no checksums and may have been edited, so it was copied to %s\n",
		visible.Line(kept))
	return nil
}

// copyAll makes a new directory with all of the files, or none. The next command removes the stage that a kill leaves.
func (d *directory) copyAll(names []string, to string) error {
	stage, err := os.MkdirTemp(d.dir, stagePrefix)
	if err != nil {
		return disk.Plain(err)
	}
	defer os.RemoveAll(stage)
	draft := filepath.Join(stage, keptFolder)
	for _, name := range names {
		err = copyFile(d.path(name), filepath.Join(draft, filepath.FromSlash(name)))
		if err != nil {
			return disk.Under(name, err)
		}
	}
	return disk.Plain(os.Rename(draft, to))
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	err = os.MkdirAll(filepath.Dir(to), 0o777)
	if err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o666)
}

// withUnrecorded adds the files that were only recognized, since their main file is about to be replaced.
func (k Kind) withUnrecorded(dir string, record []entry, files []string) ([]entry, error) {
	d := newDirectory(dir)
	for _, name := range files {
		if len(d.entriesOf(name)) > 0 {
			continue
		}
		sum, err := sumOf(d.path(name))
		if err != nil {
			return nil, disk.Plain(err)
		}
		record = append(record, entry{owner: k.Name, name: name, sum: sum})
	}
	return record, nil
}
