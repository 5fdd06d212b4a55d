package cause

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// leaked finds data in the waiters' way that belongs to no holder or waiter.
func (a *analysis) leaked() Cause {
	switch {
	case a.OnZooKeeper():
		return a.leakedNode()
	case !a.tl.IsMutex():
		return first(a.leftInQueue, a.leakedPermit, func() Cause { return a.leakedKey(a.Log.Servers) })
	}
	return a.leakedKey(a.Log.Servers)
}

// leakedOnMinority finds a leftover that matters because other servers are unavailable.
func (a *analysis) leakedOnMinority() Cause {
	if a.Log.Servers < 2 {
		return Cause{}
	}
	return a.leakedKey(1)
}

// leakedKey finds a lock key that outlasted most of the wait on at least half of some servers.
func (a *analysis) leakedKey(servers int) Cause {
	obstacles := a.lockKeys(slices.DeleteFunc(a.State(a.at), func(v *Version) bool { return !a.obstructs(v) }))
	if len(obstacles) == 0 || 2*len(obstacles) < servers {
		return Cause{}
	}
	v := obstacles[0]
	if !a.isLockKey(v.Key) && (len(a.tl.Header.LockKeys) > 0 || v.Value.Collection && v.Value.Deadline == 0 ||
		slices.ContainsFunc(obstacles, func(other *Version) bool { return other.Key != v.Key })) {
		return Cause{} // it is not the lock, or nobody knows which key is
	}
	if !a.tl.IsMutex() && v.Writer != v.Created.By {
		return Cause{} // the last writer of a shared key need not be the one that leaked it
	}
	c := a.leak(v, v.Writer)
	for _, other := range obstacles[1:] {
		if other.Key == v.Key {
			c.Shown, c.Count = append(c.Shown, other.Writer), c.Count+1
		}
	}
	return c
}

// obstructs reports whether a key outlasted most of the wait, and a waiter ran into it.
func (a *analysis) obstructs(v *Version) bool {
	since, gone := v.Created.By.Time, a.v.To
	if end := v.End(); end != nil {
		gone = end.By.Time
	}
	if !a.lasts(since, gone) || a.Demoted(v.Store, a.at) || a.inUse(v.Writer) && !a.wroteAgain(v) {
		return false
	}
	return a.Log.WritesOnly || slices.ContainsFunc(a.Entries[v.Created.By.Number+1:], func(e *Entry) bool {
		return e.Kind == evidence.Executed && e.Time <= gone && v.Store == e.Server && a.waits(e) && e.Mentions(v.Key)
	})
}

// inUse reports whether a write is that of a waiter or a holder in the middle of the violation.
func (a *analysis) inUse(e *Entry) bool {
	if e.Op == none {
		return false
	}
	for _, h := range a.holds {
		if h.Process == e.Process && h.Start <= a.at && a.at < h.End && a.Invocation(e.Op).Index > a.heldBefore(h.Acquire) {
			return true
		}
	}
	return a.open(e.Op) && acquires(a.Invocation(e.Op))
}

// heldBefore is an index just before the call that returned with an event.
func (d *Data) heldBefore(result int64) int64 {
	at, _ := d.tl.Position(result)
	return d.Invocation(d.tl.CallOf(at)).Index - 1
}

// wroteAgain reports whether the call that created a node, or the lock's key, has forgotten that and repeated the
// request.
func (d *Data) wroteAgain(v *Version) bool {
	w := v.Writer
	return (v.Store == "" || d.isLockKey(v.Key)) && slices.ContainsFunc(d.byCall[w.Op], func(e *Entry) bool {
		return e != w && e.Sent >= w.Sent && !d.Late(e) && Verb(e.Args) == Verb(w.Args) && !w.answered(e.Sent) &&
			(v.Store == "" || e.Server == w.Server) && !strings.HasPrefix(e.Reply, "NOSCRIPT")
	})
}

// leakedNode finds the node at the head of the queue, unless that is a waiter's own.
func (a *analysis) leakedNode() Cause {
	state := slices.DeleteFunc(a.State(a.at), func(v *Version) bool {
		end := v.End()
		return v.Store != "" || end != nil && !a.lasts(v.Created.By.Time, end.By.Time)
	})
	slices.SortStableFunc(state, func(x, y *Version) int { return x.Created.By.Number - y.Created.By.Number })
	seen := func(v *Version, test func(*Entry) bool) bool {
		return slices.ContainsFunc(a.Entries[v.Created.By.Number+1:], func(e *Entry) bool {
			return e.Kind == evidence.Executed && e.Time <= a.v.To && a.waits(e) && test(e)
		})
	}
	queued := slices.ContainsFunc(state, func(v *Version) bool { return v.Value.Ephemeral })
	// A node that a waiter has asked for is in its way. One that it has only listed may be no part of the lock.
	for _, listed := range []bool{false, true} {
		for _, v := range state {
			foreign := queued && !v.Value.Ephemeral
			if !foreign && a.inUse(v.Created.Writer) && !a.wroteAgain(v.Created) {
				if a.tl.IsMutex() {
					break
				}
				continue
			}
			if seen(v, func(e *Entry) bool {
				return e.Mentions(v.Key) || listed && strings.Contains(e.Reply, path.Base(v.Key))
			}) {
				c := a.leak(v, v.Created.Writer)
				if foreign {
					c.Kind, c.Call = Foreign, nil
				}
				return c
			}
		}
	}
	return Cause{}
}

