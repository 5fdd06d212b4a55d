package runner

import (
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// This file tells the lock keys of a job or a loop from its data during a run. Package lockkeys has found them.

// learnApplication gives the case the footprint of its job or loop.
func (c *testCase) learnApplication(t *testing.T) (err error) {
	key := footprintKey{implementation: c.entry.Name, servers: c.scenario.Servers, parameters: c.parameters()}
	c.footprint, err = c.setup.Locks.footprint(key, func() (footprint, error) {
		x := &keyExperiment{testCase: c, t: t}
		f := x.footprint()
		return f, x.err
	})
	return err
}

func (x *keyExperiment) footprint() footprint {
	options := x.policy.options
	found := lockkeys.Find(x, lockkeys.Program{Lease: x.entry.Lease, Calls: options.Calls, Repeats: options.Repeats})
	f := footprint{locks: found, keys: found.Names, onlyCall: x.onlyCall(), calendar: x.followsCalendar()}
	if found.Unmatched != "" {
		f.refusal = fmt.Sprintf("the declared lock key %q matches no key; before its work the %s writes %s: correct the "+
			"pattern, in which * stands for any text", found.Unmatched, x.policy.subject.Name, warning.Keys(found.Candidates))
	} else if options.Invariant {
		f.refusal = x.tryInvariant()
	}
	return f
}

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
	switch f := &r.footprint; {
	case !f.known():
	case f.locks.IsUntested(key):
		r.forCallsOf(by, func(call *functionCall) { call.wroteUntested = true })
	case f.locks.Has(key) && !slices.Contains(f.keys, key):
		f.keys = append(slices.Clip(f.keys), key)
		r.recorder.history.Header.LockKeys = f.keys
	}
}

// noteLockRequest tells the calls of a machine that it has sent a request which reads or writes the lock.
func (r *run) noteLockRequest(by *client) {
	r.forCallsOf(by, func(call *functionCall) { call.metLock = true })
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
	if call.metLock || !call.wroteUntested || len(events) == 0 {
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
