package compare

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare/cases"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/trial"
	"github.com/picklock-dev/picklock/scenarios"
)

// sample makes a table of Redis locks from a name and the letters of its cells for each row.
func sample(rows ...[2]string) *table {
	t := &table{seeds: scenarios.SeedsUpTo(10)}
	for i := range strings.Fields(rows[0][1]) {
		t.columns = append(t.columns, column{name: cases.Names[i], about: rows[0][0]})
	}
	for _, written := range rows {
		r := row{lock: lock{NamedLock: source.NamedLock{Name: written[0]}}}
		r.lock.entry.Backend = scenarios.RedisMachine
		for i, letters := range strings.Fields(written[1]) {
			r.cells = append(r.cells, sampleCell(r.lock, cases.Names[i], letters))
		}
		t.rows = append(t.rows, r)
	}
	return t
}

func sampleCell(l lock, fault, letters string) *cell {
	if letters == "-" {
		return nil
	}
	var kinds []anomaly.Kind
	for _, r := range anomalyResults {
		if strings.Contains(letters, r.letter) {
			kinds = append(kinds, r.kind)
		}
	}
	c, seen := newCell(l, fault), &trial.Result{Counts: letters != "?" && letters != "F", Anomalies: kinds}
	if letters == "F" {
		seen.Failure = l.Name
	}
	c.groups = []*cases.Group{{Name: "mixed"}}
	c.add(c.record(0, cases.Case{Name: "mixed"}), cases.Case{Name: "mixed"}, 4, seen)
	return c
}

const everyKind = "ok ? OWS F OWS OWS OWS OWS OWS OW OW OW OWR OWSR OWS -"

func TestTextFitsItsWidth(t *testing.T) {
	for width, blocks := range map[int]int{0: 1, 68: 2, 300: 1} {
		var out strings.Builder
		sample([2]string{"redis/getset-repaired", everyKind}).writeText(&out, width)
		var cells []string
		grid, _, _ := strings.Cut(out.String(), "overlap:")
		_, grid, _ = strings.Cut(grid, "\n\n") // the list of the locks comes first
		for line := range strings.Lines(grid) {
			if len(line)-1 > max(width, defaultWidth*(2-blocks)) {
				t.Errorf("a line has %d columns: %s", len(line)-1, line)
			}
			if rest, isRow := strings.CutPrefix(line, "redis/getset-repaired"); isRow && strings.TrimSpace(rest) != "" {
				cells = append(cells, strings.Join(strings.Fields(rest), " "))
			}
		}
		if len(cells) != blocks || strings.Join(cells, " ") != everyKind {
			t.Errorf("want all cells on %d lines:\n%s", blocks, &out)
		}
	}
}

func TestLongNameKeepsOneBlock(t *testing.T) {
	var out strings.Builder
	sample([2]string{"redis/getset-repaired", everyKind + " OWS"}).writeText(&out, 76)
	_, below, _ := strings.Cut(out.String(), "\nredis/getset-repaired\n")
	if row, _, _ := strings.Cut(below, "\n"); strings.TrimSpace(row) != everyKind+" OWS" || len(row) > 76 {
		t.Error(&out)
	}
}

// What was not tested is neither survived nor fatal.
func TestSummary(t *testing.T) {
	table := sample([2]string{"a", "ok O O ? S ok"}, [2]string{"b", "ok W F O - ?"}, [2]string{"c", "O R O O - ?"})
	if got := table.fatalFaults(); !slices.Equal(got, []string{"long-work", "pause"}) {
		t.Errorf("no lock survives %v", got)
	}
}

func TestInterruptKeepsTheTable(t *testing.T) {
	table, dir := filled(t, 1, []string{"redis/getset-classic"}, "long-work"), t.TempDir()
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	cmd := &cobra.Command{}
	cmd.SetContext(ctx)
	cmd.SetErr(io.Discard)
	if (&command{plots: true}).write(cmd, table, dir) == nil {
		t.Error("the interrupt is not reported")
	}
	for _, file := range []string{pageFile, "compare.csv", "compare.md"} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if !strings.Contains(string(text), "redis/getset-classic") || strings.Contains(string(text), "report.html") {
			t.Errorf("%s lacks the row, or links to a counterexample that was not saved: %v", file, err)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	dir := t.TempDir()
	if err := sample([2]string{"=<script>|*x*\x1b[2J", everyKind}).writeFiles(dir); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		pageFile: "=&lt;script&gt;", "compare.svg": "=&lt;script&gt;", "compare.md": `=\<script\>\|\*x\*`,
		"compare.csv": "\n'=<script>",
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil || !strings.Contains(string(text), want) || strings.Contains(string(text), "\x1b") {
			t.Errorf("%s lacks %q, or has an escape: %v\n%s", file, want, err, text)
		}
	}
}
