package runner

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// probe returns the evidence for the warning that the scenario looks for, or "".
func (r *run) probe() string {
	if r.scenario.Warning == "" {
		return ""
	}
	detect := map[scenarios.Warning]func([]probedCall) string{
		scenarios.IgnoresContext: r.ignoresContext, scenarios.BusyWaiting: r.busyWaiting,
		scenarios.MinorityStall: r.minorityStall, scenarios.FragileRenewal: r.fragileRenewal,
		scenarios.SelfBlocking: r.selfBlocking,
	}[r.scenario.Warning]
	return detect(r.probedCalls())
}

// probedCall is an acquire. Times of what never happened are the end of the run.
type probedCall struct {
	node                       string
	called, returned, released time.Duration
	timeout                    time.Duration
	acquired                   bool
}

func (r *run) probedCalls() []probedCall {
	var calls []probedCall
	latest := map[int]int{} // by process
	for _, e := range r.recorder.history.Events {
		acquire := e.F == history.Acquire || e.F == history.TryAcquire
		switch i, has := latest[e.Process]; {
		case acquire && e.Type == history.Invoke:
			latest[e.Process] = len(calls)
			calls = append(calls, probedCall{node: e.Node, called: e.Time, returned: r.end, released: r.end, timeout: e.Wait})
		case has && acquire:
			calls[i].returned, calls[i].acquired = e.Time, e.Type == history.OK
		case has && e.F == history.Release && e.Type == history.Invoke:
			calls[i].released = e.Time
		}
	}
	return calls
}

func millis(d time.Duration) time.Duration { return d.Round(time.Millisecond) }

// ignoresContext tolerates a lock that looks at its context only between two attempts.
func (r *run) ignoresContext(calls []probedCall) string {
	for _, c := range calls {
		if late := c.returned - c.called - c.timeout; c.timeout > 0 && late > max(r.scenario.Lease/2, time.Second/4) {
			return fmt.Sprintf("Lock on %s went on for %v after its context had expired", c.node, millis(late))
		}
	}
	return ""
}

// burst is a series of requests from one client, each sent within a round trip of the one before.
type burst struct {
	first, last time.Duration
	requests    int
}

// busyBurst is more requests to each server than any one attempt to acquire needs.
const busyBurst = 50

// spinning watches for busy waiting.
type spinning struct {
	bursts   map[*sim.Node]burst
	evidence string
}

// noteRequest takes note of a request that leaves its client.
func (r *run) noteRequest(m *sim.Message) {
	s := &r.spinning
	if r.scenario.Warning != scenarios.BusyWaiting || s.evidence != "" {
		return
	}
	if s.bursts == nil {
		s.bursts = map[*sim.Node]burst{}
	}
	now := r.world.Now()
	b := s.bursts[m.Client()]
	if b.requests == 0 || now-b.last > 3*r.scenario.Latency.Max {
		b = burst{first: now}
	}
	if b.last, b.requests = now, b.requests+1; b.requests == busyBurst*r.scenario.Servers {
		s.evidence = fmt.Sprintf("%s sent %d requests in %v without a pause while it waited", m.Client().Name(), b.requests,
			millis(now-b.first))
	}
	s.bursts[m.Client()] = b
}

func (r *run) busyWaiting([]probedCall) string { return r.spinning.evidence }

func (r *run) minorityStall(calls []probedCall) string {
	for _, c := range calls {
		if c.acquired && c.returned < r.scenario.Heal {
			return ""
		}
	}
	return fmt.Sprintf("nobody acquired the lock in the %v for which a minority of the servers was silent",
		r.scenario.Heal)
}

// fragileRenewal looks for a holder that lost the lock, or had to stop, before the faults were healed.
func (r *run) fragileRenewal(calls []probedCall) string {
	if r.settling.injected == 0 || len(calls) == 0 || !calls[0].acquired {
		return ""
	}
	holder := calls[0]
	end := holder.released
	for _, c := range calls[1:] {
		if c.acquired {
			end = min(end, c.returned)
		}
	}
	if end >= r.scenario.Heal {
		return ""
	}
	return fmt.Sprintf("the hold of %s ended at %v after one failed renewal, although the server was reachable",
		holder.node, millis(end))
}

func (r *run) selfBlocking(calls []probedCall) string {
	if r.settling.injected > 0 && len(calls) > 0 {
		c := calls[0]
		if took := c.returned - c.called; took > r.scenario.Lease*9/10 {
			return fmt.Sprintf("after a lost reply and a retry by the client, %s waited %v for a lock that nobody else wanted",
				c.node, millis(took))
		}
	}
	return ""
}
