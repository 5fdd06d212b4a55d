package page

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// functionLabel is callLabel for a job or a leader loop, the subject.
func functionLabel(subject string, e *history.Event) (spacetime.Kind, string) {
	switch {
	case e.F == history.Duty:
		return spacetime.Belief, "duty"
	case e.F == history.Stop:
		return spacetime.Belief, "told to stop"
	case e.F == history.Return && e.Error != "":
		return spacetime.Belief, subject + " fails: " + e.Error
	case e.F == history.Return:
		return spacetime.Belief, subject + " returns"
	case e.F == history.Release && e.Type == history.Invoke:
		return spacetime.Call, "work " + cmp.Or(e.Command, "done")
	case e.F == history.Release:
		return spacetime.OK, "done after the work"
	case e.Command == history.Again:
		return spacetime.Call, "more work"
	case e.Type == history.Invoke:
		return spacetime.Call, subject + " called"
	case e.Type == history.OK:
		return spacetime.OK, "work begins"
	case subject == "job":
		return spacetime.Refused, "skipped"
	}
	return spacetime.Refused, "loop ended"
}