// leftInQueue finds a member of a collection, such as a place in line or a permit, that outlasted most of the wait
// although its owner had left. For a lock that is not a mutex it finds such keys, too.
func (a *analysis) leftInQueue() Cause {
	for _, v := range a.State(a.at) {
		if v.Store == "" || !slices.ContainsFunc(a.Entries[v.Created.By.Number:], func(e *Entry) bool {
			return e.Time >= a.v.From && a.waits(e) && e.Mentions(v.Key)
		}) {
			continue
		}
		for _, member := range v.members() {
			added, gone := v, v
			for added.Previous.has(member) {
				added = added.Previous
			}
			for gone != nil && gone.has(member) {
				gone = gone.Next
			}
			if gone != nil && !a.lasts(added.By.Time, gone.By.Time) || !a.stale(added, member) {
				continue
			}
			c := a.fate(added, added.By)
			if c.Member, c.End = member, gone; a.tl.Header.Permits > 1 && c.Kind == LeftByRelease {
				c.Kind = Permit
			}
			return c
		}
		if w := v.Writer; !a.tl.IsMutex() && !v.Value.Collection && w == v.Created.By && a.failed(w.Op) &&
			a.mayBeLock(v) && a.obstructs(v) {
			return a.leak(v, w)
		}
	}
	return Cause{}
}

// stale reports whether the acquire that added a member is over, and no waiter or holder has presented it since.
func (a *analysis) stale(added *Version, member string) bool {
	w := added.By
	if w.Op == none || !acquires(a.Invocation(w.Op)) || !slices.ContainsFunc(w.Args, func(arg string) bool {
		return strings.Contains(arg, member) || len(arg) > 3 && strings.Contains(member, arg)
	}) && !a.Log.WritesOnly {
		return false
	}
	// Outside the lock keys, what a completed hold leaves may be statistics.
	if a.succeeded(w.Op) && !a.mayBeLock(added) && !a.crashed(w.Process, a.at) {
		return false
	}
	return !a.inUse(w) && !slices.ContainsFunc(a.Entries[w.Number:], func(e *Entry) bool {
		return e.Time <= a.at && a.inUse(e) && slices.Contains(e.Args, member)
	})
}

// leakedPermit finds a hold or failed acquire that changed the size of a semaphore's counter or list, and never
// changed it back.
func (a *analysis) leakedPermit() Cause {
	type account struct {
		balance int
		first   *Version
	}
	type owner struct {
		Slot

		process int
	}
	accounts := map[owner]*account{}
	var order []*account
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if a.tl.Header.Permits < 2 || e.Time > a.at || e.Op == none || !a.isLockKey(v.Key) {
				continue
			}
			o := owner{v.Slot, e.Process}
			if accounts[o] == nil || accounts[o].balance == 0 {
				accounts[o] = &account{first: v}
				order = append(order, accounts[o])
			}
			accounts[o].balance += v.size() - v.Previous.size()
		}
	}
	left := map[Slot]int{} // one client may have returned the permit of another
	for _, x := range order {
		if !a.inUse(x.first.By) {
			left[x.first.Slot] += x.balance
		}
	}
	for _, x := range order {
		v, now := x.first, a.version(x.first.Slot, a.at)
		if x.balance*left[v.Slot] > 0 && v.Exists() && now.Exists() && now.Created == v.Created && v.newMember() == "" &&
			acquires(a.Invocation(v.By.Op)) && !a.inUse(v.By) {
			c := a.blame(Permit, v.By)
			c.Value, c.Count = v, x.balance
			return c
		}
	}
	return Cause{}
}

// size is the number that a counter shows, or that of a collection's members.
func (v *Version) size() int {
	if !v.Exists() {
		return 0
	}
	n, _ := strconv.Atoi(v.Value.Data)
	return n + len(v.members())
}

// leak explains why a key or node stayed: by what should have ended it, or else by what became of its writer.
func (a *analysis) leak(v *Version, writer *Entry) Cause {
	c := a.lifetime(v, writer)
	if c.Kind == nil {
		c = a.fate(v, writer)
	}
	if c.Value, c.End = v, v.End(); v.Store != "" {
		c.Patterns = append([]string{"L7"}, c.Patterns...)
	}
	return c
}

