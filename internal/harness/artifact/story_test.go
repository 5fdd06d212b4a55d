package artifact

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

func TestStoryShowsTheOutputUpToTheViolation(t *testing.T) {
	outcome := &runner.Outcome{Timeline: checker.NewTimeline(&history.History{})}
	for i := range 40 {
		outcome.Output = append(outcome.Output,
			sim.Output{At: time.Duration(i) * time.Second, Machine: "c1", Text: fmt.Sprintf("\x1b[31mline %d\n", i)})
	}
	s := Story(outcome, runner.Choice{Violation: checker.Violation{To: 29 * time.Second}})
	got := s.Sections[len(s.Sections)-1]
	if !strings.Contains(got.Title, "last 20 of 30") || len(got.Lines) != 20 ||
		got.Lines[19] != ` 29.000 s  c1  \x1b[31mline 29` {
		t.Errorf("got %q", got)
	}
}
