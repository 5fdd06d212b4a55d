package queue

import (
	"context"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

func TestQueue(t *testing.T) { picklock.Test(t, describe(10*time.Second)) }

func describe(session time.Duration) picklock.Lock {
	return picklock.Lock{Lease: session, ZooKeeper: true, Renews: true, Fair: true, CleansUp: true, New: newMutex}
}

func newMutex(m *picklock.Machine) (picklock.Mutex, error) {
	closed := make(chan struct{})
	m.Cleanup(func() { close(closed) })
	l := &Lock{Conn: m.ZooKeeper(), Dir: m.Key(), Timeout: m.SessionTimeout(), Closed: closed}
	var hold *Hold
	return picklock.Mutex{
		Lock: func(ctx context.Context) (err error) {
			hold, err = l.Acquire(ctx)
			return err
		},
		Unlock: func(context.Context) error { return hold.Release() },
		Lost:   func() <-chan struct{} { return hold.Lost() },
		Token:  func() int64 { return hold.Fence },
	}, nil
}
