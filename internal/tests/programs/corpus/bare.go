package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of bareLock.
const (
	declaredLease    = "the TTL is the declared lease"
	leaseIsRead      = "the lease is read from the machine"
	leaseIsUsed      = "the lease of the machine is used"
	exactLease       = "the lease is not rounded down"
	promptPolling    = "a waiter polls often"
	pollingPause     = "a waiter pauses between attempts"
	backOffReset     = "the backoff is reset"
	heedsContext     = "a waiter stops with its context"
	randomPrefix     = "tokens differ from process to process"
	noRefreshByRival = "a waiter does not refresh the holder's TTL"
	noCapByRival     = "a waiter does not cap the holder's TTL"
	scriptReloaded   = "the release script is sent again after a restart"
	releasesOwnToken = "release sends the token of its hold"
	releaseSucceeds  = "a release that has worked returns no error"
	tokenKept        = "the token is kept for a repeated release"
	repeatedUnlock   = "a repeated release does not panic"
)

var errNotHeld = errors.New("the lock is not held")

// Scripts for ifOwner. ARGV[1] is the token and ARGV[2] the lease.
const (
	luaOwnerOnly = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end `
	luaDelete    = `redis.call('DEL', KEYS[1])`
	luaSetLease  = `redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	luaAddLease  = `redis.call('PEXPIRE', KEYS[1], redis.call('PTTL', KEYS[1]) + ARGV[2])`
	luaDropLease = `redis.call('SET', KEYS[1], ARGV[1])`
)

// bareLock polls with SET NX PX. It states no deadline and cleans up nothing, so picklock has to date its holds, and
// the designs that embed it show their bugs unmasked.
type bareLock struct {
	db           redis.UniversalClient
	key          string
	lease, pause time.Duration
	running      context.Context // ends with the process
	lacks        forms.Lacks

	prefix     string // of its tokens
	releaseSHA string
	attempts   int
	token      string
	sent       time.Time // when the latest attempt began
}

func newBareLock(m *picklock.Machine, lacks forms.Lacks) *bareLock {
	return bareLockOn(m, lacks, m.Redis())
}

func bareLockOn(m *picklock.Machine, lacks forms.Lacks, db redis.UniversalClient) *bareLock {
	l := &bareLock{
		db: db, key: m.Key(), lease: time.Second, pause: retryInterval, running: processContext(m), lacks: lacks,
		prefix: rand.Text(),
	}
	if !lacks(leaseIsRead) {
		l.lease = m.Lease()
	}
	switch {
	case lacks(declaredLease):
		l.lease *= 4
	case lacks(leaseIsUsed):
		l.lease = time.Second
	case lacks(exactLease):
		l.lease = l.lease.Truncate(time.Second)
	case lacks(promptPolling):
		l.pause = l.lease / 4
	case lacks(pollingPause):
		l.pause = 0
	case lacks(randomPrefix):
		l.prefix = m.Name()
	case lacks(scriptReloaded):
		l.releaseSHA = db.ScriptLoad(l.running, luaOwnerOnly+luaDelete+" return 1").Val()
	}
	return l
}

func newBare(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return newBareLock(m, lacks).mutex()
}

func (l *bareLock) mutex() picklock.Mutex {
	return picklock.Mutex{Lock: l.polling(l.try), Unlock: l.unlock}
}

// begin starts an attempt.
func (l *bareLock) begin() {
	l.attempts++
	l.token, l.sent = fmt.Sprint(l.prefix, "/", l.attempts), time.Now()
}

func (l *bareLock) try(ctx context.Context) (bool, error) {
	l.begin()
	won, err := l.db.SetNX(ctx, l.key, l.token, l.lease).Result()
	switch {
	case won || err != nil:
	case l.lacks(noRefreshByRival):
		l.db.PExpire(ctx, l.key, l.lease)
	case l.lacks(noCapByRival):
		l.db.Do(ctx, "PEXPIRE", l.key, l.lease.Milliseconds(), "LT")
	}
	return won, err
}

// polling returns a Lock that tries until it wins or fails.
func (l *bareLock) polling(try func(context.Context) (bool, error)) func(context.Context) error {
	return poller{l, try}.lock
}

// poller is no closure, because rows blame it by name and the name of a closure depends on inlining.
type poller struct {
	*bareLock

	attempt func(context.Context) (bool, error)
}

func (p poller) lock(ctx context.Context) error {
	if p.lacks(heedsContext) {
		ctx = p.running
	}
	for {
		if won, err := p.attempt(ctx); won || err != nil {
			return err
		}
		if !sleepUnlessDone(ctx, p.pause) {
			return errors.New("timed out") // not every lock wraps the error of its context
		}
		if p.lacks(backOffReset) {
			p.pause += p.pause / 4
		}
	}
}

func (l *bareLock) unlock(ctx context.Context) error {
	token := l.token
	switch {
	case token == "" && l.lacks(repeatedUnlock):
		panic(errNotHeld)
	case token == "":
		return errNotHeld
	case l.lacks(tokenKept), l.lacks(repeatedUnlock):
		l.token = ""
	case l.lacks(releasesOwnToken):
		token = "another token"
	case l.lacks(scriptReloaded):
		return l.db.EvalSha(ctx, l.releaseSHA, []string{l.key}, token).Err()
	}
	err := l.release(ctx, token)
	if l.lacks(releaseSucceeds) {
		return errNotHeld
	}
	return err
}

// release counts a hold that is gone as released.
func (l *bareLock) release(ctx context.Context, token string) error {
	if err := l.ifOwner(ctx, token, luaDelete); !errors.Is(err, errNotOwner) {
		return err
	}
	return nil
}

// ifOwner runs Lua if the key has the token, and returns errNotOwner otherwise.
func (l *bareLock) ifOwner(ctx context.Context, token, lua string) error {
	return asOwner(l.db.Eval(ctx, luaOwnerOnly+lua+" return 1", []string{l.key}, token, l.lease.Milliseconds()).Bool())
}

// deadline is how long a lease that was requested at a time can be relied on.
func (l *bareLock) deadline(requested time.Time) time.Time { return requested.Add(l.lease * 95 / 100) }
