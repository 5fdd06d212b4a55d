package runner

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim"
)

// capability is one thing that the bench must be able to do to a lock, and the proof that it can: a scenario in which
// that thing alone makes a lock fail that holds without it.
type capability struct {
	name, does string

	scenario, implementation string
	shows                    string // a property or a mechanism
	// The capability is taken away by one of these: faults of some kinds, a setting of the scenario, or a judgement.
	kinds   []faults.Kind
	apart   []faults.Kind // faults that the scenario has beside them; they are taken away in any case
	neutral func(*scenarios.Scenario)
	judged  []checker.Property
	// without says in words what it is like then.
	without string
}

// seedsOfProof is how many seeds a capability has to show itself in, and how many must hold without it.
const seedsOfProof = 30

var capabilities = []capability{
	{
		name: "TTL", does: "a lease expires, also between two commands of one call",
		scenario: "overstay", implementation: "redis/getset", shows: "R13",
		neutral: func(s *scenarios.Scenario) { s.Lease = time.Hour }, without: "a lease of an hour",
	},
	{
		name: "YIELD", does: "clients interleave between any two requests",
		scenario: "zk-lost-wakeup", implementation: "zk/fair", shows: "Z16",
		neutral: func(s *scenarios.Scenario) { s.Latency = sim.Fixed(time.Millisecond) }, without: "every message takes 1 ms",
	},
	{
		name: "LIVENESS", does: "checks that a waiter eventually acquires the lock",
		scenario: "zk-lost-wakeup", implementation: "zk/fair", shows: "liveness",
		judged: []checker.Property{checker.Liveness}, without: "safety alone",
	},
	{
		name: "LOSTREPLY", does: "a request is executed and its reply lost",
		scenario: "zk-lost-create", implementation: "zk/fair-repaired!create-untracked", shows: "liveness",
		kinds: []faults.Kind{faults.LoseReply},
	},
	{
		name: "PAUSE", does: "a machine is paused",
		scenario: "slow-unlock", implementation: "redis/getset", shows: "R5",
		kinds: []faults.Kind{faults.Pause},
	},
	{
		name: "TIMERS", does: "the timers of a lock fire late or out of order while the machine runs",
		scenario: "starved-timers", implementation: "redis/setnx-px!deadline-untold", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.StarveTimers, faults.ReorderTimers},
	},
	{
		name: "TIMERS", does: "the timers of a lock fire out of order",
		scenario: "starved-timers", implementation: "redis/setnx-px!deadline-untold", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.ReorderTimers}, apart: []faults.Kind{faults.StarveTimers},
	},
	{
		name: "DROPCONN", does: "a connection breaks before a request is executed",
		scenario: "zk-delete-fails", implementation: "zk/fair", shows: "Z20",
		kinds: []faults.Kind{faults.LoseRequest},
	},
	{
		name: "SESSION", does: "the server expires a session early",
		scenario: "zk-session-lost", implementation: "zk/fair", shows: "Z8",
		kinds: []faults.Kind{faults.ExpireSession},
	},
	{
		name: "CRASH", does: "a process crashes at any step and restarts with the same or a new identity",
		scenario: "abandoned", implementation: "redis/getset", shows: "R20",
		kinds: []faults.Kind{faults.Crash},
	},
	{
		name: "WATCH", does: "a disconnect fires every watch with an unexpected event",
		scenario: "zk-blip", implementation: "zk/fair", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.Cut},
	},
	{
		name: "WATCH", does: "a watch event is delayed, lost or duplicated; no real server loses one",
		scenario: "zk-lost-event", implementation: "zk/go-zookeeper", shows: "liveness",
		kinds: []faults.Kind{faults.LoseEvent, faults.DelayEvent, faults.RepeatEvent},
	},
	{
		name: "PARTITION", does: "a link is partitioned in one direction or both, with a reset or silently",
		scenario: "zk-partition", implementation: "zk/fair-repaired!no-deadline", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.Cut},
	},
	{
		name: "PARTITION", does: "a connection is reset and cannot be reopened for a while",
		scenario: "pubsub-cut-off", implementation: "redis/pubsub!broken-subscription-ignored", shows: "liveness",
		kinds: []faults.Kind{faults.Cut},
	},
	{
		name: "PARTITION", does: "a link is partitioned in one direction only",
		scenario: "zk-slow-answer", implementation: "zk/fair-repaired!deadline-from-answer", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.Cut},
	},
	{
		name: "BADARG", does: "timeouts are zero, negative or the maximum",
		scenario: "odd-waits", implementation: "redis/getset", shows: "truthful-refusal",
		neutral: func(s *scenarios.Scenario) {
			programs := maps.Clone(s.Programs)
			for name := range programs {
				programs[name] = s.Programs["c1"]
			}
			s.Programs = programs
		},
		without: "all wait as c1 does",
	},
	{
		name: "BADARG", does: "clients use different prefixes for their nodes",
		scenario: "zk-prefixes", implementation: "zk/fair", shows: "Z11",
		neutral: func(s *scenarios.Scenario) { s.Differ = nil }, without: "equal prefixes",
	},
	{
		name: "BADARG", does: "a foreign node is among those of the lock",
		scenario: "zk-foreign-child", implementation: "zk/fair-repaired!foreign-nodes-counted", shows: "liveness",
		kinds: []faults.Kind{faults.AddPath},
	},
	{
		name: "BADARG", does: "clients generate equal tokens",
		scenario: "shared-random", implementation: "redis/setnx-px", shows: "mutual-exclusion",
		neutral: func(s *scenarios.Scenario) { s.Random = scenarios.OwnIdentity }, without: "tokens that differ",
	},
	{
		name: "SHAREDOBJ", does: "several goroutines use one handle, or several handles one identity",
		scenario: "shared-handle", implementation: "redis/getset", shows: "R10",
		neutral: func(s *scenarios.Scenario) { s.Threads = scenarios.OwnThreads }, without: "a handle for each thread",
	},
	{
		name: "CANCEL", does: "a call is cancelled or times out, at any step",
		scenario: "cancelled-wait", implementation: "zk/fair", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.CancelCall},
	},
	{
		name: "CANCEL", does: "a call times out between the execution of its request and the reply",
		scenario: "cancelled-acquire", implementation: "redis/getset-repaired!no-cleanup-after-unknown", shows: "liveness",
		kinds: []faults.Kind{faults.CancelCall},
	},
	{
		name: "PUBSUB", does: "a pub/sub message is delayed, lost, duplicated or has no subscriber yet",
		scenario: "pubsub-lost-message", implementation: "redis/pubsub!no-fallback-timer", shows: "liveness",
		kinds: []faults.Kind{faults.LoseEvent, faults.DelayEvent, faults.RepeatEvent},
	},
	{
		name: "MULTI", does: "several servers keep one lock, and fail independently",
		scenario: "redlock-forgotten", implementation: "redis/redlock", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.Restart, faults.ClockStep},
	},
	{
		name: "DELAYREQ", does: "a request stays in the network and is executed late",
		scenario: "slow-unlock", implementation: "redis/setnx-px!release-without-compare", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.DelayRequest},
	},
	{
		name: "AUTORETRY", does: "the client library retries a request",
		scenario: "resent-release", implementation: "redis/getset-repaired!resent-release-lost", shows: "linearizability",
		neutral: func(s *scenarios.Scenario) { s.Retries = 0 }, without: "no retries",
	},
	{
		name: "CLOCKSKEW", does: "the clock of a client has an offset or drifts",
		scenario: "client-clock", implementation: "redis/getset-repaired!expiry-by-client-clock", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.ClockOffset, faults.ClockDrift},
	},
	{
		name: "CLOCKSKEW", does: "a client takes seconds for milliseconds when it reads its clock",
		scenario: "clock-unit", implementation: "redis/getset-repaired!expiry-by-client-clock", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.ClockUnit},
	},
	{
		name: "CLOCKJUMP", does: "the clock of a server jumps",
		scenario: "envelope-clock", implementation: "redis/getset", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.ClockStep},
	},
	{
		name: "TIMESRV", does: "the time server is unavailable or slow",
		scenario: "time-server-down", implementation: "redis/getset", shows: "R18",
		kinds: []faults.Kind{faults.Down},
	},
	{
		name: "TIMESRV", does: "the time server restarts and closes its connections gracefully",
		scenario: "time-server-restart", implementation: "redis/getset", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.Restart},
	},
	{
		name: "TIMESRV", does: "the time server's clock is not monotonic",
		scenario: "time-jitter", implementation: "redis/getset", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.ClockJitter},
	},
	{
		name: "ADMIN", does: "a third party removes or adds keys and nodes",
		scenario: "zk-removed", implementation: "zk/fair", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.RemovePath, faults.AddPath},
	},
	{
		name: "NODERESTART", does: "a server restarts without its data",
		scenario: "empty-restart", implementation: "redis/getset-repaired", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.Restart},
	},
	{
		name: "NODERESTART", does: "a server restarts without its last writes",
		scenario: "rolled-back", implementation: "redis/setnx-px", shows: "mutual-exclusion",
		kinds: []faults.Kind{faults.RollBack},
	},
	{
		name: "FAILOVER", does: "a replica is promoted before it has replicated the latest writes",
		scenario: "failover", implementation: "redis/setnx-px", shows: "R14",
		kinds: []faults.Kind{faults.FailOver},
	},
	{
		name: "FOLLOWERLAG", does: "a follower lags and serves stale reads",
		scenario: "zk-stale-search", implementation: "zk/fair-repaired!stale-search", shows: "liveness",
		kinds: []faults.Kind{faults.Slow},
	},
	{
		name: "SEQPRESET", does: "the counter of sequential nodes is about to overflow",
		scenario: "zk-counter-wrap", implementation: "zk/fair", shows: "Z12",
		kinds: []faults.Kind{faults.PresetCounter},
	},
	{
		name: "SCRIPTFAIL", does: "a script on the server fails midway and keeps what it has written",
		scenario: "failed-script", implementation: "redis/getset-repaired", shows: "liveness",
		kinds: []faults.Kind{faults.FailScript},
	},
	{
		name: "RESOURCE", does: "checks writes to the protected resource, with and without fencing tokens",
		scenario: "reentry-after-expiry", implementation: "redis/getset-repaired!reentry-after-loss", shows: "resource",
		judged: []checker.Property{checker.Resource, checker.ResourceFenced}, without: "the lock alone",
	},
}

