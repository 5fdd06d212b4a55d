package adapters

import (
	"context"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
)

func redisLocker(m Machine) (Acquire, error) {
	locks, err := redislock.New(m.Redises()[0], redislock.WithLease(m.Lease()))
	if err != nil {
		return nil, err
	}
	m.Cleanup(func() { _ = locks.Close() })
	return func(ctx context.Context) (Hold, error) { return lockerHold(locks.Acquire(ctx, m.Key())) }, nil
}

func zkLocker(m Machine) (Acquire, error) {
	locks, err := zklock.Connect(m.Servers(), zklock.WithDialer(zkDialer(m)), zklock.WithSessionTimeout(m.Lease()))
	if err != nil {
		return nil, err
	}
	m.Cleanup(func() { _ = locks.Close() })
	return func(ctx context.Context) (Hold, error) { return lockerHold(locks.Acquire(ctx, m.Key())) }, nil
}

func lockerHold(h impl.Hold, err error) (Hold, error) {
	if err != nil {
		return Hold{}, err
	}
	return Hold{Release: h.Release, Until: h.Deadline, Lost: h.Context().Done(), Token: h.Token()}, nil
}
