package checker

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// uncertainty is what a history leaves open about the server's state: when grants ended, and what calls of unknown
// effect left there.
type uncertainty struct {
	tl  *Timeline
	log *lockLog
	// servers is the position of the first fault that was not confined to clients. From unrecorded on, a fault can have
	// changed the lock's data in ways that the history does not show.
	servers, unrecorded int
	keys                *ownership.Presence // nil if the history does not show them
	traces              []trace
	claimed             []time.Duration // the latest end of the claims up to each
}

// trace is a time in which a client may have had something in the lock's data that is no grant.
type trace struct {
	client   int
	keys     uint64
	from, to time.Duration
	// local says that only its own machine can see it, as with a mutex in front of the lock.
	local bool
	by    *operation
}

func (tl *Timeline) uncertaintyOf(log *lockLog, options Options) *uncertainty {
	u := &uncertainty{tl: tl, log: log, servers: forever, unrecorded: forever}
	if tl.recordedEffects() {
		u.keys = tl.owners.Presence()
	}
	for _, i := range slices.Backward(tl.impacts) {
		if i.OnServer {
			if u.servers = i.Position; u.keys == nil || i.MayChangeData {
				u.unrecorded = i.Position
			}
		}
	}
	latest := time.Duration(0)
	for k := range log.claims {
		latest = max(latest, log.claims[k].end.time)
		u.claimed = append(u.claimed, latest)
	}
	u.findTraces(options)
	return u
}

// hit reports whether a fault hit a call: it was in force during the call, a request of the call failed or none could
// be sent, or the call wrote and then gave up. Where that is not recorded, any earlier fault counts.
func (u *uncertainty) hit(o *operation) bool {
	tl := u.tl
	if !tl.affected(o) {
		return false
	}
	if checks := tl.Header.Checks; checks == nil || !checks.Traffic || tl.Events[o.ret].Traffic != nil ||
		o.acquires() && len(tl.sentDuring(o)) > 0 {
		return true
	}
	called := tl.Events[o.call].Time
	return tl.impactsOn(o.client).Before(o.ret).Has(func(i impact.Impact) bool { return i.InForceSince(called) })
}

func (u *uncertainty) findTraces(options Options) {
	tl, wrote := u.tl, map[int64]bool{}
	for i := range tl.Events {
		if e := &tl.Events[i]; e.F == history.Request {
			wrote[e.Call] = true
		}
	}
	sections := map[[2]int]int{} // by client and hold: the trace of the section that is open
	for _, id := range u.log.operations {
		o := &tl.operations[id]
		call, section := &tl.Events[o.call], [2]int{o.client, tl.numberOf(o)}
		open, inside := sections[section]
		if !o.acquires() {
			if inside && call.Count == 0 && o.outcome() == history.OK {
				u.traces[open].to = tl.Events[o.ret].Time
				delete(sections, section)
			} else if call.Count == 0 {
				delete(sections, section)
			}
			continue
		}
		t := trace{client: o.client, keys: tl.accessOf(o).keys, from: call.Time, to: never.time, by: o}
		if o.outcome() == history.OK && !inside {
			sections[section] = len(u.traces)
			u.traces = append(u.traces, trace{t.client, t.keys, t.from, never.time, true, o})
		}
		switch {
		case tl.affected(o), tl.permits() > 1 && len(tl.byOwner[tl.clients[o.client].owner]) > 1:
			// It may have been repeated, or never undone. Behind one handle, nobody knows whose permit a release frees.
		case o.outcome() == history.OK && !u.log.claims[o.claim].empty(),
			o.refusedAtOnce() && tl.recordedCalls() && !wrote[call.Index]:
			t.to = tl.Events[o.ret].Time
		case o.outcome() != history.OK && len(tl.impactsOn(o.client)) == 0: // no fault hinders its cleanup
			t.to = tl.leftoverEnd(o, options)
		}
		u.addTrace(t, id)
	}
}

