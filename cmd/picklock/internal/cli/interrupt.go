package cli

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/internal/base/panics"
)

// UntilInterrupted runs work that cannot be cancelled, and abandons it when ctx ends.
func UntilInterrupted[T any](ctx context.Context, work func() (T, error)) (T, error) {
	var result, none T
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			if cause := recover(); cause != nil {
				err = &ExitError{ExitInternal, panics.Describe(cause).Error()}
			}
			done <- err
		}()
		result, err = work()
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, &ExitError{ExitUnknown, "interrupted"}
	}
}

// DoUntilInterrupted is UntilInterrupted for work without a result.
func DoUntilInterrupted(ctx context.Context, work func() error) error {
	_, err := UntilInterrupted(ctx, func() (any, error) { return nil, work() })
	return err
}

// grace is how long work that is worth finishing can go on after an interrupt.
const grace = 3 * time.Second

// UntilSoonAfterInterrupt is UntilInterrupted for work that usually ends by itself within the grace.
func UntilSoonAfterInterrupt[T any](ctx context.Context, work func() (T, error)) (T, error) {
	later, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(grace, cancel) })
	defer stop()
	return UntilInterrupted(later, work)
}
