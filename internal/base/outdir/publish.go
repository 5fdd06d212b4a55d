package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// Write has fill write the result into an empty directory, and publishes that in dir.
func (k Kind) Write(dir string, fill func(draft string) error) error {
	stage := &Stage{Dir: dir}
	defer stage.Close()
	draft, err := stage.Draft()
	if err != nil {
		return err
	}
	err = fill(draft)
	if err != nil {
		return err
	}
	return k.Publish(draft, dir)
}

// WriteFiles is Write for a result without subdirectories.
func (k Kind) WriteFiles(dir string, files ...disk.File) error {
	return k.Write(dir, func(draft string) error { return disk.WriteFiles(draft, files...) })
}

// Publish moves the files of a draft into dir, and removes the other files of the earlier result. It changes nothing if
// there is a conflict.
func (k Kind) Publish(draft, dir string) error {
	var names []string
	err := fs.WalkDir(os.DirFS(draft), ".", func(name string, file fs.DirEntry, err error) error {
		if err != nil || file.IsDir() {
			return err
		}
		if !matches(k.Files, name) && !matches(k.Shared, name) { // Check would not have looked at it
			return fmt.Errorf("%s is not among the files of the result %q", name, k.Name)
		}
		names = append(names, name)
		return nil
	})
	if err != nil {
		return disk.Plain(err)
	}
	return k.publishFiles(draft, dir, names)
}

// Remove removes the result, and then dir if nothing else is in it. It changes nothing if there is a conflict.
func (k Kind) Remove(dir string) error {
	existing, err := k.Existing(dir)
	if err != nil {
		return err
	}
	removeStages(dir)
	if len(existing) == 0 {
		return nil
	}
	err = k.replace(dir, "", nil)
	RemoveIfEmpty(dir)
	return err
}

// Move moves the result to another directory.
func (k Kind) Move(from, to string) error {
	existing, err := k.Existing(from)
	if err != nil || len(existing) == 0 {
		return err
	}
	err = k.publishFiles(from, to, existing)
	if err != nil {
		return err
	}
	return k.replace(from, "", nil) // only its lines in the record are left
}

func (k Kind) publishFiles(from, to string, names []string) error {
	var entries []entry
	for _, name := range names {
		owner := k.Name
		if matches(k.Shared, name) {
			owner = sharedOwner
		}
		sum, err := sumOf(filepath.Join(from, filepath.FromSlash(name)))
		if err != nil {
			return disk.Plain(err)
		}
		entries = append(entries, entry{owner: owner, name: name, sum: sum})
	}
	err := os.MkdirAll(to, 0o777)
	if err != nil {
		return disk.Plain(err)
	}
	return k.replace(to, from, entries)
}

func (k Kind) replace(dir, draft string, entries []entry) error {
	unlock := lockDirectory(dir)
	defer unlock()
	earlier, err := k.existing(dir)
	if err != nil {
		return err
	}
	record, err := readRecord(dir)
	if err != nil {
		return err
	}
	err = k.keepUnrecorded(dir, earlier, entries)
	if err != nil {
		return err
	}
	// If the process is killed among the renames, the record has the files of both results, and the next one replaces
	// them.
	both, err := k.withUnrecorded(dir, slices.Concat(record, entries), earlier)
	if err != nil {
		return err
	}
	err = writeRecord(dir, both)
	if err != nil {
		return err
	}
	isNew := map[string]bool{}
	for _, e := range entries {
		isNew[e.name] = true
		err = move(filepath.Join(draft, filepath.FromSlash(e.name)), filepath.Join(dir, filepath.FromSlash(e.name)))
		if err != nil {
			return disk.Plain(err)
		}
	}
	for _, name := range slices.DeleteFunc(earlier, func(name string) bool { return isNew[name] }) {
		err = removeFile(filepath.Join(dir, filepath.FromSlash(name)))
		if err != nil {
			return err
		}
		if folder := path.Dir(name); folder != "." {
			RemoveIfEmpty(filepath.Join(dir, folder))
		}
	}
	others := slices.DeleteFunc(record, func(e entry) bool { return e.owner == k.Name || isNew[e.name] })
	return writeRecord(dir, append(others, entries...))
}

func move(from, to string) error {
	err := os.MkdirAll(filepath.Dir(to), 0o777)
	if err != nil {
		return err
	}
	return os.Rename(from, to)
}

// RemoveIfEmpty removes an empty directory, and never a link to one.
func RemoveIfEmpty(dir string) {
	info, err := os.Lstat(dir)
	if err == nil && info.IsDir() {
		_ = os.Remove(dir) // it fails unless the directory is empty
	}
}

// Link points a symbolic link to a target, in one step. It leaves alone whatever else has that name, also a link whose
// target isOurs rejects. Where there are no links, it does nothing.
func Link(link, target string, isOurs func(target string) bool) error {
	old, err := os.Readlink(link)
	if !errors.Is(err, fs.ErrNotExist) && (err != nil || !isOurs(old)) {
		return nil
	}
	stage := &Stage{Dir: filepath.Dir(link)}
	defer stage.Close()
	draft, err := stage.Draft()
	if err != nil {
		return err
	}
	next := filepath.Join(draft, filepath.Base(link))
	err = os.Symlink(target, next)
	if err != nil {
		return nil
	}
	return disk.Plain(os.Rename(next, link))
}
