package summary

import (
	"fmt"
	"path"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// MaxCounterexamples is how many defects of one result get a counterexample.
const MaxCounterexamples = 10

// Counterexample is the worst seed of a defect or a warning.
type Counterexample struct {
	decide.Defect
	// Number is that of the defect in the list of those to fix; 0 if it is not among them.
	Number int
	// Found is the seed as it ran; its Outcome is nil if there is no history to show.
	Found artifact.Finding
	// Shrunk is nil if the seed was not shrunk, and Err then says why, unless there was no time for it.
	Shrunk *search.Shrunk
	Err    error
	// Text is what to print, and Cites the source line that it blames, if any.
	Text  string
	Cites story.Source
	// Saved is nil if it has no directory.
	Saved *SavedRun
}

// Plan has the faults of the run that Run returns.
func (c *Counterexample) Plan() faults.Plan {
	if c.Shrunk != nil {
		return c.Shrunk.Outcome.Plan
	}
	return c.Found.Outcome.Plan
}

// Run is the smallest run that shows the defect, if it has a history.
func (c *Counterexample) Run() (run reports.Run, exists bool) {
	switch {
	case c.Shrunk != nil:
		run = artifact.Shrunk(c.Shrunk)
		run.ShrunkFrom = new(c.Seed)
	case c.Found.Outcome != nil:
		run = c.Found.Run()
	default:
		return run, false
	}
	run.Rating = rating(c.Defect)
	return run, true
}

// FolderSuffix keeps the directory of a warning or a second defect apart from that of the defect that names the seed.
func (c *Counterexample) FolderSuffix() string {
	switch f := c.Found; {
	case f.Warning != "":
		return "-" + c.Name
	case f.Choice.Violation.Overdue != nil && len(f.Outcome.Defects(nil)) > 1:
		return "-" + path.Base(c.Name)
	}
	return ""
}

// Format words run, which is the result of Run. columns is the width of the terminal, or 0.
func (c *Counterexample) Format(run reports.Run, columns int) string {
	if run.Story != nil && run.Timeline.Header.Opaque { // its property and bug pattern would be further names
		story := *run.Story
		story.Title, story.Mechanism, run.Story = "", "", &story
	}
	var body, size string
	switch {
	case run.Story != nil && c.Shrunk != nil:
		body, size = run.Story.Wrapped(columns), ", reduced to "+c.Shrunk.After.String()
		if !c.Shrunk.Complete {
			size += "; " + c.Shrunk.Caveat()
		}
	case run.Story != nil:
		if body, size = run.Story.Wrapped(columns), ", not reduced"; c.Err != nil {
			size += ": " + artifact.Lines(c.Err.Error())
		}
	case c.Err != nil:
		body = artifact.Lines(fmt.Sprintf("%s, but %v", c.About, c.Err)) + "\n"
	case c.Crash != "":
		body = artifact.Lines(c.Crash) + "\n"
	case c.Property == campaign.Leaks:
		body = artifact.Lines("leaked goroutines: "+c.leak()) + "\n"
	default:
		body = artifact.Lines("warning "+c.Name+": "+c.About) + "\n"
	}
	if name := c.Row.CaseOf(c.Seed); name != "" {
		size = ", the case " + visible.Line(name) + size
	}
	label := "warning"
	if c.Number > 0 {
		label = fmt.Sprintf("%d.", c.Number)
	}
	return fmt.Sprintf("== %s %s\n\n%s\n(found in seed %d of %s%s)", label, c.Name, body, c.Seed, c.Row.Scenario.Name,
		size)
}

// leak describes the goroutines. The row's text is about all sites of its first seed, which may be another defect's.
func (c *Counterexample) leak() string {
	if first := c.Row.Leaks.First[0]; first.Seed == c.Seed && c.Part == 0 && c.Status != decide.Unlisted {
		return first.Text
	}
	return About(c.Defect)
}

// Omitted says how many defects have no counterexample, or is empty.
func Omitted(all []decide.Defect) string {
	if n := len(decide.Showing(all)); n > MaxCounterexamples {
		return fmt.Sprintf("only the first %d of the %d defects have a counterexample here", MaxCounterexamples, n)
	}
	return ""
}