// lifetime finds that a lease, which would have freed the lock, is missing or too long.
func (a *analysis) lifetime(v *Version, writer *Entry) Cause {
	if !writer.IsRequest() {
		return a.blame(Foreign, nil)
	}
	if e := a.lateRenewal(v); e != nil {
		c := a.blame(StillRenewed, e)
		c.Other = writer
		return c
	}
	set, lease := v.ttlSet(), a.tl.Header.Lease
	end := a.v.To
	if gone := v.End(); gone != nil {
		end = gone.By.Time
	}
	clock := a.clockFault(a.at, v.Store, set.By.Client)
	switch {
	case v.Value.Ephemeral:
	case v.Value.Deadline == 0 && !timestamp.MatchString(v.Value.Data):
		c := a.blame(NoTTL, writer)
		c.Call = a.ending(writer)
		return c
	case clock != nil && end-set.By.Time > lease*11/10 && (set.By.absolute() || v.Value.Deadline == 0):
		c := a.blame(ClockTTL, set.Writer, "R37")
		c.Fault = clock
		return c
	case lease > 0 && v.Value.TTL > 2*lease && set.By.IsRequest():
		return a.blame(LongTTL, set.By)
	}
	return Cause{}
}

// lateRenewal is a renewal that set a key's TTL after the hold had been released; nil if there is none.
func (a *analysis) lateRenewal(v *Version) *Entry {
	for w := v.Created; w.Exists() && !w.Value.Ephemeral && w.By.Time <= a.v.To; w = w.Next {
		e := w.By
		if role := a.role(e); !e.IsRequest() || role != Renewal && role != Background && role != CleanUp {
			continue
		}
		if !a.holding(e, e.Time) && (w == v.Created || !a.holding(e, e.Sent)) {
			return e
		}
	}
	return nil
}

// holding reports whether the sender of a request was between an acquire and the return of its last release.
func (d *Data) holding(e *Entry, at time.Duration) bool {
	latest := d.lastEvent(at, func(x *history.Event) bool {
		return (x.Process == e.Process || e.Process == none && x.Node == e.Client) && x.Type != history.Invoke &&
			(x.F == history.Release || acquires(x) && x.Type == history.OK)
	})
	return latest != nil && (acquires(latest) || latest.Count > 0)
}

// ending is the event by which the writer of a value gave it up: the failure of its acquire, its last release, or its
// crash. It is nil if there is none by the middle of the violation.
func (a *analysis) ending(writer *Entry) *history.Event {
	if writer.Op == none {
		return a.failedRemoval(writer)
	}
	call := a.Invocation(writer.Op)
	if acquires(call) && a.failed(writer.Op) && a.Result(writer.Op).Time <= a.at {
		return a.Result(writer.Op)
	}
	at, _ := a.tl.Position(call.Index)
	for ; at < len(a.tl.Events) && a.tl.Events[at].Time <= a.at; at++ {
		if e := &a.tl.Events[at]; e.Process == writer.Process && (e.F == history.Crash ||
			e.F == history.Release && e.Type != history.Invoke && e.Count == 0 && e.Hold == call.Hold &&
				(e.Time >= writer.Time || !acquires(call))) {
			return e
		}
	}
	return nil
}

// failedRemoval is the failure of a release that named a node which an unknown call had created; nil if there is none.
func (a *analysis) failedRemoval(writer *Entry) *history.Event {
	for _, e := range a.Entries[writer.Number:] {
		if e.Op != none && e.Client == writer.Client && a.Invocation(e.Op).F == history.Release && a.failed(e.Op) &&
			a.Result(e.Op).Time <= a.at &&
			slices.ContainsFunc(writer.Versions, func(v *Version) bool { return v.Store == "" && e.Mentions(v.Key) }) {
			return a.Result(e.Op)
		}
	}
	return nil
}

// fate says what became of the call that wrote a leaked value, and of its hold.
func (a *analysis) fate(v *Version, writer *Entry) (c Cause) {
	ending := a.ending(writer)
	acquire := writer.Op != none && acquires(a.Invocation(writer.Op)) && !a.Late(writer)
	switch {
	case v.Created.By.Kind == evidence.Restored && slices.ContainsFunc(writer.Versions, func(w *Version) bool {
		end := w.End()
		return w.Key == v.Key && end != nil && end.By.IsRequest() && end.By.Time <= a.at
	}):
		c = a.blame(Restored, writer)
	case ending != nil && ending.F == history.Crash:
		c = a.blame(Crashed, writer)
	case acquire && !a.Log.WritesOnly && a.unheard(v, writer):
		c = a.blame(LostReply, writer, "R16")
	case ending == nil:
		return Cause{}
	case acquires(ending) && v.Overwrote() && v.Previous.Exists() && !SameClient(writer, v.Previous.Writer):
		c = a.blame(Clobbered, writer, "R19")
	case acquires(ending):
		c = a.blame(Abandoned, writer)
	case ending.Type == history.OK:
		c = a.blameCall(LeftByRelease, a.Op(ending))
	default:
		c = a.blameCall(FailedRelease, a.Op(ending))
	}
	c.Value, c.Other, c.Call = v, writer, ending
	return c
}

// unheard reports whether an acquire went on, or failed, without the reply to its write.
func (a *analysis) unheard(v *Version, writer *Entry) bool {
	r := a.Result(writer.Op)
	if r == nil || r.Time > a.at {
		return !writer.answered(a.at)
	}
	return !writer.answered(r.Time) &&
		(r.Type != history.OK || writer.Time > r.Time || v.Store == "" && a.wroteAgain(v.Created))
}
