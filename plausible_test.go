package picklock

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// The defects of this file were written to get past the suite, and no scenario was written for them.

var errGone = errors.New("the hold is gone")

// owned runs Lua if the key has the token, and fails otherwise. ARGV[2] is the lease.
func (l *basic) owned(ctx context.Context, token, lua string) error {
	script := `if redis.call('GET',KEYS[1])~=ARGV[1] then return 0 end ` + lua + ` return 1`
	ok, err := l.db.Eval(ctx, script, []string{l.Key()}, token, l.lease.Milliseconds()).Bool()
	if err == nil && !ok {
		return errGone
	}
	return err
}

const (
	fullLease   = `redis.call('PEXPIRE',KEYS[1],ARGV[2])`
	noLease     = `redis.call('SET',KEYS[1],ARGV[1])`
	addedLease  = `redis.call('PEXPIRE',KEYS[1],redis.call('PTTL',KEYS[1])+ARGV[2])`
	serverClock = `local t=redis.call('TIME') local now=t[1]*1000+math.floor(t[2]/1000) `
)

func either[T any](on bool, broken, correct T) T {
	if on {
		return broken
	}
	return correct
}

// renewal describes a watchdog for each hold. The zero value is correct.
type renewal struct {
	lua       string
	most      int  // renewals; 0 = no limit
	firstOnly bool // later holds get none
	survives  bool // a release that fails
}

func (r renewal) addTo(l *basic, m *Mutex) {
	var until atomic.Pointer[time.Time]
	lock, unlock, stop, holds := m.Lock, m.Unlock, func() {}, 0
	m.Until = func() time.Time { return *until.Load() }
	m.Lock = func(ctx context.Context) (err error) {
		if err = lock(ctx); err != nil {
			return err
		}
		until.Store(new(l.until()))
		ctx, stop = context.WithCancel(l.env.Context)
		if holds++; holds == 1 || !r.firstOnly {
			go r.run(ctx, l, l.token, &until)
		}
		return nil
	}
	m.Unlock = func(ctx context.Context) error {
		if !r.survives {
			stop()
		}
		err := unlock(ctx)
		if err == nil {
			stop()
		}
		return err
	}
}

func (r renewal) run(ctx context.Context, l *basic, token string, until *atomic.Pointer[time.Time]) {
	for n := 1; r.most == 0 || n <= r.most; n++ {
		if time.Sleep(l.lease / 4); ctx.Err() != nil {
			return
		}
		next := time.Now().Add(l.lease * 95 / 100)
		switch err := l.owned(ctx, token, either(r.lua != "", r.lua, fullLease)); {
		case errors.Is(err, errGone):
			return
		case err == nil && ctx.Err() == nil:
			until.Store(&next)
		}
	}
}

func renewing(broken renewal) alteration {
	return func(l *basic, m *Mutex, on bool) { either(on, broken, renewal{}).addTo(l, m) }
}

func extending(broken string) alteration {
	return func(l *basic, m *Mutex, on bool) {
		m.Extend = func(ctx context.Context) error { return l.owned(ctx, l.token, either(on, broken, fullLease)) }
	}
}

func reentryDropsTTL(l *basic, m *Mutex, on bool) {
	lock, unlock, depth := m.Lock, m.Unlock, 0
	m.Until = l.until
	m.Lock = func(ctx context.Context) (err error) {
		if sent := time.Now(); depth == 0 {
			err = lock(ctx)
		} else if err = l.owned(ctx, l.token, either(on, noLease, fullLease)); err == nil {
			l.sent = sent
		}
		if err == nil {
			depth++
		}
		return err
	}
	m.Unlock = func(ctx context.Context) error {
		if depth = max(depth-1, 0); depth > 0 {
			return nil
		}
		return unlock(ctx)
	}
}

