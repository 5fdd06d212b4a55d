package corpus

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

const lastAttemptFails = "running out of attempts is a failure"

var errOutOfAttempts = errors.New("the lock stayed taken")

// newManyAttempts makes more attempts than oversleeping leaves alone by itself.
func newManyAttempts(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := attemptsLock{newBareLock(m, lacks)}
	return picklock.Mutex{
		Lock: l.lock, Unlock: l.unlock, Taken: func(err error) bool { return errors.Is(err, errOutOfAttempts) },
	}
}

type attemptsLock struct{ *bareLock }

func (l attemptsLock) lock(ctx context.Context) error {
	for range 300 {
		if won, err := l.try(ctx); won || err != nil {
			return err
		}
		if !sleepUnlessDone(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
	if l.lacks(lastAttemptFails) {
		return nil
	}
	return errOutOfAttempts
}
