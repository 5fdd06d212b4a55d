// Package limitations has locks on both sides of the rule by which picklock excuses an overlap: bugs that a fault could
// seem to excuse, and correct locks whose grants and leases are unusual.
package limitations

import (
	"time"

	"github.com/picklock-dev/picklock"
)

// Design is a correct lock, which may have one bug to switch on.
type Design struct {
	Name     string
	declared picklock.Lock
	mutex    func(m *picklock.Machine, broken bool) picklock.Mutex
}

var renews = picklock.Lock{Renews: true}

// Broken lists the designs that have a bug.
var Broken = []Design{
	{"any-key", renews, anyKey},
	{"unreleased", renews, unreleased},
	{"dead-connection", renews, deadConnection},
	{"long-backoff", renews, longBackoff},
	{"no-script", renews, noScript},
	{"late-alarm", renews, lateAlarm},
	{"restoring-watchdog", renews, restoringWatchdog},
	{"restoring-extend", picklock.Lock{Extends: true}, restoringExtend},
	{"recreated-node", picklock.Lock{ZooKeeper: true, Renews: true}, recreatedNode},
	{"blind-cleanup", renews, blindCleanup},
}

// Correct lists those that have none.
var Correct = []Design{
	{"renamed", picklock.Lock{}, renamed},
	{"sticky", picklock.Lock{}, sticky},
	{"thrifty", renews, thrifty},
	{"absolute", picklock.Lock{}, absolute},
	{"hedged", renews, hedged},
	{"other-database", renews, otherDatabase},
	{"tombstone", renews, tombstone},
	{"resuming", renews, resuming},
	{"growing", renews, growing},
	{"pointer-node", picklock.Lock{ZooKeeper: true}, pointerNode},
}

// Relatives have a bug too. They were written with the corrections of the rule, and are no part of the first result.
var Relatives = []Design{{"stale-time", picklock.Lock{}, staleTime}}

// Lock returns the design with a lease of 1 s, with or without its bug.
func (d Design) Lock(broken bool) picklock.Lock {
	lock := d.declared
	lock.Lease = time.Second
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) { return d.mutex(m, broken), nil }
	return lock
}
