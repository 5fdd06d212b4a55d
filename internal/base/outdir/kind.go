// Package outdir writes results into output directories, in which picklock is a guest.
//
// A result is a set of files, such as those of a run or a sweep. It is written into a hidden [Stage] first, and then
// replaces the earlier result of its [Kind]. The file .sha256 records what was written, so that only those files are
// ever replaced or removed, and only while nobody has edited them.
package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// Kind describes one kind of result. A directory has at most one result of each kind.
type Kind struct {
	// Name identifies the result in the record.
	Name string
	// Files are all that the result can have, with slashes and at most one directory deep. The last element of each can
	// be a pattern for path.Match.
	Files []string
	// Shared are further files, which are written one at a time, as a figure is when it is drawn again. They can replace
	// a file of any result and be replaced by one, and are never removed.
	Shared []string
	// Copies are those of Files that the command copies from its input, so that it loses nothing by replacing that.
	Copies []string
	// Volatile says that the files are no documents to edit, and that picklock changes them without a record: a journal
	// grows, and an earlier release may write a campaign into the same directory. Recognize then decides for a file
	// whose checksum differs.
	Volatile bool
	// Recognize reports whether picklock wrote a file that has no record: an earlier release kept none, or a copy has
	// left out hidden files. It decides by the result's main file.
	Recognize func(file string, has Has) bool
}

// Has reports whether a file that has no record contains a text near its start. The name can be a pattern.
type Has func(file, text string) bool

// ByMainFile recognizes all files of a result by a text in one of them.
func ByMainFile(main, text string) func(string, Has) bool {
	return func(_ string, has Has) bool { return has(main, text) }
}

// ConflictError says that a result cannot be written, since a file is in the way.
type ConflictError struct {
	File, Why string
}

// IsInUse reports whether the conflict ends with another command.
func (e *ConflictError) IsInUse() bool { return e.Why == inUse }

func (e *ConflictError) Error() string {
	if e.IsInUse() {
		return fmt.Sprintf("%s %s: wait until that ends, or name another directory", e.File, e.Why)
	}
	return fmt.Sprintf("%s %s: name another directory or move it away", e.File, e.Why)
}

// Check returns a *ConflictError if a file that the result can have exists, and may not be replaced.
func (k Kind) Check(dir string) error {
	_, err := k.Existing(dir)
	return err
}

// Existing lists the files of the result that dir has now, without shared ones. Its error is that of Check.
func (k Kind) Existing(dir string) ([]string, error) {
	unlock := lockDirectory(dir) // a file that another process is replacing would seem edited
	defer unlock()
	return k.existing(dir)
}

func (k Kind) existing(dir string) ([]string, error) {
	d := newDirectory(dir)
	names, err := d.find(slices.Concat(k.Files, k.Shared))
	if err != nil {
		return nil, err
	}
	_, err = readRecord(dir)
	if err != nil {
		return nil, err
	}
	var existing []string
	for _, name := range names {
		owner, err := k.ownerOf(d, name)
		if err != nil {
			return nil, err
		}
		switch {
		case matches(k.Shared, name), owner == sharedOwner:
		case owner == k.Name:
			existing = append(existing, name)
		default:
			return nil, &ConflictError{d.path(name), "belongs to another result (" + owner + ")"}
		}
	}
	// The earlier result can have files that this one cannot, such as the figures of other values.
	for _, e := range d.record(".") {
		if e.owner != k.Name || slices.Contains(names, e.name) {
			continue
		}
		owner, err := k.ownerOf(d, e.name)
		if err == nil && owner == k.Name { // one that was edited stays, and is not in the way
			existing = append(existing, e.name)
		}
	}
	return existing, nil
}

// ownerOf names the result that a file belongs to. It is a conflict if picklock did not write the file as it is now,
// or if the command reads it. Only a volatile result, such as a journal, is both read and updated.
func (k Kind) ownerOf(d *directory, name string) (string, error) {
	info, err := os.Lstat(d.path(name))
	if err != nil {
		return "", disk.Plain(err)
	}
	foreign := &ConflictError{d.path(name), "was not written by picklock"}
	if !info.Mode().IsRegular() {
		return "", foreign
	}
	if !k.Volatile && !slices.Contains(k.Copies, name) && disk.IsInput(d.path(name)) {
		return "", &ConflictError{d.path(name), "is this command's input"}
	}
	entries := d.entriesOf(name)
	if len(entries) == 0 && (k.Recognize == nil || !k.Recognize(name, d.has)) {
		return "", foreign
	}
	if len(entries) == 0 {
		return k.Name, nil
	}
	sum, err := sumOf(d.path(name))
	if err != nil {
		return "", disk.Plain(err)
	}
	i := slices.IndexFunc(entries, func(e entry) bool { return e.sum == sum })
	if i < 0 && k.Volatile && k.Recognize(name, d.contains) {
		return k.Name, nil
	}
	if i < 0 {
		return "", &ConflictError{d.path(name), "has been edited"}
	}
	return entries[i].owner, nil
}

// FreeSuffix returns the first of "", "-2", "-3" and so on for which check finds no conflict.
func FreeSuffix(check func(suffix string) error) string {
	const most = 1000
	for n, suffix := 2, ""; ; n++ {
		_, conflicts := errors.AsType[*ConflictError](check(suffix))
		if !conflicts || n > most {
			return suffix
		}
		suffix = fmt.Sprintf("-%d", n)
	}
}

// Free returns dir, or the first of dir-2, dir-3 and so on, for which check finds no conflict.
func Free(dir string, check func(dir string) error) string {
	return dir + FreeSuffix(func(suffix string) error { return check(dir + suffix) })
}

// InterruptedFolder takes the result of an interrupted command, so that the earlier one stays.
const InterruptedFolder = "interrupted"

// Destination says where a result goes after long work. That is dir, unless the result is incomplete and would replace
// an earlier one, or a file has come in the way since the work began.
func (k Kind) Destination(dir string, complete bool) string {
	existing, err := k.Existing(dir)
	switch {
	case !complete && (err != nil || len(existing) > 0):
		return Free(filepath.Join(dir, InterruptedFolder), k.Check)
	case err != nil:
		return Free(filepath.Join(dir, k.Name), k.Check)
	}
	return dir
}

func matches(patterns []string, name string) bool {
	dir, base := path.Split(name)
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		patternDir, patternBase := path.Split(pattern)
		matched, _ := path.Match(patternBase, base) // a malformed pattern matches only itself
		return patternDir == dir && (matched || patternBase == base)
	})
}

// find lists the existing files that match the patterns.
func (d *directory) find(patterns []string) ([]string, error) {
	var folders, names []string
	for _, pattern := range patterns {
		folders = append(folders, path.Dir(pattern))
	}
	slices.Sort(folders)
	for _, folder := range slices.Compact(folders) {
		files, err := os.ReadDir(d.path(folder))
		switch {
		case errors.Is(err, syscall.ENOTDIR):
			return nil, &ConflictError{d.path(folder), "is not a directory"}
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			return nil, disk.Plain(err)
		}
		for _, file := range files {
			name := path.Join(folder, file.Name())
			if matches(patterns, name) {
				names = append(names, name)
			}
		}
	}
	return names, nil
}