// addTrace narrows what a call can have left to what it wrote, for as long as that was on a server. Its own machine may
// see more of it.
func (u *uncertainty) addTrace(t trace, id int) {
	if u.keys == nil {
		u.traces = append(u.traces, t)
		return
	}
	if len(u.tl.clients[t.client].machine.clients) > 1 {
		u.traces = append(u.traces, trace{t.client, t.keys, t.from, t.to, true, t.by})
	}
	from, to := never.time, time.Duration(0)
	for i := range u.writesOf(id, t.to) {
		from, to = min(from, u.tl.Events[i].Time), max(to, u.keys.LastsUntil(i))
		if len(u.tl.Header.LockKeys) == 0 {
			to = never.time // the absence of a key may be what keeps others out
			break
		}
	}
	if t.from, t.to = from, min(t.to, to); t.from <= t.to {
		u.traces = append(u.traces, t)
	}
}

// writesOf yields the writes up to a time that can be those of a call: they name it or none, or its machine sent them
// during it.
func (u *uncertainty) writesOf(id int, until time.Duration) iter.Seq[int] {
	tl, o := u.tl, &u.tl.operations[id]
	all, returned := tl.owners.Requests(tl.clients[o.client].node), never.time
	if o.ret != none {
		returned = tl.Events[o.ret].Time
	}
	return func(yield func(int) bool) {
		for _, i := range all[firstAfter(all, o.call):] {
			e := &tl.Events[i]
			if e.Time > until ||
				(e.Call == 0 || e.Call == tl.Events[o.call].Index || e.Time-e.Wait <= returned) && !yield(i) {
				return
			}
		}
	}
}

// evident reports whether an answer says that the lock is taken, and holds that no fault had touched were in its way at
// some instant of the call. It fits any order of the grants.
func (u *uncertainty) evident(a answer) bool {
	if a.mine || !a.yes {
		return false
	}
	claims, called := u.log.claims, u.tl.Events[a.call].Time
	first, _ := slices.BinarySearch(u.claimed, called)
	for _, at := range []time.Duration{called, a.to} {
		var open []*claim
		for k := first; k < len(claims) && claims[k].start.time <= at; k++ {
			if c := &claims[k]; at < min(c.end.time, cmp.Or(c.doubted, never.time)) {
				open = append(open, c)
			}
		}
		if u.tl.answerIn(open, &a) {
			return true
		}
	}
	return false
}

// excuses reports whether an answer may be right whatever the grants were.
func (u *uncertainty) excuses(a answer) bool {
	tl := u.tl
	switch {
	case u.unrecorded < a.ret:
		return true
	case (u.servers < a.ret || a.acquires() || a.mine && !a.yes) && u.hit(a.operation):
		return true // many locks say no when they cannot ask
	case a.mine && !a.yes:
		return u.nearAssumedEnd(a)
	case !a.yes:
		return false
	case a.mine && slices.ContainsFunc(u.log.holds, func(c claim) bool {
		return c.client == a.client && c.keys&a.keys != 0 && c.start.time <= a.from && a.from < c.end.time
	}):
		return true // it repeats what the lock has promised, and the conflict rule checks that
	}
	return slices.ContainsFunc(u.traces, func(t trace) bool {
		switch {
		case t.by == a.operation || t.keys&a.keys == 0 || t.to < a.from || a.to < t.from:
			return false
		case t.local:
			return !a.mine && t.client != a.client && tl.clients[t.client].machine == tl.clients[a.client].machine
		}
		return !a.mine || tl.sameOwner(t.client, a.client)
	})
}

// unfounded reports whether an answer says that the lock is taken, and there was no key on any server during the call.
func (u *uncertainty) unfounded(a answer) bool {
	if a.mine || !a.yes || u.keys == nil || len(u.tl.Header.LockKeys) == 0 {
		return false
	}
	occupied := u.keys.Occupied(a.from, a.to)
	// A lock may answer from its own state while its caller has yet to release a hold.
	return !occupied && !slices.ContainsFunc(u.traces, func(t trace) bool {
		return t.local && t.client == a.client && t.from <= a.to && a.from <= t.to
	})
}

