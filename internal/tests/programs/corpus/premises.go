package corpus

import (
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The designs of this file have bugs whose usual headline or fix would presume something false about their code.

// sharedTimer has one goroutine that renews all holds of its handle.
//
//	dies        the goroutine ends at its first error, so that later holds are never renewed
//	asks-twice  an acquire sends its request twice, and believes the second reply
//	hangs       a release has no timeout, and ends the renewal only afterwards
var sharedTimer = &design{name: "shared-timer", lock: func(bug string) picklock.Lock {
	return picklock.Lock{Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &timerLock{key: newStringLock(m, ""), bug: bug, life: processContext(m)}
		if l.releases = l.key; bug == "hangs" {
			l.releases = newStringLock(m, "no-timeout")
		}
		if bug == "asks-twice" {
			l.key.claim = l.writeTwice
		}
		return picklock.Mutex{Lock: polling(l.tryLock), TryLock: l.tryLock, Unlock: l.unlock, Until: l.deadline}, nil
	}}
}}

type timerLock struct {
	key, releases *stringLock
	bug           string
	life          context.Context
	start         sync.Once

	mutex sync.Mutex
	token string
	until time.Time
}

func (l *timerLock) writeTwice(ctx context.Context, token string) (bool, error) {
	_, _ = l.key.write(ctx, token)
	return l.key.write(ctx, token)
}

func (l *timerLock) tryLock(ctx context.Context) (bool, error) {
	won, err := l.key.tryLock(ctx)
	if won {
		l.hold(l.key.token, l.key.until)
		l.start.Do(func() { go l.renewAll() })
	}
	return won, err
}

func (l *timerLock) hold(token string, until time.Time) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.token, l.until = token, until
}

func (l *timerLock) current() (token string, until time.Time) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.token, l.until
}

func (l *timerLock) deadline() time.Time {
	_, until := l.current()
	return until
}

func (l *timerLock) renewAll() {
	for sleepUnlessDone(l.life, l.key.lease/20) {
		token, _ := l.current()
		if token == "" {
			continue
		}
		sent := time.Now()
		ctx, cancel := context.WithTimeout(l.life, l.key.lease/5)
		owner, err := expireIfOwner.Run(ctx, l.key.db, []string{l.key.key}, token, l.key.lease.Milliseconds()).Bool()
		cancel()
		if err != nil && l.bug == "dies" {
			return
		}
		if now, until := l.current(); owner && now == token && time.Now().Before(until) {
			l.hold(token, safeUntil(sent, l.key.lease))
		}
	}
}

func (l *timerLock) unlock(ctx context.Context) error {
	token, _ := l.current()
	defer l.hold("", time.Time{})
	if l.bug != "hangs" {
		l.hold("", time.Time{})
	}
	_, err := l.releases.remove(context.WithoutCancel(ctx), token)
	return err
}

// retryLater tries once more after an error.
func (b *billing) retryLater(ctx context.Context) error {
	if b.skip(ctx) == nil {
		return nil
	}
	if b.bug == "sleeps for long" {
		time.Sleep(200 * jobLease)
	}
	return b.skip(ctx)
}

// underOwnName has a random number in the name of its lock, or the date.
func (b *billing) underOwnName(ctx context.Context) error {
	switch b.bug {
	case "number in the name":
		b.key = jobKey + ":" + strconv.Itoa(48151623+int(b.m.Name()[1])*1009)
	case "time in the name":
		b.key = jobKey + ":" + strconv.FormatInt(time.Now().UnixMilli(), 10)
	}
	return b.skip(ctx)
}

// compareRanks lets the member lead that has published the earliest time. With the bug, each publishes the present one
// with a minus sign, and so finds its own to be the least.
func (r *reaper) compareRanks(ctx context.Context) error {
	own, born := "member:"+rand.Text(), time.Now()
	for ; ctx.Err() == nil; time.Sleep(reaperTick) {
		rank := born.UnixMicro()
		if r.bug == "compares ages" {
			rank = -time.Now().UnixMicro()
		}
		r.db.Set(ctx, own, rank, jobLease)
		if time.Since(born) > jobLease && r.isLeast(ctx, own, rank) {
			_ = r.m.Duty(ctx)
		}
	}
	return nil
}

func (r *reaper) isLeast(ctx context.Context, own string, rank int64) bool {
	members, err := r.db.Keys(ctx, "member:*").Result()
	return err == nil && !slices.ContainsFunc(members, func(member string) bool {
		other, err := r.db.Get(ctx, member).Int64()
		return err != nil && err != redis.Nil || err == nil && (other < rank || other == rank && member < own)
	})
}

// neverStepDown leads for ever once it has had the lock.
func (r *reaper) neverStepDown(ctx context.Context) error {
	for led := false; ctx.Err() == nil; time.Sleep(reaperTick) {
		leads, _ := r.claim(ctx)
		led = leads || led && r.bug == "never steps down"
		if led {
			_ = r.m.Duty(ctx)
		}
	}
	return nil
}