// bare is the scenario without the capability.
func (c *capability) bare(s *scenarios.Scenario) *scenarios.Scenario {
	bare := withoutFaults(s, c.kinds)
	if c.neutral != nil {
		c.neutral(bare)
	}
	return bare
}

// withoutFaults is the scenario without its faults of some kinds.
func withoutFaults(s *scenarios.Scenario, kinds []faults.Kind) *scenarios.Scenario {
	bare := *s
	bare.Implementations = slices.Clone(s.Implementations)
	drop := func(all []faults.Template) []faults.Template {
		return slices.DeleteFunc(slices.Clone(all), func(t faults.Template) bool {
			return slices.Contains(kinds, t.Low().Kind)
		})
	}
	bare.Faults = drop(s.Faults)
	for i := range bare.Implementations {
		if e := &bare.Implementations[i]; e.Faults != nil {
			e.Faults = append([]faults.Template{}, drop(e.Faults)...)
		}
	}
	return &bare
}

// shown reports whether an outcome shows what the capability is to show.
func (c *capability) shown(o *Outcome) bool {
	_, ok := o.Find(Wanted{Property: checker.Property(c.shows)})
	if mechanism.Known(c.shows) {
		_, ok = o.Find(Wanted{Mechanism: c.shows})
	}
	return ok
}

