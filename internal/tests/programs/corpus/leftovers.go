package corpus

import (
	"context"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of the locks in this file.
const (
	placesLapse    = "a place in line lapses within a lease"
	renewsOnlyHold = "a refused attempt starts no renewer"
)

// luaInLine serves waiters in the order of a list. Each attempt keeps its place for ARGV[3] milliseconds.
const luaInLine = `local line = KEYS[1] .. ':line'
redis.call('PSETEX', ARGV[1], ARGV[3], 'waits')
if not redis.call('LPOS', line, ARGV[1]) then redis.call('RPUSH', line, ARGV[1]) end
while redis.call('EXISTS', redis.call('LINDEX', line, 0)) == 0 do redis.call('LPOP', line) end
if redis.call('EXISTS', KEYS[1]) == 1 or redis.call('LINDEX', line, 0) ~= ARGV[1] then return 0 end
redis.call('DEL', redis.call('LPOP', line))
redis.call('PSETEX', KEYS[1], ARGV[2], ARGV[1])
return 1`

// lineLock never leaves its line, and relies on places that lapse.
type lineLock struct{ *bareLock }

func newLine(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := lineLock{newBareLock(m, lacks)}
	return l.withOneToken(l.try, l.unlock)
}

// withOneToken makes a lock that has the same token in all attempts of an acquire.
func (l *bareLock) withOneToken(
	try func(context.Context) (bool, error), unlock func(context.Context) error,
) picklock.Mutex {
	return picklock.Mutex{Unlock: unlock, Lock: func(ctx context.Context) error {
		l.begin()
		return l.polling(try)(ctx)
	}}
}

func (l lineLock) try(ctx context.Context) (bool, error) {
	kept := l.lease / 2
	if l.lacks(placesLapse) {
		kept = 20 * l.lease
	}
	return l.db.Eval(ctx, luaInLine, []string{l.key}, l.token, l.lease.Milliseconds(), kept.Milliseconds()).Bool()
}

// eagerLock renews its token in the background.
type eagerLock struct {
	*bareLock

	renewed string
	stop    context.CancelFunc
}

func newEager(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &eagerLock{bareLock: newBareLock(m, lacks), stop: func() {}}
	return l.withOneToken(l.try, func(ctx context.Context) error {
		l.stop()
		return l.unlock(ctx)
	})
}

func (l *eagerLock) try(ctx context.Context) (bool, error) {
	won := l.db.SetNX(ctx, l.key, l.token, l.lease).Val() // after an error it goes on waiting
	if l.renewed != l.token && (won || l.lacks(renewsOnlyHold)) {
		l.stop()
		ctx, l.stop = context.WithCancel(l.running)
		l.renewed = l.token
		go l.keep(ctx, l.token)
	}
	return won, nil
}

func (l *eagerLock) keep(ctx context.Context, token string) {
	for sleepUnlessDone(ctx, l.lease/4) {
		_ = l.ifOwner(ctx, token, luaSetLease) // the next turn tries again
	}
}
