package main

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// storedDir has files in the directory of the release that wrote them. They are never edited. CONTRIBUTING.md says
// which are kept.
const storedDir = "testdata/stored"

// storedKinds says how each stored file is opened. The first pattern that matches the end of its path applies.
var storedKinds = []struct {
	pattern string
	open    func(t *testing.T, file string)
}{
	{`history\.jsonl`, openHistory},
	{`/verdict\.json`, openVerdicts},
	{`/replay\.txt`, openReplay},
	{`/shrunk\.txt`, openScript},
	{`/result\.json`, openResult},
	{`/sweep\.json`, openSweep},
	{`baseline\.yaml`, openBaseline},
	{`\.cases\.yaml`, openRecord},
	{`/profile\.yaml`, openProfile},
	{`/scenarios\.txtar`, openScenarioArchive},
	// TestStoredFilesInCommands opens columns and cases of compare, and TestStoredJournals opens journals.
	{`/(column|case|drawn)\.yaml|/campaign\.json|/results\.jsonl`, nil},
	{`/\.sha256`, nil}, // see TestStoredChecksums
	{`/job-scenario\.yaml`, openJobScenario},
	{`\.yaml`, openScenario},
	// The code under test, and what picklock writes only for people and other programs.
	{`\.(go|py|js|csv)|/story\.txt|/(package|package-lock)\.json`, nil},
}

// TestStoredFilesAreReadWhole reads each file, writes it again, and looks there for all that the file has.
func TestStoredFilesAreReadWhole(t *testing.T) {
	t.Parallel()
	opened := map[string]bool{}
	for _, kind := range storedKinds {
		for _, file := range storedFiles(t, kind.pattern) {
			if !opened[file] && kind.open != nil {
				t.Run(file, func(t *testing.T) { kind.open(t, filepath.Join(storedDir, file)) })
			}
			opened[file] = true
		}
	}
	for _, file := range storedFiles(t, ".") {
		if !opened[file] {
			t.Errorf("storedKinds has no row for %s", file)
		}
	}
}

// storedFiles lists the files whose paths end with a pattern.
func storedFiles(t *testing.T, pattern string) (files []string) {
	t.Helper()
	matches := regexp.MustCompile("(" + pattern + ")$").MatchString
	check(t, fs.WalkDir(os.DirFS(storedDir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && matches(path) {
			files = append(files, path)
		}
		return err
	}))
	if len(files) == 0 {
		t.Fatalf("no stored file matches %s", pattern)
	}
	return files
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func written(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var text strings.Builder
	check(t, write(&text))
	return text.String()
}

func fromJSON(t *testing.T, text string) (value any) {
	t.Helper()
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	check(t, decoder.Decode(&value))
	return value
}

func fromJSONLines(t *testing.T, text string) (values []any) {
	t.Helper()
	for line := range strings.Lines(text) {
		values = append(values, fromJSON(t, line))
	}
	return values
}

// expectKept reports each value of a stored document that is missing or different in the one that was read.
func expectKept(t *testing.T, path string, stored, read any) {
	t.Helper()
	switch stored := stored.(type) {
	case map[string]any:
		object, _ := read.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(stored)) {
			expectKept(t, path+"."+key, stored[key], object[key])
		}
	case []any:
		list, _ := read.([]any)
		if len(list) != len(stored) {
			t.Errorf("%s has %d items, and %d were read", path, len(stored), len(list))
			return
		}
		for i := range stored {
			expectKept(t, fmt.Sprintf("%s[%d]", path, i), stored[i], list[i])
		}
	default:
		isOmittedZero := read == nil && (stored == nil || stored == json.Number("0") || reflect.ValueOf(stored).IsZero())
		if !isOmittedZero && upgrade.Format(fmt.Sprint(stored)) != upgrade.Format(fmt.Sprint(read)) {
			t.Errorf("%s is %v, and was read as %v", path, stored, read)
		}
	}
}

