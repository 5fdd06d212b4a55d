package redislock

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/lease"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// Redlock is the lock on several Redis servers that know nothing of each other: it is held by whoever has the key on a
// majority of them.
//
// An attempt asks all servers for the key, with a value of its own and a time limit for each, at once or one after the
// other (knob ask). It has won with a majority, and the hold is valid for the lease from before the first request, less
// an allowance for the clocks (knob drift). An attempt that has not won, or too late, gives back what it has or may
// have, on every server, whatever became of its caller's context; answers that come when nobody waits for them any more
// are given back as well. Then it pauses for a random time, since contenders that march in step would split the votes
// again.
//
// A server that is silent for half of the time limit is asked once more, as its first answer may be lost with its
// connection; it still has one vote.
//
// It has no fencing token: no server sees all holds. It is not reentrant: TryLock and TryLockFor by the holder return
// false, Lock returns impl.ErrHeld. A refusal may also mean that the votes were split. If no majority replies, a try
// returns an error. Lock goes on then, unless the errors are permanent, as that of a wrong password is.
//
// With knob renew=on the lease is extended after each third of it, by the same rule of majority and validity. A
// server that has lost the key gets it again, but only after a majority has confirmed the hold.
//
// It stands or falls with the servers' clocks and memories. One of a bare majority that forgets the key, because its
// clock jumps or it restarts empty, lets the next one in: a server has to stay away for a lease after a crash. Pauses
// of the holder are as with SetNX, and no token helps.
type Redlock struct {
	*leased
	servers []impl.Redis
	quorum  int

	askTimeout         time.Duration
	sequential, renews bool
	scripts            redlockScripts
	// extending has one slot, taken by an extension under way: an unlock comes after it.
	extending  chan struct{}
	cleanups   []cleanupQueue // by server
	unanswered []atomic.Int32 // by server
}

func redlockEntry() impl.Entry {
	return impl.Entry{
		Name:       "redis/redlock",
		Backend:    "redis",
		Servers:    true,
		About:      "Redlock: the key on a majority of several independent servers, with optional renewal",
		Guarantees: impl.Guarantees{Leased: true, NotifiesLoss: true},
		Knobs: append([]impl.Knob{
			{Name: "renew", Default: "off", About: "on: renew in the background, three times per lease"},
			{Name: "ask", Default: "parallel", About: "parallel: query all servers at once; sequential: one at a time"},
			{Name: "ask-timeout", Default: "50ms", About: "how long to wait for one server's reply"},
		}, leaseKnobs...),
		Ablations: redlockAblations,
		New:       func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewRedlock(env, s) },
	}
}

// NewRedlock makes a handle on the lock on several servers. It connects nothing yet.
func NewRedlock(env impl.Environment, settings impl.Settings) (*Redlock, error) {
	base, knobs, err := makeLeased(redlockEntry(), env, settings)
	if err != nil {
		return nil, err
	}
	l := &Redlock{
		leased:     base,
		servers:    env.Redises,
		quorum:     len(env.Redises)/2 + 1,
		askTimeout: knobs.Duration("ask-timeout", time.Millisecond, time.Hour),
		sequential: knobs.Choice("ask", "parallel", "sequential") == "sequential",
		renews:     knobs.Choice("renew", "on", "off") == "on",
		scripts:    composeRedlock(base.off),
		extending:  make(chan struct{}, 1),
		cleanups:   make([]cleanupQueue, len(env.Redises)),
		unanswered: make([]atomic.Int32, len(env.Redises)),
	}
	l.leased.attempt = l.attempt
	if l.off(halfIsEnough) {
		l.quorum = max(len(l.servers)/2, 1)
	}
	if l.off(noDriftAllowance) {
		l.allowance = 0
	}
	return l, knobs.Err()
}

// now is the time from which validity counts: a reading with a monotonic part, so that no step of the wall clock
// prolongs a hold.
func (l *Redlock) now() time.Time {
	if l.off(wallClockValidity) {
		return l.clock.Now().Round(0)
	}
	return l.clock.Now()
}

// attempt asks all servers once to set the key to id. The result withdrawn has the next attempt draw another id: a
// release of this one may still be on its way to some server, and must not meet the key of the next.
func (l *Redlock) attempt(ctx context.Context, id string) (outcome, time.Duration, error) {
	asked := l.now()
	r := l.ask(ctx, l.everywhere(), func(ctx context.Context, server impl.Redis) (int64, error) {
		return l.one(ctx, server, l.scripts.acquire, id, goredis.Millis(l.lease))
	}, true)
	deadline := l.deadline(asked, l.lease)
	if l.off(noValidityCheck) {
		deadline = l.deadline(l.now(), l.lease)
	}
	if r.votes() >= l.quorum && ctx.Err() == nil && l.clock.Until(deadline) > 0 {
		l.hold = &hold{lease.Begin(l.clock, deadline, false), id, 0}
		l.leaving = ""
		r.giveBackLate(id, l.hold.Over)
		if l.renews {
			l.renew(asked, l.extend)
		}
		return granted, 0, nil
	}
	l.giveBack(r, id)
	unavailable := len(l.servers)-r.unanswered() < l.quorum && !l.off(errorIsTaken)
	switch {
	case ctx.Err() != nil:
		return denied, 0, l.explain("lock", ctx.Err())
	case l.off(idReused):
		return denied, 0, nil
	case unavailable && len(l.servers)-r.count(rejected) < l.quorum:
		return denied, 0, l.explain("lock", r.shortfall(ctx))
	case unavailable:
		return withdrawn, 0, l.explain("lock", r.shortfall(ctx))
	case r.votes() >= l.quorum:
		return withdrawn, 0, l.explain("lock", errTooLate)
	}
	return withdrawn, 0, nil
}

