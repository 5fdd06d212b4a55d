package runner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim/redis"
)

// footprint is what fault-free runs have shown of a user-supplied lock, see observations. The zero value knows nothing.
type footprint struct {
	// keys are the lock on Redis: deleting one lets a rival in. Nil if they are not known.
	keys []string
	// expiring are the keys that have a TTL during a hold without faults.
	expiring []string
	// locks has the patterns of the keys of a job or a loop.
	locks lockkeys.Set
	// onlyCall is nil, unless the job does its work in the first call and skips the next.
	onlyCall plan.WorkingCall
	// calendar is history.Job.Calendar.
	calendar bool
	// refusal says why no run of the application can have a verdict.
	refusal string
	// relayed says that a goroutine of the client library sends the requests of its calls.
	relayed bool
	// valid says that a new handle can rely on its hold when the acquire returns.
	valid bool
	// session says that an acquire relies on a lock key whose lease it does not set.
	session bool
	// noTry says that TryLock returns errors.ErrUnsupported.
	noTry bool
	// budget is after how many requests a waiter stops by itself; 0 if it was not seen to.
	budget int
	// idle is the sessions and ephemeral nodes of one handle that holds nothing.
	idle warning.Census
	warning.Observed
}

func (f *footprint) known() bool { return f.keys != nil }

// footprintKey is all that a footprint depends on, so that a run does not depend on the runs before it.
type footprintKey struct {
	implementation, name string
	servers, permits     int
	read                 bool
	keys                 string // of the workload
	parameters           string
}

// parameters renders the lock's own settings, in the order of their names.
func (c *testCase) parameters() string { return fmt.Sprintf("%q", c.expectation.Knobs) }

// learnLock gives the case the footprint of its lock, in all the ways in which its programs acquire.
func (c *driver) learnLock() error {
	plain := footprintKey{
		implementation: c.entry.Name, name: c.scenario.Lock, servers: c.scenario.Servers, permits: c.permits(),
		parameters: c.parameters(),
	}
	subjects, gathers := []footprintKey{plain}, false
	for _, name := range scenarios.ProgramNames(c.scenario.Programs) {
		for _, step := range c.scenario.Programs[name].Steps {
			s := plain
			gathers = gathers || step.Verb == scenarios.Gather
			// One key at a time: no single deletion lets in a rival that wants several.
			for s.keys = range strings.SplitSeq(step.Keys, " ") {
				for _, s.read = range []bool{false, c.entry.Guarantees.ReadWrite} {
					if !slices.Contains(subjects, s) && (step.SkipTo > 0 || c.scenario.Programs[name].Keys() == "") {
						subjects = append(subjects, s)
					}
				}
			}
		}
	}
	for i, s := range subjects {
		f, err := c.setup.Locks.footprint(s, func() (footprint, error) { return c.observe(s) })
		if err != nil {
			return err
		}
		switch {
		case i == 0:
			c.footprint = f
		case f.known() && c.footprint.known():
			c.footprint.keys = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.footprint.keys, f.keys))))
		default:
			c.footprint.keys = nil
		}
	}
	if gathers { // its keys differ from seed to seed
		c.footprint.keys = nil
	}
	return nil
}

// snapshot is keys on the servers.
type snapshot map[serverKey]redis.Stored

type serverKey struct {
	server int
	key    string
}

// primaries are the machines that serve clients, those of other shards included.
func (r *redises) primaries() []*redis.Machine { return slices.Concat(r.machines, r.shards) }

func (r *redises) contents() snapshot {
	all := snapshot{}
	for i, m := range r.primaries() {
		for key, stored := range m.Contents() { // order-free: fills a map
			all[serverKey{i, key}] = stored
		}
	}
	return all
}

func (*zooKeeper) contents() snapshot { return nil }

// lockState is the lock keys that exist.
func (r *run) lockState() snapshot { return r.backend.contents().of(r.footprint.keys) }

// of drops all other keys.
func (s snapshot) of(keys []string) snapshot {
	maps.DeleteFunc(s, func(k serverKey, _ redis.Stored) bool { return !slices.Contains(keys, k.key) })
	return s
}

func (s snapshot) names() (keys []string) {
	for k := range s { // order-free: sorted below
		keys = append(keys, k.key)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func (s snapshot) equal(other snapshot) bool {
	return maps.EqualFunc(s, other, func(a, b redis.Stored) bool { return a.Value == b.Value && a.Deadline == b.Deadline })
}

// within reports whether a later snapshot still has all members of the keys.
func (s snapshot) within(later snapshot) bool {
	for k, stored := range s { // order-free: all must be
		if slices.ContainsFunc(stored.Members, func(m string) bool { return !slices.Contains(later[k].Members, m) }) {
			return false
		}
	}
	return true
}

// sharesLease reports whether a key of a later snapshot expires when it did in this one.
func (s snapshot) sharesLease(later snapshot) bool {
	for k, stored := range later { // order-free: any will do
		if stored.Deadline != 0 && stored.Deadline == s[k].Deadline {
			return true
		}
	}
	return false
}
