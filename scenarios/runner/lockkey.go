package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// This file tells the lock keys of a job or a loop from its data during a run. Package lockkeys has found them.

// LockKeys implements declared.StandIn.
func (s standIn) LockKeys(patterns []string) {
	d := &s.run.data
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.lockKeys = append(d.lockKeys, patterns...)
}

// isLockKey reports whether a key or node is known to be one.
func (r *run) isLockKey(key string) bool {
	return r.footprint.locks.Has(key) || slices.Contains(r.footprint.keys, key)
}

// isDataKey reports whether it is known not to be one.
func (r *run) isDataKey(key string) bool { return r.footprint.known() && !r.isLockKey(key) }

// noteWrite adds a lock key with a new name to the history's header. by is nil for a third party.
func (r *run) noteWrite(by *client, key string) {
	if by != nil && r.policy.ownKeys {
		if r.written == nil {
			r.written = map[string]bool{}
		}
		r.written[key] = true
	}
	switch f := &r.footprint; {
	case !f.known():
	case f.locks.IsUntested(key):
		r.forCallsOf(by, func(call *functionCall) { call.wroteUntested = true })
	case f.locks.Has(key) && !slices.Contains(f.keys, key):
		f.keys = append(slices.Clip(f.keys), key)
		r.recorder.history.Header.LockKeys = f.keys
	}
}

// noteRequest tells the calls of a machine that it has sent a request for some keys, and whether that reads or writes
// the lock.
func (r *run) noteRequest(by *client, meetsLock bool, keys ...string) {
	if !meetsLock && !slices.ContainsFunc(keys, func(key string) bool { return r.written[key] }) {
		return
	}
	r.forCallsOf(by, func(call *functionCall) {
		call.sharedRequests++
		if meetsLock {
			call.lockRequests++
		}
	})
}

// forCallsOf visits the latest call of each thread on a client's machine.
func (r *run) forCallsOf(by *client, visit func(*functionCall)) {
	for _, c := range r.clients {
		if by != nil && c.node == by.node && c.function != nil {
			visit(c.function)
		}
	}
}

// doubtLockKeys is told of the event by which a call works or leads. If the call has not asked for a known lock key,
// but has written a key that no experiment has met, its lock may have a name that the patterns lack.
func (r *run) doubtLockKeys(call *functionCall) {
	events := r.recorder.history.Events
	if call.lockRequests > 0 || !call.wroteUntested || len(events) == 0 {
		return
	}
	if traffic := events[len(events)-1].Traffic; traffic == nil || !traffic.Unanswered {
		r.recording.doubtsLockKeys = true
	}
}

// usedLockKeys names them for the result.
func (r *run) usedLockKeys() (all []tally.LockKey) {
	for _, l := range r.footprint.locks.Locks {
		all = append(all, tally.LockKey{Pattern: visible.Text(l.Text), Basis: string(l.Basis), Lease: l.Lease})
	}
	return all
}
