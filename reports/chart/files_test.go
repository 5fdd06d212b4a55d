package chart

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/reports"
)

// violationIn judges a history and returns what its plot of holders is about.
func violationIn(h *history.History) *checker.Violation {
	return FirstViolation(checker.Check(h, checker.Options{
		Guarantees: checker.Guarantees{Reentrant: true}, LivenessBound: time.Second,
	}))
}

// TestWritePlots writes the plots of a run into its folder, and why there are no others.
func TestWritePlots(t *testing.T) {
	long.ForChange(t)
	malformed := &history.History{Events: []history.Event{{Index: 1, Process: 1, Type: history.OK, F: history.Release}}}
	for _, test := range []struct {
		name    string
		history *history.History
		plots   []string
		reason  string // in plots.txt
	}{
		{
			"small", sample.Read(t, "loser-enters").History,
			[]string{"holders"},
			"There is no plot wait: there is too little data (2 grants).",
		},
		{"busy", busy(6, 200, "some/lock"), []string{
			"fairness", "handoff", "holders", "latency", "outcomes", "queue", "wait",
		}, "There is no plot overlap: no holds overlap"},
		{"malformed", malformed, nil, "There are no plots: "},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "run")
			run := reports.Run{Timeline: checker.NewTimeline(test.history), Plots: WritePlots}
			if err := reports.WriteFolder(dir, run); err != nil {
				t.Fatal(err)
			}
			dir = filepath.Join(dir, "plots")
			want := []string{"plots.txt"}
			for _, name := range test.plots {
				want = append(want, name+".csv", name+".png", name+".svg")
			}
			slices.Sort(want)
			if diff := cmp.Diff(want, listing(t, dir)); diff != "" {
				t.Errorf("other files than there should be (-want +got):\n%s", diff)
			}
			text, err := os.ReadFile(filepath.Join(dir, "plots.txt"))
			if err != nil || !strings.Contains(string(text), test.reason) {
				t.Errorf("plots.txt says %q: %v", text, err)
			}
		})
	}
}

// TestWriteFigure checks that a figure replaces an older one and leaves nothing else behind.
func TestWriteFigure(t *testing.T) {
	long.ForChange(t)
	figure, err := totalsOf(sweepOf(t)).Draw("jain")
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "a", "b")
	for range 2 {
		if err := WriteFigure(dir, "jain", figure); err != nil {
			t.Fatal(err)
		}
		if got := listing(t, dir); !slices.Equal(got, []string{"jain.csv", "jain.pdf", "jain.png", "jain.svg"}) {
			t.Fatalf("it writes %v", got)
		}
	}
	want := drawFigure(t, figure, nil)
	for name, bytes := range map[string][]byte{"jain.csv": want.csv, "jain.svg": want.svg, "jain.png": want.png} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !slices.Equal(got, bytes) {
			t.Errorf("%s is not the figure (%v)", name, err)
		}
	}
	file := filepath.Join(dir, "jain.csv")
	if err := WriteFigure(file, "jain", figure); err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("into a file it returns %v", err)
	}
}

func listing(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}
