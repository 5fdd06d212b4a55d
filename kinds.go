package picklock

import (
	"context"
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/impl"
)

// Permits is how many clients may hold the lock at once: [Lock.Permits], unless a scenario or a sweep sets another
// number.
func (m *Machine) Permits() int { return max(m.settings.Permits, 1) }

// Keys are the keys that each hold of this Mutex takes, in the order in which its caller names them. See [Lock.Keys].
func (m *Machine) Keys() []string {
	if len(m.settings.Keys) == 0 {
		return []string{m.Key()}
	}
	return slices.Clone(m.settings.Keys)
}

// checkMutex reports functions that are declared and missing, or present and would go untested.
func (l Lock) checkMutex(m Mutex) error {
	switch queries := m.IsLocked != nil || m.IsHeld != nil; {
	case m.Lock == nil || m.Unlock == nil:
		return errors.New("the Mutex has no Lock or no Unlock: set both")
	case l.Queries && !queries:
		return errors.New("the Lock has Queries and the Mutex has neither IsLocked nor IsHeld: set one or both")
	case !l.Queries && queries:
		return errors.New("the Mutex has IsLocked or IsHeld: set Queries in the Lock")
	case l.Downgrades && (m.Until != nil && m.RUntil == nil || m.Lost != nil && m.RLost == nil):
		return errors.New("the Lock Downgrades, so it has two holds at once: set RUntil beside Until, and RLost beside Lost")
	case l.ReadWrite && (m.RLock == nil || m.RUnlock == nil):
		return errors.New("the Lock is ReadWrite and the Mutex has no RLock or no RUnlock: set both")
	case !l.ReadWrite && (m.RLock != nil || m.RUnlock != nil):
		return errors.New("the Mutex has RLock or RUnlock: set ReadWrite in the Lock")
	case l.Extends && m.Extend == nil:
		return errors.New("the Lock Extends and the Mutex has no Extend: set it")
	case !l.Extends && m.Extend != nil:
		return errors.New("the Mutex has Extend: set Extends in the Lock")
	}
	return nil
}

func (h *handle) Reader() impl.Lock {
	reader := *h
	reader.Mutex.Lock, reader.Mutex.Unlock, reader.Mutex.TryLock = h.RLock, h.RUnlock, h.TryRLock
	if h.RUntil != nil {
		reader.Until = h.RUntil
	}
	if h.RLost != nil {
		reader.Mutex.Lost = h.RLost
	}
	return &reader
}

func (h *handle) Extend(ctx context.Context) error { return h.Mutex.Extend(ctx) }

func (h *handle) Query(ctx context.Context, mine bool) (bool, error) {
	if mine {
		return h.IsHeld(ctx)
	}
	return h.IsLocked(ctx)
}

// Methods lets a counterexample point at a call that sent no request.
func (h *handle) Methods() map[string]any {
	m := h.Mutex
	return map[string]any{
		"Lock": m.Lock, "TryLock": m.TryLock, "Unlock": m.Unlock, "Extend": m.Extend,
		"RLock": m.RLock, "TryRLock": m.TryRLock, "RUnlock": m.RUnlock, "IsLocked": m.IsLocked, "IsHeld": m.IsHeld,
	}
}