func waitersRefreshTTL(l *basic, m *Mutex, on bool) {
	m.Lock = l.wait(func(ctx context.Context) (bool, error) {
		won, err := l.try(ctx)
		if on && !won && err == nil {
			l.db.PExpire(ctx, l.Key(), l.lease)
		}
		return won, err
	})
}

func localGuardLeaks(_ *basic, m *Mutex, on bool) {
	lock, guard := m.Lock, make(chan struct{}, 1)
	m.Lock = func(ctx context.Context) error {
		select {
		case guard <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		err := lock(ctx)
		if !on || err == nil || ctx.Err() != nil {
			<-guard
		}
		return err
	}
}

func tryWaits(l *basic, m *Mutex, on bool) {
	lock := m.Lock
	m.TryLock = either(on, func(ctx context.Context) (bool, error) { err := lock(ctx); return err == nil, err }, l.try)
}

func fenceExpires(l *basic, m *Mutex, on bool) {
	script := `if not redis.call('SET',KEYS[1],ARGV[1],'NX','PX',ARGV[2]) then return 0 end
		local n=redis.call('INCR',KEYS[2]) ` + either(on, `redis.call('PEXPIRE',KEYS[2],86400000)`, ``) + ` return n`
	var fence int64
	m.Token = func() int64 { return fence }
	m.Lock = l.wait(func(ctx context.Context) (won bool, err error) {
		l.token = rand.Text()
		pipe := l.db.Pipeline()
		grant := pipe.Eval(ctx, script, []string{l.Key(), "fence"}, l.token, l.lease.Milliseconds())
		copies := pipe.Do(ctx, "WAIT", 1, 200)
		if _, err = pipe.Exec(ctx); err != nil || copies.Val() != int64(1) {
			return false, err
		}
		fence, err = grant.Int64()
		return fence > 0, err
	})
}

func leaseRoundedDown(l *basic, _ *Mutex, on bool) {
	if on {
		l.lease = l.lease.Truncate(time.Second)
	}
}

func backOffIsKept(l *basic, m *Mutex, on bool) {
	pause := l.poll
	m.Lock = func(ctx context.Context) error {
		for {
			if won, err := l.try(ctx); won || err != nil {
				return err
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(pause):
				pause = either(on, pause*5/4, pause)
			}
		}
	}
}

func cancelledAttemptGoesOn(l *basic, m *Mutex, on bool) {
	m.Lock = func(ctx context.Context) error {
		attempt, done := *l, make(chan error, 1)
		go func() { done <- attempt.wait(attempt.try)(either(on, l.env.Context, ctx)) }()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-done:
			l.token = attempt.token
			return err
		}
	}
}

func tokensRestart(l *basic, m *Mutex, on bool) {
	n, prefix := 0, either(on, "", rand.Text())
	m.Lock = l.wait(func(ctx context.Context) (bool, error) {
		n++
		l.token = fmt.Sprint(prefix, l.Name(), n)
		return l.db.SetNX(ctx, l.Key(), l.token, l.lease).Result()
	})
}

func connectionLeaks(l *basic, m *Mutex, on bool) {
	m.Unlock = func(ctx context.Context) error {
		conn := l.db.Conn()
		released, err := conn.Eval(ctx, expireIfOwned, []string{l.Key()}, l.token, 0).Bool()
		if released || !on {
			_ = conn.Close()
		}
		return err
	}
}

// members adds the token to a sorted set of deadlines if Lua's condition holds. KEYS[2] are the readers.
func (l *basic) members(key int, condition string) func(context.Context) (bool, error) {
	script := serverClock + `for _,k in ipairs(KEYS) do redis.call('ZREMRANGEBYSCORE',k,'-inf',now) end ` +
		condition + fmt.Sprintf(` return redis.call('ZADD',KEYS[%d],now+ARGV[2],ARGV[1])`, key)
	return func(ctx context.Context) (bool, error) {
		l.token = rand.Text()
		return l.db.Eval(ctx, script, []string{l.Key(), l.Key() + ":readers"}, l.token, l.lease.Milliseconds()).Bool()
	}
}

