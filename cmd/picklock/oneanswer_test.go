package main

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestEveryCommandAgreesWithTheTable compares check and replay with each counterexample of the published locks.
func TestEveryCommandAgreesWithTheTable(t *testing.T) {
	long.ForChange(t)
	// A CI check excuses the overlaps of these columns, or calls them not linearizable although a hold has expired.
	arguments := []string{"compare", "--impl", "published", "--plots=false", "--seeds", "1", "long-work", "session-expiry"}
	if long.IsRelease() {
		arguments = arguments[:4]
	}
	folder := t.TempDir()
	run(t, folder, arguments...)
	runs, err := filepath.Glob(filepath.Join(folder, "picklock-out", "compare", "runs", "*", "*", "*"))
	if err != nil {
		t.Fatal(err)
	}
	seen := map[checker.Result]int{}
	for _, dir := range runs {
		table := unexcusedIn(t, read(t, filepath.Join(dir, "verdict.json")))
		if table == nil && filepath.Base(dir) == "overlap" {
			t.Errorf("%s has no verdicts of the table", dir)
		}
		seen[table[checker.Linearizability]]++
		document, _ := run(t, folder, "check", dir, "--result-format", "json")
		if got := unexcusedIn(t, document); !maps.Equal(got, table) {
			t.Errorf("%s: check gives %v, and the table %v", dir, got, table)
		}
		text, code := run(t, folder, "check", dir)
		if regexp.MustCompile(`(?m)^violated `).MatchString(text) != (code == 1) {
			t.Errorf("%s: check exits with %d after\n%s", dir, code, text)
		}
		for _, property := range []checker.Property{checker.MutualExclusion, checker.Linearizability} {
			row := regexp.MustCompile(`(?m)^(\w+) +` + string(property) + ` `).FindStringSubmatch(text)
			if row == nil || table != nil && row[1] != string(table[property]) || table == nil && row[1] == "violated" {
				t.Errorf("%s: the table has %v, and check prints\n%s", dir, table, text)
			}
		}
		expectSameCounterexample(t, folder, dir)
	}
	if seen[checker.Violated] == 0 || seen[checker.Holds] == 0 {
		t.Errorf("the second verdicts were %v", seen)
	}
}

func unexcusedIn(t *testing.T, document string) map[checker.Property]checker.Result {
	t.Helper()
	var parsed struct {
		Unexcused map[checker.Property]checker.Result
	}
	if err := json.Unmarshal([]byte(document), &parsed); err != nil {
		t.Fatal(err)
	}
	return parsed.Unexcused
}

// expectSameCounterexample wants a saved counterexample from its replay, and its overlap on its pages.
func expectSameCounterexample(t *testing.T, folder, dir string) {
	t.Helper()
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	saved := words(regexp.MustCompile(`(?m)^on time:\n.*`).ReplaceAllString(read(t, filepath.Join(dir, "story.txt")), ""))
	replayed, code := run(t, folder, "replay", dir)
	steps, _, _ := strings.Cut(saved, " cause: ") // a terminal has a shorter cause
	if code != 1 || !strings.HasPrefix(words(replayed), steps) {
		t.Errorf("%s: its replay exits with %d after\n%s\nwant\n%s", dir, code, replayed, steps)
	}
	page := filepath.Join(dir, "linearizability.html")
	overlap := regexp.MustCompile(`Mutual exclusion is violated: (.*?) held the lock from (\S+)`).FindStringSubmatch(saved)
	if _, err := os.Stat(page); (err == nil) != (overlap != nil) {
		t.Errorf("%s has the overlap %q, and Porcupine's page: %v", dir, overlap, err)
	}
	if overlap == nil {
		return
	}
	named := "overlap of " + overlap[1] + " that began at " + overlap[2]
	if !strings.HasPrefix(filepath.Base(dir), "overlap") && !strings.Contains(saved, named) {
		t.Errorf("%s: its cause does not name the %s", dir, named)
	}
	second := regexp.MustCompile(`Linearizability of the grants [a-z ]+:`).FindString(saved)
	for _, text := range []string{dataOfReport(t, filepath.Join(dir, "report.html")), read(t, page)} {
		if second == "" || !strings.Contains(text, overlap[0]) || !strings.Contains(text, second) {
			t.Errorf("%s: a page lacks %q or %q", dir, overlap[0], second)
		}
	}
}

func dataOfReport(t *testing.T, file string) string {
	t.Helper()
	packed := regexp.MustCompile(`H4sI[\w+/=]+`).FindString(read(t, file)) // gzip in base64
	r, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
