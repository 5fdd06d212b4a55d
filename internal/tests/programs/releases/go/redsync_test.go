package releases

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v8"

	"github.com/picklock-dev/picklock"
)

// processRedsync returns the process's Redsync.
func processRedsync(m *picklock.Machine) *redsync.Redsync {
	return picklock.PerProcess(m, "redsync", func() *redsync.Redsync {
		var pools []redis.Pool
		for _, address := range m.Servers() {
			pools = append(pools, goredis.NewPool(redis8(m, address)))
		}
		return redsync.New(pools...)
	})
}

func adaptRedsync(mutex *redsync.Mutex) picklock.Mutex {
	return picklock.Mutex{
		Lock:   mutex.LockContext,
		Unlock: func(ctx context.Context) error { _, err := mutex.UnlockContext(ctx); return err },
		Taken:  func(err error) bool { return errors.Is(err, redsync.ErrFailed) },
		Until:  mutex.Until,
	}
}

func TestRedsync(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, Servers: 3, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		return adaptRedsync(processRedsync(m).NewMutex(m.Key(), redsync.WithExpiry(m.Lease()))), nil
	}})
}