// prove runs the scenario with and without the capability, and returns the first seed that shows it.
func (c *capability) prove(t *testing.T) (first uint64) {
	s, err := scenarios.Load(c.scenario)
	if err != nil {
		t.Fatal(err)
	}
	s = withoutFaults(s, c.apart)
	setup := Setup{Scenario: s, Implementation: c.implementation}
	var outcome *Outcome
	for setup.Seed = 1; setup.Seed <= seedsOfProof; setup.Seed++ {
		if outcome = mustRun(t, setup); c.shown(outcome) {
			break
		}
	}
	if first = setup.Seed; first > seedsOfProof {
		t.Errorf("%s: %s does not show %s in %d seeds of %s", c.name, c.implementation, c.shows, seedsOfProof, c.scenario)
		return 0
	}
	if c.judged != nil {
		c.holds(t, outcome, first)
		return first
	}
	setup.Scenario = c.bare(s)
	for setup.Seed = 1; setup.Seed <= seedsOfProof; setup.Seed++ {
		c.holds(t, mustRun(t, setup), setup.Seed)
	}
	return first
}

// holds expects that no property is violated but those whose judgement is the capability.
func (c *capability) holds(t *testing.T, o *Outcome, seed uint64) {
	for _, v := range o.Verdicts {
		judged := slices.ContainsFunc(c.judged, func(p checker.Property) bool { return checker.Covers(p, v.Property) })
		if !judged && !v.Skipped && v.Result == checker.Violated {
			t.Errorf("%s: without it %s of %s is violated in seed %d of %s", c.name, v.Property, c.implementation, seed,
				c.scenario)
		}
	}
}

