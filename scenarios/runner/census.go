package runner

import (
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/internal/declared"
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
)

// inspected reports whether the run looks for what needs no fault. Once in a scenario is enough for that.
func (c *testCase) inspected() bool { return len(c.setup.Plan) == 0 && c.setup.Seed == 1 }

// takeCensus looks for leaks. They are warnings, so it fails only if a call does.
func (k *recovery) takeCensus() *failure {
	if !k.inspected() {
		k.compareSessions()
		return nil
	}
	f := k.measureGrowth()
	if f == nil {
		k.measureNames()
	}
	return f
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
	return k.contendInEveryMode(c, "")
}

// contendInEveryMode has each way of acquiring both hold and wait. Empty keys are those of the clients' programs.
func (k *recovery) contendInEveryMode(c *client, keys string) *failure {
	modes := [][2]scenarios.Step{{lockStep, lockStep}}
	if declared.Of(c.lock).TryLock {
		// It may be refused, since a waiter that gave up in an earlier round can still have its place.
		if f := k.settleWaiter(k.lock(c, scenarios.Step{Verb: scenarios.Try, Keys: keys})); f != nil {
			return f
		}
		modes = append(modes, [2]scenarios.Step{lockStep, tryStep})
	}
	if k.entry.Guarantees.ReadWrite {
		modes = append(modes, [2]scenarios.Step{readStep, lockStep}, [2]scenarios.Step{lockStep, readStep})
	}
	if k.entry.Guarantees.PermitsPerCall {
		all := scenarios.Step{Verb: scenarios.Lock, Permits: k.permits()}
		modes = append(modes, [2]scenarios.Step{all, all})
	}
	for _, mode := range modes {
		mode[0].Keys, mode[1].Keys = keys, keys
		if f := k.contention(c, mode[0], mode[1]); f != nil {
			return f
		}
	}
	return nil
}

// contenders are c, as many rivals as fill the other permits, and one more, as far as the run has them.
func (k *recovery) contenders(c *client) []*client {
	return append([]*client{c}, k.rivals(c, min(max(k.permits(), 1), mostContended))...)
}

// contention takes the lock in one way. A rival asks for it in another, gives up, and asks again. It is served when
// the holders release.
func (k *recovery) contention(c *client, held, wanted scenarios.Step) *failure {
	all := k.contenders(c)
	holders := all[:max(len(all)-1, 1)]
	if held.Permits > 0 {
		holders = all[:1]
	}
	for i, holder := range holders {
		if _, f := k.acquire(holder, held); f != nil {
			return worse(f, k.releaseAll(holders[:i]))
		}
	}
	if len(all) == 1 {
		return k.release(c)
	}
	rival, brief := all[len(all)-1], wanted
	if wanted.Verb == scenarios.Lock {
		brief.Timed, brief.For = true, sim.Fixed(breath)
	}
	wanted.Verb = scenarios.Lock
	d := k.start(rival, func() (bool, error) {
		if held, _ := rival.attempt(brief); held {
			return true, nil
		}
		return rival.attempt(wanted)
	})
	k.pass(3 * breath)
	return worse(k.releaseAll(holders), k.settleWaiter(d))
}

// measureNames keeps what stays behind for each lock name, as in a program that locks each of its orders. It comes last
// in a run, since it replaces the handles. A call that fails under another name only ends the count.
func (k *recovery) measureNames() {
	c := k.survivors()[0]
	if len(k.scenario.Programs) > k.scenario.Clients || c.program.Keys() != "" {
		return // the scenarios with one thread and one key do as well
	}
	renamed, usual := *k.scenario, k.scenario.Lock
	k.scenario, k.footprint.keys = &renamed, nil
	first := k.nameCensus(0)
	latest, growing := first, scenarios.Warnings()
	for used := 1; used <= freshNames; used++ {
		if renamed.Lock = usual + strconv.Itoa(used); !k.useName(c) {
			return
		}
		k.pass(2*k.scenario.Lease + clientTimeout)
		before := latest
		latest = k.nameCensus(used)
		growing = slices.DeleteFunc(growing, func(name scenarios.Warning) bool { return latest[name] <= before[name] })
		if len(growing) == 0 {
			return
		}
	}
	k.pass(longRest)
	rested, perName := k.nameCensus(freshNames), warning.Census{}
	for _, name := range growing {
		perName[name] = (rested[name] - first[name]) / freshNames
	}
	k.recording.growth.PerName = perName
}

// useName contends under the scenario's present lock name, and reports whether all calls have worked.
func (k *recovery) useName(c *client) bool {
	if k.entry.Guarantees.KeyPerCall {
		return k.contendInEveryMode(c, "a") == nil
	}
	for _, each := range k.contenders(c) {
		if d := k.start(each, func() (bool, error) { return true, each.newLock() }); k.finish(d) != nil || d.err != nil {
			return false
		}
	}
	return k.contendInEveryMode(c, "") == nil
}

// nameCensus is the census without what a number of further names have to cost: each has a directory on ZooKeeper, and
// a counter on each Redis if its tokens must rise. If each name has its own handles, only lasting data counts.
func (k *recovery) nameCensus(names int) warning.Census {
	n := k.census()
	if !k.entry.Guarantees.KeyPerCall {
		persistent := n[scenarios.LeakedNodes] - k.backend.sessionCensus()[scenarios.LeakedNodes]
		n = warning.Census{scenarios.LeakedKeys: n[scenarios.LeakedKeys], scenarios.LeakedNodes: persistent}
	}
	if n[scenarios.LeakedNodes] -= names; k.recorder.history.Header.Checks.Fenced {
		n[scenarios.LeakedKeys] -= names * k.scenario.Servers
	}
	return n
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
