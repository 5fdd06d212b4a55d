package zklock

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// Repaired is a fair reentrant lock for study, with the nodes and calls of [Fair] and without its faults. Both may
// share a directory: node names are made and ordered alike, as long as one prefix is used.
//
// What it does differently:
//
//   - A place at the head of the queue is proved before it is believed: after each wake-up the children are listed
//     anew, the own node has to be among them, and at the end it is read and has to belong to the session that the
//     connection has now. Nothing else counts as success, and no error does.
//   - A node holds an id as its data. When the answer to a creation is lost, the node is looked for by that id.
//   - Whatever ends without the lock removes its node, in the background where the connection is lost, for as long as
//     the session lives; so does an unlock. The next call on the handle waits until that has been answered once.
//   - A hold has a deadline, before which its session cannot expire. Ten times per session timeout a quorum confirms
//     the node, which moves the deadline. A holder therefore stops in time even if its server is partitioned.
//   - Loss is told by Lost and by Unlock, and an owner that has lost its hold cannot enter it again.
//   - Each owner has its own hold, also on one object. Calls of different owners do not wait for each other.
//   - Nodes are ordered by their numbers. Those of other prefixes, and those from the end of the server's counter, are
//     ordered by their creation. Nodes that no session owns are no contenders.
//   - The fencing token is the zxid of the node's creation, which rises with each hold and is equal inside one.
//
// The deadline is at most 0.65 session timeouts ahead, and never more than Settings.Lease. Without
// Environment.SessionTimeout, Settings.Lease must not exceed the session timeout that the server grants.
// The knob drift is how much of it is kept back for clocks that run unequally.
//
// What no lease can do: a holder that is paused past its deadline learns of it when it wakes, after the harm. Only a
// resource that checks tokens is safe from it.
//
// Lock and TryLockFor go on when the connection is lost and fail when no request has been answered for a whole lease.
// TryLock makes one attempt and fails at once. When ctx ends, a call returns at once and what it has begun is undone in
// the background.
type Repaired struct {
	*contender
	owner impl.Owner
}

func repairedEntry() impl.Entry {
	return impl.Entry{
		Name:       "zk/fair-repaired",
		Backend:    "zookeeper",
		About:      "the nodes and API of zk/fair, with verified queue positions, a lease and fencing tokens",
		Guarantees: impl.Guarantees{Reentrant: true, Fenced: true, Leased: true, Fair: true, NotifiesLoss: true},
		Knobs: []impl.Knob{
			nodeKnob,
			aclKnob,
			{Name: "drift", Default: "10000", About: "the clock drift allowance, in parts per million of the lease"},
			{Name: "retry", Default: "50ms", About: "the initial backoff after a failure; it doubles each time"},
			{Name: "retry-max", Default: "1s", About: "the maximum backoff after a failure"},
		},
		Ablations: repairedAblations,
		New:       func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewRepaired(env, s) },
	}
}

// Deprecated: NewRepaired makes a handle on a lock for study, which can admit a second holder behind a follower that
// catches up. Use [Connect].
func NewRepaired(env impl.Environment, settings impl.Settings) (*Repaired, error) { //nolint:revive // deprecated
	site, err := newSite(repairedEntry(), env, settings)
	if err != nil {
		return nil, err
	}
	site.enableReplyTimeout()
	return &Repaired{newContender(site), settings.Owner}, nil
}

// For returns another owner's handle, with a hold and a place in the queue of its own.
func (l *Repaired) For(owner impl.Owner) impl.Lock {
	if l.off(ownerBlind) {
		return &Repaired{l.contender, owner}
	}
	return &Repaired{newContender(l.site), owner}
}

// Lock blocks until the lock is held, ctx ends, or the servers cannot be reached for a whole lease.
func (l *Repaired) Lock(ctx context.Context) error {
	_, err := l.acquire(ctx, false)
	if err != nil && l.off(errorEnters) {
		return nil
	}
	return err
}

