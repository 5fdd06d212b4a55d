package realfaults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/realhistory"
)

// longHolds is how many names of each lock are held throughout the fault. They are acquired at different times, so that
// the fault meets them in different phases of renewal. One further name changes hands all the time.
const longHolds = 3

// workload is the clients of one lock and their history.
type workload struct {
	lock    *lock
	lease   time.Duration
	clients []*client
	healed  atomic.Bool // ends the long holds

	*realhistory.Recorder
}

// client acquires and releases one name in a loop, through connections of its own.
type client struct {
	*workload
	id      int
	name    string
	acquire acquire
	long    bool    // it keeps the lock until the heal
	holder  *client // the one on the holder's machine, if this is a rival

	holding   atomic.Bool
	lastGrant atomic.Int64 // as a time of the history; 0 if there was none
}

func newWorkload(r *rig, l *lock, start time.Time) *workload {
	w := &workload{lock: l, lease: r.lease, Recorder: &realhistory.Recorder{Start: start}}
	for i := range longHolds + 1 {
		name := fmt.Sprint(l.label, "-", i)
		holder := w.add(&client{name: name, acquire: l.connect(r, l, r.holder, name), long: i < longHolds})
		w.add(&client{name: name, acquire: l.connect(r, l, r.rivals, name), holder: holder})
		if !holder.long {
			w.add(&client{name: name, acquire: l.connect(r, l, r.rivals, name), holder: holder})
		}
	}
	return w
}

func (w *workload) add(c *client) *client {
	c.workload, c.id = w, len(w.clients)
	w.clients = append(w.clients, c)
	return c
}

func (w *workload) lacksLongHold() bool {
	return !slices.ContainsFunc(w.clients, func(c *client) bool { return c.long && c.holding.Load() })
}

func (c *client) grantedAfter(at time.Duration) bool { return time.Duration(c.lastGrant.Load()) > at }

func (c *client) run(ctx context.Context) {
	for time.Sleep(rand.N(c.lease / 3)); ctx.Err() == nil; time.Sleep(c.lease/100 + rand.N(c.lease/20)) {
		c.record(history.Event{Type: history.Invoke, F: history.Acquire})
		h, err := c.acquire(ctx)
		if err != nil {
			c.record(history.Event{Type: history.Info, F: history.Acquire, Error: err.Error()})
			continue
		}
		c.work(ctx, h)
		c.record(history.Event{Type: history.Invoke, F: history.Release})
		if err := h.release(context.WithoutCancel(ctx)); err != nil {
			c.record(history.Event{Type: history.Info, F: history.Release, Error: err.Error()})
		} else {
			c.record(history.Event{Type: history.OK, F: history.Release})
		}
	}
}

// work records a hold with each of its deadlines. The checker ends the hold at the last of them, so a goroutine that
// runs late on a busy machine causes no false overlap. Past its deadline a client waits for the loss signal, so a lock
// that never gives one fails the trial.
func (c *client) work(ctx context.Context, h hold) {
	deadline := h.deadline()
	granted := c.record(history.Event{Type: history.OK, F: history.Acquire, Token: h.token, Deadline: c.timeOf(deadline)})
	c.lastGrant.Store(int64(granted))
	c.holding.Store(true)
	defer c.holding.Store(false)
	for ctx.Err() == nil {
		select {
		case <-h.lost:
			c.record(history.Event{Type: history.Info, F: history.Lost})
			return
		case <-time.After(c.lease / 50):
		}
		if next := h.deadline(); next.After(deadline) {
			deadline = next
			c.record(history.Event{Type: history.Info, F: history.Renew, Deadline: c.timeOf(deadline)})
		}
		if (!c.long || c.healed.Load()) && time.Now().Before(deadline) {
			return
		}
	}
}

// timeOf is never 0, which would mean that there is no deadline.
func (w *workload) timeOf(deadline time.Time) time.Duration { return max(deadline.Sub(w.Start), 1) }

// record returns the time of the event.
func (c *client) record(e history.Event) time.Duration {
	e.Process, e.Node, e.Key = c.id, fmt.Sprint("c", c.id+1), c.name
	return c.Add(e)
}
