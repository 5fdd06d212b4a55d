package picklock

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// Request is what one acquire asks for, see [Mutex.With]. What the Lock does not declare to be per call is as the
// Machine says.
type Request struct {
	// Key is the first of Keys, and the only one unless [Lock.Keys] is more than 1.
	Key  string
	Keys []string
	// Lease is that of this hold. A re-entry with a shorter one must not shorten the hold around it.
	Lease time.Duration
	// Permits is how many permits of a semaphore it takes, all or none.
	Permits int
}

// request fills in what a call leaves to its machine.
func (m *Machine) request(call declared.Request) Request {
	r := Request{Keys: slices.Clone(call.Keys), Lease: cmp.Or(call.Lease, m.Lease()), Permits: max(call.Permits, 1)}
	if len(r.Keys) == 0 {
		r.Keys = m.Keys()
	}
	r.Key = r.Keys[0]
	return r
}

func (l Lock) checkWith(m Mutex) error {
	switch perCall := l.LeasePerCall || l.PermitsPerCall || l.KeyPerCall; {
	case perCall && m.With == nil:
		return errors.New("the Lock has LeasePerCall, PermitsPerCall or KeyPerCall and the Mutex has no With: set it")
	case !perCall && m.With != nil:
		return errors.New("the Mutex has With: set LeasePerCall, PermitsPerCall or KeyPerCall in the Lock")
	}
	return nil
}

func (h *handle) Requesting(call declared.Request) impl.Lock {
	derived := *h
	derived.Mutex = h.with(h.machine.request(call))
	return &derived
}
