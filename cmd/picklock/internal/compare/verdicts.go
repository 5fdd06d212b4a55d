package compare

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/porcupinepage"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
)

// verdicts are those of Porcupine on a history with an overlap, with nothing excused.
type verdicts struct {
	anomaly.Linearizability

	report *anomaly.Report
	lease  time.Duration
}

func verdictsOf(report *anomaly.Report, lease time.Duration) verdicts {
	return verdicts{report.Linearizability(), report, lease}
}

// shown prefers the overlap that is not linearizable to the first one.
func (v verdicts) shown(a anomaly.Anomaly) anomaly.Anomaly {
	if a.Kind == anomaly.Overlap && v.Violation != nil {
		return *v.Violation
	}
	return a
}

func (v verdicts) linearizability() (checker.Result, string) {
	lease := quantity.Length(v.lease)
	switch {
	case v.Violation != nil:
		grant := v.Violation.Events[len(v.Violation.Events)-1]
		return checker.Violated, fmt.Sprintf("Linearizability is violated: no lock with a lease of %s gives the grants "+
			"up to %s's at %s.", lease, visible.Line(grant.Node), quantity.Seconds(grant.Time))
	case v.Checked:
		return checker.Holds, fmt.Sprintf("The grants are linearizable, since a lease of %s can have run out. This check "+
			"ignores renewals.", lease)
	}
	return checker.Unknown, "Linearizability was not checked: that needs one exclusive lock and few waiters."
}

func (v verdicts) sentences() []string {
	_, second := v.linearizability()
	return []string{"Mutual exclusion is violated.", second}
}

// addToStory leaves the counterexample of anything but an overlap as it is.
func (v verdicts) addToStory(s story.Story) story.Story {
	if s.Violation.Kind == checker.KindOverlap {
		s.Sections = append(slices.Clip(s.Sections), story.Section{Title: "Porcupine's verdicts", Lines: v.sentences()})
	}
	return s
}

func (v verdicts) addToRun(run *reports.Run) {
	second, _ := v.linearizability()
	run.UnexcusedVerdicts = map[checker.Property]checker.Result{
		checker.MutualExclusion: checker.Violated, checker.Linearizability: second,
	}
	run.Story = new(v.addToStory(*run.Story))
	run.Visualization = func(w io.Writer) error {
		var page bytes.Buffer
		if err := v.report.Visualize(&page); err != nil {
			return err
		}
		return porcupinepage.Write(w, page.Bytes())
	}
}

// WithVerdicts names both properties in the counterexample of an overlap. Outside the table, it does so only if both
// are violated, since a CI check has its own verdicts.
func WithVerdicts(s story.Story, h *history.History, ofTable bool) story.Story {
	if s.Violation.Kind != checker.KindOverlap || h.Header.Job != nil || h.Header.Loop != nil {
		return s
	}
	report := anomaly.Check(h)
	v := verdictsOf(&report, h.Header.Lease)
	if v.Violation == nil && !ofTable {
		return s
	}
	return v.addToStory(s)
}
