package warning

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// acquire is a call of the workload. Times of what never happened are the end of the workload.
type acquire struct {
	node                       string
	index                      int64
	called, returned, released time.Duration
	timeout                    time.Duration
	acquired                   bool
}

func (r *Recording) acquires() []acquire {
	var calls []acquire
	last := r.first(history.WorkloadEnd)
	end, latest := r.Events[last].Time, map[int]int{} // by process
	for _, e := range r.Events[:last] {
		acquires := e.F == history.Acquire || e.F == history.TryAcquire
		switch i, has := latest[e.Process]; {
		case acquires && e.Type == history.Invoke:
			latest[e.Process] = len(calls)
			calls = append(calls, acquire{
				node: e.Node, index: e.Index, called: e.Time, returned: end, released: end, timeout: e.Wait,
			})
		case has && acquires:
			calls[i].returned, calls[i].acquired = e.Time, e.Type == history.OK
		case has && e.F == history.Release && e.Type == history.Invoke:
			calls[i].released = e.Time
		}
	}
	return calls
}

const (
	// A waiter pauses for less than a latePart of the lease between attempts, or else for less than leastLate.
	latePart  = 2
	leastLate = time.Second / 4
	// BurstGap is a round trip and the time between two requests, in one-way latencies.
	BurstGap = 3
	// expiryPercent of a lease is a wait for the expiry of a key that was set at the start of the call.
	expiryPercent = 90
)

// ignoresContext tolerates a lock that looks at its context only between two attempts.
func ignoresContext(r *Recording) (string, Site) {
	for _, c := range r.acquires() {
		if late := c.returned - c.called - c.timeout; c.timeout > 0 && late > max(r.Scenario.Lease/latePart, leastLate) {
			return fmt.Sprintf("Lock on %s went on for %v after its context had expired", c.node, millis(late)),
				Site{Call: c.index, At: c.called + c.timeout + late/2, Waits: true}
		}
	}
	return "", Site{}
}

// busyBurst is more requests to each server than any one attempt to acquire needs.
const busyBurst = 50

// busyWaiting finds a long series of requests from one client, each sent within a round trip of the one before.
func busyWaiting(r *Recording) (string, Site) {
	type burst struct {
		first, last time.Duration
		requests    int
	}
	bursts := map[string]burst{}
	for _, request := range r.Requests {
		b := bursts[request.Client]
		if b.requests == 0 || request.Left-b.last > BurstGap*r.Scenario.Latency.Max {
			b = burst{first: request.Left}
		}
		if b.last, b.requests = request.Left, b.requests+1; b.requests == busyBurst*r.Scenario.Servers {
			return fmt.Sprintf("%s sent %d requests in %v without a pause while it waited", request.Client, b.requests,
				millis(b.last-b.first)), Site{Client: request.Client, At: request.Left}
		}
		bursts[request.Client] = b
	}
	return "", Site{}
}

func minorityStall(r *Recording) (string, Site) {
	var first Site
	for _, c := range r.acquires() {
		if first.Call == 0 {
			first = Site{Call: c.index, At: min(c.returned, r.Scenario.Heal)}
		}
		if c.acquired && c.returned < r.Scenario.Heal {
			return "", Site{}
		}
	}
	return fmt.Sprintf("nobody acquired the lock in the %v for which a minority of the servers was silent",
		r.Scenario.Heal), first
}

// fragileRenewal looks for a holder that lost the lock, or had to stop, before the faults were healed.
func fragileRenewal(r *Recording) (string, Site) {
	calls := r.acquires()
	if !r.faulty() || len(calls) == 0 || !calls[0].acquired {
		return "", Site{}
	}
	holder := calls[0]
	end := holder.released
	for _, c := range calls[1:] {
		if c.acquired {
			end = min(end, c.returned)
		}
	}
	if end >= r.Scenario.Heal {
		return "", Site{}
	}
	return fmt.Sprintf("the hold of %s ended at %v after one failed renewal, although the server was reachable",
		holder.node, millis(end)), Site{Client: holder.node, At: end - 1}
}
