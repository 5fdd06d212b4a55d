package driver

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/picklock-dev/picklock/internal/harness/locktest"
)

// inputsFlag names the file in which a test binary lists the variables and files that it reads. The go command sets it
// if it may cache the result, and reuses a pass for as long as those stay the same.
const inputsFlag = "test.testlogfile"

// workerInputs makes what the workers read an input of the test. A nil *workerInputs does nothing.
type workerInputs struct {
	folder  string
	workers atomic.Int64
}

func logsInputs() bool {
	f := flag.Lookup(inputsFlag)
	return f != nil && f.Value.String() != ""
}

// flags are those of one more worker.
func (w *workerInputs) flags() []string {
	if w == nil {
		return nil
	}
	return []string{"-" + inputsFlag + "=" + filepath.Join(w.folder, fmt.Sprint(w.workers.Add(1)))}
}

// padding is longer than the buffer of the log.
var padding = strings.Repeat("_", 8<<10)

// flushInputs writes out a worker's log. Package testing does that only after the test's cleanup, during which a slow
// worker is killed.
func flushInputs() {
	if logsInputs() {
		os.Getenv(padding)
	}
}

// adopt repeats the reads of the workers, which must have ended.
func (w *workerInputs) adopt() error {
	if w == nil {
		return nil
	}
	seen := map[string]bool{}
	for n := range w.workers.Load() {
		log, err := os.Open(filepath.Join(w.folder, fmt.Sprint(n+1)))
		if errors.Is(err, fs.ErrNotExist) {
			continue // it was stopped before its tests began
		} else if err == nil {
			err = errors.Join(repeatReads(log, seen), log.Close())
		}
		if err != nil {
			return fmt.Errorf("listing the workers' inputs for the test cache (-count=1 runs without it): %w", err)
		}
	}
	return nil
}

func repeatReads(log io.Reader, seen map[string]bool) error {
	folder, lines := locktest.StartFolder, bufio.NewScanner(log)
	for lines.Scan() {
		operation, name, _ := strings.Cut(lines.Text(), " ")
		if operation != "getenv" && !filepath.IsAbs(name) {
			name = filepath.Join(folder, name)
		}
		if operation == "chdir" {
			folder = name
		}
		if seen[operation+name] {
			continue
		}
		switch seen[operation+name] = true; operation {
		case "getenv":
			if !strings.HasPrefix(padding, name) {
				os.Getenv(name)
			}
		case "stat", "open":
			// Opening a pipe or a device could block.
			if info, err := os.Stat(name); err == nil && operation == "open" && (info.IsDir() || info.Mode().IsRegular()) {
				if file, err := os.Open(name); err == nil {
					_ = file.Close()
				}
			}
		}
	}
	return lines.Err()
}
