package runner

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/keys"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// This file finds the lock keys of a job or a loop. One machine is frozen at its work, all keys but one are removed,
// and a rival is started. The key is a lock if it keeps the rival out. All other keys are the application's data.

// mostCandidates bounds the experiments.
const mostCandidates = 16

func (r *redises) candidates() []string { return r.contents().names() }

// candidates are the ephemeral nodes, if there are several. A single one cannot be confused with another.
func (z *zooKeeper) candidates() (nodes []string) {
	for rest := []string{"/"}; len(rest) > 0; rest = rest[1:] {
		if _, stat, _ := z.latest().Peek(rest[0]); stat.EphemeralOwner != 0 {
			nodes = append(nodes, rest[0])
		}
		for _, child := range z.latest().Children(rest[0]) {
			rest = append(rest, path.Join(rest[0], child))
		}
	}
	if slices.Sort(nodes); len(nodes) < 2 {
		return nil
	}
	return nodes
}

// keyExperiment makes those runs.
type keyExperiment struct {
	*testCase

	t    *testing.T
	err  error
	call string // see declared.Calls
	// live are the keys that exist when the work begins.
	live []string
}

// learnApplication gives the case the footprint of its job or loop.
func (c *testCase) learnApplication(t *testing.T) error {
	learned, key := c.setup.Locks.footprints(), footprintKey{implementation: c.entry.Name, servers: c.scenario.Servers}
	f, has := learned[key]
	if !has {
		x := &keyExperiment{testCase: c, t: t}
		if f = x.footprint(); x.err != nil {
			return x.err
		}
		learned[key] = f
	}
	c.footprint = f
	return nil
}

// footprint joins those of all calls. A call may have nothing to do by itself, as a refund before the payment. Its lock
// is then taken to be that of the others, unless it has inputs of its own.
func (x *keyExperiment) footprint() footprint {
	all, known := footprint{writers: keyWriters{}}, true
	var inputs, locked []string
	for _, x.call = range declared.Calls(x.entry.Guarantees.Job.Calls) {
		f, own := x.footprintOfCall(), strings.Split(x.call, " ")[1:]
		if inputs = append(inputs, own...); f.works {
			all.works, all.keys, locked, known = true, append(all.keys, f.keys...), append(locked, own...), known && f.known()
			maps.Copy(all.writers, f.writers)
		}
	}
	all.keys = slices.Compact(slices.Sorted(slices.Values(all.keys)))
	if !known || slices.ContainsFunc(inputs, func(input string) bool { return !slices.Contains(locked, input) }) {
		all.keys, all.writers = nil, nil
	}
	all.onlyCall = x.onlyCall()
	if x.entry.Guarantees.Job.Invariant {
		all.refusal = x.tryInvariant()
	}
	return all
}

func (x *keyExperiment) footprintOfCall() (f footprint) {
	x.live = nil
	r := x.newRun(false, nil)
	if r == nil {
		return f
	}
	r.writers, r.steps = keyWriters{}, &stepLog{}
	entry := entryOf(r, plan.Actor)
	r.enough = func() bool {
		if e := entry(); e != nil && !f.works {
			f.works, x.live = true, r.backend.candidates()
		}
		return r.steps.full() || f.works && (r.world.Now() > entry().Time+r.scenario.Lease/2 || len(x.live) == 0)
	}
	if alone := x.execute(r); len(x.live) > 0 && x.err == nil {
		f.keys, f.writers = x.lockKeys(keys.New(alone)), r.writers
	}
	return f
}

// freeRival is a rival beside none of the candidates. If they are too many, or it needs some of them as its data, they
// are narrowed down by each filter in turn.
func (x *keyExperiment) freeRival(filters ...func(string) bool) (entered *history.Event, wrote []string) {
	if len(x.live) <= mostCandidates {
		entered, wrote = x.rival(nil, keys.Forever)
	}
	for _, filter := range filters {
		if rest := x.liveKeys(filter); entered == nil && rest != nil && len(rest) < len(x.live) {
			x.live = rest
			return x.freeRival(filters...)
		}
	}
	return entered, wrote
}

func (x *keyExperiment) lockKeys(alone *keys.Index) []string {
	created := func(key string) bool {
		return slices.ContainsFunc(alone.All(), func(v *keys.Version) bool {
			return v.Key == key && v.Created && v.Call != nil
		})
	}
	released := func(key string) bool {
		return slices.ContainsFunc(keys.Latest(alone.All()), func(v *keys.Version) bool { return v.Key == key && v.Gone })
	}
	free, wrote := x.freeRival(created, released)
	if free == nil { // the lock is no key, or something else keeps the rival out
		return nil
	}
	due := free.Time + plan.Gap(x.scenario, x.entry)
	locks := x.liveKeys(func(key string) bool {
		entered, _ := x.rival([]string{key}, due)
		return entered == nil
	})
	if locks != nil {
		return locks
	}
	entered, wroteBeside := x.rival(x.live, due)
	if entered == nil { // only several keys together are the lock
		return nil
	}
	// The lock is broken, and keeps nobody out. It is what the rival failed to write, or what a call releases.
	refused := func(key string) bool { return slices.Contains(wrote, key) && !slices.Contains(wroteBeside, key) }
	both := func(key string) bool { return refused(key) && released(key) }
	for _, test := range []func(string) bool{both, refused, released} {
		if locks = x.liveKeys(test); locks != nil {
			break
		}
	}
	return locks
}

func (x *keyExperiment) liveKeys(test func(string) bool) (some []string) {
	for _, key := range x.live {
		if test(key) {
			some = append(some, key)
		}
	}
	return some
}

// rival starts one beside some of the keys. It returns its entry, if it made one in time, and what it wrote before.
func (x *keyExperiment) rival(kept []string, due time.Duration) (entered *history.Event, wrote []string) {
	r := x.newRun(true, x.liveKeys(func(key string) bool { return !slices.Contains(kept, key) }))
	if r == nil {
		return nil, nil
	}
	entry := entryOf(r, plan.Rival)
	r.enough = func() bool { return entry() != nil || r.world.Now() > due }
	h := x.execute(r)
	for _, v := range keys.New(h).By(plan.Rival, keys.None, len(h.Events)) {
		wrote = append(wrote, v.Key)
	}
	return entry(), wrote
}

// newRun depends on nothing of the case but its lock and its servers. It returns nil after an error.
func (x *keyExperiment) newRun(withRival bool, removed []string) *run {
	if x.err != nil {
		return nil
	}
	c := testCase{entry: x.entry, policy: x.policy, eventLimit: x.eventLimit}
	c.setup = Setup{Implementation: x.entry.Name, Transport: Wire, Seed: 1, Oversleep: Oversleep{After: fewAttempts}}
	var injected faults.Plan
	if c.scenario, injected, x.err = plan.KeyExperiment(x.scenario, x.entry, x.call, withRival, removed); x.err == nil {
		x.err = c.complete(x.t)
	}
	if x.err != nil {
		return nil
	}
	return c.dryRun(injected)
}

func (x *keyExperiment) execute(r *run) *history.History {
	rec := r.execute(x.t)
	x.err = rec.harnessError()
	return rec.history
}

// entryOf follows a run until a machine first works or leads.
func entryOf(r *run, machine string) func() *history.Event {
	next := 0
	return func() *history.Event {
		for events := r.recorder.history.Events; next < len(events); next++ {
			if e := &events[next]; e.Node == machine && enters(e) {
				return e
			}
		}
		return nil
	}
}
