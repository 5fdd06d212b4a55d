package locker

import (
	"context"
	"errors"
	"fmt"

	"github.com/picklock-dev/picklock/impl"
)

// The packages of the two Lockers export and document these errors, together with impl.ErrLost.
var (
	ErrTaken    = errors.New("the lock is taken")
	ErrClosed   = errors.New("the Locker is closed")
	ErrReleased = errors.New("the hold was released")
)

// ErrGracePeriod is the refusal of a lock that has no holder. Only redislock returns and documents it.
var ErrGracePeriod = errors.New("the lock waits for a former holder that may still be at work")

// refused reports whether the server has said that the caller cannot have the lock now.
func refused(err error) bool { return errors.Is(err, ErrTaken) || errors.Is(err, ErrGracePeriod) }

var (
	errEmptyName = errors.New("the name is empty; give the lock a name")
	errExpired   = errors.New("it was not renewed before its deadline")
	errLateGrant = errors.New("the grant had ended by the time it arrived")
)

// Lost returns an error that matches impl.ErrLost and reason.
func Lost(reason error) error { return lostError{reason} }

type lostError struct{ reason error }

func (e lostError) Error() string   { return "the hold was lost: " + e.reason.Error() }
func (e lostError) Unwrap() []error { return []error{impl.ErrLost, e.reason} }

// contextError matches both the error and the cause of ctx. It is nil while ctx is live.
func contextError(ctx context.Context) error {
	err := ctx.Err()
	if err == nil {
		return nil
	}
	if cause := context.Cause(ctx); !errors.Is(err, cause) {
		return fmt.Errorf("%w: %w", err, cause)
	}
	return err
}
