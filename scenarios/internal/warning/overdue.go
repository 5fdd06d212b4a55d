package warning

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// OverdueCall is a call that was still open after the workload, although its requests had been answered.
type OverdueCall struct {
	// Call is the index of its invocation.
	Call int64
	// Waited is how long the world went on after the workload without its return.
	Waited time.Duration
}

// overdueCall finds one that had already been open for the liveness bound when the workload ended.
func overdueCall(r *Recording) (string, Site) {
	last := r.first(history.WorkloadEnd)
	if len(r.Overdue) == 0 || last < 0 {
		return "", Site{}
	}
	end, bound := r.Events[last].Time, checker.BoundsOf(&r.Header, r.Events).Liveness
	for _, overdue := range r.Overdue {
		call := &r.Events[overdue.Call-1]
		if end-max(call.Time, r.Scenario.Heal) <= bound {
			continue
		}
		what := "the " + call.F
		if r.Header.Job != nil {
			what = "a call of the job"
		}
		text := fmt.Sprintf("%s on %s had not returned %v after the end of the run, although its requests were answered",
			what, call.Node, millis(overdue.Waited))
		return text, Site{Call: call.Index, Client: call.Node, At: end - 1}
	}
	return "", Site{}
}
