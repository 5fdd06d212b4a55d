package requests

import (
	"slices"
	"sync"
	"time"
)

// Effect is what a request did to a lock key.
type Effect int

// The effects. A later one is better evidence of when a lease began.
const (
	Removed Effect = iota
	Changed
	Leased           // it set the key's TTL
	LeasedAsDeclared // that TTL is the lease, which tells the lock from other keys
)

// Write is the effect of a request on a lock key of a server.
type Write struct {
	Server int
	Key    string
	Effect Effect
	Sent   time.Time // on the clock of the request's machine
}

// Lease collects the evidence of when the lease began that a call has won.
type Lease struct {
	mutex  sync.Mutex
	asked  time.Time
	writes []Write // the latest of each server, key and effect
}

// Asked notes a time at which the call sent a request.
func (l *Lease) Asked(sent time.Time) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.asked = sent
}

// Wrote notes what a request of the call did.
func (l *Lease) Wrote(w Write) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.writes = slices.DeleteFunc(l.writes, func(old Write) bool {
		return old.Server == w.Server && old.Key == w.Key && (old.Effect == w.Effect || w.Effect == Removed)
	})
	if w.Effect != Removed {
		l.writes = append(l.writes, w)
	}
}

// Start is the time before which the lease cannot have begun. A hold lasts while a majority of the servers has all of
// its keys. If the call wrote no lock key, Start is that of its latest request, and zero if it sent none.
func (l *Lease) Start(servers int) time.Time {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if len(l.writes) == 0 {
		return l.asked
	}
	best := slices.MaxFunc(l.writes, func(a, b Write) int { return int(a.Effect - b.Effect) }).Effect
	starts := make([]time.Time, servers)
	for _, w := range l.writes {
		if start := &starts[w.Server]; w.Effect == best && (start.IsZero() || w.Sent.Before(*start)) {
			*start = w.Sent
		}
	}
	starts = slices.DeleteFunc(starts, time.Time.IsZero)
	slices.SortFunc(starts, func(a, b time.Time) int { return b.Compare(a) })
	return starts[min(servers/2, len(starts)-1)]
}
