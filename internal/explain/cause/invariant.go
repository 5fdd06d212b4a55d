package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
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
}

// brokenInvariant finds the first call that wrote after another had changed what it had read. Of several
// such reads it takes the last.
func (a *analysis) brokenInvariant() []Clause {
	broken := a.entered(Broken, a.cited(func(e *history.Event) bool { return e.F == history.Asserted }))
	all := a.dataAccesses()
	for i, write := range all {
		if write.Fact != DataWrite {
			continue
		}
		changed := map[string]dataAccess{}
		for _, x := range slices.Backward(all[:i]) {
			switch other, outdated := changed[x.Member]; {
			case x.call != write.call && x.Fact == DataWrite:
				changed[x.Member] = x
			case x.call == write.call && outdated && x.Fact == DataRead:
				a.raced = append(staleKeys(all[:i], write.call), x.Member)
				return []Clause{a.withGuard(x), a.withGuard(other), a.withGuard(write), broken}
			}
		}
	}
	return []Clause{broken}
}

// staleKeys lists the keys that another call has changed since a call read them last.
func staleKeys(all []dataAccess, call *history.Event) (keys []string) {
	read := map[string]bool{}
	for _, x := range all {
		switch {
		case x.call == call:
			read[x.Member] = x.Fact == DataRead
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
			all = append(all, dataAccess{c, call})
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
				s.Store == e.Server && e.Mentions(s.Key) && !slices.Equal(e.Items, []string{"QUEUED"}) {
				add(a.of(DataRead, e), s.Key, e.Time, e.Written(s.Key) != nil, a.callOf(a.Invocation(e.Op)))
			}
		}
	}
	slices.SortStableFunc(all, func(x, y dataAccess) int { return cmp.Compare(x.To, y.To) })
	return all
}

func (a *analysis) withGuard(x dataAccess) Clause {
	if !a.Index.LockKnown() || a.OnZooKeeper() { // a waiter has a node too
		return x.Clause
	}
	x.Count = WithoutLock
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.Sent < x.call.Time || e.Time > x.To || !a.From(e, x.call.Process) || !v.Exists() || !a.IsLockKey(v.Key) {
				continue
			}
			if v = a.Promoted(v, x.To); v == nil {
				x.Count = AfterLoss
			} else if end := a.loss(v, x.call.Process); end == nil || end.By.Time > x.To {
				x.Count = WithLock
				return x.Clause
			} else if !a.From(end.By, x.call.Process) {
				x.Count, a.lostLocks = AfterLoss, append(a.lostLocks, end)
			}
		}
	}
	return x.Clause
}
