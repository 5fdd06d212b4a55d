package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

const (
	// censusRounds of contention are made between two counts.
	censusRounds = 4
	// longRest outlasts the timers with which locks tidy up.
	longRest = 10 * time.Minute
)

// inspected reports whether the run looks for what needs no fault. Once in a scenario is enough for that.
func (c *testCase) inspected() bool { return len(c.setup.Plan) == 0 && c.setup.Seed == 1 }

// takeCensus looks for leaks. They are warnings, so it fails only if a call does.
func (k *recovery) takeCensus() *failure {
	if k.inspected() {
		return k.measureGrowth()
	}
	k.compareSessions()
	return nil
}

// measureGrowth keeps what rises twice over equal rounds, and is still there after a long rest. Pools and caches
// level off, so the rounds before the first count do not count.
func (k *recovery) measureGrowth() *failure {
	c := k.survivors()[0]
	var counts []warning.Census
	for len(counts) < 3 {
		for range censusRounds {
			if f := k.round(c); f != nil {
				return f
			}
		}
		k.pass(2*k.scenario.Lease + clientTimeout)
		if counts = append(counts, k.census()); len(counts) == 2 && counts[1].Exceeds(counts[0]) == nil {
			return nil
		}
	}
	growing := slices.DeleteFunc(counts[2].Exceeds(counts[1]), func(name scenarios.Warning) bool {
		return counts[1][name] <= counts[0][name]
	})
	if len(growing) == 0 {
		return nil
	}
	k.pass(longRest)
	rested := k.census()
	k.recording.growth = warning.Growth{Before: counts[0], After: warning.Census{}, Rounds: 2 * censusRounds}
	for _, name := range growing {
		if rested[name] > counts[1][name] {
			k.recording.growth.After[name] = rested[name]
		}
	}
	return nil
}

// round takes the lock through its paths: a hold that outlasts its lease, and then contention.
func (k *recovery) round(c *client) *failure {
	if _, f := k.acquire(c, lockStep); f != nil {
		return f
	}
	k.pass(c.lease() + c.lease()/4)
	if f := k.release(c); f != nil {
		return f
	}
	return k.contention(c)
}

// contention is an acquire, a wait that is given up, and a wait that is served. The last begins just as the holder
// releases.
func (k *recovery) contention(c *client) *failure {
	if _, f := k.acquire(c, lockStep); f != nil {
		return f
	}
	rivals := k.rivals(c, 1)
	if len(rivals) == 0 {
		return k.release(c)
	}
	rival := rivals[0]
	d := k.start(rival, func() (bool, error) {
		if held, _ := rival.attempt(scenarios.Step{Verb: scenarios.Lock, Timed: true, For: sim.Fixed(breath)}); held {
			return true, nil
		}
		return rival.attempt(lockStep)
	})
	k.pass(3 * breath)
	return worse(k.release(c), k.settleWaiter(d))
}

// compareSessions looks for sessions and ephemeral nodes that faults have left behind. Other counts vary too much
// among correct locks: a pool may keep dead connections, and an error may be counted in a key.
func (k *recovery) compareSessions() {
	usual := warning.Census{}
	for name, n := range k.footprint.idle { // order-free: fills a map
		usual[name] = n * len(k.survivors())
	}
	if k.footprint.idle == nil || k.backend.sessionCensus().Exceeds(usual) == nil {
		return
	}
	k.pass(k.bound())
	k.recording.growth = warning.Growth{Before: usual, After: k.backend.sessionCensus()}
}

func (r *run) census() warning.Census {
	n := r.backend.census()
	for i, c := range r.clients {
		if !c.calls.Dead && (i == 0 || r.clients[i-1].node != c.node) {
			n[scenarios.LeakedConnections] += c.process.Connections()
			n[scenarios.LeakedGoroutines] += len(c.process.Goroutines())
		}
	}
	return n
}

func (r *redises) census() warning.Census {
	n := warning.Census{}
	for _, m := range r.primaries() {
		subscriptions, _ := m.Listeners()
		n[scenarios.LeakedSubscriptions] += subscriptions
		for _, key := range m.Contents() { // order-free: a sum
			if key.Deadline == 0 {
				n[scenarios.LeakedKeys]++
			}
		}
	}
	return n
}

func (*redises) sessionCensus() warning.Census { return nil }

func (z *zooKeeper) census() warning.Census {
	n := z.sessionCensus()
	_, _, persistent := z.latest().Census()
	n[scenarios.LeakedNodes] += persistent
	for _, m := range z.machines {
		watches, _, _ := m.Census()
		n[scenarios.LeakedWatches] += watches
	}
	return n
}

func (z *zooKeeper) sessionCensus() warning.Census {
	_, ephemeral, _ := z.latest().Census()
	return warning.Census{scenarios.LeakedSessions: len(z.latest().Sessions()), scenarios.LeakedNodes: ephemeral}
}
