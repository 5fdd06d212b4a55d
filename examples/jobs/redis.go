// Package jobs has correct jobs and leader loops in different styles. Its tests show how to give each to picklock.
package jobs

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// Work is what a lock protects.
type Work = func(context.Context) error

// ErrBusy says that another machine kept the lock for the whole wait.
var ErrBusy = errors.New("the lock is taken")

const (
	releaseScript = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0`
	renewScript   = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end
return 0`
	claimScript = `local owner = redis.call('get', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2]) return 1`
)

// Key is a lock on Redis.
type Key struct {
	DB    *redis.Client
	Name  string
	Lease time.Duration
}

// release also works when the caller has given up. If it fails, the lease ends the lock.
func (k Key) release(ctx context.Context, owner string) {
	k.DB.Eval(context.WithoutCancel(ctx), releaseScript, []string{k.Name}, owner)
}

// SkipIfTaken does the work unless another machine is at it. The work must take less than the lease.
func (k Key) SkipIfTaken(ctx context.Context, work Work) error {
	owner := rand.Text()
	if mine, err := k.DB.SetNX(ctx, k.Name, owner, k.Lease).Result(); err != nil || !mine {
		return err
	}
	defer k.release(ctx, owner)
	return work(ctx)
}

// Wait does the work once it has the lock, and gives up after two leases. The work must take less than the lease.
func (k Key) Wait(ctx context.Context, work Work) error {
	owner := rand.Text()
	for limit := time.Now().Add(2 * k.Lease); time.Now().Before(limit); {
		if mine, err := k.DB.SetNX(ctx, k.Name, owner, k.Lease).Result(); err == nil && mine {
			defer k.release(ctx, owner)
			return work(ctx)
		}
		if !sleep(ctx, k.Lease/20) {
			return ctx.Err()
		}
	}
	return ErrBusy
}

// RenewAndStop does work of any length, and cancels it before the lease can have ended. The lease counts from when a
// request was sent, since its reply may be late.
func (k Key) RenewAndStop(ctx context.Context, work Work) error {
	owner, sent, safe := rand.Text(), time.Now(), k.Lease*9/10
	if mine, err := k.DB.SetNX(ctx, k.Name, owner, k.Lease).Result(); err != nil || !mine {
		return err
	}
	defer k.release(ctx, owner)
	left := time.Until(sent.Add(safe))
	if left <= 0 {
		return context.DeadlineExceeded
	}
	held, lost := context.WithCancel(ctx)
	defer lost()
	expiry := time.AfterFunc(left, lost)
	defer expiry.Stop()
	go func() {
		for sleep(held, k.Lease/4) {
			sent := time.Now()
			switch n, err := k.DB.Eval(held, renewScript, []string{k.Name}, owner, k.Lease.Milliseconds()).Int(); {
			case err != nil: // the next attempt may be in time
			case n == 0:
				lost()
			default:
				expiry.Reset(time.Until(sent.Add(safe)))
			}
		}
	}()
	return work(held)
}

// Lead does the duty three times in each lease for as long as this machine is the leader. It asks before each duty.
func (k Key) Lead(ctx context.Context, duty Work) error {
	owner := rand.Text()
	defer k.release(ctx, owner)
	for {
		n, err := k.DB.Eval(ctx, claimScript, []string{k.Name}, owner, k.Lease.Milliseconds()).Int()
		if err == nil && n == 1 {
			_ = duty(ctx) // one that fails is done again
		}
		if !sleep(ctx, k.Lease/3) {
			return ctx.Err()
		}
	}
}

// sleep reports false if ctx ended first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
