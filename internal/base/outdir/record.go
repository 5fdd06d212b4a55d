package outdir

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// recordFile lists what picklock has written into a directory, as sha256sum reads it. A comment line names the result
// that the following files belong to.
const recordFile = ".sha256"

// sharedOwner stands in the record for the files of Kind.Shared.
const sharedOwner = "shared"

// RunKind is the name of a run's result. Lines before the first comment belong to it: such a record lists only the
// inputs of a replay.
const RunKind = "run"

type entry struct {
	owner, name, sum string
	// partial says that the record need not list the other files of the result.
	partial bool
}

var recordLine = regexp.MustCompile(`^([0-9a-f]{64})  (.+)$`)

// readRecord returns no entries if the directory has no record.
func readRecord(dir string) ([]entry, error) {
	file := filepath.Join(dir, recordFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, disk.Plain(err)
	}
	var entries []entry
	owner := ""
	for line := range strings.Lines(string(text)) {
		line = strings.TrimRight(line, "\r\n")
		name, isHeading := strings.CutPrefix(line, "# ")
		fields := recordLine.FindStringSubmatch(line)
		switch {
		case isHeading:
			owner = name
		case fields != nil && filepath.IsLocal(fields[2]) && (owner != "" || slices.Contains(replayInputs, fields[2])):
			entries = append(entries, entry{cmp.Or(owner, RunKind), fields[2], fields[1], owner == ""})
		default:
			return nil, &ConflictError{file, "was not written by picklock"}
		}
	}
	return entries, nil
}

// replayInputs are all that a partial record lists.
var replayInputs = []string{"replay.txt", "scenario.yaml", "shrunk.txt"}

// writeRecord removes the file if there are no entries.
func writeRecord(dir string, entries []entry) error {
	file := filepath.Join(dir, recordFile)
	if len(entries) == 0 {
		return removeFile(file)
	}
	heading := func(e entry) string {
		if e.partial {
			return ""
		}
		return "# " + e.owner + "\n"
	}
	slices.SortFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(heading(a), heading(b)), cmp.Compare(a.name, b.name), cmp.Compare(a.sum, b.sum))
	})
	var text strings.Builder
	last := ""
	for _, e := range slices.Compact(entries) {
		if heading(e) != last {
			last = heading(e)
			text.WriteString(last)
		}
		fmt.Fprintf(&text, "%s  %s\n", e.sum, e.name)
	}
	// The caller has the directory's lock, so one name will do, and the next writer takes over what a kill has left.
	next := file + ".next"
	err := disk.WriteFile(next, disk.Text(text.String()))
	if err != nil {
		return err
	}
	return disk.Plain(os.Rename(next, file))
}

func removeFile(file string) error {
	err := os.Remove(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return disk.Plain(err)
}

func sumOf(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	sum := sha256.New()
	_, err = io.Copy(sum, file)
	return hex.EncodeToString(sum.Sum(nil)), err
}

// directory reads the records in and around an output directory, each once.
type directory struct {
	dir     string
	records map[string][]entry
}

func newDirectory(dir string) *directory { return &directory{dir, map[string][]entry{}} }

func (d *directory) path(name string) string { return filepath.Join(d.dir, filepath.FromSlash(name)) }

func (d *directory) record(folder string) []entry {
	entries, isRead := d.records[folder]
	if !isRead {
		entries, _ = readRecord(d.path(folder)) // a record that cannot be read vouches for nothing
		d.records[folder] = entries
	}
	return entries
}

// entriesOf finds a file in the records of its directory and of the one above. Say a run has written plots/wait.svg,
// and "plot --out plots" has drawn it again: each of the two records then has a checksum for it.
func (d *directory) entriesOf(name string) (found []entry) {
	absolute, _ := filepath.Abs(d.path(name)) // without a working directory, nothing can be written either
	folder, base := path.Dir(name), path.Base(name)
	for _, e := range d.record(folder) {
		if e.name == base {
			found = append(found, e)
		}
	}
	seenFromAbove := path.Join(filepath.Base(filepath.Dir(absolute)), base)
	for _, e := range d.record(path.Join(folder, "..")) {
		if e.name == seenFromAbove {
			found = append(found, e)
		}
	}
	return found
}

func (d *directory) has(pattern, text string) bool {
	names, _ := d.find([]string{pattern}) // what cannot be read is not recognized
	return slices.ContainsFunc(names, func(name string) bool {
		return len(d.entriesOf(name)) == 0 && d.contains(name, text)
	})
}

func (d *directory) contains(name, text string) bool {
	const start = 64 << 10
	info, err := os.Lstat(d.path(name))
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(d.path(name))
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	content, _ := io.ReadAll(io.LimitReader(file, start))
	return bytes.Contains(content, []byte(text))
}
