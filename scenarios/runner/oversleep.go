package runner

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// Oversleep says whether the waiters of a user-supplied lock skip attempts that can only be refused again, see
// sim.Oversleep. So do clients that spin outside of an acquire, and the pauses grow after which picklock repeats an
// acquire. The zero value skips nothing.
type Oversleep struct {
	// After is how many attempts of each call are never skipped.
	After int
	// UntilHeal makes it Sparing once liveness is checked.
	UntilHeal bool `json:",omitempty"`
	// Brief leaves out more of what only repeats itself: a waiter tries once for each change, and endless programs stop
	// soon after the last fault, also on ZooKeeper. Jobs and loops ignore it.
	Brief bool `json:",omitempty"`
}

const (
	// One seed in eight leaves countedAttempts of each call alone, for locks that count theirs.
	fewAttempts, countedAttempts, countingSeeds = 2, 128, 8
	// stepsPerLease bounds how late a waiter notices a change that no event announces.
	stepsPerLease = 4
	// A Sparing run leaves spinningAttempts of each call alone, and has sparingSteps within the liveness bound.
	spinningAttempts, sparingSteps = 2048, 32

	afterPrefix, briefSuffix, untilHealSuffix = "after-", "-brief", "-until-heal"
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

// String is the form in replay files and scripts, such as "after-2-until-heal"; "" for the zero value.
func (o Oversleep) String() string {
	if o.After == 0 {
		return ""
	}
	text := afterPrefix + strconv.Itoa(o.After)
	if o.Brief {
		text += briefSuffix
	}
	if o.UntilHeal {
		text += untilHealSuffix
	}
	return text
}

// ParseOversleep reads what String writes.
func ParseOversleep(text string) (o Oversleep, err error) {
	text = upgrade.Oversleep(text)
	number, untilHeal := strings.CutSuffix(strings.TrimPrefix(text, afterPrefix), untilHealSuffix)
	number, o.Brief = strings.CutSuffix(number, briefSuffix)
	o.After, err = strconv.Atoi(number)
	if o.UntilHeal = untilHeal; err != nil || o.After < 1 || o.String() != text {
		return Oversleep{}, fmt.Errorf("want a number of attempts, as in %s or %s", Oversleep{After: fewAttempts},
			Oversleep{After: fewAttempts, UntilHeal: true})
	}
	return o, nil
}

// Sparing oversleeps only where a run could not be afforded otherwise, as when a waiter spins for minutes.
func (o Oversleep) Sparing() Oversleep {
	if o.After == 0 {
		return o
	}
	return Oversleep{After: max(o.After, spinningAttempts)}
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
		r.recording.outcome.Oversleep = r.setup.Oversleep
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

// violates reports whether the workload violates a property, or one of a group.
func (o *Outcome) violates(group checker.Property) bool {
	return slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool {
		return checker.Covers(group, v.Property) && slices.ContainsFunc(v.Violations, func(x checker.Violation) bool {
			return !o.Unrecovered || x.From < o.End
		})
	})
}
