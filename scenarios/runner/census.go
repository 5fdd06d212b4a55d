package runner

import (
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

const (
	// censusRounds of contention are made between two counts.
	censusRounds = 4
	// freshNames are used one after the other, and a leak grows with each.
	freshNames = 2
	// longRest outlasts the timers with which locks tidy up.
	longRest = 10 * time.Minute
	// mostRestEvents ends that rest early if only threads, tasks or timers grow.
	mostRestEvents = 20_000
)

// Leaks are warnings, so a count fails the recovery check only if a call does.

// inspected reports whether the run looks for what needs no fault. Once in a scenario is enough for that.
func (c *testCase) inspected() bool { return len(c.setup.Plan) == 0 && c.setup.Seed == 1 }

// measureGrowth keeps what rises twice over equal rounds, and is still there after a long rest. Pools and caches
// level off, so the rounds before the first count do not count.
func (d *director) measureGrowth(c *client) {
	var counts []warning.Census
	for len(counts) < 3 {
		if !d.rounds(c, censusRounds) {
			return
		}
		if counts = append(counts, d.census()); len(counts) == 2 && counts[1].Exceeds(counts[0]) == nil {
			return
		}
	}
	growing := slices.DeleteFunc(counts[2].Exceeds(counts[1]), func(name scenarios.Warning) bool {
		// A pool also grows now and then, when a periodic request of the client library meets one of the lock.
		pooled := name == scenarios.LeakedConnections || isBackground(name)
		rarely := pooled && counts[2][name]-counts[0][name] < censusRounds
		return counts[1][name] <= counts[0][name] || rarely
	})
	if len(growing) == 0 {
		return
	}
	d.restFor(growing)
	rested := d.census()
	d.recording.Growth = warning.Growth{Before: counts[0], After: warning.Census{}, Rounds: 2 * censusRounds}
	var unclear []scenarios.Warning
	for _, name := range growing {
		if rested[name] > counts[1][name] {
			d.recording.Growth.After[name] = rested[name]
		} else if isBackground(name) && rested[name] >= len(counts)*censusRounds {
			unclear = append(unclear, name)
		}
	}
	d.measureBetweenRests(c, unclear, rested)
}

// measureBetweenRests finds a leak beside timers that end by themselves, which have inflated the earlier counts.
func (d *director) measureBetweenRests(c *client, names []scenarios.Warning, before warning.Census) {
	growth := d.recording.Growth
	if len(names) == 0 || !d.rounds(c, growth.Rounds) {
		return
	}
	d.restFor(names)
	after := d.census()
	for _, name := range names {
		if after[name]-before[name] >= censusRounds {
			growth.Before[name], growth.After[name] = before[name], after[name]
		}
	}
}

// rounds makes some, lets their leftovers expire, and reports whether all calls have worked.
func (d *director) rounds(c *client, count int) bool {
	for range count {
		if !d.round(c) {
			return false
		}
	}
	d.pass(tolerance.LeftoverLeases*d.scenario.Lease + clientTimeout)
	return true
}

func isBackground(name scenarios.Warning) bool {
	return name == scenarios.LeakedThreads || name == scenarios.LeakedTasks || name == scenarios.LeakedTimers
}

// restFor gives what is growing the time to end. Leaked timers can keep firing, and must not cost the run its verdict.
func (d *director) restFor(growing []scenarios.Warning) {
	if slices.ContainsFunc(growing, func(name scenarios.Warning) bool { return !isBackground(name) }) {
		d.rest()
		return
	}
	limit := d.runaway.steps + mostRestEvents
	d.world.RunUntil(d.world.Now()+longRest, func() bool { return d.over() || d.runaway.steps > limit })
}

// round takes the lock through its paths: a hold that outlasts its lease, and then contention.
func (d *director) round(c *client) bool {
	if !d.acquire(lockStep, c) {
		return false
	}
	d.pass(pastLease(c))
	return d.release(c) && d.contendInEveryMode(c, "")
}

// contendInEveryMode has each way of acquiring both hold and wait. Empty keys are those of the clients' programs.
func (d *director) contendInEveryMode(c *client, keys string) bool {
	modes := [][2]scenarios.Step{{lockStep, lockStep}}
	if c.traits().TryLock {
		// It may be refused, since a waiter that gave up in an earlier round can still have its place.
		if !d.serve(d.lock(c, scenarios.Step{Verb: scenarios.Try, Keys: keys})) {
			return false
		}
		modes = append(modes, [2]scenarios.Step{lockStep, tryStep})
	}
	if d.entry.Guarantees.ReadWrite {
		modes = append(modes, [2]scenarios.Step{readStep, lockStep}, [2]scenarios.Step{lockStep, readStep})
	}
	if d.entry.Guarantees.PermitsPerCall {
		all := scenarios.Step{Verb: scenarios.Lock, Permits: d.permits()}
		modes = append(modes, [2]scenarios.Step{all, all})
	}
	for _, mode := range modes {
		mode[0].Keys, mode[1].Keys = keys, keys
		if !d.contention(c, mode[0], mode[1]) {
			return false
		}
	}
	return true
}

// contenders are c, as many rivals as fill the other permits, and one more, as far as the run has them.
func (d *director) contenders(c *client) []*client {
	return append([]*client{c}, d.rivals(c, min(max(d.permits(), 1), mostContended))...)
}

// contention takes the lock in one way. A rival asks for it in another, gives up, and asks again. It is served when
// the holders release.
func (d *director) contention(c *client, held, wanted scenarios.Step) bool {
	all := d.contenders(c)
	holders := all[:max(len(all)-1, 1)]
	if held.Permits > 0 {
		holders = all[:1]
	}
	if !d.acquire(held, holders...) {
		return false
	} else if len(all) == 1 {
		return d.release(c)
	}
	rival, brief := all[len(all)-1], wanted
	if wanted.Verb == scenarios.Lock {
		brief.Timed, brief.For = true, sim.Fixed(settleTime)
	}
	wanted.Verb = scenarios.Lock
	waiter := d.start(rival, func() (bool, error) {
		if held, _ := rival.attempt(brief); held {
			return true, nil
		}
		return rival.attempt(wanted)
	})
	d.pass(3 * settleTime)
	return d.serve(waiter)
}

// measureNames keeps what stays behind for each lock name, as in a program that locks each of its orders. It comes last
// in a run, since it replaces the handles. A call that fails under another name only ends the count.
func (d *director) measureNames(c *client) {
	if len(d.scenario.Programs) > d.scenario.Clients || c.program.Keys() != "" {
		return // the scenarios with one thread and one key do as well
	}
	renamed, usual := *d.scenario, d.scenario.Lock
	d.scenario, d.footprint.keys = &renamed, nil
	first := d.nameCensus(0)
	latest, growing := first, scenarios.Warnings()
	for used := 1; used <= freshNames; used++ {
		if renamed.Lock = usual + strconv.Itoa(used); !d.useName(c) {
			d.releaseAll()
			d.failure, d.holders = nil, nil
			return
		}
		d.pass(tolerance.LeftoverLeases*d.scenario.Lease + clientTimeout)
		before := latest
		latest = d.nameCensus(used)
		growing = slices.DeleteFunc(growing, func(name scenarios.Warning) bool { return latest[name] <= before[name] })
		if len(growing) == 0 {
			return
		}
	}
	d.restFor(growing)
	rested, perName := d.nameCensus(freshNames), warning.Census{}
	for _, name := range growing {
		perName[name] = (rested[name] - first[name]) / freshNames
	}
	d.recording.Growth.PerName = perName
}

// useName contends under the scenario's present lock name, and reports whether all calls have worked.
func (d *director) useName(c *client) bool {
	if d.entry.Guarantees.KeyPerCall {
		return d.contendInEveryMode(c, "a")
	}
	for _, each := range d.contenders(c) {
		if call := d.start(each, func() (bool, error) { return true, each.newLock() }); !d.finish(call) || call.err != nil {
			return false
		}
	}
	return d.contendInEveryMode(c, "")
}

// nameCensus is the census without what a number of further names have to cost: each has a directory on ZooKeeper, and
// a counter on each Redis if its tokens must rise. If each name has its own handles, only lasting data counts.
func (d *director) nameCensus(names int) warning.Census {
	n := d.census()
	if !d.entry.Guarantees.KeyPerCall {
		persistent := n[scenarios.LeakedNodes] - d.backend.sessionCensus()[scenarios.LeakedNodes]
		n = warning.Census{scenarios.LeakedKeys: n[scenarios.LeakedKeys], scenarios.LeakedNodes: persistent}
	}
	if n[scenarios.LeakedNodes] -= names; d.recorder.history.Header.Checks.Fenced {
		n[scenarios.LeakedKeys] -= names * d.scenario.Servers
	}
	return n
}

func (r *run) census() warning.Census {
	n := r.backend.census()
	for i, c := range r.clients {
		if !c.calls.Dead && (i == 0 || r.clients[i-1].node != c.node) {
			// A client of a Cluster may take hours to meet all nodes, so the first connection to each does not count.
			n[scenarios.LeakedConnections] += c.process.Connections() - c.process.Peers()
			n[scenarios.LeakedGoroutines] += len(c.process.Goroutines())
			background := c.process.Background()
			n[scenarios.LeakedThreads] += background.Threads
			n[scenarios.LeakedTasks] += background.Tasks
			n[scenarios.LeakedTimers] += background.Timers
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