func writerFlagStays(l *basic, m *Mutex, on bool) {
	m.Lock = l.wait(l.members(1, `if redis.call('ZCARD',KEYS[1])>0 then return 0 end
		if redis.call('ZCARD',KEYS[2])>0 then redis.call('SET','wanted',1`+either(on, ``, `,'PX',100`)+`) return 0 end
		redis.call('DEL','wanted')`))
	m.RLock = l.wait(l.members(2, `if redis.call('EXISTS',KEYS[1],'wanted')>0 then return 0 end`))
	m.Unlock = func(ctx context.Context) error { return l.db.ZRem(ctx, l.Key(), l.token).Err() }
	m.RUnlock = func(ctx context.Context) error { return l.db.ZRem(ctx, l.Key()+":readers", l.token).Err() }
}

func releaseTakesAnyPermit(l *basic, m *Mutex, on bool) {
	m.Lock = l.wait(l.members(1, fmt.Sprintf(`if redis.call('ZCARD',KEYS[1])>=%d then return 0 end`, l.Permits())))
	m.Unlock = func(ctx context.Context) error {
		n, err := l.db.ZRem(ctx, l.Key(), l.token).Result()
		if on && n == 0 && err == nil {
			return l.db.ZPopMin(ctx, l.Key()).Err()
		}
		return err
	}
}

var plausible = []defect{
	{"renewal drops the TTL", "crash", 1, Lock{Renews: true}, "lost-wakeup", renewing(renewal{lua: noLease})},
	{"renewals add up", "handoff", 1, Lock{Renews: true}, "long-lease", renewing(renewal{lua: addedLease})},
	{"renewals run out", "long-hold", 1, Lock{Renews: true}, "renewal", renewing(renewal{most: 40})},
	{
		"only the first hold is renewed", "acquire-faults", 1,
		Lock{Renews: true},
		"renewal",
		renewing(renewal{firstOnly: true}),
	},
	{
		"renewal survives a failed release", "server-failover", 1,
		Lock{Renews: true},
		"lost-wakeup",
		renewing(renewal{survives: true}),
	},
	{"extend drops the TTL", "extend-faults", 7, Lock{Extends: true}, "lost-wakeup", extending(noLease)},
	{"extensions add up", "handoff", 1, Lock{Extends: true}, "long-lease", extending(addedLease)},
	{"re-entry drops the TTL", "reentry-faults", 12, Lock{Reentrant: true}, "lost-wakeup", reentryDropsTTL},
	{"waiters refresh the TTL", "cleanup-faults", 1, Lock{}, "lost-wakeup", waitersRefreshTTL},
	{"an error keeps a local guard", "acquire-faults", 1, Lock{}, "recovery", localGuardLeaks},
	{"try waits", "handoff", 1, Lock{}, "waiting-try", tryWaits},
	{"the fencing counter expires", "handoff", 1, Lock{Replicated: true}, "token-order", fenceExpires},
	{
		"the lease is rounded down", "full-lease-faults", 1,
		Lock{Lease: 1200 * time.Millisecond},
		"mutual-exclusion",
		leaseRoundedDown,
	},
	{"the backoff is never reset", "overstay", 1, Lock{}, "recovery", backOffIsKept},
	{"a cancelled attempt goes on", "impatient", 1, Lock{}, "lost-wakeup", cancelledAttemptGoesOn},
	{"tokens are counted per machine", "handoff", 1, Lock{}, "repeated-token", tokensRestart},
	{"a late release keeps its connection", "handoff", 1, Lock{}, "leaked-connections", connectionLeaks},
	{"a writer's flag stays", "waiter-leaves-read", 9, Lock{ReadWrite: true}, "lost-wakeup", writerFlagStays},
	{
		"a late release takes any permit", "release-faults", 2,
		Lock{Permits: 2},
		"mutual-exclusion",
		releaseTakesAnyPermit,
	},
}
