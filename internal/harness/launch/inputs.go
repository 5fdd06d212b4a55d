package launch

import (
	"bufio"
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/testbuild"
)

// inputsFlag names the file in which a test binary lists the variables and files that it reads. The go command sets it
// if it may cache the result, and reuses a pass for as long as those stay the same.
const inputsFlag = "test.testlogfile"

func logsInputs() bool {
	f := flag.Lookup(inputsFlag)
	return f != nil && f.Value.String() != ""
}

// InputFlags make the worker with a number list what it reads, if go test may cache the result.
func (r *Request) InputFlags(worker int64) []string {
	if r.InputLogs == "" {
		return nil
	}
	return []string{"-" + inputsFlag + "=" + filepath.Join(r.InputLogs, fmt.Sprint(worker))}
}

// padding is longer than the buffer of the log.
var padding = strings.Repeat("_", 8<<10)

// FlushInputs writes out a worker's log. Package testing does that only after the test's cleanup, during which a slow
// worker is killed.
func FlushInputs() {
	if logsInputs() {
		os.Getenv(padding)
	}
}

// hasEngineInputs says that an earlier lock has made the engine an input of the test binary.
var hasEngineInputs bool

// adoptInputs repeats the reads of the gate and of its workers, which must have ended. That makes them inputs of the
// test.
func adoptInputs(t *testing.T, logs string, ofGate []string) (err error) {
	if logs == "" || t.Failed() {
		return nil
	}
	var ofEngine []string
	if Linked == nil && !hasEngineInputs {
		ofEngine, err = testbuild.EngineInputs(t.Context(), t.TempDir())
		hasEngineInputs = true
	}
	for _, name := range slices.Concat(ofGate, ofEngine) {
		repeatRead("open", name)
	}
	seen := map[string]bool{}
	workers, unread := os.ReadDir(logs)
	err = cmp.Or(err, unread)
	for _, worker := range workers {
		log, failure := os.ReadFile(filepath.Join(logs, worker.Name()))
		err = cmp.Or(err, failure, repeatReads(bytes.NewReader(log), seen))
	}
	if err != nil {
		return fmt.Errorf("listing the inputs for the test cache (-count=1 runs without it): %w", err)
	}
	return nil
}

// adoptResults makes the places of the results inputs of the test. A cached pass would write nothing to them.
func adoptResults(formats string) {
	for word := range strings.SplitSeq(formats, ",") {
		if strings.EqualFold(strings.TrimSpace(word), "github") {
			repeatRead("stat", os.Getenv("GITHUB_STEP_SUMMARY"))
		}
	}
	for _, file := range resultFiles(formats) {
		repeatRead("stat", file)
	}
}

func repeatReads(log io.Reader, seen map[string]bool) error {
	folder, lines := testbuild.StartFolder, bufio.NewScanner(log)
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
			repeatRead(operation, name)
		}
	}
	return lines.Err()
}

func repeatRead(operation, name string) {
	// Opening a pipe or a device could block.
	if info, err := os.Stat(name); err == nil && operation == "open" && (info.IsDir() || info.Mode().IsRegular()) {
		if file, err := os.Open(name); err == nil {
			_ = file.Close()
		}
	}
}
