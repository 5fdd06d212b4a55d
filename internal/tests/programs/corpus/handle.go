package corpus

import (
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
)

// countingHandle makes the string lock reentrant, by a hold count in its handle.
var countingHandle = &design{
	name: "counting-handle",
	bugs: []string{
		"no-reentry",    // a holder that acquires again waits for its own key
		"reentry-fails", // such a holder waits for half a lease, and then fails
		"one-attempt",   // an acquire fails at once if another has the lock
		"keeps-turn",    // a failed release leaves the local mutex locked
		"stays-busy",    // a failed acquire leaves the handle marked as in use
		"stays-closing", // so does a release that gets no reply
		"stays-expired", // so does the release of a hold that has expired
	},
	lock: func(bug string) picklock.Lock {
		return picklock.Lock{Reentrant: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
			h := &handle{bug: bug, key: newStringLock(m, ""), turn: make(chan struct{}, 1)}
			return picklock.Mutex{Lock: h.lock, Unlock: h.unlock, Until: h.key.mutex().Until}, nil
		}}
	},
}

var errInUse = errors.New("the handle is in use by another call")

type handle struct {
	bug   string
	key   *stringLock
	turn  chan struct{} // the local mutex; full from an acquire to the last release
	busy  bool          // a call is under way
	holds int
}

func (h *handle) lock(ctx context.Context) error {
	if h.busy {
		return errInUse
	}
	h.busy = true
	acquire := h.enter
	if h.holds > 0 {
		acquire = h.reenter
	}
	err := acquire(ctx)
	if h.busy = h.bug == "stays-busy" && err != nil; err == nil {
		h.holds++
	}
	return err
}

func (h *handle) enter(ctx context.Context) error {
	select {
	case h.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	err := polling(h.attempt)(ctx)
	if err != nil {
		<-h.turn
	}
	return err
}

func (h *handle) attempt(ctx context.Context) (bool, error) {
	won, err := h.key.tryLock(ctx)
	if !won && err == nil && h.bug == "one-attempt" {
		return false, errNotOwner
	}
	return won, err
}

func (h *handle) reenter(ctx context.Context) error {
	switch {
	case h.bug == "no-reentry":
		return polling(h.key.tryLock)(ctx)
	case h.bug == "reentry-fails":
		ctx, cancel := context.WithTimeout(ctx, h.key.lease/2)
		defer cancel()
		return polling(h.key.tryLock)(ctx)
	case time.Now().After(h.key.until):
		return errNotOwner
	}
	return h.key.extend(ctx)
}

func (h *handle) unlock(ctx context.Context) error {
	if h.holds == 0 {
		return errNotOwner
	}
	if h.holds--; h.holds > 0 {
		return nil
	}
	err := h.key.unlock(ctx)
	expired := errors.Is(err, errNotOwner)
	h.busy = h.bug == "stays-expired" && expired || h.bug == "stays-closing" && err != nil && !expired
	if err == nil || h.bug != "keeps-turn" {
		<-h.turn
	}
	return err
}
