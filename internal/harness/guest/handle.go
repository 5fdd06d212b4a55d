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
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/sim"
)

// handle is a lock object in the guest.
type handle struct {
	machine   *machine
	id        int64
	reentrant bool
	shared    bool // between threads
	tellsLoss bool
	has       func(method string) bool
	sides     map[side]*holding
}

// side is what one hold at a time can be of.
type side struct {
	keys string
	read bool
}

// holding is the latest hold of a side.
type holding struct {
	hold     *hold
	depth    int
	refusals refusals
	// byThread has those of each thread of a shared handle. The hold above is then the latest of any.
	byThread map[int]*holding
}

// view is a handle for the calls of one request.
type view struct {
	*handle

	request []string // as fields of the protocol
	*holding
}

// newMutex constructs a lock object in the guest, and offers the methods that it has.
func (m *machine) newMutex(d *declaration, on *picklock.Machine) (picklock.Mutex, error) {
	h := &handle{machine: m, reentrant: d.Reentrant, shared: d.SharedHandle, sides: map[side]*holding{}}
	members, err := h.construct("new", d.name, on)
	if err != nil {
		return picklock.Mutex{}, err
	}
	has := func(method string) bool { return slices.Contains(members, method) }
	if err := cmp.Or(d.checkProperties(members), d.checkMethods(has)); err != nil {
		m.refuse(err.Error(), "")
		return picklock.Mutex{}, err
	}
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	h.tellsLoss, h.has = has("lost"), has
	if d.takesRequests() {
		return picklock.Mutex{With: func(r picklock.Request) picklock.Mutex { return h.mutex(d, r) }}, nil
	}
	return h.mutex(d, picklock.Request{Keys: on.Keys(), Lease: on.Lease(), Permits: 1}), nil
}

// construct makes the handle's object, and returns what the guest says about its members.
func (h *handle) construct(verb, name string, on *picklock.Machine) ([]string, error) {
	fields := []string{
		encode(name), decimal(on.Lease().Microseconds()), strconv.Itoa(on.Permits()), strings.Join(on.Servers(), ","),
	}
	for _, key := range on.Keys() {
		fields = append(fields, encode(key))
	}
	made, members, err := h.invoke(context.Background(), newHold(), verb, fields...)
	if err != nil {
		return nil, made.constructorError(err)
	}
	h.machine.guest.mutex.Lock()
	defer h.machine.guest.mutex.Unlock()
	h.id = made.id
	return strings.Fields(members), nil
}

func (h *handle) mutex(d *declaration, r picklock.Request) picklock.Mutex {
	v := h.view(r, false)
	mutex := picklock.Mutex{
		Lock:   v.acquire("lock"),
		Unlock: v.release("unlock"),
		Taken:  func(err error) bool { return errors.Is(err, errBusy) },
		Until:  v.until,
		Token:  func() int64 { return v.current().token },
	}
	reader := h.view(r, d.Downgrades)
	if h.has("trylock") {
		mutex.TryLock = v.tryLock
	}
	if d.ReadWrite {
		mutex.RLock, mutex.RUnlock, mutex.RUntil = reader.acquire("rlock"), reader.release("runlock"), reader.until
	}
	if d.Extends {
		mutex.Extend = func(ctx context.Context) error {
			if v.own().depth == 0 {
				return reader.extend(ctx)
			}
			return v.extend(ctx)
		}
	}
	if h.tellsLoss {
		mutex.Lost, mutex.RLost = v.lost, reader.lost
	}
	if d.Queries && h.has("islocked") {
		mutex.IsLocked = v.query("islocked")
	}
	if d.Queries && h.has("isheld") {
		mutex.IsHeld = v.query("isheld")
	}
	return mutex
}

