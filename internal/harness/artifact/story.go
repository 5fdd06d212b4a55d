package artifact

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// shownOutput is how many lines of the lock's output a counterexample shows.
const shownOutput = 20

// Story is the counterexample of a violation, with what the lock printed up to its end.
func Story(outcome *runner.Outcome, choice runner.Choice) story.Story {
	return storyOf(outcome, choice, Measure(outcome, choice))
}

func storyOf(outcome *runner.Outcome, choice runner.Choice, measured *Measured) story.Story {
	if measured != nil {
		choice = measured.choice
	}
	s := story.Explain(outcome.Timeline, choice.Property, choice.Violation, choice.Finding, outcome.Evidence)
	if log := outcome.Evidence; log != nil && log.GrantedTimeout > 0 {
		s.Sections = append(s.Sections, story.Section{Title: "session timeout", Lines: []string{fmt.Sprintf(
			"%v requested, %v granted (see Machine.SessionTimeout)", outcome.Timeline.Header.Lease, log.GrantedTimeout)}})
	}
	n := len(outcome.Output)
	for n > 0 && outcome.Output[n-1].At > choice.Violation.To {
		n--
	}
	title, lines := "output of the "+subject.Of(&outcome.Timeline.Header).Name, outputLines(outcome.Output[:n])
	if len(lines) > shownOutput {
		title += fmt.Sprintf(" (last %d of %d lines, see output.txt)", shownOutput, len(lines))
		lines = lines[len(lines)-shownOutput:]
	}
	if len(lines) > 0 {
		s.Sections = append(s.Sections, story.Section{Title: title, Lines: lines})
	}
	if measured != nil {
		measured.complete(&s)
	}
	return s
}

func outputLines(output []sim.Output) (lines []string) {
	for _, o := range output {
		for line := range strings.SplitSeq(strings.TrimRight(o.Text, "\n"), "\n") {
			lines = append(lines, visible.Line(fmt.Sprintf("%9s  %s  %s", quantity.Seconds(o.At), o.Machine, line)))
		}
	}
	return lines
}
