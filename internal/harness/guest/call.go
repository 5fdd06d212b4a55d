package guest

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/sim"
)

// errBusy is the result of a call that returned false.
var errBusy = errors.New("the lock is held by another client")

// call is one call into the guest.
type call struct {
	id       int64
	ctx      context.Context
	handle   *handle
	thread   int // of a shared handle
	purpose  any // what the runner attributes its requests to
	hold     *hold
	result   chan action
	finished bool
	items    int                 // of work that it has begun
	accesses int                 // to the store, that are under way
	raised   *lockcode.Exception // what it is about to return with
}

// hold is what a lock has reported about one hold.
type hold struct {
	until  time.Time // on the machine's clock
	token  int64
	lost   chan struct{}
	isLost bool
}

func newHold() *hold { return &hold{lost: make(chan struct{})} }

func (m *machine) callNumbered(id int64) *call {
	if id < 1 || id > int64(len(m.calls)) {
		return nil
	}
	return m.calls[id-1]
}

func (c *call) perform(a *action, now time.Time) {
	switch h := c.hold; {
	case a.verb == "return":
		c.finish(*a)
	case a.verb == "until":
		h.until = now.Add(micros(a.number))
	case a.verb == "token":
		h.token = a.number
	case !c.handle.tellsLoss:
		c.handle.machine.refuse("the lock calls lost without declaring that it does: set tellsLoss (Python: tells_loss)", "")
	case !h.isLost:
		h.isLost = true
		c.handle.machine.process.Go("guest loss", func() { close(h.lost) })
	}
}

// finish wakes the caller through Process.Go, which keeps the order of the guest's actions. One step can end the calls
// of several threads, and they would otherwise race to start their timers.
func (c *call) finish(result action) {
	if c.finished { // the process exits after it
		return
	}
	c.finished = true
	c.handle.machine.process.Go("guest call", func() { c.result <- result })
}

// invoke makes a call and waits for its result. A call that ignores its cancellation goes on, and its result counts.
func (h *handle) invoke(ctx context.Context, of *hold, verb string, fields ...string) (*call, string, error) {
	m := h.machine
	c := &call{ctx: ctx, handle: h, thread: h.thread(), purpose: sim.Purpose(), hold: of, result: make(chan action, 1)}
	c.inTurn(func() {
		m.guest.mutex.Lock()
		defer m.guest.mutex.Unlock()
		m.calls = append(m.calls, c)
		c.id = int64(len(m.calls))
		if m.exited.Load() {
			c.finish(action{word: "error", text: "the process has exited"})
		}
		m.stepLocked(newEvent(verb, c.id, fields...))
	})
	life := m.process.Context()
	for cancelled := ctx.Done(); ; {
		// ranked: the three come from different events, and nothing counts after the machine's end
		select {
		case result := <-c.result:
			return c, result.text, resultError(ctx, result)
		case <-life.Done():
			return c, "", life.Err()
		case <-cancelled:
			cancelled = nil
			c.cancel(ctx)
		}
	}
}

// inTurn runs f on a goroutine of its own. Threads that call in the same instant do so in the order of their handles,
// whatever Go's scheduler does.
func (c *call) inTurn(f func()) {
	p := c.handle.machine.process
	p.Do(uint64(c.thread)<<16+uint64(c.handle.id), func() { p.Go("guest call", f) })
}

// cancel goes through a timer, which waits while the machine is paused.
func (c *call) cancel(ctx context.Context) {
	m, why := c.handle.machine, "now"
	if deadline, limited := ctx.Deadline(); limited && time.Until(deadline) <= 0 {
		why = "deadline"
	}
	c.inTurn(func() {
		m.clock.AfterFunc(0, func() { m.step(newEvent("cancel", c.id, why)) })
	})
}

func resultError(ctx context.Context, result action) error {
	switch {
	case result.word == "ok":
		return nil
	case result.word == "busy":
		return errBusy
	case result.word == "cancelled" && ctx.Err() != nil:
		return ctx.Err()
	}
	return errors.New(result.text)
}