// one runs a script that is about this lock on one server.
func (l *Redlock) one(ctx context.Context, server impl.Redis, s *goredis.Script, args ...string) (int64, error) {
	reply, err := s.Numbers(ctx, server, 1, []string{l.name}, args...)
	if err != nil {
		return 0, err
	}
	return reply[0], nil
}

func (l *Redlock) everywhere() []int {
	all := make([]int, len(l.servers))
	for i := range all {
		all[i] = i
	}
	return all
}

// giveBack ends a failed attempt: every server that may have the key is to delete it. It waits for the answers as long
// as for those of an attempt; what is not answered by then goes on in the background.
func (l *Redlock) giveBack(r *round, id string) {
	if l.off(noCleanup) {
		return
	}
	var have []int
	for i, came := range r.replies {
		if came == yes || !came.definite() && came != rejected && !l.off(cleanupOfGrantedOnly) {
			have = append(have, i)
		}
	}
	if !l.off(cleanupOfGrantedOnly) {
		r.giveBackLate(id, func() bool { return true })
	}
	l.release(context.Background(), have, id)
}

// release deletes the key of a hold on some servers, and goes on in the background where that is not answered.
func (l *Redlock) release(ctx context.Context, servers []int, id string) *round {
	r := l.ask(ctx, servers, func(ctx context.Context, server impl.Redis) (int64, error) {
		return l.one(ctx, l.releasing(server), l.scripts.release, id)
	}, false)
	for _, i := range servers {
		if !r.replies[i].definite() {
			l.cleanOne(i, id)
		}
	}
	return r
}

// Unlock frees the lock. impl.ErrNotOwner means that this handle holds nothing, impl.ErrLost that the hold had ended
// before: its time was over, or a majority did not have its key any more. After any other error nobody knows; the
// release is sent on in the background, and Unlock may be called again.
func (l *Redlock) Unlock(ctx context.Context) error { return l.leave(ctx, l.unlock) }

func (l *Redlock) unlock(ctx context.Context) error {
	if l.hold == nil {
		return l.unlockAgain(ctx)
	}
	inTime, id := l.hold.Valid(), l.hold.id
	l.drop()
	l.extending <- struct{}{}
	defer func() { <-l.extending }()
	r := l.release(ctx, l.everywhere(), id)
	deleted := r.count(yes)
	switch {
	case !inTime || deleted+r.unanswered() < l.quorum:
		return l.explain("unlock", impl.ErrLost)
	case deleted < l.quorum:
		l.leaving = id
		return l.explain("unlock", r.shortfall(ctx))
	}
	return nil
}

// unlockAgain repeats a release whose result was unknown. The hold was good when the first was sent, and the section
// ended there, so any answers of a majority will do.
func (l *Redlock) unlockAgain(ctx context.Context) error {
	if l.leaving == "" {
		return l.explain("unlock", impl.ErrNotOwner)
	}
	r := l.release(ctx, l.everywhere(), l.leaving)
	if len(l.servers)-r.unanswered() < l.quorum {
		return l.explain("unlock", r.shortfall(ctx))
	}
	l.leaving = ""
	return nil
}

// extend renews the lease once and reports whether that has succeeded. What a majority extends is valid
// for a lease from before it was asked; without one the deadline stays where it is.
func (l *Redlock) extend(h *hold) bool {
	l.extending <- struct{}{}
	defer func() { <-l.extending }()
	if h.Over() {
		return false
	}
	asked := l.now()
	r := l.ask(context.Background(), l.everywhere(), func(ctx context.Context, server impl.Redis) (int64, error) {
		return l.one(ctx, server, l.scripts.extend, h.id, goredis.Millis(l.lease))
	}, false)
	r.giveBackLate(h.id, h.Over)
	extended := r.count(yes)
	switch {
	case extended >= l.quorum || extended > 0 && l.off(extensionWithoutQuorum):
		renewed := h.Extend(l.deadline(asked, l.lease), 0)
		if renewed {
			l.restore(h, r)
		}
		return renewed
	case extended+r.unanswered() < l.quorum:
		h.Lose()
	}
	return false
}

// restore sets the key on the servers that a successful renewal found without it. If the renewal itself did that, its
// retry would count those keys, and revive a hold that a rival had interrupted.
func (l *Redlock) restore(h *hold, renewal *round) {
	lacking := slices.DeleteFunc(l.everywhere(), func(i int) bool { return renewal.replies[i] != no })
	l.ask(context.Background(), lacking, func(ctx context.Context, server impl.Redis) (int64, error) {
		return l.one(ctx, server, l.scripts.restore, h.id, goredis.Millis(l.lease))
	}, false).giveBackLate(h.id, h.Over)
}
