package adapters

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	bsm "github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

// Taken reports whether an Acquire has given up because another client has the lock.
func Taken(err error) bool {
	return errors.Is(err, redsync.ErrFailed) || errors.As(err, new(*redsync.ErrTaken)) || errors.Is(err, bsm.ErrNotObtained)
}

func newRedsync(m Machine) *redsync.Redsync {
	var pools []redis.Pool
	for _, client := range m.Redises() {
		pools = append(pools, goredis.NewPool(client))
	}
	return redsync.New(pools...)
}

func redsyncRelease(mutex *redsync.Mutex) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := mutex.UnlockContext(ctx)
		return err
	}
}

func redsyncPlain(m Machine) (Acquire, error) {
	locks := newRedsync(m)
	return func(ctx context.Context) (Hold, error) {
		mutex := locks.NewMutex(m.Key(), redsync.WithExpiry(m.Lease()))
		return Hold{Release: redsyncRelease(mutex)}, mutex.LockContext(ctx)
	}, nil
}

func redsyncRenewed(m Machine) (Acquire, error) {
	locks := newRedsync(m)
	return func(ctx context.Context) (Hold, error) {
		mutex := locks.NewMutex(m.Key(), redsync.WithExpiry(m.Lease()))
		if err := mutex.LockContext(ctx); err != nil {
			return Hold{}, err
		}
		extend := func(ctx context.Context) (time.Time, error) {
			extended, err := mutex.ExtendContext(ctx)
			if !extended {
				return time.Time{}, cmp.Or(err, redsync.ErrExtendFailed)
			}
			return mutex.Until(), nil
		}
		return renewed(m, mutex.Until(), extend, redsyncRelease(mutex)), nil
	}, nil
}

// bsmObtain retries, because Obtain does not wait by default.
func bsmObtain(ctx context.Context, m Machine, locks *bsm.Client) (*bsm.Lock, error) {
	return locks.Obtain(ctx, m.Key(), m.Lease(), &bsm.Options{RetryStrategy: bsm.LinearBackoff(100 * time.Millisecond)})
}

func bsmPlain(m Machine) (Acquire, error) {
	locks := bsm.New(m.Redises()[0])
	return func(ctx context.Context) (Hold, error) {
		lock, err := bsmObtain(ctx, m, locks)
		return Hold{Release: lock.Release}, err
	}, nil
}

func bsmRenewed(m Machine) (Acquire, error) {
	locks := bsm.New(m.Redises()[0])
	return func(ctx context.Context) (Hold, error) {
		lock, err := bsmObtain(ctx, m, locks)
		if err != nil {
			return Hold{}, err
		}
		until, err := bsmDeadline(ctx, lock)
		if err != nil {
			return Hold{}, errors.Join(err, lock.Release(context.WithoutCancel(ctx)))
		}
		extend := func(ctx context.Context) (time.Time, error) {
			if err := lock.Refresh(ctx, m.Lease(), nil); err != nil {
				return time.Time{}, err
			}
			return bsmDeadline(ctx, lock)
		}
		return renewed(m, until, extend, lock.Release), nil
	}, nil
}

// bsmDeadline counts the TTL from before the request, and keeps 1 % back for drift, as redsync does.
func bsmDeadline(ctx context.Context, lock *bsm.Lock) (time.Time, error) {
	asked := time.Now()
	ttl, err := lock.TTL(ctx)
	if ttl == 0 {
		return time.Time{}, cmp.Or(err, bsm.ErrNotObtained)
	}
	return asked.Add(ttl - ttl/100), nil
}

func rueidisPlain(m Machine) (Acquire, error) {
	dial := func(ctx context.Context, address string, dialer *net.Dialer, _ *tls.Config) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialer.Timeout)
		defer cancel()
		return m.Dial(ctx, "tcp", address)
	}
	locks, err := rueidislock.NewLocker(rueidislock.LockerOption{
		ClientOption: rueidis.ClientOption{InitAddress: m.Servers(), DialCtxFn: dial},
		KeyMajority:  1, NoLoopTracking: true, KeyValidity: m.Lease(),
	})
	if err != nil {
		return nil, err
	}
	m.Cleanup(locks.Close)
	return func(ctx context.Context) (Hold, error) {
		section, end := context.WithCancel(context.WithoutCancel(ctx)) // the hold outlives the call
		defer context.AfterFunc(ctx, end)()
		held, release, err := locks.WithContext(section, m.Key())
		if err != nil {
			return Hold{}, cmp.Or(ctx.Err(), err)
		}
		return Hold{Lost: held.Done(), Release: func(context.Context) error { release(); return nil }}, nil
	}, nil
}