func openHistory(t *testing.T, file string) {
	run, err := reports.ReadRun(file)
	check(t, err)
	if run.Timeline.Ignored != nil {
		t.Errorf("the checker ignores %v", run.Timeline.Ignored)
	}
	again := written(t, func(w io.Writer) error { return history.Encode(w, run.Timeline.History) })
	expectKept(t, "lines", fromJSONLines(t, read(t, file)), fromJSONLines(t, again))
}

func openVerdicts(t *testing.T, file string) {
	// Verdicts are read together with a history, which some fixtures leave out for its size.
	dir := t.TempDir()
	write(t, filepath.Join(dir, "history.jsonl"), `{"schema":"picklock-history/1"}`+"\n")
	write(t, filepath.Join(dir, "verdict.json"), read(t, file))
	run, err := reports.ReadRun(dir)
	check(t, err)
	again, err := json.Marshal(run.Verdicts)
	check(t, err)
	stored := fromJSON(t, read(t, file)).(map[string]any)
	expectKept(t, "verdicts", stored["verdicts"], fromJSON(t, string(again)))
	if (stored["counterexample"] != nil) != (run.Story != nil) {
		t.Errorf("the counterexample was read as %v", run.Story)
	}
}

// standIn takes the place of a user-supplied lock, job or loop that a file names.
func standIn(name string, g impl.Guarantees) impl.Entry {
	return impl.Entry{Name: name, Backend: scenarios.RedisMachine, Library: true, Lease: time.Minute, Guarantees: g}
}

var storedJob = standIn("python/Job", impl.Guarantees{
	Job: impl.Job{Longest: time.Second, Calls: ",pay order-1", Invariant: true},
})

func storedLocks() *runner.Locks {
	locks := (*runner.Locks)(nil).With(storedJob)
	for _, name := range []string{"TestLock", "TestCareless", "python/Lock"} {
		locks = locks.With(standIn(name, impl.Guarantees{}))
	}
	for _, name := range []string{"python/Leader", "node/leader"} {
		locks = locks.With(standIn(name, impl.Guarantees{Loop: impl.Loop{Within: time.Second}}))
	}
	return locks
}

// expectLinesKept wants each line of a stored text in the one that was read, in order.
func expectLinesKept(t *testing.T, stored, read string) {
	t.Helper()
	rest, migrated := strings.Split(read, "\n"), strings.NewReplacer("flood cut-short", "flood cut-at-share")
	for line := range strings.SplitSeq(migrated.Replace(upgrade.Oversleep(stored)), "\n") {
		i := slices.Index(rest, line)
		if i < 0 {
			t.Fatalf("the line %q is missing in\n%s", line, read)
		}
		rest = rest[i+1:]
	}
}

func openReplay(t *testing.T, file string) {
	replay, _, err := search.Files{Locks: storedLocks()}.ReadReplay(file)
	if replay == nil { // otherwise the error says that a stand-in cannot run it
		t.Fatal(err)
	}
	// Format 2 names its scenario, and has settings that every run now has.
	formatLines := regexp.MustCompile(`(?m)^(\w+ replay 2|scenario .*|idle-rounds .*|reply-timeout .*)\n`)
	stored := formatLines.ReplaceAllString(read(t, file), "")
	if replay.Scenario.Unexcused && strings.Contains(filepath.ToSlash(file), "/compare/") {
		// A gate's verdict on a bad run of the table is kept only if it is an overlap.
		if replay.Wanted.Property == "" {
			stored = regexp.MustCompile(`(?m)^(holds|violated|kind|mechanism) .*\n`).ReplaceAllString(stored, "")
		}
	}
	expectLinesKept(t, stored, replay.String())
}

func openScript(t *testing.T, file string) {
	script, err := search.Files{Locks: storedLocks()}.ReadScript(file)
	check(t, err)
	expectLinesKept(t, read(t, file), script.String())
}