// nearAssumedEnd reports whether the caller's hold was past the middle of a lease that the lock had not stated. Its own
// margin may be wider than the one that was assumed.
func (u *uncertainty) nearAssumedEnd(a answer) bool {
	return slices.ContainsFunc(u.log.holds, func(c claim) bool {
		o := &u.tl.operations[c.last]
		granted := &u.tl.Events[o.ret]
		return c.client == a.client && c.start.time <= a.to && a.from <= c.end.time && granted.Assumed &&
			a.to > u.tl.Events[u.tl.operations[c.acquire].call].Time+cmp.Or(granted.Lease, u.tl.Header.Lease)/assumedHoldPart
	})
}

// grants dates the claims. A grant outlives its claim for an unknown time, unless a release has ended it. Where
// there are queries, a lease that nobody renews is over within the liveness bound.
func (u *uncertainty) grants(options Options) (all []grant) {
	tl := u.tl
	for k := range u.log.claims {
		c := &u.log.claims[k]
		if c.empty() {
			continue
		}
		o, g := &tl.operations[c.acquire], grant{c, c.start.time, never.time}
		if !c.continued && o.ret == c.start.position {
			g.from = u.grantedFrom(c.acquire)
		}
		if c.ending == EndsReleased {
			r := &tl.operations[tl.operationAt(c.end.position)]
			if r.outcome() == history.OK && !u.hindered(r) && r.doubtful == 0 && r.stale == 0 &&
				(c.deadline == 0 || tl.Events[r.ret].Time < c.deadline) {
				g.until = tl.Events[r.ret].Time
			}
		} else if lease := tl.Events[o.call].Lease; lease > 0 && c.ending == EndsExpired && !c.exempted &&
			!tl.Header.Renews && o.stale == 0 && !u.touched(c) {
			g.until = max(c.end.time, tl.Events[o.ret].Time+2*lease) // it has ignored the lease that the call asked for
		}
		if len(tl.queries) > 0 && options.LivenessBound > 0 && tl.healed != none &&
			(c.ending == EndsCrashed || c.ending == EndsExpired && !c.exempted && !tl.Header.Renews) {
			g.until = min(g.until, max(c.end.time, tl.Events[tl.healed].Time)+max(options.LivenessBound, 2*tl.Header.Lease))
		}
		all = append(all, g)
	}
	return all
}

// hindered reports whether a fault can have hit a release, or the requests that finish it in the background.
func (u *uncertainty) hindered(release *operation) bool {
	tl := u.tl
	impacts := tl.impactsOn(release.client)
	return len(impacts) > 0 && impacts[0].From < tl.Events[release.ret].Time+tolerance.StaleAnswer
}

// grantedFrom is the earliest time at which a successful acquire can have taken effect: its first write, or its call if
// it made none.
func (u *uncertainty) grantedFrom(id int) time.Duration {
	o := &u.tl.operations[id]
	if during := u.tl.sentDuring(o); u.keys != nil && len(during) > 0 && !u.tl.owners.HandedOver(success{u.tl, o}) {
		return u.tl.Events[during[0]].Time
	}
	return u.tl.Events[o.call].Time
}

// touched reports whether a hold can have got a further lease: by a re-entry, an extension or a read.
func (u *uncertainty) touched(c *claim) bool {
	tl := u.tl
	for id := c.acquire + 1; id < len(tl.operations); id++ {
		switch o := &tl.operations[id]; {
		case o.client != c.client || tl.accessOf(o).keys&c.keys == 0:
		case o.f() == history.Release:
			return tl.affected(o)
		case o.acquires() || o.f() == history.Extend:
			return true
		}
	}
	return false
}
