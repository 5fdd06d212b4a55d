package reports

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// ReadRun reads what WriteFolder has written: the history of a run and, unless they were not kept, its verdicts and
// the steps of its counterexample. The file of a history will do as well. Nothing else is filled in.
func ReadRun(source string) (*Run, error) {
	run, folder := &Run{}, ""
	if info, err := os.Stat(source); err == nil && info.IsDir() {
		source, folder = filepath.Join(source, historyFile), source
	}
	err := readInput(source, func(r io.Reader) error {
		h, err := history.Decode(r)
		run.Timeline = checker.NewTimeline(&h)
		return err
	})
	if folder != "" && errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s is not the directory of a run: it has no %s", folder, historyFile)
	}
	if err != nil || folder == "" {
		return run, err
	}
	err = readInput(filepath.Join(folder, verdictFile), func(r io.Reader) error {
		var document struct {
			Verdicts       []checker.Verdict `json:"verdicts"`
			Counterexample *storyDocument    `json:"counterexample"`
		}
		text, err := io.ReadAll(textfile.NewReader(r))
		if err != nil {
			return err
		}
		if err = textfile.DecodeJSON(string(text), &document); err == nil && document.Verdicts == nil {
			err = errors.New("it has no verdicts")
		}
		if err != nil {
			return fmt.Errorf("%w; repeat the run, or name its %s instead", err, historyFile)
		}
		run.Verdicts, run.Story = document.Verdicts, document.Counterexample.story()
		return nil
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return run, nil
}

// readInput reads a file. An error names it.
func readInput(name string, read func(io.Reader) error) error {
	file, err := textfile.Open(name, textfile.MaxHistory())
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	defer file.Close()
	if err := read(file); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}
