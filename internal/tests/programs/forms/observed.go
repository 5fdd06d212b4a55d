package forms

import (
	"context"
	"crypto/rand"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// observedLock needs no clock on the server. Its holder writes a new version of the record again and again. Who has
// seen the same version for a lease, by a clock of its own, takes the holder for dead and replaces that version.
type observedLock struct {
	*client
	keeper *keeper

	seen  string // the version that was found last
	since time.Time
}

func newObserved(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	l := &observedLock{client: c, keeper: &keeper{lease: c.lease, running: c.running, lacks: lacks}}
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return poll(ctx, l.tryLock) },
		TryLock: l.tryLock, Unlock: l.unlock,
		Until: l.keeper.Until, Lost: l.keeper.Lost,
	}
}

func (l *observedLock) tryLock(ctx context.Context) (bool, error) {
	start := time.Now()
	won, err := l.try(ctx, l.replace, l.remove)
	if won {
		token := l.token
		l.keeper.keep(start, func(ctx context.Context) (bool, error) { return l.renew(ctx, token) })
	}
	return won, err
}

// replaceVersion makes a record where there is none, or in place of the given version, and answers what it found.
var replaceVersion = redis.NewScript(`
local found = redis.call('GET', KEYS[1])
if not found or found == ARGV[2] or ARGV[3] == 'any' then
	redis.call('SET', KEYS[1], ARGV[1])
	return ''
end
return found`)

func (l *observedLock) replace(ctx context.Context, token string) (bool, error) {
	dead, whatever := "", ""
	if l.seen != "" && time.Since(l.since) > l.patience() {
		if dead = l.seen; l.lacks(compareAndSwap) {
			whatever = "any"
		}
	}
	found, err := replaceVersion.Run(ctx, l.redis, []string{l.key}, token+" "+l.version(), dead, whatever).Text()
	if err != nil {
		return false, err
	}
	if !l.same(found) {
		l.since = time.Now()
	}
	l.seen = found
	return found == "", nil
}

// version is unique and names the holder's lease, which may differ from that of a waiter.
func (l *observedLock) version() string { return rand.Text() + "/" + l.lease.String() }

// patience is how long a version must be seen. It is more than the lease that its holder relies on.
func (l *observedLock) patience() time.Duration {
	_, text, _ := strings.Cut(l.seen, "/")
	lease, _ := time.ParseDuration(text)
	if l.lacks(margin) {
		return lease * 9 / 10
	}
	return lease
}

func (l *observedLock) same(found string) bool {
	if l.lacks(versions) && found != "" && l.seen != "" {
		return found[:tokenLength] == l.seen[:tokenLength]
	}
	return found == l.seen
}

var tokenLength = len(rand.Text())

// changeVersion writes another version of a token's record, or deletes it.
var changeVersion = redis.NewScript(`
local found = redis.call('GET', KEYS[1])
if not found or string.match(found, '^%S+') ~= ARGV[1] then
	return 0
elseif ARGV[2] == '' then
	return redis.call('DEL', KEYS[1])
end
redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. ARGV[2])
return 1`)

func (l *observedLock) renew(ctx context.Context, token string) (bool, error) {
	return l.run(ctx, changeVersion, token, l.version())
}

func (l *observedLock) remove(ctx context.Context, token string) (bool, error) {
	return l.run(ctx, changeVersion, token, "")
}

func (l *observedLock) unlock(ctx context.Context) error {
	l.keeper.stop()
	return l.release(ctx, l.remove)
}
