package warning

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

// ofJob lists the warnings of a job. Those of a lock are about calls that it does not have.
func ofJob(r *Recording) []Finding {
	found := ofApplication(r)
	if text, site := hungCall(r); text != "" {
		found = append(found, Finding{scenarios.HungCall, text, site})
	}
	if text := ignoredLoss(r); text != "" {
		found = append(found, Finding{Name: scenarios.IgnoredLoss, Text: text})
	}
	if text := selfBlockingJob(r); text != "" {
		found = append(found, Finding{Name: scenarios.SelfBlocking, Text: text})
	}
	return found
}

// hungCall finds a call of a job that was still open at the end, although no fault was left and nobody had worked for
// as long as the liveness bound. It is for the calls that the checker cannot blame: they wait for a lost reply, the
// lock may be taken, or they are only overdue.
func hungCall(r *Recording) (string, Site) {
	if text, site := overdueCall(r); text != "" {
		return text, site
	}
	last := r.first(history.WorkloadEnd)
	if last < 0 {
		return "", Site{}
	}
	var open []*history.Event // the invocations
	idle := r.Scenario.Heal   // since when nobody has worked
	working := map[int]bool{}
	for i := range r.Events[:last] {
		e := &r.Events[i]
		if !e.ByClient() || e.F != history.Acquire && e.F != history.Release && e.F != history.Crash {
			continue
		}
		if open = dropProcess(open, e.Process); e.Type == history.Invoke {
			open = append(open, e)
		}
		if e.F == history.Acquire && e.Type == history.OK {
			working[e.Process] = true
		} else if working[e.Process] {
			delete(working, e.Process)
			idle = max(idle, e.Time)
		}
	}
	end, bound := r.Events[last].Time, checker.BoundsOf(&r.Header, r.Events).Liveness+r.Header.Job.Every
	if len(open) == 0 || len(working) > 0 || end-max(idle, open[0].Time) <= bound {
		return "", Site{}
	}
	call := open[0]
	text := fmt.Sprintf("a call of the job on %s had not returned %v after the faults were over", call.Node,
		millis(end-r.Scenario.Heal))
	switch {
	case !r.faulty():
		return "", Site{}
	case slices.Contains(r.Hindered, call.Node):
		text += "; give its client a timeout"
	}
	return text, Site{Call: call.Index, Client: call.Node, At: end - 1}
}

func dropProcess(events []*history.Event, process int) (rest []*history.Event) {
	for _, e := range events {
		if e.Process != process {
			rest = append(rest, e)
		}
	}
	return rest
}
