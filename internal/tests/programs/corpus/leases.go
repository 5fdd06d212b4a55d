package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	mathrand "math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of the locks whose lease is not simply the TTL of one key.
const (
	renewalReloaded  = "the renewal script is sent again after a restart"
	fullFieldTTL     = "the field lasts for a lease"
	reentryAsks      = "a re-entry asks the server"
	heartbeatTimeout = "a heartbeat has a timeout"
)

// storage is how one server keeps a lease, in Lua. ARGV[1] is the token and ARGV[2] the lease.
type storage struct {
	read         string // sets owner
	write, erase string
}

var (
	inTTL = storage{
		`local owner = redis.call('GET', KEYS[1])`, `redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])`, luaDelete,
	}
	inTimestamp = storage{
		`local clock = redis.call('TIME')
local millis = clock[1] * 1000 + math.floor(clock[2] / 1000)
local owner = tonumber(redis.call('HGET', KEYS[1], 'until') or 0) > millis and redis.call('HGET', KEYS[1], 'by')`,
		`redis.call('HSET', KEYS[1], 'by', ARGV[1], 'until', millis + ARGV[2])`, luaDelete,
	}
	// inField has a second field that keeps the hash alive.
	inField = storage{
		`local owner = redis.call('HGET', KEYS[1], 'by')`,
		`redis.call('HSET', KEYS[1], 'by', ARGV[1], 'schema', 1)
redis.call('HPEXPIRE', KEYS[1], ARGV[2], 'FIELDS', 1, 'by')`,
		`redis.call('HDEL', KEYS[1], 'by')`,
	}
)

func (s storage) script(condition, action string) *redis.Script {
	return redis.NewScript(s.read + " if " + condition + " then " + action + " return 1 end return 0")
}

// votedLock holds while most of its servers, which may be one, have its token. It renews, and cannot signal a loss.
type votedLock struct {
	*bareLock

	servers             []*redis.Client
	claim, renew, erase *redis.Script
	stop                context.CancelFunc
}

func (s storage) newVoted(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	const mine = "owner == ARGV[1]"
	l := &votedLock{
		bareLock: bareLockOn(m, lacks, nil), servers: m.Redises(func(o *redis.Options) { o.ContextTimeoutEnabled = true }),
		claim: s.script("not owner", s.write), renew: s.script(mine, s.write), erase: s.script(mine, s.erase),
	}
	return picklock.Mutex{Lock: l.polling(l.try), Unlock: l.unlock}
}

type scriptCall = func(context.Context, redis.Scripter, []string, ...any) *redis.Cmd

// vote reports whether a script returns 1 on most servers.
func (l *votedLock) vote(ctx context.Context, call scriptCall, token string) bool {
	ctx, cancel := context.WithTimeout(ctx, min(l.lease/5, time.Second))
	defer cancel()
	ttl := l.lease
	if l.lacks(fullFieldTTL) {
		ttl /= 10
	}
	var votes atomic.Int32
	var all sync.WaitGroup
	for _, server := range l.servers {
		all.Go(func() {
			if yes, _ := call(ctx, server, []string{l.key}, token, ttl.Milliseconds()).Bool(); yes {
				votes.Add(1)
			}
		})
	}
	all.Wait()
	return 2*int(votes.Load()) > len(l.servers)
}

func (l *votedLock) try(ctx context.Context) (bool, error) {
	if l.begin(); !l.vote(ctx, l.claim.Eval, l.token) {
		l.vote(l.running, l.erase.Eval, l.token)
		sleepUnlessDone(ctx, mathrand.N(100*time.Millisecond))
		return false, nil
	}
	if l.lacks(renewalReloaded) {
		l.vote(ctx, l.renew.Eval, l.token) // the servers know the script from now on
	}
	ctx, l.stop = context.WithCancel(l.running)
	go l.keep(ctx, l.token)
	return true, nil
}

func (l *votedLock) keep(ctx context.Context, token string) {
	call := l.renew.Run
	if l.lacks(renewalReloaded) {
		call = l.renew.EvalSha
	}
	for sleepUnlessDone(ctx, l.lease/5) {
		l.vote(ctx, call, token)
	}
}

func (l *votedLock) unlock(ctx context.Context) error {
	if l.stop(); !l.vote(ctx, l.erase.Eval, l.token) {
		return errors.New("too few servers have confirmed the release")
	}
	return nil
}

// depthLock counts its re-entries, and states no deadline.
type depthLock struct{ reenteredLock }

func newDepth(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &depthLock{reenteredLock{bareLock: newBareLock(m, lacks)}}
	return picklock.Mutex{Lock: l.enter, Unlock: l.unlock}
}

// enter needs no request as long as the lease is certain.
func (l *depthLock) enter(ctx context.Context) error {
	if l.depth > 0 && (l.lacks(reentryAsks) || time.Now().Before(l.deadline(l.sent))) {
		l.depth++
		return nil
	}
	return l.lock(ctx)
}

// pulseLock has a key without a TTL that names a session's key. A goroutine of its constructor keeps that alive.
type pulseLock struct {
	*bareLock

	session atomic.Pointer[string] // nil between holds
}

func newPulse(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &pulseLock{bareLock: newBareLock(m, lacks)}
	go l.beat(m.Redis(func(o *redis.Options) {
		if o.ReadTimeout = l.lease / 5; lacks(heartbeatTimeout) {
			o.ReadTimeout = -1
		}
	}))
	return picklock.Mutex{Lock: l.polling(l.try), Unlock: func(ctx context.Context) error {
		l.session.Store(nil)
		return l.unlock(ctx)
	}}
}

func (l *pulseLock) try(ctx context.Context) (bool, error) {
	const claim = `if redis.call('EXISTS', redis.call('GET', KEYS[1]) or KEYS[1]) == 1 then return 0 end
redis.call('SET', KEYS[1], KEYS[2]) redis.call('PSETEX', KEYS[2], ARGV[1], 'alive') return 1`
	l.token = "pulse:" + rand.Text()[:8]
	won, err := l.db.Eval(ctx, claim, []string{l.key, l.token}, l.lease.Milliseconds()).Bool()
	if won {
		l.session.Store(new(l.token))
	}
	return won, err
}

func (l *pulseLock) beat(db *redis.Client) {
	for sleepUnlessDone(l.running, l.lease/4) {
		if session := l.session.Load(); session != nil {
			db.PExpire(l.running, *session, l.lease)
		}
	}
}

// inHash is a job whose lock is the only field of a hash.
func (b *billing) inHash(ctx context.Context) error {
	owner, ttl := rand.Text(), jobLease
	if b.bug == fullFieldTTL {
		ttl /= 10
	}
	won, err := b.db.Do(ctx, "HSETEX", b.key, "FNX", "PX", ttl.Milliseconds(), "FIELDS", 1, "by", owner).Bool()
	if !won {
		return err
	}
	defer inField.script("owner == ARGV[1]", inField.erase).Eval(context.WithoutCancel(ctx), b.db, []string{b.key}, owner)
	return b.m.Work(ctx)
}
