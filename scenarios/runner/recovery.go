package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
)

// attempts is how often a probe must fail, one bound apart. A correct handle may still have a dead connection in its
// pool, or meet what a crashed client left behind.
const attempts = 5

// recovery is the check that every surviving handle of a user-supplied lock works like a new one.
type recovery struct {
	*run

	// fastest is the shortest time that an uncontended acquire took.
	fastest time.Duration
	passed  []string // probes
}

// checkRecovery follows the workload. The run's hash is fixed before, and its calls are recorded only when the run is
// repeated because they have failed.
func (r *run) checkRecovery() {
	if r.over() || r.world.Failed() != nil || r.scenario.Grants > 0 {
		return
	}
	if why := r.unprobeable(); why != "" {
		r.addProbe(history.Event{Type: history.Info, Time: r.lastEvent(), Error: why})
		return
	}
	k := &recovery{run: r, fastest: scenarios.MaxSpan}
	end := r.seal()
	for _, trial := range k.trials() {
		if !k.insist(trial) {
			return
		}
	}
	if r.over() || r.world.Failed() != nil {
		return
	}
	if r.recordsRecovery {
		end = r.world.Now()
	}
	for _, probe := range k.passed {
		r.addProbe(history.Event{Type: history.OK, Time: end, Command: probe})
	}
}

// unprobeable says what keeps the recovery check from being made, or is "".
func (r *run) unprobeable() string {
	switch {
	case r.unfinished > 0:
		return "a client had not finished its program"
	case !r.backend.available():
		return "a server was down for good"
	case len(r.survivors()) == 0:
		return "a client still held the lock, or none was left"
	}
	return ""
}

// addProbe adds a result, also to a history that is closed.
func (r *run) addProbe(e history.Event) {
	h := &r.recorder.history
	e.Index, e.Process, e.F = int64(len(h.Events))+1, history.ProcessFault, history.Probe
	h.Events = append(h.Events, e)
}

func (r *run) lastEvent() time.Duration {
	events := r.recorder.history.Events
	return events[len(events)-1].Time
}

// seal ends what a run reports of its workload. It returns the time of the last event.
func (r *run) seal() time.Duration {
	r.world.Seal(r.recordsRecovery)
	r.recording.sealed, r.recorder.log.Keeps, r.recorder.closed = true, false, !r.recordsRecovery
	if !r.recordsRecovery {
		r.finishEvidence()
	}
	return r.lastEvent()
}

// insist makes a trial until it passes, and records the failure if it never does.
func (k *recovery) insist(trial func() *failure) (passed bool) {
	for attempt := 1; ; attempt++ {
		var f *failure
		if attempt > 1 {
			f = k.repeatReleases()
		}
		if f == nil {
			f = trial()
		}
		switch {
		case k.over() || k.world.Failed() != nil:
			return false
		case f == nil:
			return true
		case f.probe == history.ProbeReturn:
			attempt = 1 // the handle cannot be called again
		case attempt < attempts:
			k.pass(k.bound())
			continue
		}
		k.recording.unrecovered = true
		e := f.event(k.scenario.Lock, attempt)
		if k.recordsRecovery {
			k.recorder.add(e)
		} else {
			e.Call, e.Time = 0, k.lastEvent()
			k.addProbe(e)
		}
		return false
	}
}

// repeatReleases makes up for the inner releases that have failed. A reentrant lock may rightly count their levels as
// held until it is asked again.
func (k *recovery) repeatReleases() *failure {
	for _, c := range k.survivors() {
		for ; len(c.owed) > 0; c.owed = c.owed[1:] {
			d := k.start(c, func() (bool, error) { return true, c.unlockAgain(c.owed[0]) })
			if f := k.finish(d); f != nil {
				return f
			}
		}
	}
	return nil
}

// note records that a probe was exercised. A failure later on ends the check, and then nothing counts as passed.
func (k *recovery) note(probes ...string) {
	for _, probe := range probes {
		if !slices.Contains(k.passed, probe) {
			k.passed = append(k.passed, probe)
		}
	}
}

// bound is the liveness bound, but at least as long as leftovers can last.
func (r *run) bound() time.Duration {
	s := r.scenario
	least := 2*s.Lease + clientTimeout + time.Second
	if s.Server == scenarios.ZooKeeperMachine {
		least = scenarios.ZooKeeperBound(s.Lease)
	}
	return r.bounds().Liveness + max(least-s.Grace, 0)
}

// finish waits for a call, also through the timeouts that its client has set.
func (k *recovery) finish(d *directed) *failure {
	k.await(d, 2*k.bound())
	for range attempts {
		if hangs := d.by.node.Hangs(); !d.returned && hangs > 0 {
			k.await(d, hangs+k.bound())
		}
	}
	if d.returned {
		return nil
	}
	return d.fails(history.ProbeReturn, "made a call that never returned")
}

// survivors are the threads that can call their lock; none if one has not released.
func (r *run) survivors() (threads []*client) {
	for _, c := range r.clients {
		switch {
		case c.calls.Dead || c.lock == nil:
		case c.depth > 0:
			return nil
		default:
			threads = append(threads, c)
		}
	}
	return threads
}

// rivals are up to n other threads that want the same keys as c, each on a machine of its own.
func (r *run) rivals(c *client, n int) (found []*client) {
	at, machines := slices.Index(r.clients, c), map[int]bool{c.machine: true}
	for i := 1; i < len(r.clients) && len(found) < n; i++ {
		other := r.clients[(at+i)%len(r.clients)]
		if !machines[other.machine] && !other.calls.Dead && other.lock != nil && other.program.Keys() == c.program.Keys() {
			machines[other.machine], found = true, append(found, other)
		}
	}
	return found
}

// exposure says which client machines a fault can have affected.
type exposure struct {
	all      bool
	machines []string
}

func (r *run) expose(fault faults.Fault, machine string) {
	before := len(r.exposed.machines)
	for _, name := range []string{machine, string(fault.Link.From), string(fault.Link.To)} {
		if node := r.world.Node(name); node != nil && r.clientOn(node) != nil {
			r.exposed.machines = append(r.exposed.machines, name)
		}
	}
	r.exposed.all = r.exposed.all || len(r.exposed.machines) == before
}

func (e *exposure) has(c *client) bool { return e.all || slices.Contains(e.machines, c.node.Name()) }
