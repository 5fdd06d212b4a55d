package histories_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

var (
	earlierBinary = flag.String("earlier", "", "the command of an earlier release, to compare answers with")
	currentBinary = flag.String("current", "", "the command of this tree, to compare answers with")
	reviewedFile  = flag.String("reviewed", "", "the file that lists the expected changes between the two")
	shownExamples = flag.Int("examples", 3, "how many histories to show of each unexpected kind of change")
)

const (
	historiesPerFlags = 1500
	asks              = "asks "
)

// fileResult is a line of --result-format json.
type fileResult struct {
	Error    string
	Verdicts []struct {
		Property checker.Property
		Result   checker.Result
	}
}

func (r fileResult) answer() string {
	if r.Error != "" {
		if question := questionIn(r.Error); question != "" {
			return asks + question
		}
		return "unreadable"
	}
	answer := checker.Holds
	for _, v := range r.Verdicts {
		isPrimary := v.Property == checker.MutualExclusion || v.Property == checker.Linearizability
		if v.Result == checker.Violated || answer == checker.Holds && isPrimary {
			answer = v.Result
		}
	}
	return string(answer)
}

// answers runs a command once for all the files in a directory.
func answers(t *testing.T, binary, flags, dir string, files []string) (found []string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary,
		slices.Concat(strings.Fields("check --result-format json --time-unit ms "+flags), files)...)
	cmd.Dir = dir
	output, err := cmd.Output()
	for line := range bytes.Lines(output) {
		var result fileResult
		if err := json.Unmarshal(line, &result); err != nil {
			t.Fatalf("%s: %v", binary, err)
		}
		found = append(found, result.answer())
	}
	if len(found) != len(files) || cmd.ProcessState.ExitCode() == cli.ExitInternal {
		t.Fatalf("%s %s: %d results for %d files: %v", binary, flags, len(found), len(files), err)
	}
	return found
}

// changesOf returns for each history how its answer has changed, or "".
func changesOf(t *testing.T, flags string, all []noisyHistory) []string {
	t.Helper()
	dir, files := t.TempDir(), make([]string, len(all))
	for i, h := range all {
		files[i] = strconv.Itoa(i)
		if err := os.WriteFile(filepath.Join(dir, files[i]), []byte(h.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	before, after := answers(t, *earlierBinary, flags, dir, files), answers(t, *currentBinary, flags, dir, files)
	changes := make([]string, len(all))
	for i := range all {
		bothAsk := strings.HasPrefix(before[i], asks) && strings.HasPrefix(after[i], asks)
		if before[i] != after[i] && !bothAsk {
			changes[i] = before[i] + " -> " + after[i]
		}
	}
	return changes
}

// changedHistory is an example of a kind of change.
type changedHistory struct {
	calls noisyHistory
	flags string
}

// shrink removes one or two adjacent calls at a time, while the kind of change stays the same.
func (c changedHistory) shrink(t *testing.T, kind string) noisyHistory {
	t.Helper()
	for len(c.calls) > 2 {
		var shorter []noisyHistory
		for _, length := range []int{2, 1} {
			for i := range len(c.calls) - length + 1 {
				shorter = append(shorter, slices.Concat(c.calls[:i], c.calls[i+length:]))
			}
		}
		i := slices.Index(changesOf(t, c.flags, shorter), kind)
		if i < 0 {
			break
		}
		c.calls = shorter[i]
	}
	return c.calls
}

// readReviewed reads the lines "COUNT KIND". The indented lines after each say why the present answer is right.
func readReviewed(t *testing.T) map[string]int {
	t.Helper()
	text, err := os.ReadFile(*reviewedFile)
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	for line := range strings.Lines(string(text)) {
		if strings.ContainsAny(line[:1], "# \n") {
			continue
		}
		count, kind, _ := strings.Cut(strings.TrimSpace(line), " ")
		counts[kind], err = strconv.Atoi(count)
		if err != nil {
			t.Fatalf("%s: %v", *reviewedFile, err)
		}
	}
	return counts
}

// TestChangedAnswers fails if an answer differs from that of an earlier release in a way that was not reviewed. It has
// the counts too, because a new mistake can look like a reviewed kind of change.
func TestChangedAnswers(t *testing.T) {
	if *earlierBinary == "" {
		t.Skip(".ci/full 'answers of check' runs this test")
	}
	reviewed, found := readReviewed(t), map[string][]changedHistory{}
	for k, flags := range noisyFlags {
		all := make([]noisyHistory, historiesPerFlags)
		for i := range all {
			all[i] = drawNoisyHistory(uint64(k*historiesPerFlags + i))
		}
		for i, kind := range changesOf(t, flags, all) {
			if kind != "" {
				found[kind] = append(found[kind], changedHistory{all[i], flags})
			}
		}
	}
	kinds := slices.AppendSeq(slices.Collect(maps.Keys(found)), maps.Keys(reviewed))
	slices.Sort(kinds)
	for _, kind := range slices.Compact(kinds) {
		examples := found[kind]
		if len(examples) == reviewed[kind] {
			continue
		}
		report := fmt.Sprintf("%d %s, but %s lists %d", len(examples), kind, *reviewedFile, reviewed[kind])
		for _, c := range examples[:min(len(examples), *shownExamples)] {
			report += fmt.Sprintf("\nwith --time-unit ms %s:\n%s", c.flags, c.shrink(t, kind))
		}
		t.Error(report)
	}
}
