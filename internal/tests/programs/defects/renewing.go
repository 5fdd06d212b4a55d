package defects

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// renewing has a watchdog and signals the loss of a hold. Its bugs:
//
//	giveup   one failed renewal ends the watchdog, without a signal
//	noalarm  the loss is signalled only once a renewal has returned
//	blind    a renewal does not check the token
//	nostop   a failed Unlock leaves the watchdog running
type renewing struct {
	bugs
	client     *redis.Client
	running    context.Context
	key, token string
	lease      time.Duration
	lost       chan struct{}
	stop       context.CancelFunc
}

func newRenewing(on ...string) picklock.Lock {
	return picklock.Lock{Lease: time.Second, Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &renewing{bugs: on, client: m.Redis(), running: running(m), key: m.Key(), lease: m.Lease()}
		return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Lost: func() <-chan struct{} { return l.lost }}, nil
	}}
}

func (l *renewing) lock(ctx context.Context) error {
	for {
		token, start := rand.Text(), time.Now()
		won, err := l.client.SetNX(ctx, l.key, token, l.lease).Result()
		if err != nil {
			return err
		}
		if won && time.Since(start) < l.lease/2 {
			var hold context.Context
			hold, l.stop = context.WithCancel(l.running)
			l.token, l.lost = token, make(chan struct{})
			go l.watchdog(hold, token, start, l.lost)
			return nil
		}
		if won {
			l.client.Eval(ctx, deleteOwn, []string{l.key}, token)
		}
		if !sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

func (l *renewing) watchdog(ctx context.Context, token string, start time.Time, lost chan struct{}) {
	lose := sync.OnceFunc(func() { close(lost) })
	until := start.Add(safely(l.lease))
	for next := start.Add(l.lease/4 + pause); sleep(ctx, min(time.Until(next), time.Until(until))); {
		if start = time.Now(); !start.Before(until) {
			lose()
			return
		}
		alarm := time.AfterFunc(time.Until(until), lose)
		if l.has("noalarm") {
			alarm.Stop()
		}
		mine, err := l.extend(ctx, token)
		alarm.Stop()
		switch {
		case !time.Now().Before(until), err == nil && !mine:
			lose()
			return
		case err == nil:
			until = start.Add(safely(l.lease))
		case l.has("giveup"):
			return
		}
		next = start.Add(l.lease/4 + pause)
	}
}

func (l *renewing) extend(ctx context.Context, token string) (bool, error) {
	if l.has("blind") {
		return l.client.PExpire(ctx, l.key, l.lease).Result()
	}
	return l.client.Eval(ctx, `if redis.call('GET', KEYS[1]) == ARGV[1] then
		return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0`, []string{l.key}, token, l.lease.Milliseconds()).Bool()
}

func (l *renewing) unlock(ctx context.Context) error {
	if !l.has("nostop") {
		l.stop()
	}
	if err := l.client.Eval(ctx, deleteOwn, []string{l.key}, l.token).Err(); err != nil {
		return err
	}
	l.stop()
	return nil
}
