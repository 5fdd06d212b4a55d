package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// The guards say whether a call had the lock at an access. Without a known lock key it is 0.
const (
	WithLock    = iota + 1
	WithoutLock // it had not taken it yet, or had released it
	AfterLoss   // it had ended without a release
)

func guarded(guard int) test {
	return func(_ *history.Header, c *Clause) bool { return c.Count == guard }
}

// dataAccess is a read or a write of the application's data, in the store or on the server.
type dataAccess struct {
	Clause

	call *history.Event
	// asks says that it is no write which merely changed nothing, and everRead that its key has such an access.
	asks, everRead bool
	// afterAcquire says that its call had taken a lock key or begun to work by then.
	afterAcquire bool
}

// brokenInvariant finds a call that wrote after another had changed what it had read.
func (a *analysis) brokenInvariant() []Clause {
	broken := a.entered(Broken, a.cited(func(e *history.Event) bool { return e.F == history.Asserted }))
	accesses := a.dataAccesses()
	if r, found := missedWrite(accesses); found {
		a.raced = []string{r.read.Member}
		return []Clause{a.withGuard(r.change), a.withGuard(r.read), a.withGuard(r.write), broken}
	}
	all := races(accesses)
	if len(all) == 0 {
		return []Clause{broken}
	}
	r := mostTelling(all)
	a.raced = append(staleKeys(r.before, r.write.call), r.read.Member)
	return []Clause{a.withGuard(r.read), a.withGuard(r.change), a.withGuard(r.write), broken}
}

// staleKeys lists the keys that another call has changed since a call read them last.
func staleKeys(all []dataAccess, call *history.Event) (keys []string) {
	read := map[string]bool{}
	for _, x := range all {
		switch {
		case x.call == call:
			read[x.Member] = x.asks
			keys = slices.DeleteFunc(keys, func(key string) bool { return key == x.Member })
		case x.Fact == DataWrite && read[x.Member]:
			keys = append(keys, x.Member)
		}
	}
	return keys
}

// dataAccesses lists them by their time, which is in To.
func (a *analysis) dataAccesses() (all []dataAccess) {
	add := func(c Clause, key string, at time.Duration, writes bool, call *history.Event) {
		if c.Member, c.To = key, at; writes {
			c.Fact = DataWrite
		}
		if call != nil {
			all = append(all, dataAccess{Clause: c, call: call, asks: !writes && !triesToWrite(c.Request, key)})
		}
	}
	for i := range a.History.Events {
		if e := &a.History.Events[i]; e.F == history.Access {
			add(a.entered(DataRead, e), e.Key, e.Time, e.Accepted, a.callOf(e))
		}
	}
	for _, e := range a.Entries {
		for _, s := range a.Slots {
			if e.Kind == evidence.Executed && e.Op != none && a.Index.LockKnown() && !a.IsLockKey(s.Key) &&
				(s.Store == e.Server || s.IsNode() && !a.Directories[s.Key]) &&
				e.Mentions(s.Key) && !slices.Equal(e.Items, []string{"QUEUED"}) {
				add(a.of(DataRead, e), s.Key, e.Time, e.Written(s.Key) != nil, a.callOf(a.Invocation(e.Op)))
			}
		}
	}
	slices.SortStableFunc(all, func(x, y dataAccess) int { return cmp.Compare(x.To, y.To) })
	for i := range all {
		x := &all[i]
		x.everRead = slices.ContainsFunc(all, func(y dataAccess) bool { return y.asks && y.Member == x.Member })
		x.afterAcquire = x.To >= a.acquiredAt(x.call)
	}
	return all
}

func triesToWrite(e *ledger.Entry, key string) bool {
	return e != nil && !slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
		return !c.Writes && slices.Contains(c.Args, key)
	})
}

// acquiredAt is when the machine of a call first wrote a lock key in it, or else when the call began to work.
func (a *analysis) acquiredAt(call *history.Event) time.Duration {
	c, at := a.Index.CallOf(call), keys.Forever
	if c.Work != none {
		at = a.History.Events[c.Work].Time
	}
	for _, v := range a.Index.By(c.Node, c.Begin, c.End) {
		if v.Call == nil || v.Call == c {
			return min(at, v.Request.Time)
		}
	}
	return at
}

func (a *analysis) withGuard(x dataAccess) Clause {
	if !a.Index.LockKnown() {
		return x.Clause
	}
	x.Count = WithoutLock
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.Sent < x.call.Time || e.Time > x.To || !a.From(e, x.call.Process) || !a.Keeps(v) || !a.IsLockKey(v.Key) {
				continue
			}
			if v = a.Promoted(v, x.To); v == nil {
				x.Count = AfterLoss
			} else if end, how := a.Loss(v); end == nil || end.By.Time > x.To {
				x.Count = WithLock
				return x.Clause
			} else if how != ownership.Released {
				x.Count, a.lostLocks = AfterLoss, append(a.lostLocks, end)
			}
		}
	}
	return x.Clause
}