func openResult(t *testing.T, file string) {
	result, err := ci.ReadJSON(strings.NewReader(read(t, file)))
	check(t, err)
	again := written(t, func(w io.Writer) error { return ci.WriteJSON(w, result) })
	expectKept(t, "result", fromJSON(t, read(t, file)), fromJSON(t, again))
}

// openSweep also draws each figure whose table lies beside the file, and wants the same values.
func openSweep(t *testing.T, file string) {
	totals, err := sweep.Read([]byte(read(t, file)))
	check(t, err)
	stored := fromJSON(t, read(t, file)).(map[string]any)["cells"].([]any)
	again := fromJSON(t, written(t, totals.Save)).(map[string]any)["cells"].([]any)
	for _, cell := range stored {
		forgetFormat1Keys(cell.(map[string]any))
	}
	expectKept(t, "cells", stored, again)
	for _, kind := range chart.SweepKinds() {
		table, err := os.ReadFile(filepath.Join(filepath.Dir(file), kind+".csv"))
		if os.IsNotExist(err) {
			continue
		}
		check(t, err)
		figure, err := chart.Sweep{Totals: totals}.Draw(kind)
		check(t, err)
		expectKept(t, kind, plottedValues(t, string(table)), plottedValues(t, written(t, figure.WriteCSV)))
	}
}

// forgetFormat1Keys removes the keys that only say how a cell was measured. The reader makes caveats of their absence.
func forgetFormat1Keys(cell map[string]any) {
	for _, key := range []string{"view", "spans_waits", "counts_whole_span", "splits_unknown"} {
		delete(cell, key)
	}
	groups, _ := cell["mixed"].(map[string]any)
	for _, group := range groups {
		forgetFormat1Keys(group.(map[string]any))
	}
}

// plottedValues has the first columns of a figure's table: the lock, the varied value, the line and the measure.
func plottedValues(t *testing.T, table string) (rows []any) {
	t.Helper()
	records, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	check(t, err)
	for _, record := range records {
		rows = append(rows, strings.Join(record[:4], ","))
	}
	return rows
}

func expectYAMLKept(t *testing.T, file, again string) {
	t.Helper()
	var stored, kept any
	check(t, yaml.Unmarshal([]byte(read(t, file)), &stored))
	check(t, yaml.Unmarshal([]byte(again), &kept))
	expectKept(t, "", stored, kept)
}

func openBaseline(t *testing.T, file string) {
	baseline, err := campaign.ReadBaselineFor(storedLocks(), file)
	check(t, err)
	expectYAMLKept(t, file, baseline.String())
}

func openRecord(t *testing.T, file string) {
	records, err := passing.ReadFile(file)
	check(t, err)
	expectYAMLKept(t, file, records.String())
}

func openProfile(t *testing.T, file string) {
	profile, err := scenarios.LoadProfile(file)
	check(t, err)
	expectYAMLKept(t, file, string(profile.YAML()))
}

// openScenario only loads the file, since the reader refuses a key that it does not know.
func openScenario(t *testing.T, file string) {
	_, err := scenarios.Load(file)
	check(t, err)
}

func openJobScenario(t *testing.T, file string) {
	_, err := scenarios.LoadFor(file, storedJob, 1, storedJob.Lease)
	check(t, err)
}

func openScenarioArchive(t *testing.T, file string) {
	files := txtar.Parse([]byte(read(t, file))).Files
	if len(files) == 0 {
		t.Fatal("the archive is empty")
	}
	for _, each := range files {
		s, err := scenarios.Parse(each.Name, each.Data)
		check(t, err)
		allow := []byte("allow:")
		if bytes.Count(s.YAML(), allow) < bytes.Count(each.Data, allow) {
			t.Errorf("%s: an allow list is lost", each.Name)
		}
		for _, e := range s.Implementations {
			check(t, runner.Check(runner.Setup{Scenario: s, Implementation: e.Implementation}))
		}
	}
}
