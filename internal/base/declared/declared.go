// Package declared carries what a user's Mutex offers to the runner. The handle around a Mutex has every optional
// method of package impl, whether or not the Mutex does.
package declared

import "time"

// TryTimeout is the timeout with which Lock stands in for a TryLock that the Mutex lacks.
const TryTimeout = time.Second

// Traits are the facts about one handle that its methods do not show.
type Traits struct {
	// These say that the Mutex has such a function.
	TryLock, Token, IsLocked, IsHeld, Taken bool
	// PerCall says that the handle makes a lock for each Request.
	PerCall bool
	// Callback says that the lock runs the critical section itself.
	Callback bool
	// IgnoresLease says that it has not asked its machine for the lease so far.
	IgnoresLease bool
}

// Handle is the lock that is made of a Mutex.
type Handle interface{ Traits() Traits }

// IsRefusal reports whether a lock has declared that an error means "somebody else has it". It runs the lock's code.
func IsRefusal(lock any, err error) bool {
	h, ok := lock.(interface{ IsRefusal(error) bool })
	return ok && h.IsRefusal(err)
}

// Of returns the traits of a lock. One that is no Handle has none.
func Of(lock any) Traits {
	if h, ok := lock.(Handle); ok {
		return h.Traits()
	}
	return Traits{}
}
