package program

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// With "baton" a release does not delete the key. It sets the TTL again, and pushes its token to a list. The waiter
// that pops the token may replace it with its own.
const (
	batonAcquire = `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
redis.call('DEL', KEYS[2]) return 1`
	batonTakeOver = `if redis.call('GET', KEYS[1]) ~= ARGV[3] then return 0 end
redis.call('DEL', KEYS[2]) redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
	batonRelease = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('RPUSH', KEYS[2], ARGV[1]) redis.call('PEXPIRE', KEYS[2], ARGV[2]) ` + setTTL + succeed
)

func (l *lock) batonKey() string { return l.key + ":baton" }

func (l *lock) batonScript(ctx context.Context, db *redis.Client, text string, more ...any) (bool, error) {
	args := append([]any{l.token, l.lease.Milliseconds()}, more...)
	return db.Eval(ctx, text, []string{l.key, l.batonKey()}, args...).Bool()
}

// takeOver uses the baton, or else takes a free key.
func (l *lock) takeOver(ctx context.Context, db *redis.Client) (bool, error) {
	if l.baton == "" {
		return l.batonScript(ctx, db, batonAcquire)
	}
	return l.batonScript(ctx, db, batonTakeOver, l.baton)
}

func (w *waiter) awaitBaton(ctx context.Context) error {
	popped, err := w.servers[0].BLPop(ctx, max(w.scale/5, time.Second), w.batonKey()).Result()
	if w.baton = ""; err == nil {
		w.baton = popped[1]
	}
	return ignoreNil(err)
}
