package warning

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// selfBlocking times the first acquire of a lock's own scenario, which has no rival.
func selfBlocking(r *Recording) (string, Site) {
	if calls := r.acquires(); r.faulty() && len(calls) > 0 {
		c := calls[0]
		if took := c.returned - c.called; took > r.Scenario.Lease*expiryPercent/100 {
			return fmt.Sprintf("after a lost reply and a retry by the client, %s waited %v for a lock that nobody else wanted",
				c.node, millis(took)), Site{Call: c.index, At: c.called + took/2}
		}
	}
	return "", Site{}
}

// selfBlockingJob finds a call that took a lock key without getting the reply, asked again, and did no work while the
// key stood. A further fault could explain that as well, so there must be none.
func selfBlockingJob(r *Recording) string {
	if len(r.RepeatedInVain) == 0 {
		return ""
	}
	w, owners, end := workloadOf(r), ownership.Of(r.History), r.Events[r.first(history.WorkloadEnd)].Time
	for _, o := range w.operations {
		if o.invoke.F != history.Acquire || !slices.Contains(r.RepeatedInVain, o.result.Index) {
			continue
		}
		machine := o.invoke.Node
		for _, write := range owners.Kept(machine, int(o.invoke.Index-1), int(o.result.Index-1)) {
			t := write.Tenure
			until := min(t.End, end)
			if write != t.Taken() || t.Ending != ownership.Expired || w.worked(machine, write.Time, until) ||
				!isOneFault(w.impacts.Until(until).Reaching(machine)) {
				continue
			}
			return fmt.Sprintf("after a lost reply, a retry of %s met the key %s that its first attempt had written, and "+
				"that key stood for %v without any work by %[1]s", machine, visible.Line(write.Key), millis(until-write.Time))
		}
	}
	return ""
}

// worked reports whether a machine began some work from one time on, and before another.
func (w *workload) worked(machine string, from, until time.Duration) bool {
	return slices.ContainsFunc(w.operations, func(o operation) bool {
		return o.acquired() && o.result.Node == machine && from <= o.result.Time && o.result.Time < until
	})
}

func isOneFault(impacts impact.List) bool {
	return len(impacts) > 0 && !impacts.Has(func(i impact.Impact) bool { return i.Position != impacts[0].Position })
}
