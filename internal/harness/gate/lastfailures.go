package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// FailuresFolder is where the failures are kept, in the output directory.
const FailuresFolder = ".last-failures"

// maxFailureFile is far more than the failures of one lock need.
const maxFailureFile = 1 << 20

// failure is the seed that a defect's counterexample came from.
type failure struct {
	Name     string `json:"name"`
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed"`
	Case     string `json:"case,omitempty"`
	// Folded says that it was listed under another defect. It is kept only so that the next run does not call it new.
	Folded bool `json:"folded,omitempty"`
}

// failureFile has the failures of one lock.
type failureFile struct {
	lock, path string
	failures   []failure
}

// openFailures reads the failures of a lock. program is its file or directory, since many programs have a class of one
// name. After an error the failureFile is empty, and can still be updated.
func openFailures(out, program, lock string) (*failureFile, error) {
	if absolute, err := filepath.Abs(program); err == nil {
		program = absolute
	}
	name := fmt.Sprintf("%08x.json", crc32.ChecksumIEEE([]byte(program+"\n"+lock)))
	file := &failureFile{lock: lock, path: filepath.Join(out, FailuresFolder, name)}
	if !file.exists() {
		return file, nil
	}
	text, err := textfile.Read(file.path, maxFailureFile)
	if err == nil {
		err = json.Unmarshal([]byte(text), &file.failures)
	}
	incomplete := func(f failure) bool { return f.Name == "" || f.Scenario == "" || f.Seed == 0 }
	if slices.ContainsFunc(file.failures, incomplete) {
		err = errors.New("an entry lacks its name, scenario or seed")
	}
	if err != nil {
		file.failures = nil
		return file, fmt.Errorf("%s: %w; the last failures are not tried first, and this run replaces the file",
			file.path, err)
	}
	return file, nil
}

func (file *failureFile) exists() bool {
	_, err := os.Stat(file.path)
	return err == nil
}

// save leaves a file alone that already has the failures, so that go test can cache a pass.
func (file *failureFile) save(failures []failure) (err error) {
	if len(failures) > 0 && slices.Equal(failures, file.failures) && file.exists() {
		return nil
	}
	file.failures = failures
	if len(file.failures) > 0 {
		text, _ := json.MarshalIndent(file.failures, "", "  ") // it has only strings and numbers
		if err = os.MkdirAll(filepath.Dir(file.path), 0o777); err == nil {
			err = disk.ReplaceText(file.path, string(text)+"\n")
		}
	} else if file.exists() {
		err = os.Remove(file.path)
	}
	if err != nil {
		return fmt.Errorf("the failures could not be kept for the next run: %w", err)
	}
	return nil
}
