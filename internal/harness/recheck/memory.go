package recheck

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

// Folder is where the failures are kept, in the output directory.
const Folder = ".last-failures"

// maxFile is far more than the failures of one lock need.
const maxFile = 1 << 20

// failure is the seed that a defect's counterexample came from.
type failure struct {
	Name     string `json:"name"`
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed"`
	Case     string `json:"case,omitempty"`
}

// Memory has the failures of one lock.
type Memory struct {
	lock, file string
	failures   []failure
}

// Open reads the failures of a lock. program is its file or directory, since many programs have a class of one name.
// After an error the Memory is empty, and can still be updated.
func Open(out, program, lock string) (*Memory, error) {
	if absolute, err := filepath.Abs(program); err == nil {
		program = absolute
	}
	name := fmt.Sprintf("%08x.json", crc32.ChecksumIEEE([]byte(program+"\n"+lock)))
	m := &Memory{lock: lock, file: filepath.Join(out, Folder, name)}
	if !m.exists() {
		return m, nil
	}
	text, err := textfile.Read(m.file, maxFile)
	if err == nil {
		err = json.Unmarshal([]byte(text), &m.failures)
	}
	if slices.ContainsFunc(m.failures, func(f failure) bool { return f.Name == "" || f.Scenario == "" || f.Seed == 0 }) {
		err = errors.New("an entry lacks its name, scenario or seed")
	}
	if err != nil {
		m.failures = nil
		return m, fmt.Errorf("%s: %w; the last failures are not tried first, and this run replaces the file", m.file, err)
	}
	return m, nil
}

func (m *Memory) exists() bool {
	_, err := os.Stat(m.file)
	return err == nil
}

// save leaves a file alone that already has the failures, so that go test can cache a pass.
func (m *Memory) save(failures []failure) (err error) {
	if len(failures) > 0 && slices.Equal(failures, m.failures) && m.exists() {
		return nil
	}
	m.failures = failures
	if len(m.failures) > 0 {
		text, _ := json.MarshalIndent(m.failures, "", "  ") // it has only strings and numbers
		if err = os.MkdirAll(filepath.Dir(m.file), 0o777); err == nil {
			err = disk.ReplaceText(m.file, string(text)+"\n")
		}
	} else if m.exists() {
		err = os.Remove(m.file)
	}
	if err != nil {
		return fmt.Errorf("the failures could not be kept for the next run: %w", err)
	}
	return nil
}
