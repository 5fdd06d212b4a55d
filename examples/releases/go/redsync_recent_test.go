package releases

import (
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
