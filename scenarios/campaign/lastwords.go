package campaign

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// seedMark begins the line by which a worker announces a seed on its standard error.
const seedMark = "picklock worker: seed "

// elsewhereMark ends that line if the user's code runs in another process, and so cannot cause the worker's death.
const elsewhereMark = " in a guest"

// raceMark is the first line of the race detector's report.
const raceMark = "WARNING: DATA RACE"

// What is kept of a worker's standard error.
const (
	maxLineBytes   = 400
	maxOutputLines = 20 // the last ones before a crash report
	maxReportLines = 80 // the first ones of that report
)

// lastWords keeps what explains a worker's death from its standard error.
type lastWords struct {
	first   string   // line
	running bool     // a seed was announced
	seed    uint64   // the latest
	output  []string // since then
	report  []string // of the runtime or the race detector
	line    []byte   // not yet complete

	announced *atomic.Pointer[uint64] // gets seed for other goroutines; may be nil
}

// text is the reason in one line.
func (w *lastWords) text() string {
	if len(w.report) > 0 {
		return w.report[0]
	}
	return cmp.Or(w.first, string(w.line))
}

func (w *lastWords) Write(p []byte) (int, error) {
	for _, c := range p {
		if c == '\n' {
			w.add(string(w.line))
			w.line = w.line[:0]
		} else if len(w.line) < maxLineBytes {
			w.line = append(w.line, c)
		}
	}
	return len(p), nil
}

func (w *lastWords) add(line string) {
	seed, announces := strings.CutPrefix(line, seedMark)
	switch {
	case announces:
		seed, elsewhere := strings.CutSuffix(seed, elsewhereMark)
		w.seed, _ = strconv.ParseUint(seed, 10, 64)
		w.running, w.first, w.output, w.report = !elsewhere, "", nil, nil
		if w.announced != nil {
			w.announced.Store(new(w.seed))
		}
	case len(w.report) > 0, strings.HasPrefix(line, "panic: "), strings.HasPrefix(line, "fatal error: "),
		line == raceMark:
		if len(w.report) < maxReportLines {
			w.report = append(w.report, line)
		}
	case line != "" && !strings.HasPrefix(line, "==="):
		w.first = cmp.Or(w.first, line)
		w.output = append(w.output[max(len(w.output)+1-maxOutputLines, 0):], line)
	}
}

// death is the end of a worker that was running user code.
type death struct {
	*lockcode.Crash
	seed uint64
}

func (d *death) Unwrap() error { return d.Crash }

// death is nil if no user code ran, or if the process was killed from outside.
func (w *lastWords) death(state *os.ProcessState) *death {
	if !w.running || !state.Exited() {
		return nil
	}
	lines := w.report
	if len(lines) == 0 {
		lines = []string{"the code failed the test or ended its process (" + state.String() + ")"}
	}
	if len(w.output) > 0 {
		lines = append(append(lines, "", "last output:"), w.output...)
	}
	crash := &lockcode.Crash{Report: strings.TrimPrefix(strings.Join(lines, "\n"), "WARNING: ")}
	if lines[0] == raceMark {
		crash.Kind = cause.DataRace
	}
	if dump := lockcode.Goroutines(strings.Join(w.report, "\n")); len(dump) > 0 {
		if i := slices.IndexFunc(dump[0].Frames, lockcode.Owns); i >= 0 {
			crash.Source = lockcode.Site(dump[0].Frames[i])
		}
	}
	return &death{crash, w.seed}
}
