package forms

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// errOver says that a hold has ended before its time.
var errOver = errors.New("the hold is over")

// hashLock is a reentrant lock whose record has the owner and the number of levels. The holder says which level it
// wants and not one more or one less, so that a request whose answer was lost can be sent again.
type hashLock struct {
	*client
	levels  int
	machine string
}

func newHash(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := &hashLock{client: newClient(m, lacks), machine: m.Name()}
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return poll(ctx, l.tryLock) },
		TryLock: l.tryLock, Unlock: l.unlock,
		Until: func() time.Time { return l.until },
	}
}

// name is the owner's in the record.
func (l *hashLock) name(token string) string {
	if l.lacks(threadInName) {
		return l.machine
	}
	return token
}

func (l *hashLock) tryLock(ctx context.Context) (bool, error) {
	if l.levels > 0 {
		return l.enterAgain(ctx)
	}
	won, err := l.try(ctx, l.make, l.remove)
	if won {
		l.levels = 1
	}
	return won, err
}

var makeHash = redis.NewScript(`
if redis.call('EXISTS', KEYS[1]) == 1 and not (redis.call('HGET', KEYS[1], 'owner') == ARGV[1]) then
	return 0
end
redis.call('HSET', KEYS[1], 'owner', ARGV[1], 'levels', 1)
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)

func (l *hashLock) make(ctx context.Context, token string) (bool, error) {
	return l.run(ctx, makeHash, l.name(token), l.lease.Milliseconds())
}

// setLevels changes the levels of a hold and starts its lease anew; without levels it ends the hold.
var setLevels = redis.NewScript(`
if ARGV[4] == 'owner' and not (redis.call('HGET', KEYS[1], 'owner') == ARGV[1]) then
	return 0
elseif ARGV[2] == '0' then
	return redis.call('DEL', KEYS[1])
end
redis.call('HSET', KEYS[1], 'owner', ARGV[1], 'levels', ARGV[2])
return redis.call('PEXPIRE', KEYS[1], ARGV[3])`)

func (l *hashLock) set(ctx context.Context, token string, levels int, check string) (bool, error) {
	return l.run(ctx, setLevels, l.name(token), levels, l.lease.Milliseconds(), check)
}

// enterAgain adds a level to a hold that is not over. A record may outlive its hold a little, and brings none back.
func (l *hashLock) enterAgain(ctx context.Context) (bool, error) {
	check, levels := "owner", l.levels+1
	if l.lacks(ownerOnEntry) {
		check = ""
	}
	start := time.Now()
	if !start.Before(l.until) {
		return false, errOver
	}
	mine, err := l.set(ctx, l.token, levels, check)
	if err != nil {
		return false, err
	}
	if until := start.Add(safely(l.lease)); mine && time.Now().Before(until) {
		l.until = until
		if !l.lacks(levelCount) {
			l.levels = levels
		}
		return true, nil
	}
	return false, errOver
}

func (l *hashLock) remove(ctx context.Context, token string) (bool, error) {
	return l.set(ctx, token, 0, "owner")
}

func (l *hashLock) unlock(ctx context.Context) error {
	if l.levels <= 1 {
		l.levels = 0
		return l.release(ctx, l.remove)
	}
	l.levels--
	_, err := l.set(ctx, l.token, l.levels, "owner")
	return err
}