func (h *handle) view(r picklock.Request, read bool) view {
	request := []string{decimal(r.Lease.Microseconds()), strconv.Itoa(r.Permits)}
	for _, key := range r.Keys {
		request = append(request, encode(key))
	}
	of := side{strings.Join(request[2:], " "), read}
	if h.sides[of] == nil {
		h.sides[of] = &holding{hold: newHold(), byThread: map[int]*holding{}}
	}
	return view{h, request, h.sides[of]}
}

// thread numbers the calling thread of a shared handle, from 1. It is 0 for another handle.
func (h *handle) thread() int {
	if call, is := sim.Purpose().(interface{ Caller() int }); is && h.shared {
		return call.Caller() + 1
	}
	return 0
}

// caller is the field HANDLE of the event "call".
func (h *handle) caller() string {
	if thread := h.thread(); thread > 0 {
		return decimal(h.id) + "/" + strconv.Itoa(thread)
	}
	return decimal(h.id)
}

// own is the holding of the calling thread.
func (h view) own() *holding {
	thread := h.thread()
	if thread == 0 {
		return h.holding
	}
	h.machine.guest.mutex.Lock()
	defer h.machine.guest.mutex.Unlock()
	if h.byThread[thread] == nil {
		h.byThread[thread] = &holding{hold: newHold()}
	}
	return h.byThread[thread]
}

func (h view) call(ctx context.Context, method string, of *hold) (*call, error) {
	wait := int64(-1)
	if deadline, limited := ctx.Deadline(); limited {
		// Rounded up to a millisecond: to many libraries a timeout of zero means none.
		wait = max((time.Until(deadline)+time.Millisecond-1).Milliseconds(), 1) * 1000
	}
	c, _, err := h.invoke(ctx, of, "call", append([]string{h.caller(), method, decimal(wait)}, h.request...)...)
	return c, err
}

func (h view) query(method string) func(context.Context) (bool, error) {
	return func(ctx context.Context) (bool, error) {
		_, err := h.call(ctx, method, h.own().hold)
		if errors.Is(err, errBusy) {
			return false, nil
		}
		return err == nil, err
	}
}

func (h view) lost() <-chan struct{} { return h.current().lost }

func (h view) acquire(method string) func(context.Context) error {
	return func(ctx context.Context) error {
		if ctx.Err() == nil && h.repeatsRefusal() { // a cancellation is part of the trace
			return errBusy
		}
		c, err := h.call(ctx, method, newHold())
		if err == nil {
			h.acquired(c)
		}
		return err
	}
}

// acquired makes a call's hold the current one. A reentrant call joins the outer hold, so that either can report on it.
func (h view) acquired(c *call) {
	own := h.own()
	h.machine.guest.mutex.Lock()
	defer h.machine.guest.mutex.Unlock()
	if outer, inner := own.hold, c.hold; h.reentrant && own.depth > 0 && !outer.isLost && !inner.isLost {
		outer.until, outer.token = cmp.Or(inner.until, outer.until), cmp.Or(inner.token, outer.token)
		c.hold = outer
	}
	own.hold, h.hold = c.hold, c.hold
	own.depth++
}

func (h view) tryLock(ctx context.Context) (bool, error) {
	err := h.acquire("trylock")(ctx)
	if errors.Is(err, errBusy) {
		return false, nil
	}
	return err == nil, err
}

func (h view) release(method string) func(context.Context) error {
	return func(ctx context.Context) error {
		own := h.own()
		own.depth = max(own.depth-1, 0)
		_, err := h.call(ctx, method, own.hold)
		return err
	}
}

func (h view) extend(ctx context.Context) error {
	_, err := h.call(ctx, "extend", h.own().hold)
	if errors.Is(err, errBusy) {
		return declared.ErrNotExtended
	}
	return err
}

func (h view) current() hold {
	h.machine.guest.mutex.Lock()
	defer h.machine.guest.mutex.Unlock()
	return *h.hold
}

// until converts the hold's deadline to package time, in which picklock.Mutex states it.
func (h view) until() time.Time {
	until := h.current().until
	if until.IsZero() {
		return until
	}
	return time.Now().Add(h.machine.clock.Until(until))
}
