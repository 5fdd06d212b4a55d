package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// sessionLock belongs to a session, as in a data grid or in Consul: the machine keeps its session alive, and the lock
// is held for as long as that lives. A record whose session has ended is dead.
type sessionLock struct {
	*client
	keeper  *keeper
	session string // "" = none
}

func newSession(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	// All holds of a session have one value. A resent release would succeed while the first can still free a later hold.
	c.redis = m.Redis(func(o *redis.Options) { o.ContextTimeoutEnabled, o.MaxRetries = true, -1 })
	l := &sessionLock{client: c, keeper: &keeper{lease: c.lease, running: c.running, lacks: lacks}}
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return poll(ctx, l.tryLock) },
		TryLock: l.tryLock, Unlock: l.unlock,
		Until: l.keeper.Until, Lost: l.keeper.Lost,
	}
}

var errSession = errors.New("the session has ended")

// begin makes a session, unless there is one that lives.
func (l *sessionLock) begin(ctx context.Context) error {
	if l.session != "" && (l.lacks(newSessions) || time.Now().Before(l.keeper.Until())) {
		return nil
	}
	session, start := "session "+rand.Text(), time.Now()
	if err := l.redis.Set(ctx, session, l.key, l.lease).Err(); err != nil {
		return err
	}
	l.session = session
	l.keeper.keep(start, func(ctx context.Context) (bool, error) {
		return l.redis.PExpire(ctx, session, l.lease).Result()
	})
	return nil
}

// setInSession answers 1 to who has the lock now, 0 if another has, and -1 to a session that has ended.
var setInSession = redis.NewScript(`
if redis.call('EXISTS', ARGV[1]) == 0 then
	return -1
end
local holder = redis.call('GET', KEYS[1])
if holder and holder ~= ARGV[1] and redis.call('EXISTS', holder) == 1 then
	return 0
end
redis.call('SET', KEYS[1], ARGV[1])
return 1`)

func (l *sessionLock) tryLock(ctx context.Context) (bool, error) {
	if err := l.begin(ctx); err != nil {
		return false, err
	}
	answer, err := setInSession.Run(ctx, l.redis, []string{l.key}, l.session).Int()
	if answer < 0 {
		err = errSession
	}
	if err != nil {
		l.end()
	}
	return answer == 1 && time.Now().Before(l.keeper.Until()), err
}

// end gives up the session, and with it whatever a request has taken or will take.
func (l *sessionLock) end() {
	if l.lacks(newSessions) {
		return
	}
	l.keeper.stop()
	session := l.session
	l.session = ""
	l.undo(session, func(ctx context.Context, session string) (bool, error) {
		n, err := l.redis.Del(ctx, session).Result()
		return n > 0, err
	})
}

func (l *sessionLock) unlock(ctx context.Context) error {
	_, err := l.deleteString(ctx, l.session)
	if err != nil {
		l.end()
	}
	return err
}