// TryLock makes one attempt.
func (l *Repaired) TryLock(ctx context.Context) (bool, error) { return l.acquire(ctx, true) }

// TryLockFor returns false when the lock was not won within wait on the machine's monotonic clock. Without a wait it
// is TryLock. If its latest request had failed by then, it returns that error too.
func (l *Repaired) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	if wait <= 0 {
		return l.TryLock(ctx)
	}
	limited, cancel := impl.WithTimeout(ctx, l.clock, wait)
	defer cancel()
	won, err := l.acquire(limited, false)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil && !errors.Is(err, errUnreachable) {
		return l.off(waitIgnored), nil
	}
	return won, err
}

var errUnreachable = errors.New("while ZooKeeper was unreachable")

// acquire enters the own hold again, or competes for one.
func (l *Repaired) acquire(ctx context.Context, once bool) (bool, error) {
	if err := l.turn.enter(ctx); err != nil {
		return false, l.wrap("lock", err)
	}
	if h := l.current.Load(); h != nil {
		defer l.turn.leave()
		if !h.Valid() {
			return false, l.wrap("lock", impl.ErrLost)
		}
		l.level++
		return true, nil
	}
	o := newOperation(ctx)
	l.start(func() { l.compete(o, once) })
	won, err := o.wait()
	if last := o.obstacle.Load(); err != nil && err == ctx.Err() && last != nil && *last != errRefused {
		err = fmt.Errorf("%w %w: %w", err, errUnreachable, *last)
	}
	return won, l.wrap("lock", err)
}

// Unlock gives up one level. impl.ErrNotOwner means that this owner holds nothing; impl.ErrLost that the hold had ended
// before, and that this level is given up nevertheless. After any other error the level is still held, as far as
// anybody knows, and Unlock may be called again. If ctx has ended, the release still goes on in the background.
func (l *Repaired) Unlock(ctx context.Context) error {
	if err := l.turn.enterIfFree(ctx); err != nil {
		return l.wrap("unlock", err)
	}
	h := l.current.Load()
	switch {
	case h == nil && l.leaving == nil:
		l.turn.leave()
		return l.wrap("unlock", impl.ErrNotOwner)
	case h == nil:
		return l.request(ctx, func(o *operation) { l.releaseAgain(o, *l.leaving) })
	case l.level > 1:
		l.level--
		defer l.turn.leave()
		if !h.Valid() {
			return l.reportLoss()
		}
		return nil
	case h.GiveUp():
		return l.request(ctx, func(o *operation) { l.release(o, h) })
	default:
		l.drop()
		return l.request(ctx, func(o *operation) {
			o.answer(false, l.lossError())
			l.remove(h.node, time.Time{})
		})
	}
}

// request runs an operation that ends an unlock. The turn is held, and left at its end.
func (l *Repaired) request(ctx context.Context, operate func(o *operation)) error {
	o := newOperation(ctx)
	l.start(func() {
		defer l.turn.leave()
		operate(o)
	})
	_, err := o.wait()
	return l.wrap("unlock", err)
}

func (l *Repaired) reportLoss() error { return l.wrap("unlock", l.lossError()) }

// Token returns the fencing token of the current hold, 0 when nothing is held.
func (l *Repaired) Token() int64 {
	if h := l.current.Load(); h != nil {
		return h.token
	}
	return 0
}

// Deadline returns when the current hold must be taken as over, unless it is moved before; the zero time when nothing
// is held.
func (l *Repaired) Deadline() time.Time {
	if h := l.current.Load(); h != nil {
		return h.Deadline()
	}
	return time.Time{}
}

// Lost returns a channel that is closed when the current hold ends by itself, nil when nothing is held.
func (l *Repaired) Lost() <-chan struct{} {
	if h := l.current.Load(); h != nil {
		return h.Lost()
	}
	return nil
}

func (l *Repaired) wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("zklock: %s %q by %v: %w", what, l.dir, l.owner, err)
}
