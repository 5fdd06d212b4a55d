package page

import (
	"cmp"
	"regexp"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// style is how a page shows the calls of a subject.
type style struct {
	label func(*history.Event) (spacetime.Kind, string)
	works bool // see spacetime.Page.Works
}

var styles = subject.Table[style]{
	Lock: style{label: lockLabel},
	Job:  style{label: functionWords{subject.Job.Name, "skipped"}.label, works: true},
	Loop: style{label: functionWords{subject.Loop.Name, "loop ended"}.label},
}

// functionWords name a job or a loop, and a call of it that ends without work.
type functionWords struct{ name, idle string }

func (w functionWords) label(e *history.Event) (spacetime.Kind, string) {
	switch {
	case e.F == history.Duty:
		return spacetime.Belief, "duty"
	case e.F == history.Asserted && e.Error != "":
		return spacetime.Phase, "invariant fails: " + e.Error
	case e.F == history.Asserted:
		return spacetime.Phase, "invariant holds"
	case e.Type == history.Invoke && e.Value != "":
		return spacetime.Call, e.Value + "(" + e.Keys + ")"
	case e.F == history.Stop:
		return spacetime.Belief, "told to stop"
	case e.F == history.Return && e.Error != "":
		return spacetime.Belief, w.name + " fails: " + e.Error
	case e.F == history.Return:
		return spacetime.Belief, w.name + " returns"
	case e.F == history.Release && e.Type == history.Invoke:
		return spacetime.Call, "work " + cmp.Or(e.Command, "done")
	case e.F == history.Release:
		return spacetime.OK, "done after the work"
	case e.Command == history.Again:
		return spacetime.Call, "more work"
	case e.Type == history.Invoke:
		return spacetime.Call, w.name + " called"
	case e.Type == history.OK:
		return spacetime.OK, "work begins"
	}
	return spacetime.Refused, w.idle
}

// accessTicket ends a request to the store. It is the harness's, and means nothing to a reader.
var accessTicket = regexp.MustCompile(` +\d+\.\d+$`)

func accessLabel(e *history.Event) string {
	if e.Accepted {
		return e.Key + " := " + e.Value
	}
	return e.Key + " is " + cmp.Or(e.Value, "unset")
}
