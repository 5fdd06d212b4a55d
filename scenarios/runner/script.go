package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// After the workload the engine's goroutine directs the clients itself, one call at a time.

// breath lets a release take effect that the lock finishes in the background.
const breath = 20 * time.Millisecond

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

// pass lets time go by.
func (r *run) pass(span time.Duration) { r.world.RunUntil(r.world.Now()+span, r.over) }

// start runs f on a client's machine.
func (r *run) start(c *client, f func() (bool, error)) *directed {
	d := &directed{by: c, began: r.world.Now()}
	c.process.Go("directed", func() { c.direct(d, f) })
	return d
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
func (r *run) await(d *directed, span time.Duration) bool {
	r.world.RunUntil(r.world.Now()+span, func() bool { return d.returned || r.over() })
	return d.returned
}

// lock starts an acquire in the way of a step.
func (r *run) lock(c *client, step scenarios.Step) *directed {
	return r.start(c, func() (bool, error) { return c.attempt(step) })
}

// unlock starts a release. Its ok says that the hold would have been valid to its end.
func (r *run) unlock(c *client) *directed {
	return r.start(c, func() (bool, error) {
		valid, deadline := c.believes(), c.deadline
		err := c.unlock(scenarios.Step{})
		return valid && (deadline.IsZero() || c.process.Clock().Until(deadline) > 0), err
	})
}

// failure is a probe that a client has failed.
type failure struct {
	probe string
	by    *client
	call  *requests.Call
	text  string // continues a sentence that begins with the client's name
}

func (d *directed) fails(probe, text string) *failure {
	call := d.call
	if call == nil {
		call = d.by.calls.Latest()
	}
	if d.err != nil {
		text += ": " + oneLineText(d.err)
	}
	return &failure{probe, d.by, call, text}
}

func (f *failure) event(lock string, attempts int) history.Event {
	return history.Event{
		Process: history.ProcessFault, Type: history.Fail, F: history.Probe, Key: lock, Node: f.by.node.Name(),
		Command: f.probe, Call: f.call.Index, Error: f.text, Count: int64(attempts),
	}
}
