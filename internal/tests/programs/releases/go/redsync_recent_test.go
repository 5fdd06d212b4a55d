package releases

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"

	"github.com/picklock-dev/picklock"
)

// redsyncTaken needs redsync 4.8 or later.
func redsyncTaken(err error) bool {
	return errors.Is(err, redsync.ErrFailed) || errors.As(err, new(*redsync.ErrTaken))
}

func TestRedsyncShuffled(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, Servers: 3, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		options := []redsync.Option{redsync.WithExpiry(m.Lease()), redsync.WithShufflePools(true)}
		adapted := adaptRedsync(processRedsync(m).NewMutex(m.Key(), options...))
		adapted.Taken = redsyncTaken
		return adapted, nil
	}})
}

func TestRedsyncExtended(t *testing.T) {
	lock := picklock.Lock{Lease: time.Second, Servers: 3, Extends: true}
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex := processRedsync(m).NewMutex(m.Key(), redsync.WithExpiry(m.Lease()))
		adapted := adaptRedsync(mutex)
		adapted.Taken = redsyncTaken
		adapted.Extend = func(ctx context.Context) error {
			ok, err := mutex.ExtendContext(ctx)
			if ok {
				return nil
			}
			return cmp.Or(err, redsync.ErrExtendFailed)
		}
		return adapted, nil
	}
	picklock.Test(t, lock)
}
