package locker

import (
	"context"
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/impl"
)

// This file breaks a Locker on purpose, to show that picklock notices. Only the catalogue calls it.

const (
	noLossSignal      = "no-loss-signal"
	innerReleaseFrees = "inner-release-frees"
	releaseNotRetried = "release-not-retried"
)

// Ablations returns the mutants of this package, for the catalogue entry of a Locker.
func Ablations() []impl.Ablation {
	return []impl.Ablation{
		{Name: noLossSignal, About: "the context of a lost hold stays live; two leaders"},
		{Name: innerReleaseFrees, About: "the release of a re-entry frees the lock; two holders"},
		{Name: releaseNotRetried, About: "a failed release is not retried, so the lock stays taken"},
	}
}

// MutantHandle returns a Handle of a new Locker, without those of the named safeguards that this package has.
func (l *Locker) MutantHandle(name string, ablations []string) *Handle {
	if slices.Contains(ablations, releaseNotRetried) {
		l.backend = singleReleaseBackend{l.backend}
	}
	handle := l.Handle(name)
	handle.wrap = func(h *hold) impl.Hold {
		var mutant impl.Hold = h
		if slices.Contains(ablations, innerReleaseFrees) {
			mutant = freeingHold{h}
		}
		if slices.Contains(ablations, noLossSignal) {
			mutant = newSilentHold(h, mutant)
		}
		return mutant
	}
	return handle
}

// singleReleaseBackend makes grants that never ask for a second attempt to free them.
type singleReleaseBackend struct{ Backend }

func (b singleReleaseBackend) Acquire(ctx context.Context, name string, wait bool) (*Grant, error) {
	grant, err := b.Backend.Acquire(ctx, name, wait)
	if err == nil {
		free := grant.free
		grant.free = func(ctx context.Context) (bool, error) {
			_, err := free(ctx)
			return false, err
		}
	}
	return grant, err
}

// freeingHold frees the lock although other holds remain.
type freeingHold struct{ *hold }

func (h freeingHold) Release(ctx context.Context) error {
	if h.outer != nil && h.grant.check() == nil {
		h.grant.discard(h.name)
	}
	return h.hold.Release(ctx)
}

// silentHold has a context that ends for any reason but a loss.
type silentHold struct {
	impl.Hold
	ctx context.Context
}

func newSilentHold(h *hold, inner impl.Hold) silentHold {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(h.Context()))
	h.grant.mutex.Lock()
	defer h.grant.mutex.Unlock()
	cancelInner := h.cancel
	h.cancel = func(cause error) {
		if cancelInner(cause); !errors.Is(cause, impl.ErrLost) {
			cancel(cause)
		}
	}
	return silentHold{inner, ctx}
}

func (h silentHold) Context() context.Context { return h.ctx }
