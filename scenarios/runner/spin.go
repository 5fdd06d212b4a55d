package runner

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

// These divide the limit on history events into the length of a burst that ends the run: at any time, and once its
// client has nothing left to wait for.
const longestBurstPart, futileBurstPart = 5, 50

// burst is a series of requests of one machine, each sent about one round trip after the one before.
type burst struct {
	call             *requests.Call // the latest of the machine's first thread
	first, last      time.Duration
	requests, futile int
	// slowed says that the machine counts as a waiter until its next call or duty.
	slowed bool
}

// followBurst keeps a client that spins from making its run unaffordable. Its replies come late, as those of a waiter
// do, so that the run ends with its ordinary verdict. That is impossible if each round changes the server's data, and
// the spinning itself is then the finding.
func (r *run) followBurst(node *sim.Node) {
	if !r.mayOversleep() || r.isKeyExperiment || !sim.Instrumented() && !r.entry.Guest {
		return
	}
	c, now, s := r.clientOn(node), r.world.Now(), r.scenario
	if c == nil {
		return
	}
	b := &c.burst
	switch call := c.calls.Latest(); {
	case b.call != call || r.reliesOnHold(c):
		*b = burst{call: call, first: now}
	case now-b.last > warning.BurstGap*s.Latency.Max:
		*b = burst{call: call, first: now, slowed: b.slowed}
	}
	b.last, b.requests = now, b.requests+1
	if now > s.Heal+tolerance.LeftoverLeases*s.Lease && b.requests > spinningAttempts {
		if b.futile++; slices.ContainsFunc(r.clients, r.reliesOnHold) || r.lastDuty > max(now-s.Grace, 0) {
			b.futile = 0
		}
	}
	switch {
	case b.requests > r.eventLimit/longestBurstPart || b.futile > r.eventLimit/futileBurstPart:
		r.fail(c.spinCrash())
	case b.slowed:
		node.Attempted()
	case b.requests == spinningAttempts && !c.threaded && !slices.Contains(r.recorder.waiting, c):
		b.slowed = true
		node.SetWaiting(1)
	}
}

// reliesOnHold reports whether a client is in its critical section or at work. A loop has neither.
func (r *run) reliesOnHold(c *client) bool {
	return len(r.recorder.holds[c]) > 0 && c.calls.Latest().Kind != faults.Release
}

// spinCrash is a Crash and no violation, since a traced rerun of so many requests would take gigabytes.
func (c *client) spinCrash() *lockcode.Crash {
	b := c.burst
	crash := &lockcode.Crash{Kind: lockcode.Spin, Report: fmt.Sprintf(
		"spin loop from %v to %v: %s sent %d requests without a pause\n", b.first.Round(time.Millisecond),
		b.last.Round(time.Millisecond), c.node.Name(), b.requests)}
	for _, g := range c.process.Goroutines() {
		call, _ := g.Purpose.(*requests.Call)
		if i := slices.IndexFunc(g.Stack, lockcode.Owns); i >= 0 && call != nil && call.Current() == b.call {
			crash.Source, crash.Report = lockcode.Site(g.Stack[i]), crash.Report+"\n"+lockcode.Format(g.Stack)
			break
		}
	}
	return crash
}
