package campaign

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
)

const journalMark = `-campaign/`

// The two files of a journal are two results, since the document is replaced while the other file grows.
var (
	documentKind = outdir.Kind{
		Name: "campaign", Files: []string{journalFile}, Volatile: true,
		Recognize: outdir.ByMainFile(journalFile, journalMark),
	}
	resultsKind = outdir.Kind{
		Name: "journal", Files: []string{resultsFile}, Volatile: true,
		Recognize: func(_ string, has outdir.Has) bool {
			return has(journalFile, journalMark) || has(resultsFile, `{"row":`)
		},
	}
)

// CheckJournal returns an error if a file is in the way of a journal.
func CheckJournal(dir string) error { return cmp.Or(documentKind.Check(dir), resultsKind.Check(dir)) }

// MoveJournal moves a journal to another directory.
func MoveJournal(from, to string) error {
	err := resultsKind.Move(from, to)
	if err != nil {
		return err
	}
	return documentKind.Move(from, to)
}

// BeginJournal begins a new journal in a folder. A journal that was there is replaced.
func BeginJournal(dir string, c *Campaign, b Build) (*Journal, error) {
	j := &Journal{dir: dir, document: documentOf(c, b)}
	err := j.begin()
	if err != nil {
		return nil, fmt.Errorf("the campaign cannot be saved: %w", err)
	}
	return j, nil
}

// begin empties the results first, so that the new document never has old ones, whenever the process is killed.
func (j *Journal) begin() error {
	err := resultsKind.WriteFiles(j.dir, disk.File{Name: resultsFile, Write: disk.Text("")})
	if err != nil {
		return err
	}
	err = j.writeDocument()
	if err != nil {
		return err
	}
	return j.open()
}

func (j *Journal) writeDocument() error {
	text, err := json.MarshalIndent(j.document, "", "  ")
	if err != nil {
		return err
	}
	return documentKind.WriteFiles(j.dir, disk.File{Name: journalFile, Write: disk.Text(string(text) + "\n")})
}

// open opens the results to add to them.
func (j *Journal) open() (err error) {
	j.file, err = os.OpenFile(filepath.Join(j.dir, resultsFile), os.O_WRONLY|os.O_APPEND, 0)
	return err
}
