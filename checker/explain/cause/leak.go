package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// leaked finds data in the waiters' way that belongs to no holder or waiter.
func (a *analysis) leaked() []Clause {
	key := func() []Clause { return a.leakedKey(a.Log.Servers) }
	switch {
	case a.OnZooKeeper():
		return a.leakedNode()
	case !a.Mutex:
		return a.first(a.leftInQueue, a.leakedPermit, key)
	}
	return key()
}

// current is the data in the middle of the violation, without what only a former primary has.
func (a *analysis) current() []*ledger.Version {
	return slices.DeleteFunc(a.State(a.at), func(v *ledger.Version) bool { return a.Superseded(v.Store, a.at) })
}

// leakedOnMinority finds a leftover that matters because other servers are unavailable.
func (a *analysis) leakedOnMinority() []Clause {
	if a.Log.Servers < 2 {
		return nil
	}
	return a.leakedKey(1)
}

// leakedKey finds a lock key that outlasted most of the wait on at least half of some servers.
func (a *analysis) leakedKey(servers int) []Clause {
	obstacles := a.LockKeys(ledger.Filter(a.current(), a.obstructs))
	if len(obstacles) == 0 || 2*len(obstacles) < servers {
		return nil
	}
	v := obstacles[0]
	same := ledger.Filter(obstacles, func(other *ledger.Version) bool { return other.Key == v.Key })
	switch {
	case !a.IsLockKey(v.Key) &&
		(len(a.header.LockKeys) > 0 || v.Value.Collection && v.Value.Deadline == 0 || len(same) < len(obstacles)):
		return nil // it is not the lock, or nobody knows which key is
	case !a.Mutex && v.Writer != v.Created.By:
		return nil // the last writer of a shared key need not be the one that leaked it
	}
	if field := v.Leased(); field != v && v.Value.Deadline == 0 {
		v = field
	}
	clauses := a.leftover(v, v.Writer)
	clauses[0].Count = len(same) - 1
	return clauses
}

// obstructs reports whether a key outlasted most of the wait, and a waiter ran into it.
func (a *analysis) obstructs(v *ledger.Version) bool {
	since, gone := v.Created.By.Time, a.v.To
	if end := v.End(); end != nil {
		gone = end.By.Time
	}
	if !a.lasts(since, gone) || a.Demoted(v.Store, a.at) || a.inUse(v.Writer) && !a.wroteAgain(v) {
		return false
	}
	return slices.ContainsFunc(a.Entries[v.Created.By.Number+1:], func(e *ledger.Entry) bool {
		return e.Kind == evidence.Executed && e.Time <= gone && v.Store == e.Server && a.waits(e) && e.Mentions(v.Key)
	})
}

// inUse reports whether a write is that of a waiter or a holder in the middle of the violation.
func (a *analysis) inUse(e *ledger.Entry) bool {
	if e.Op == none {
		return false
	}
	for _, h := range a.holds {
		if h.Process == e.Process && h.Start <= a.at && a.at < h.End && e.Op >= a.Op(a.Event(h.Acquire)) {
			return true
		}
	}
	return a.open(e.Op) && ledger.Acquires(a.Invocation(e.Op))
}

// wroteAgain reports whether the call that created a node, or the lock's key, has repeated the request without the
// reply to the first.
func (d *Data) wroteAgain(v *ledger.Version) bool {
	w := v.Writer
	return (v.IsNode() || d.IsLockKey(v.Key)) && slices.ContainsFunc(d.Requests(w.Op), func(e *ledger.Entry) bool {
		return e != w && e.Sent >= w.Sent && ledger.Verb(e.Args) == ledger.Verb(w.Args) && !w.Answered(e.Sent) &&
			(v.IsNode() || e.Server == w.Server) && !e.Uncached()
	})
}

// leakedNode finds the node at the head of the queue, unless that is a waiter's own.
func (a *analysis) leakedNode() []Clause {
	state := ledger.Filter(a.State(a.at), func(v *ledger.Version) bool {
		end := v.End()
		return v.IsNode() && a.Consulted(v.Key) && (end == nil || a.lasts(v.Created.By.Time, end.By.Time))
	})
	slices.SortStableFunc(state, func(x, y *ledger.Version) int { return x.Created.By.Number - y.Created.By.Number })
	queued := slices.ContainsFunc(state, func(v *ledger.Version) bool { return v.Value.Ephemeral })
	// A node that a waiter has asked for is in its way. One that it has only listed may be no part of the lock.
	for _, listed := range []bool{false, true} {
		var persistent []Clause // blamed only if no ephemeral node has been left, since the lock may keep it on purpose
		for _, v := range state {
			foreign := queued && !v.Value.Ephemeral
			if !foreign && a.inUse(v.Created.Writer) && !a.wroteAgain(v.Created) {
				if a.Mutex {
					break
				}
				continue
			}
			seen := slices.ContainsFunc(a.Entries[v.Created.By.Number+1:], func(e *ledger.Entry) bool {
				return e.Kind == evidence.Executed && e.Time <= a.v.To && a.waits(e) && (e.Mentions(v.Key) || listed && e.Shows(v))
			})
			switch stayed := a.stayed(v, "", v.Created.Writer); {
			case seen && !foreign:
				return a.leftover(v, v.Created.Writer)
			case seen && persistent == nil:
				persistent = []Clause{stayed, {Fact: AmongEphemeral, Value: v, To: a.at, Source: stayed.Source}}
			}
		}
		if persistent != nil {
			return persistent
		}
	}
	return nil
}

