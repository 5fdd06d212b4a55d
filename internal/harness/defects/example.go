package defects

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// MaxExamples is how many defects of one result get a counterexample.
const MaxExamples = 10

// Example is the worst seed of a defect.
type Example struct {
	decide.Defect
	// Found is the seed as it ran; its Outcome is nil if there is no history to show.
	Found artifact.Finding
	// Shrunk is nil if the seed was not shrunk, and Err then says why, unless there was no time for it.
	Shrunk *search.Shrunk
	Err    error
}

// HasHistory is false for leaks, crashes and most warnings, whose report is their text.
func HasHistory(d decide.Defect) bool {
	return d.Crash == "" && d.Property != campaign.Leaks && (!accepted.IsWarning(d.Name) || decide.HasIncident(d.Name))
}

// Examples runs the seeds of the first defects again and shrinks them. Each gets an equal part
// of the time that is left of the limit. The end of ctx ends the shrinking too.
func Examples(
	ctx context.Context, t *testing.T, all []decide.Defect, limit time.Duration, seen *FirstSeen,
) (examples []Example) {
	showing := all[:min(len(all), MaxExamples)]
	left := 0
	for _, d := range showing {
		if HasHistory(d) {
			left++
		}
	}
	end := time.Now().Add(limit)
	for _, d := range showing {
		e := Example{Defect: d}
		if HasHistory(d) {
			e.reproduce(seen)
			e.shrink(ctx, t, time.Until(end)/time.Duration(left))
			left--
		}
		examples = append(examples, e)
	}
	return examples
}

// reproduce takes the run that was seen first if it is of the same seed, or if this one does not fail again.
func (e *Example) reproduce(seen *FirstSeen) {
	first := seen.Examples([]decide.Defect{e.Defect})
	if len(first) == 0 || first[0].Row != e.Row || first[0].Seed != e.Seed {
		if e.Found, e.Err = artifact.ReproduceDefect(e.Row, e.Defect.Defect); e.Err == nil {
			return
		}
	}
	if e.Found.Outcome = nil; len(first) > 0 {
		*e = first[0]
	}
}

func (e *Example) shrink(ctx context.Context, t *testing.T, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// Shrinking keeps only the name, so it could turn a regression into the accepted bug.
	if ctx.Err() == nil && e.Found.Outcome != nil && e.Found.Warning == "" && e.Status != decide.Regressed {
		shrink := e.Found.Shrink()
		shrink.Enough = ctx.Done()
		e.Shrunk, e.Err = shrink.Run(t)
	}
}

// Run is the smallest run that shows the defect, if it has a history.
func (e *Example) Run() (run reports.Run, exists bool) {
	switch {
	case e.Shrunk != nil:
		run = artifact.Shrunk(e.Shrunk)
	case e.Found.Outcome != nil:
		run = e.Found.Run()
	default:
		return run, false
	}
	run.Rating = rating(e.Defect)
	return run, true
}

// FolderSuffix keeps the directory of a warning apart from that of a defect in the same seed.
func (e *Example) FolderSuffix() string {
	if e.Found.Warning == "" {
		return ""
	}
	return "-" + e.Name
}

// Text is the counterexample of run, which is the result of Run, under the number that List gives the defect;
// a warning that fails nothing has the number 0. columns is the width of the terminal, or 0.
func (e *Example) Text(number int, run reports.Run, columns int) string {
	if run.Story != nil && run.Timeline.Header.Opaque { // its property and bug pattern would be further names
		story := *run.Story
		story.Title, story.Mechanism, run.Story = "", "", &story
	}
	var body, size string
	switch {
	case run.Story != nil && e.Shrunk != nil:
		body, size = run.Story.Wrapped(columns), ", shrunk to "+e.Shrunk.After.String()
		if !e.Shrunk.Complete {
			size += "; " + e.Shrunk.Caveat()
		}
	case run.Story != nil:
		if body, size = run.Story.Wrapped(columns), ", not shrunk"; e.Err != nil {
			size += ": " + artifact.Lines(e.Err.Error())
		}
	case e.Err != nil:
		body = artifact.Lines(fmt.Sprintf("%s, but %v", e.About, e.Err)) + "\n"
	case e.Crash != "":
		body = artifact.Lines(e.Crash) + "\n"
	case e.Property == campaign.Leaks:
		body = artifact.Lines("leaked goroutines: "+e.Row.Leaks.First[0].Text) + "\n"
	default:
		body = artifact.Lines("warning "+e.Name+": "+e.About) + "\n"
	}
	if name := e.Row.CaseOf(e.Seed); name != "" {
		size = ", the case " + visible.Line(name) + size
	}
	label := "warning"
	if number > 0 {
		label = fmt.Sprintf("%d.", number)
	}
	return fmt.Sprintf("== %s %s\n\n%s\n(found in seed %d of %s%s)", label, e.Name, body, e.Seed, e.Row.Scenario.Name,
		size)
}

// Omitted says how many defects have no example, or is empty.
func Omitted(all []decide.Defect) string {
	if n := len(Showing(all)); n > MaxExamples {
		return fmt.Sprintf("only the first %d of the %d defects have a counterexample here", MaxExamples, n)
	}
	return ""
}
