package guest

import (
	"crypto/sha256"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/declared"
)

// ownDirectory is m.directory, which exists on every machine.
const ownDirectory = "/picklock"

// privateFiles follows the copies that a shim keeps for one machine. It compares their contents, because native code
// such as SQLite writes to them unseen.
type privateFiles struct {
	root      string // has each copy under the absolute path of its original; "" if the machine's files are real
	removed   []string
	databases []string
	// constructed has the copies as the constructor left them. What that sets up is taken to be equal on all machines.
	constructed map[string]fileState
	// final are the changes of a machine that has ended, whose copies are gone.
	final []declared.FileChange
}

// fileState is zero for a file that does not exist.
type fileState struct {
	exists bool
	kind   fs.FileMode
	size   int64
	sum    [sha256.Size]byte // of a regular file, or of the target of a link
}

// note takes the action "file".
func (f *privateFiles) note(what, path string) {
	switch what {
	case "root":
		f.root = path
	case "removed":
		f.removed = append(f.removed, path)
	case "database":
		if !slices.Contains(f.databases, path) {
			f.databases = append(f.databases, path)
		}
	}
}

// paths lists the files that differ from the real ones, or may.
func (f *privateFiles) paths() []string {
	paths := slices.Clone(f.removed)
	_ = filepath.WalkDir(f.root, func(copied string, _ fs.DirEntry, err error) error { // the callback never fails
		if path := strings.TrimPrefix(copied, f.root); err == nil && path != "" && path != ownDirectory {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

func (f *privateFiles) markConstructed() {
	if f.root == "" {
		return
	}
	f.constructed = map[string]fileState{}
	for _, path := range f.paths() {
		f.constructed[path] = statFile(f.root + path).withSum(f.root + path)
	}
}

// end keeps the changes, before the shim removes the copies.
func (f *privateFiles) end() { f.final, f.constructed = f.changes(), nil }

// changes are those since markConstructed.
func (f *privateFiles) changes() []declared.FileChange {
	if f.constructed == nil {
		return f.final
	}
	paths := slices.AppendSeq(f.paths(), maps.Keys(f.constructed))
	slices.Sort(paths)
	var changes []declared.FileChange
	for _, path := range slices.Compact(paths) {
		if change, changed := f.changeOf(path); changed {
			changes = append(changes, change)
		}
	}
	return changes
}

func (f *privateFiles) changeOf(path string) (change declared.FileChange, changed bool) {
	before, copied := f.constructed[path]
	if !copied {
		before = statFile(path)
	}
	now := statFile(f.root + path)
	change = declared.FileChange{Path: path, Entry: now.exists != before.exists}
	// SQLite keeps recent transactions in a log beside the database. Its other two files have no committed data.
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		if database, has := strings.CutSuffix(path, suffix); has && slices.Contains(f.databases, database) {
			change = declared.FileChange{Path: database, Entry: change.Entry && suffix == "", Database: true}
			// Merely connecting creates an empty file.
			if suffix == "-shm" || suffix == "-journal" || now.size == 0 && (before.size == 0 || suffix != "") {
				return change, false
			}
		}
	}
	if now.exists != before.exists || now.kind != before.kind || now.size != before.size {
		return change, true
	}
	if !copied {
		before = before.withSum(path)
	}
	return change, now.withSum(f.root+path) != before
}

func statFile(path string) fileState {
	info, err := os.Lstat(path)
	if err != nil {
		return fileState{}
	}
	state := fileState{exists: true, kind: info.Mode().Type()}
	if state.kind.IsRegular() {
		state.size = info.Size()
	}
	return state
}

// withSum leaves the sum zero if the file cannot be read.
func (s fileState) withSum(path string) fileState {
	switch {
	case s.kind == fs.ModeSymlink:
		target, _ := os.Readlink(path)
		s.sum = sha256.Sum256([]byte(target))
	case s.size > 0:
		file, err := os.Open(path)
		if err != nil {
			return s
		}
		defer file.Close()
		sum := sha256.New()
		if _, err := io.Copy(sum, file); err == nil {
			sum.Sum(s.sum[:0])
		}
	}
	return s
}