// leftInQueue finds a member of a collection, such as a place in line or a permit, that outlasted most of the wait
// although its owner had left. For a lock that is not a mutex it finds such keys, too.
func (a *analysis) leftInQueue() []Clause {
	for _, v := range a.current() {
		if v.IsNode() || !slices.ContainsFunc(a.Entries[v.Created.By.Number:], func(e *ledger.Entry) bool {
			return e.Time >= a.v.From && a.waits(e) && e.Mentions(v.Key)
		}) {
			continue
		}
		for _, m := range v.Members() {
			if clauses := a.leftMember(v, m.Name); clauses != nil {
				return clauses
			}
		}
		if w := v.Writer; !a.Mutex && !v.Value.Collection && w == v.Created.By && a.Failed(w.Op) && a.MayBeLock(v) &&
			a.obstructs(v) {
			return a.leftover(v, w)
		}
	}
	return nil
}

// leftMember explains a member that outlasted most of the wait; nil if it did not, or if somebody still needs it.
func (a *analysis) leftMember(v *ledger.Version, member string) []Clause {
	added, gone := v.Span(member)
	if gone != nil && !a.lasts(added.By.Time, gone.By.Time) {
		return nil
	}
	if origin := a.Origin(added, member); origin != added {
		stayed := a.stayed(added, member, origin.By)
		if _, end := origin.Span(member); end != nil && end.By.IsRequest() && end.By.Time <= a.at &&
			a.unclaimed(origin.By, member) {
			return []Clause{stayed, {Fact: Reappeared, Value: added, Member: member, Other: end.By}}
		} else if a.stale(origin, member) {
			return append([]Clause{stayed}, a.writerEnd(origin, origin.By)...)
		}
	} else if a.stale(added, member) {
		if w := a.MemberRenewedUnheld(added, member, a.v.To); w != nil {
			return []Clause{a.stayed(added, member, added.By), a.of(RenewedUnheld, w.By)}
		}
		return append([]Clause{a.stayed(added, member, added.By)}, a.writerEnd(added, added.By)...)
	}
	return nil
}

// stale reports whether a member is unclaimed. Outside the lock keys, what a completed hold leaves may be statistics.
func (a *analysis) stale(added *ledger.Version, member string) bool {
	w := added.By
	return (!a.Succeeded(w.Op) || a.MayBeLock(added) || a.Crash(w.Process, a.at) != nil) && a.unclaimed(w, member)
}

// unclaimed reports whether the acquire that added a member is over, and no waiter or holder has presented it since.
func (a *analysis) unclaimed(w *ledger.Entry, member string) bool {
	if w.Op == none || !ledger.Acquires(a.Invocation(w.Op)) || !w.Names(member) {
		return false
	}
	return !a.inUse(w) && !slices.ContainsFunc(a.Entries[w.Number:], func(e *ledger.Entry) bool {
		return e.Time <= a.at && a.inUse(e) && slices.Contains(e.Args, member)
	})
}

// leakedPermit finds a hold or failed acquire that changed the size of a semaphore's counter or list, and never
// changed it back.
func (a *analysis) leakedPermit() []Clause {
	type account struct {
		balance int
		first   *ledger.Version
	}
	type owner struct {
		ledger.Slot

		process int
	}
	accounts := map[owner]*account{}
	var order []*account
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if a.header.Permits < 2 || e.Time > a.at || e.Op == none || !a.IsLockKey(v.Key) {
				continue
			}
			o := owner{v.Slot, e.Process}
			if accounts[o] == nil || accounts[o].balance == 0 {
				accounts[o] = &account{first: v}
				order = append(order, accounts[o])
			}
			accounts[o].balance += size(v) - size(v.Previous)
		}
	}
	left := map[ledger.Slot]int{} // one client may have returned the permit of another
	for _, x := range order {
		if !a.inUse(x.first.By) {
			left[x.first.Slot] += x.balance
		}
	}
	for _, x := range order {
		v, now := x.first, a.At(x.first.Slot, a.at)
		if x.balance*left[v.Slot] > 0 && v.Exists() && now.Exists() && now.Created == v.Created && v.NewMember() == "" &&
			ledger.Acquires(a.Invocation(v.By.Op)) && !a.inUse(v.By) {
			c := a.on(Unbalanced, v)
			c.Count, c.To = x.balance, a.at
			return append([]Clause{c}, a.ended(a.Ending(v.By, a.at))...)
		}
	}
	return nil
}
