package cause_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/dev/recorded"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/reports/story"
)

// The corpus records these runs; see its README. runs.txt has what is printed for each.
func TestRecordedRuns(t *testing.T) {
	files, _ := filepath.Glob("testdata/runs/*" + recorded.Extension)
	var text strings.Builder
	unseen := cause.Names()
	for _, file := range files {
		run := readRun(t, file)
		tl := checker.NewTimeline(run.History)
		data := cause.Join(tl, tl.Header.Lock, run.Evidence)
		explained := data.Explain(run.Violation)
		defect := explained.Defect(run.Property, run.Violation)
		fix := cause.Observed(data.Facts(run.Violated, explained)).Fix(defect.Name)
		if err := verify.Cause(tl, run.Evidence, slices.Concat(explained.Clauses, explained.FlawClauses)); err != nil {
			t.Errorf("%s: %v", file, err)
		}
		fmt.Fprintf(&text, "== %s\n%s: %s (%s)\n", run.Row, defect.Name, defect.About, defect.Site())
		for _, fact := range story.Explain(tl, run.Property, run.Violation, nil, run.Evidence).Facts {
			fmt.Fprintf(&text, "- %s\n", fact.Text)
		}
		fmt.Fprintf(&text, "%s\n\n", strings.TrimSpace("fix: "+fix))
		if kind := cause.Lookup(defect.Name); kind != nil {
			unseen = slices.DeleteFunc(unseen, kind.Includes)
		}
	}
	fmt.Fprintf(&text, "== defects without a recorded run\n%s\n", strings.Join(unseen, "\n"))
	sample.Golden(t, "runs.txt", []byte(text.String()))
}

func readRun(t *testing.T, file string) recorded.Run {
	t.Helper()
	content, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer content.Close()
	run, err := recorded.Decode(content)
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return run
}
