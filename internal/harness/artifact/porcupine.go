package artifact

import (
	"errors"
	"io"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// porcupinePage writes the page of a violation, or of the overlap behind it. It writes nothing if there is neither.
// The measurement may be nil.
func porcupinePage(outcome *runner.Outcome, choice runner.Choice, measured *Measured) func(io.Writer) error {
	tl := outcome.Timeline
	return func(w io.Writer) error {
		var verdicts verdict.Porcupine
		switch {
		case measured != nil:
			verdicts = measured.Porcupine
		case choice.Property == checker.Linearizability:
			_, err := answers.WritePage(w, tl, outcome.Judging, choice.Violation)
			return err
		case tl.Header.Function() == "":
			verdicts = unexcused(tl.History, choice.Property, choice.Violation)
		}
		if verdicts.Overlap() == nil {
			return nil
		}
		err := verdicts.WritePage(w)
		if errors.Is(err, anomaly.ErrTooManyHolders) {
			return nil
		}
		return err
	}
}

// unexcused has Porcupine's verdicts on the overlap that a gate's violation is, or follows from.
func unexcused(h *history.History, p checker.Property, v checker.Violation) verdict.Porcupine {
	return verdict.ByPorcupine(new(anomaly.Check(h))).About(p, v)
}

// withVerdicts names both properties in a gate's counterexample of an overlap that violates both. That of a
// measurement has them already.
func withVerdicts(s story.Story, h *history.History) story.Story {
	if h.Header.Function() != "" || h.Header.HasTableResults() || s.Violation.Kind != findings.KindOverlap {
		return s
	}
	v := unexcused(h, checker.MutualExclusion, s.Violation)
	if v.Overlap() == nil || v.On(*v.Overlap()) != checker.Violated {
		return s
	}
	return withSentences(s, v)
}

func withSentences(s story.Story, v verdict.Porcupine) story.Story {
	s.Sections = append(slices.Clip(s.Sections), story.Section{Title: "Porcupine's verdicts", Lines: v.Sentences()})
	return s
}
