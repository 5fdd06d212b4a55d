package runner

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

var (
	lockStep = scenarios.Step{Verb: scenarios.Lock}
	readStep = scenarios.Step{Verb: scenarios.Lock, Read: true}
	tryStep  = scenarios.Step{Verb: scenarios.Try}
)

// director makes the calls of an experiment, from the engine's goroutine.
type director struct {
	*run

	holders []*client
	latest  *directed     // the latest acquire
	fastest time.Duration // of the uncontended acquires
	failure *failure      // of the present experiment

	// Of a preliminary run:
	seen *observations
	key  string         // see experiment.eachKey
	idle warning.Census // of sessions, when nobody held the lock
	free snapshot       // the keys at that time
}

func newDirector(r *run) *director { return &director{run: r, fastest: scenarios.MaxSpan} }

// directed is a call that the engine has started on a client.
type directed struct {
	by          *client
	began, took time.Duration
	returned    bool
	call        *requests.Call
	ok          bool
	err         error
	// valid says that the client relied on its hold when the call returned.
	valid bool
	token int64 // of the client's latest hold
}

// failure is a call that did not do what a probe expects.
type failure struct {
	symptom symptom
	details []any // for the symptom's text
	by      *client
	call    *requests.Call
	err     error
}

// blame keeps the first failure. A call that has not returned ends the experiments, so it prevails.
func (d *director) blame(call *directed, s symptom, details ...any) {
	if d.failure == nil || s == neverReturned && !d.hung() {
		d.failure = &failure{s, details, call.by, cmp.Or(call.call, call.by.calls.Latest()), call.err}
	}
}

// latestCall stands for that of a client, whatever it returned.
func latestCall(c *client) *directed { return &directed{by: c, call: c.calls.Latest()} }

func (d *director) hung() bool { return d.failure != nil && d.failure.symptom == neverReturned }

// pass lets time go by.
func (d *director) pass(span time.Duration) { d.world.RunUntil(d.world.Now()+span, d.over) }

// start runs f on a client's machine.
func (d *director) start(c *client, f func() (bool, error)) *directed {
	call := &directed{by: c, began: d.world.Now()}
	c.process.Go("directed", func() { c.direct(call, f) })
	return call
}

// direct is to a directed call what main is to the workload. Package observer knows both by name.
func (c *client) direct(d *directed, f func() (bool, error)) {
	ok, err := f()
	valid, token := c.valid(), c.fence
	c.do(func() {
		d.returned, d.ok, d.err, d.valid, d.token = true, ok, err, valid, token
		d.call, d.took = c.calls.Latest(), c.run.world.Now()-d.began
	})
}

// await waits for at most span, and reports whether the call has returned.
func (d *director) await(call *directed, span time.Duration) bool {
	d.world.RunUntil(d.world.Now()+span, func() bool { return call.returned || d.over() })
	return call.returned
}

// finish waits for a call that must return, also through the timeouts that its client has set.
func (d *director) finish(call *directed) bool {
	d.await(call, boundsPerCall*d.bound())
	for range attempts {
		if hangs := call.by.node.Hangs(); !call.returned && hangs > 0 {
			d.await(call, hangs+d.bound())
		}
	}
	if !call.returned {
		d.blame(call, neverReturned)
	}
	return call.returned
}

// bound is the liveness bound, but at least as long as leftovers can last.
func (d *director) bound() time.Duration {
	s := d.scenario
	least := tolerance.LeftoverLeases*s.Lease + clientTimeout + time.Second
	if s.Server == scenarios.ZooKeeperMachine {
		least = scenarios.ZooKeeperBound(s.Lease)
	}
	return d.bounds().Liveness + max(least-s.Grace, 0)
}

// lock starts an acquire in the way of a step.
func (d *director) lock(c *client, step scenarios.Step) *directed {
	return d.start(c, func() (bool, error) { return c.attempt(step) })
}

// unlock starts a release. Its ok says that the hold would have been valid to its end.
func (d *director) unlock(c *client) *directed {
	d.holders = slices.DeleteFunc(d.holders, func(holder *client) bool { return holder == c })
	return d.start(c, func() (bool, error) {
		valid, deadline := c.believes(), c.deadline
		err := c.unlock(scenarios.Step{})
		return valid && (deadline.IsZero() || c.process.Clock().Until(deadline) > 0), err
	})
}

// acquire has clients take a lock for which they need not wait, and reports whether all have.
func (d *director) acquire(step scenarios.Step, clients ...*client) bool {
	for _, c := range clients {
		call := d.lock(c, step)
		switch d.latest = call; {
		case !d.join(call):
		case call.err != nil:
			d.blame(call, failedToAcquire)
		case !call.ok:
			d.blame(call, refusedFreeLock)
		case !call.valid && d.footprint.valid && call.took < c.lease()/expiryPart:
			d.blame(call, emptyHold)
		default:
			d.fastest = min(d.fastest, call.took)
			continue
		}
		return false
	}
	return true
}

// join waits for an acquire, and reports whether it has returned. If it has succeeded, its client is a holder.
func (d *director) join(call *directed) bool {
	if d.finish(call) && call.ok {
		d.holders = append(d.holders, call.by)
	}
	return call.returned
}

// release gives a hold back, which may fail if the hold is over. It reports whether all has gone well so far.
func (d *director) release(c *client) bool {
	if d.hung() {
		return false
	}
	if call := d.unlock(c); d.finish(call) {
		if d.pass(settleTime); call.err != nil && call.ok {
			d.blame(call, failedToRelease)
		}
	}
	return d.failure == nil
}

func (d *director) releaseAll() bool {
	for _, c := range slices.Clone(d.holders) {
		d.release(c)
	}
	return d.failure == nil
}

// serve frees the lock for a waiter, and releases what that gets. Under contention it may also get an error.
func (d *director) serve(waiter *directed) bool {
	d.releaseAll()
	return !d.hung() && d.join(waiter) && d.releaseAll()
}

// rivals are up to n other threads that want the same keys as c, each on a machine of its own.
func (d *director) rivals(c *client, n int) (found []*client) {
	at, machines := slices.Index(d.clients, c), map[int]bool{c.machine: true}
	for i := 1; i < len(d.clients) && len(found) < n; i++ {
		other := d.clients[(at+i)%len(d.clients)]
		if !machines[other.machine] && !other.calls.Dead && other.lock != nil && other.program.Keys() == c.program.Keys() {
			machines[other.machine], found = true, append(found, other)
		}
	}
	return found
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