// words says what is taken away.
func (c *capability) words() string {
	if c.without != "" {
		return c.without
	}
	names := make([]string, len(c.kinds))
	for i, kind := range c.kinds {
		names[i] = kind.String()
	}
	text := "no " + strings.Join(names, ", ")
	for _, kind := range c.apart {
		text += " (with no " + kind.String() + " in either)"
	}
	return text
}

// TestEveryKindOfFaultIsUsed wants each kind in some scenario of the library or the suite by name, not only in pools.
func TestEveryKindOfFaultIsUsed(t *testing.T) {
	used := map[faults.Kind]bool{}
	all := scenarios.Library()
	for _, cluster := range []bool{false, true} {
		lock := impl.Entry{Backend: "redis", Library: true, Guarantees: impl.Guarantees{Cluster: cluster}}
		all = append(all, scenarios.Suite(lock, 1, time.Second)...)
	}
	for _, s := range all {
		for seed := uint64(1); s.Cases == scenarios.Crossed && seed <= 10; seed++ {
			_, drawn, _ := plan.Concrete(s, impl.Guarantees{}, seed)
			for _, fault := range drawn {
				used[fault.Kind] = used[fault.Kind] || fault.Kind == faults.CancelCaller // a condition names it
			}
		}
		templates := slices.Clone(s.Faults)
		for _, e := range s.Implementations {
			templates = append(templates, e.Faults...)
		}
		for _, template := range templates {
			used[template.Low().Kind] = true
		}
	}
	for _, kind := range faults.Kinds() {
		if !used[kind] && !kind.Has(faults.Schedules) { // only enumerated cases have those
			t.Errorf("no scenario has a fault such as %q", kind.Syntax())
		}
	}
}

// TestCapabilities proves every capability and keeps the table of capabilities.md. Write it anew with -rewrite.
func TestCapabilities(t *testing.T) {
	long.ForRelease(t)
	var table strings.Builder
	table.WriteString(capabilityHead)
	for _, c := range capabilities {
		first := c.prove(t)
		fmt.Fprintf(&table, "| %s | %s | [%s](../library/%s.yaml) | %s | %s | %d | %s |\n", c.name, c.does,
			c.scenario, c.scenario, c.implementation, c.shows, first, c.words())
	}
	const path = "capabilities.md"
	if *rewrite && !t.Failed() {
		if err := os.WriteFile(path, []byte(table.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if table.String() != string(want) {
		t.Errorf("%s is out of date; run this test with -rewrite and read the difference", path)
	}
}

var capabilityHead = fmt.Sprintf(`# Capabilities

Each row is a fault or a check, with a scenario that finds a bug only because of it. With the capability, the listed
seed is the first to fail. Without it, the first %d seeds break no guarantee. If the capability is a check, that seed
violates no other property. A test generates this page.

| capability | what it does | scenario | lock | shows | first seed | without it |
| --- | --- | --- | --- | --- | --- | --- |
`, seedsOfProof)
