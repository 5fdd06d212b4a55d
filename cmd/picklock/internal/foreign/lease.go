package foreign

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// SupplyLease sets the lease of a history that has none, and reports whether it did. A hold without a deadline then
// expires one lease after its acquire was called, since no server starts counting earlier.
func (r *Recording) SupplyLease(lease time.Duration) bool {
	if r.Header.Lease != 0 || lease <= 0 {
		return false
	}
	r.Header.Lease = lease
	r.Assumed = slices.DeleteFunc(r.Assumed, func(assumed string) bool { return assumed == noLease })
	called := make(map[int]time.Duration) // by process: when its open call was made
	supplied := false
	for i := range r.Events {
		e := &r.Events[i]
		acquires := e.F == history.Acquire || e.F == history.TryAcquire || e.F == history.Extend
		switch from, open := called[e.Process]; {
		case e.Process < 0:
		case e.Type == history.Invoke:
			called[e.Process] = e.Time
		case e.Deadline != 0:
		case e.F == history.Renew && e.Type == history.Info:
			e.Deadline, supplied = later(e.Time, lease), true
		case acquires && e.Type == history.OK && open:
			e.Deadline, supplied = later(from, lease), true
		}
	}
	if supplied {
		const form = "a hold without a deadline expires %v after its acquire or its latest renewal was called"
		r.Assumed = append(r.Assumed, fmt.Sprintf(form, lease))
	}
	return true
}

// later adds without overflowing.
func later(t, by time.Duration) time.Duration {
	const last = time.Duration(1<<63 - 1)
	if t > last-by {
		return last
	}
	return t + by
}
