// Package less takes optional methods and guarantees away from a lock. A correct lock must pass without them too,
// unless its holder can then outlive a lease without being told.
package less

import (
	"cmp"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
)

// Everything names the variant that lacks all the parts.
const Everything = "everything"

// ErrAbsent is the error of New for a variant whose lock never had the part: only a running lock shows its methods.
var ErrAbsent = errors.New("the lock has no such method to leave out")

// Variant is a lock without a part.
type Variant struct {
	Without string
	Lock    picklock.Lock
}

// part is something that a lock need not declare. Both functions remove it, and report whether it was there. Either may
// be nil.
type part struct {
	name       string
	guarantees func(*picklock.Lock) bool
	methods    func(*picklock.Mutex) bool
}

// parts leaves out what a lock cannot work without: its servers, its Recovery, and Replicated on Redis, where it waits
// for a replica.
var parts = []part{
	{name: "TryLock", methods: func(m *picklock.Mutex) (had bool) {
		had, m.TryLock, m.TryRLock = m.TryLock != nil || m.TryRLock != nil, nil, nil
		return had
	}},
	until,
	{name: "Lost", methods: func(m *picklock.Mutex) (had bool) {
		had, m.Lost, m.RLost = m.Lost != nil, nil, nil
		return had
	}},
	{name: "Token", methods: func(m *picklock.Mutex) (had bool) {
		had, m.Token = m.Token != nil, nil
		return had
	}},
	{name: "Renews", guarantees: func(l *picklock.Lock) bool { return unset(&l.Renews) }},
	{name: "Reentrant", guarantees: func(l *picklock.Lock) bool { return unset(&l.Reentrant) }},
	{name: "Fair", guarantees: func(l *picklock.Lock) bool { return unset(&l.Fair) }},
	{name: "CleansUp", guarantees: func(l *picklock.Lock) bool { return unset(&l.CleansUp) }},
	{name: "SharedHandle", guarantees: func(l *picklock.Lock) bool { return unset(&l.SharedHandle) }},
	{name: "Downgrades", guarantees: func(l *picklock.Lock) bool { return unset(&l.Downgrades) }},
	{name: "ReadWrite", guarantees: func(l *picklock.Lock) bool {
		l.Downgrades = false
		return unset(&l.ReadWrite)
	}, methods: func(m *picklock.Mutex) bool {
		m.RLock, m.RUnlock, m.TryRLock, m.RUntil, m.RLost = nil, nil, nil, nil, nil
		return true
	}},
	{
		name: "Extends", guarantees: func(l *picklock.Lock) bool { return unset(&l.Extends) },
		methods: func(m *picklock.Mutex) bool {
			m.Extend = nil
			return true
		},
	},
	{
		name: "Queries", guarantees: func(l *picklock.Lock) bool { return unset(&l.Queries) },
		methods: func(m *picklock.Mutex) bool {
			m.IsLocked, m.IsHeld = nil, nil
			return true
		},
	},
	{name: "LeasePerCall", guarantees: func(l *picklock.Lock) bool { return unset(&l.LeasePerCall) }},
	{name: "PermitsPerCall", guarantees: func(l *picklock.Lock) bool { return unset(&l.PermitsPerCall) }},
	{name: "KeyPerCall", guarantees: func(l *picklock.Lock) bool { return unset(&l.KeyPerCall) }},
	{name: "Keys", guarantees: func(l *picklock.Lock) bool { return unset(&l.Keys) }},
	{name: "Permits", guarantees: func(l *picklock.Lock) bool {
		l.PermitsPerCall = false
		return unset(&l.Permits)
	}},
}

var until = part{name: "Until", methods: func(m *picklock.Mutex) (had bool) {
	m.Lost, m.RLost = lostIfLate(m.Until, m.Lost), lostIfLate(m.RUntil, m.RLost)
	had, m.Until, m.RUntil = m.Until != nil, nil, nil
	return had
}}

func unset[T comparable](field *T) (was bool) {
	var zero T
	was, *field = *field != zero, zero
	return was
}

// Variants are the lock without each part that it may have, and then without all but the one named needed.
func Variants(lock picklock.Lock, needed string) (all []Variant) {
	var removable []part
	for _, p := range parts {
		if probe := lock; p.guarantees == nil || p.guarantees(&probe) {
			if all = append(all, Variant{p.name, without(lock, ErrAbsent, p)}); p.name != needed {
				removable = append(removable, p)
			}
		}
	}
	return append(all, Variant{Everything, without(lock, nil, removable...)})
}

// without removes parts. If the lock has none of them, its New returns unchanged.
func without(original picklock.Lock, unchanged error, parts ...part) picklock.Lock {
	lock := original
	for _, p := range parts {
		if p.guarantees != nil {
			p.guarantees(&lock)
		}
	}
	reduce := func(m picklock.Mutex) (_ picklock.Mutex, changed bool) {
		for _, p := range parts {
			changed = p.methods != nil && p.methods(&m) || p.guarantees != nil || changed
		}
		return m, changed
	}
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex, err := original.New(m)
		if err != nil {
			return mutex, err
		}
		with := mutex.With
		if with != nil {
			mutex = with(picklock.Request{Key: m.Key(), Keys: m.Keys(), Lease: m.Lease(), Permits: 1})
		}
		mutex, changed := reduce(mutex)
		if cmp.Or(lock.LeasePerCall, lock.PermitsPerCall, lock.KeyPerCall) {
			mutex.With = func(r picklock.Request) picklock.Mutex {
				one, _ := reduce(with(r))
				return one
			}
		}
		if !changed {
			return mutex, unchanged
		}
		return mutex, nil
	}
	return lock
}

// lostIfLate signals the loss of a hold that is over when its acquire returns, which only Until may have shown.
func lostIfLate(until func() time.Time, lost func() <-chan struct{}) func() <-chan struct{} {
	if until == nil || lost == nil {
		return lost
	}
	return func() <-chan struct{} {
		if deadline := until(); deadline.IsZero() || time.Until(deadline) > 0 { // zero states no deadline
			return lost()
		}
		over := make(chan struct{})
		close(over)
		return over
	}
}

// WithoutUntil hides the deadline of a lock, if it has one.
func WithoutUntil(lock picklock.Lock) picklock.Lock { return without(lock, nil, until) }
