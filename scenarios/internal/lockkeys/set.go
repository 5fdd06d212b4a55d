// Package lockkeys finds out which keys of a job or a leader loop are its lock. All others are its data.
//
// A key is declared by the user, or proved by an experiment: one machine is frozen at its work, all other keys are
// removed, and the key keeps a rival from working. The experiment is repeated on another machine and another date. If
// it proves "job:2024-01-31" and then "job:2025-03-07", every "job:*-*-*" with digits in those places is a lock key.
//
// The package only draws the conclusions. The runner makes the runs, as a [Lab].
package lockkeys

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
)

// Basis says how a lock key is known. The values are part of the JSON result.
type Basis string

// The last two apply only to a program whose calls work at the same time without any fault. Such a program fails
// whatever its keys are, so they can improve a cause, but cannot cause a false alarm.
const (
	Declared Basis = "declared"
	// KeptOut says that the key has kept a rival from working.
	KeptOut Basis = "proved"
	// Refused says that the key has kept a rival from taking it, and that its holder releases it after the work.
	Refused Basis = "refused"
	// OnlyKey says that the program writes no other key.
	OnlyKey Basis = "only-key"
)

// Lock is the keys of one lock.
type Lock struct {
	Pattern

	Basis Basis
	// Lease is the TTL that its holder had set when the work began; 0 if it had none.
	Lease time.Duration
}

// Set is what the experiments have shown. The zero value knows no lock.
type Set struct {
	Locks []Lock
	// Names are the lock keys that the first experiments have met.
	Names []string
	// Candidates are the keys that a call writes before its work, for a message about a missing declaration.
	Candidates []string
	// Works says that some call has worked, or the loop has led.
	Works bool
	// Unmatched is a declared pattern that fits no key, if a call has worked without a declared key.
	Unmatched string

	data map[string]bool
}

// Has reports whether a key is a lock key.
func (s *Set) Has(key string) bool {
	return !s.data[key] && slices.ContainsFunc(s.Locks, func(l Lock) bool { return l.Matches(key) })
}

// IsUntested reports whether neither a declaration nor an experiment says what a key is.
func (s *Set) IsUntested(key string) bool {
	return len(s.Locks) > 0 && s.Locks[0].Basis != Declared && !s.data[key] && !s.Has(key)
}

// LongestLease is that of a further lock beside one with the declared lease; 0 if there is no longer one. Without such
// a lock the declaration is wrong, and a long TTL is a defect.
func (s *Set) LongestLease(declared time.Duration) (longest time.Duration) {
	if !slices.ContainsFunc(s.Locks, func(l Lock) bool { return isLease(l.Lease, declared) }) {
		return 0
	}
	for _, l := range s.Locks {
		if !isLease(l.Lease, declared) && declared < l.Lease && l.Lease/mistakenUnit < declared {
			longest = max(longest, l.Lease)
		}
	}
	return longest
}

// mistakenUnit is the number of leases from which a TTL is no lease of its own, as when seconds were taken for
// milliseconds.
const mistakenUnit = 500

func isLease(ttl, lease time.Duration) bool { return (ttl - lease).Abs() <= tolerance.TTL(lease) }

func (s *Set) add(l Lock) {
	if i := slices.IndexFunc(s.Locks, func(known Lock) bool { return known.equal(l.Pattern) }); i >= 0 {
		s.Locks[i].Lease = max(s.Locks[i].Lease, l.Lease)
	} else {
		s.Locks = append(s.Locks, l)
	}
}
