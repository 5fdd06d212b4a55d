package redislock

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// SetNX is the canonical lock on one Redis server: SET key value NX PX to take it, a script that compares and deletes
// to free it. The value is unique to the hold.
//
// The SET is part of a script, together with the INCR of the counter NAME:token: a fencing token has to be drawn in
// the same instant as the lock, or two holders in a row may draw theirs in the wrong order. The hold is valid for the
// lease from before the request, less an allowance for clocks (knob drift), and that is checked after a success. An
// acquisition or release with an unknown result is followed by releases in the background.
//
// It wants Redis 5 or later, and in a cluster a name with a hash tag, as in "{job}".
//
// It is not reentrant: TryLock and TryLockFor by the holder return false, Lock returns impl.ErrHeld.
//
// With knob renew=on the lease is extended after each third of it until the unlock. Renewal does not outlast a
// deadline: once that has passed the hold is lost, and Lost and Unlock tell so.
//
// The server's clock decides when the key goes. A step of it forward ends holds early, and a pause of the holder past
// the deadline goes unnoticed until it wakes: only a resource that checks tokens is safe from both.
type SetNX struct {
	*leased
	scripts setNXScripts
	renews  bool
	// announce, if not nil, is called before each release: an ablation of PubSub.
	announce func(ctx context.Context, id string) error
}

func setNXEntry() impl.Entry {
	return impl.Entry{
		Name:       "redis/setnx-px",
		Backend:    "redis",
		About:      "SET NX PX and compare-and-delete, with a fencing token and optional renewal",
		Guarantees: impl.Guarantees{Fenced: true, Leased: true, NotifiesLoss: true},
		Knobs: append([]impl.Knob{
			{Name: "renew", Default: "off", About: "on: renew in the background, three times per lease"},
			tokensKnob,
		}, leaseKnobs...),
		Ablations: setNXAblations,
		New:       func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewSetNX(env, s) },
	}
}

// NewSetNX makes a handle on the canonical lock. It connects nothing yet.
func NewSetNX(env impl.Environment, settings impl.Settings) (*SetNX, error) {
	return newSetNX(setNXEntry(), env, settings)
}

func newSetNX(entry impl.Entry, env impl.Environment, settings impl.Settings) (*SetNX, error) {
	base, knobs, err := makeLeased(entry, env, settings)
	if err != nil {
		return nil, err
	}
	l := &SetNX{leased: base, renews: knobs.Choice("renew", "on", "off") == "on"}
	l.scripts = composeSetNX(base.off, knobs.Choice("tokens", "counter", "clock") == "clock")
	l.leased.free = l.free
	l.leased.attempt = func(ctx context.Context, id string) (outcome, time.Duration, error) {
		return l.ask(ctx, l.scripts.acquire, id)
	}
	return l, knobs.Err()
}

// ask is an attempt by the given script: it tries once to set the key to id.
func (l *SetNX) ask(ctx context.Context, acquire *goredis.Script, id string) (outcome, time.Duration, error) {
	asked := l.clock.Now()
	keys := []string{l.name, l.name + ":token"}
	came, hint, err := l.acquire(ctx, id, asked, func() ([]int64, error) {
		return acquire.Numbers(ctx, l.redis, 3, keys, id, goredis.Millis(l.lease))
	})
	if came == granted && l.renews {
		l.renew(asked, l.extend)
	}
	return came, hint, err
}

// Unlock frees the lock. impl.ErrNotOwner means that this handle holds nothing, impl.ErrLost that the hold had ended
// before. After any other error nobody knows; the release is sent on in the background, and Unlock may be called
// again.
func (l *SetNX) Unlock(ctx context.Context) error { return l.leave(ctx, l.unlock) }

func (l *SetNX) unlock(ctx context.Context) error {
	if l.hold == nil {
		return l.freeAgain(ctx)
	}
	inTime := l.hold.Valid()
	freed, err := l.release(ctx)
	switch {
	case !inTime:
		l.leaving = ""
		return errors.Join(l.explain("unlock", impl.ErrLost), err)
	case err != nil:
		return l.explain("unlock", err)
	case !freed:
		return l.explain("unlock", impl.ErrLost)
	}
	return nil
}

// free sends the release and reports whether the key was there.
func (l *SetNX) free(ctx context.Context, id string) (bool, error) {
	if l.announce != nil {
		if err := l.announce(ctx, id); err != nil {
			return false, err
		}
	}
	reply, err := interruptible(ctx, l.leased, func() ([]int64, error) {
		return l.scripts.release.Numbers(ctx, l.releasing(l.redis), 1, []string{l.name}, id)
	}, nil)
	return err == nil && reply[0] == 1, err
}

// extend renews the lease once and reports whether that has succeeded.
func (l *SetNX) extend(h *hold) bool {
	asked := l.clock.Now()
	reply, err := l.scripts.extend.Numbers(context.Background(), l.redis, 1, []string{l.name}, h.id,
		goredis.Millis(l.lease))
	if err != nil {
		return false
	}
	if reply[0] == 0 {
		h.Lose()
		return false
	}
	return h.Extend(l.deadline(asked, l.lease), 0)
}

// Token returns the fencing token of the current hold, 0 when nothing is held.
func (l *SetNX) Token() int64 {
	if l.hold == nil {
		return 0
	}
	return l.hold.token
}

// Deadline is that of every leased lock, unless that safeguard is off.
func (l *SetNX) Deadline() time.Time {
	if l.off(deadlineUntold) {
		return time.Time{}
	}
	return l.leased.Deadline()
}
