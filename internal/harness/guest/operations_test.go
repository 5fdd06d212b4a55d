package guest

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestOptionalOperations(t *testing.T) {
	const program = "lock with lease 250ms on a, lock on b, query on a, unlock, downgrade"
	want := []string{
		"lock job-a 250 1", "lock job-b 1000 1", "held job-a 250 1", "locked job-a 250 1", "unlock job-b 1000 1",
		"rlock job-a 1000 1", "unlock job-a 250 1", "runlock job-a 1000 1",
	}
	for _, file := range []string{"operations.py", "operations.mjs", "Operations.java"} {
		t.Run(file, func(t *testing.T) {
			outcome := start(t, prepare(t, File{Path: filepath.Join("testdata", file)})).run(t, "job", program, "", 1)
			if got := printed(outcome, "c1"); !slices.Equal(got, want) {
				t.Fatalf("got %q\n%s", got, transcript(outcome))
			}
			var answers []bool
			for _, e := range outcome.Timeline.Events {
				if e.Node == "c1" && e.Type == history.OK && (e.F == history.IsHeld || e.F == history.IsLocked) {
					answers = append(answers, e.Answer)
				}
			}
			if !slices.Equal(answers, []bool{true, false}) {
				t.Errorf("the answers are %v", answers)
			}
		})
	}
}
