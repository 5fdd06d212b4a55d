package guest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock"
)

// handle is one thread's lock object in the guest.
type handle struct {
	machine   *machine
	id        int64
	reentrant bool
	tellsLoss bool
	hold      *hold // the latest
	depth     int
}

// newMutex constructs a lock object in the guest, and offers the methods that it has.
func (m *machine) newMutex(d *declaration, on *picklock.Machine) (picklock.Mutex, error) {
	h := &handle{machine: m, reentrant: d.Reentrant, hold: newHold()}
	fields := []string{
		encode(d.name), decimal(on.Lease().Microseconds()), strconv.Itoa(on.Permits()), strings.Join(on.Servers(), ","),
	}
	for _, key := range on.Keys() {
		fields = append(fields, encode(key))
	}
	made, methods, err := h.invoke(context.Background(), h.hold, "new", fields...)
	if err != nil {
		message, stack, _ := strings.Cut(err.Error(), "\n")
		return picklock.Mutex{}, errors.New(message + stackEnds(stack))
	}
	members := strings.Fields(methods)
	has := func(method string) bool { return slices.Contains(members, method) }
	if err := cmp.Or(d.checkProperties(members), d.checkMethods(has)); err != nil {
		m.refuse(err.Error(), "")
		return picklock.Mutex{}, err
	}
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	h.id, h.tellsLoss = made.id, has("lost")
	mutex := picklock.Mutex{
		Lock:   h.acquire("lock"),
		Unlock: h.release("unlock"),
		Taken:  func(err error) bool { return errors.Is(err, errBusy) },
		Until:  h.until,
		Token:  func() int64 { return h.current().token },
	}
	if has("trylock") {
		mutex.TryLock = h.tryLock
	}
	if d.ReadWrite {
		mutex.RLock, mutex.RUnlock = h.acquire("rlock"), h.release("runlock")
	}
	if d.Extends {
		mutex.Extend = h.extend
	}
	if h.tellsLoss {
		mutex.Lost = func() <-chan struct{} { return h.current().lost }
	}
	return mutex, nil
}

func (h *handle) call(ctx context.Context, method string, of *hold) (*call, error) {
	wait := int64(-1)
	if deadline, limited := ctx.Deadline(); limited {
		// Rounded up to a millisecond: to many libraries a timeout of zero means none.
		wait = max((time.Until(deadline)+time.Millisecond-1).Milliseconds(), 1) * 1000
	}
	c, _, err := h.invoke(ctx, of, "call", decimal(h.id), method, decimal(wait))
	return c, err
}

func (h *handle) acquire(method string) func(context.Context) error {
	return func(ctx context.Context) error {
		c, err := h.call(ctx, method, newHold())
		if err == nil {
			h.acquired(c)
		}
		return err
	}
}

// acquired makes a call's hold the current one. A reentrant call joins the outer hold, so that either can report on it.
func (h *handle) acquired(c *call) {
	h.machine.guest.mutex.Lock()
	defer h.machine.guest.mutex.Unlock()
	if outer, inner := h.hold, c.hold; h.reentrant && h.depth > 0 && !outer.isLost && !inner.isLost {
		outer.until, outer.token = cmp.Or(inner.until, outer.until), cmp.Or(inner.token, outer.token)
		c.hold = outer
	}
	h.hold = c.hold
	h.depth++
}

func (h *handle) tryLock(ctx context.Context) (bool, error) {
	err := h.acquire("trylock")(ctx)
	if errors.Is(err, errBusy) {
		return false, nil
	}
	return err == nil, err
}

func (h *handle) release(method string) func(context.Context) error {
	return func(ctx context.Context) error {
		h.depth = max(h.depth-1, 0)
		_, err := h.call(ctx, method, h.hold)
		return err
	}
}

func (h *handle) extend(ctx context.Context) error {
	_, err := h.call(ctx, "extend", h.hold)
	if errors.Is(err, errBusy) {
		return errors.New("extend returned false")
	}
	return err
}

func (h *handle) current() hold {
	h.machine.guest.mutex.Lock()
	defer h.machine.guest.mutex.Unlock()
	return *h.hold
}

// until converts the hold's deadline to package time, in which picklock.Mutex states it.
func (h *handle) until() time.Time {
	until := h.current().until
	if until.IsZero() {
		return until
	}
	return time.Now().Add(h.machine.clock.Until(until))
}
