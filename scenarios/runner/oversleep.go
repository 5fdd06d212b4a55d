package runner

import (
	"cmp"
	"hash/crc32"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/outcome"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

const (
	// One seed in eight leaves countedAttempts of each call alone, for locks that count theirs.
	fewAttempts, countedAttempts, countingSeeds = outcome.FewAttempts, 128, 8
	// stepsPerLease bounds how late a waiter notices a change that no event announces.
	stepsPerLease = 4
	// A Sparing run leaves spinningAttempts of each call alone, and has sparingSteps within the liveness bound.
	spinningAttempts, sparingSteps = outcome.SpinningAttempts, 32
)

// OversleepOf is how a seed of a search oversleeps.
func OversleepOf(s *scenarios.Scenario, seed uint64) Oversleep {
	o := Oversleep{After: fewAttempts}
	// An enumerated case follows its base run. The name shifts the choice, since most scenarios have only a few seeds.
	if s.Cases != scenarios.Enumerated && (seed+uint64(crc32.ChecksumIEEE([]byte(s.Name))))%countingSeeds == 0 {
		o.After = countedAttempts
	}
	return o
}

// beginOversleep lets the waiters oversleep as the setup says.
func (r *run) beginOversleep() {
	o := r.setup.Oversleep
	if r.oversleep(o, o.Brief && o.After == countedAttempts && r.footprint.budget == 0); o.UntilHeal {
		r.world.At(r.scenario.Heal, func() { r.oversleep(o.Sparing(), r.policy.oneWaiter) })
	}
}

// mayOversleep leaves out the scenarios that measure a lock, which need all attempts.
func (c *testCase) mayOversleep() bool {
	return c.setup.Oversleep.After > 0 && c.policy.opaque && c.rules.oversleeps
}

// timesLock reports whether a scenario is written for a warning about a lock's timing. Its waiters oversleep only
// sparingly, which keeps a long lease affordable and leaves their first attempts on time.
func timesLock(s *scenarios.Scenario) bool { return s.Warning != "" && !plan.OnlyWarns(s) }

// oversleep changes how waiters oversleep.
func (r *run) oversleep(o Oversleep, oneWaiter bool) {
	if !r.mayOversleep() {
		return
	}
	r.pacing.eager.Store(o != o.Sparing())
	s, longestStep := r.scenario, time.Duration(0)
	step := min(s.Lease, cmp.Or(r.footprint.TTL, s.Lease)) / stepsPerLease
	if o == o.Sparing() {
		step = min(step, s.Grace/sparingSteps)
	}
	if s.Server == scenarios.ZooKeeperMachine {
		// The attempts keep the session alive if a ping is late too. The liveness bound is long and the step is short, so
		// even a sparing run needs fewer attempts on time.
		longestStep, o.After = s.SessionTimeout()/stepsPerLease, min(o.After, countedAttempts)
	}
	if r.footprint.budget > countedAttempts { // so long a wait is too rare to be left to some of the seeds
		o.After = max(o.After, r.footprint.budget)
	}
	r.world.SetOversleep(&sim.Oversleep{
		After: o.After, OneWaiter: oneWaiter, Step: step, MayBeLate: r.mayBeLate, Expiry: r.backend.nextExpiry,
		OncePerChange: o.Brief, LongestStep: longestStep, MachineTimers: r.rules.oversleepsTimers && !r.entry.Library,
	})
}

// noteOversleep records that a waiter has overslept so far, and when.
func (r *run) noteOversleep() (at time.Duration) {
	at, overslept := r.world.Overslept()
	pacedAt := time.Duration(r.pacing.latest.Load() - 1)
	if overslept || pacedAt >= 0 || r.settling.cutShort {
		r.recording.Outcome.Oversleep = r.setup.Oversleep
	}
	return max(at, pacedAt)
}

// mayBeLate reports whether a timer cannot be the one by which a holder renews, or signals a loss.
func (r *run) mayBeLate(node *sim.Node, purpose any) bool {
	g := r.entry.Guarantees
	return !g.Renewed && !g.NotifiesLoss ||
		!slices.ContainsFunc(r.clients, func(c *client) bool { return c.node == node && c.calls.Holds && !c.burst.slowed }) ||
		slices.ContainsFunc(r.recorder.waiting, func(c *client) bool { return purpose == c.calls.Latest() })
}

// tellWaiting tells a machine how many of its threads are in a call to acquire.
func (r *recorder) tellWaiting(node *sim.Node) {
	threads := 0
	for _, c := range r.waiting {
		if c.node == node {
			threads++
		}
	}
	if abandoned := r.abandoned[node]; abandoned != nil {
		abandoned.waiters = 0
	}
	node.SetWaiting(threads)
}

func (r *redises) nextExpiry(after time.Duration) (next time.Duration, expires bool) {
	for _, machine := range r.all {
		if at, has := machine.NextExpiry(); has && at > after && (!expires || at < next) {
			next, expires = at, true
		}
	}
	return next, expires
}

// nextExpiry announces none, since each ping moves the end of a session. An expiry counts as a change when it happens.
func (*zooKeeper) nextExpiry(time.Duration) (time.Duration, bool) { return 0, false }

// changesTree reports whether a request, or the server itself, may have created, changed or removed a node.
func changesTree(e zookeeper.Executed) bool {
	switch e.Op.String() {
	case "setData", "setACL", "delete", "deleteContainer", "closeSession", "expire":
		return e.Err == zookeeper.OK
	}
	return e.Created != "" || slices.ContainsFunc(e.Nested(), changesTree)
}
