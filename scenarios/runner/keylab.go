package runner

import (
	"fmt"
	"math"
	"path"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// otherDate changes every field of a date and a time, and the day of the week.
const otherDate = 404*24*time.Hour + 13*time.Hour + 17*time.Minute + 11*time.Second

// keyExperiment makes the preliminary runs of a job or a loop. It is a lockkeys.Lab.
type keyExperiment struct {
	*driver

	err error
}

// castOf names the holder and the rival.
func castOf(s lockkeys.Setting) (holder, rival string) {
	if s.Varied {
		return plan.Rival, plan.Actor
	}
	return plan.Actor, plan.Rival
}

// newRun depends on nothing of the case but its lock, parameters and servers. It returns nil after an error.
func (x *keyExperiment) newRun(s lockkeys.Setting) *run {
	if x.err != nil {
		return nil
	}
	c := driver{testCase{entry: x.entry, policy: x.policy, eventLimit: x.eventLimit, isKeyExperiment: true}, x.t}
	c.expectation.Knobs = x.expectation.Knobs
	c.setup = Setup{Implementation: x.entry.Name, Transport: Wire, Seed: 1, Oversleep: Oversleep{After: fewAttempts}}
	if s.Varied {
		c.setup.Seed, c.clockOffset = 2, otherDate
	}
	holder, rival := castOf(s)
	scenario, err := plan.KeyExperiment(x.scenario, x.entry, s.Call, holder, rival, s.Later)
	if err != nil {
		x.err = err
		return nil
	}
	c.use(scenario)
	x.err = c.complete()
	if x.err != nil {
		return nil
	}
	r := c.dryRun(nil)
	r.hasCues = true
	return r
}

func (x *keyExperiment) execute(r *run) *history.History {
	rec := r.execute(x.t)
	x.err = rec.harnessError()
	return rec.History
}

// Observe implements lockkeys.Lab.
func (x *keyExperiment) Observe(s lockkeys.Setting) (o lockkeys.Observation) {
	r := x.newRun(s)
	if r == nil {
		return o
	}
	holder, _ := castOf(s)
	entry := entryOf(r, holder)
	var atWork []string
	r.steps = &stepLog{}
	r.enough = func() bool {
		if entry() != nil && !o.Works {
			o.Works, atWork = true, r.backend.candidates()
		}
		return r.steps.full() || o.Works && r.world.Now() > entry().Time+r.scenario.Lease/2
	}
	h := x.execute(r)
	if o.Declared = r.data.lockKeys; o.Works {
		o.Keys = observedKeys(keys.New(h), entry(), atWork)
	}
	return o
}

// observedKeys describes the keys that the machine of a holder wrote, and those that existed when it began to work.
func observedKeys(index *keys.Index, work *history.Event, atWork []string) (all []lockkeys.Key) {
	places, directories := map[string]int{}, map[string]bool{}
	key := func(name string) *lockkeys.Key {
		if _, known := places[name]; !known {
			places[name], all = len(all), append(all, lockkeys.Key{Name: name})
		}
		return &all[places[name]]
	}
	for _, v := range index.By(work.Node, keys.None, math.MaxInt) {
		k := key(v.Key)
		if k.Released = v.Gone; v.Request.Index < work.Index {
			k.Written, k.Created, k.Ephemeral = true, k.Created || v.Created, k.Ephemeral || v.Ephemeral
			if v.Leased {
				k.TTL = sentTTL(v.Request, v.KeyState)
			}
		}
	}
	for _, v := range index.All() {
		if _, own := places[v.Key]; !own {
			key(v.Key).Foreign = true
		}
		directories[path.Dir(v.Key)] = keys.OnZooKeeper(v.Request)
	}
	for _, name := range atWork {
		key(name).AtWork = true
	}
	return slices.DeleteFunc(all, func(k lockkeys.Key) bool { return directories[k.Name] })
}

// sentTTL is the TTL that a request gave a key, or 0 for one that outlasts every run.
func sentTTL(request *history.Event, k history.KeyState) time.Duration {
	return max((k.Expires-request.Time).Round(time.Millisecond)-time.Millisecond, 0) // a key lasts through its last one
}

// Try implements lockkeys.Lab.
func (x *keyExperiment) Try(s lockkeys.Setting, t lockkeys.Trial) (result lockkeys.Result) {
	r := x.newRun(s)
	if r == nil {
		return result
	}
	holder, rival := castOf(s)
	if t.SameHost {
		rival = holder
	}
	ready := entryOf(r, holder)
	if t.FreezeAt != "" {
		ready = r.follow(func(e *history.Event) bool {
			return e.Node == holder && e.Effect != nil &&
				slices.ContainsFunc(e.Effect.Keys, func(k history.KeyState) bool { return k.Key == t.FreezeAt && k.Created })
		})
	}
	entry := r.follow(func(e *history.Event) bool {
		return e.Node == rival && enters(e) && ready() != nil && e.Process != ready().Process
	})
	frozen, due := false, t.Due+plan.Gap(x.scenario, x.entry)
	r.enough = func() bool {
		if !frozen && ready() != nil {
			frozen = true
			r.world.At(r.world.Now(), func() { r.startRival(holder, rival, t) })
		}
		return entry() != nil || t.Due > 0 && r.world.Now() > due
	}
	h := x.execute(r)
	if entry() == nil {
		return result
	}
	for _, v := range keys.Latest(keys.New(h).By(rival, keys.None, len(h.Events))) {
		if !v.Gone {
			result.Has = append(result.Has, v.Key)
		}
	}
	result.Works, result.Time = true, max(entry().Time, 1)
	return result
}

// startRival freezes the holder, and prepares the servers for a trial.
func (r *run) startRival(holder, rival string, t lockkeys.Trial) {
	if node := r.world.Node(holder); t.SameHost {
		r.crashed(holder)
		node.Restart(false)
	} else {
		node.Pause()
		r.giveCue(rival, faults.EndWait)
	}
	r.backend.remove(t.Removed)
	if r.database != nil && !t.KeepsStore {
		r.database.undo(holder)
	}
}

func (r *redises) candidates() []string { return r.contents().names() }

func (r *redises) remove(names []string) {
	for _, m := range r.primaries() {
		for _, key := range names {
			m.Remove(key)
		}
	}
}

// candidates are the nodes without children.
func (z *zooKeeper) candidates() (nodes []string) {
	for rest := []string{"/"}; len(rest) > 0; rest = rest[1:] {
		children := z.latest().Children(rest[0])
		if len(children) == 0 && rest[0] != "/" {
			nodes = append(nodes, rest[0])
		}
		for _, child := range children {
			if node := path.Join(rest[0], child); node != "/zookeeper" {
				rest = append(rest, node)
			}
		}
	}
	slices.Sort(nodes)
	return nodes
}

func (z *zooKeeper) remove(nodes []string) {
	for _, node := range nodes {
		z.machine.Delete(node)
	}
}

// entryOf follows a run until a machine first works or leads.
func entryOf(r *run, machine string) func() *history.Event {
	return r.follow(func(e *history.Event) bool { return e.Node == machine && enters(e) })
}

// follow returns a function that gives the first event so far which passes a test, or nil.
func (r *run) follow(test func(*history.Event) bool) func() *history.Event {
	next := 0
	return func() *history.Event {
		for events := r.recorder.history.Events; next < len(events); next++ {
			if test(&events[next]) {
				return &events[next]
			}
		}
		return nil
	}
}

// learnApplication gives the case the footprint of its job or loop.
func (c *driver) learnApplication() (err error) {
	key := footprintKey{implementation: c.entry.Name, servers: c.scenario.Servers, parameters: c.parameters()}
	c.footprint, err = c.setup.Locks.footprint(key, func() (footprint, error) {
		x := &keyExperiment{driver: c}
		f := x.footprint()
		return f, x.err
	})
	return err
}

func (x *keyExperiment) footprint() footprint {
	options := x.policy.options
	found := lockkeys.Find(x, lockkeys.Program{Lease: x.entry.Lease, Calls: options.Calls, Repeats: options.Repeats})
	f := footprint{locks: found, keys: found.Names, onlyCall: x.onlyCall(), calendar: x.followsCalendar()}
	if found.Unmatched != "" {
		f.refusal = fmt.Sprintf("the declared lock key %q matches no key; before its work the %s writes %s: correct the "+
			"pattern, in which * stands for any text", found.Unmatched, x.policy.subject.Name, warning.Keys(found.Candidates))
	} else if options.Invariant {
		f.refusal = x.tryInvariant()
	}
	return f
}
