package answers

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// uncertainty is what a history leaves open about the server's state: when grants ended, and what calls of unknown
// effect left there.
type uncertainty struct {
	tl  *timeline.Timeline
	log *timeline.Lock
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
	by    *timeline.Operation
}

func uncertaintyOf(tl *timeline.Timeline, log *timeline.Lock, options findings.Options) *uncertainty {
	u := &uncertainty{tl: tl, log: log, servers: timeline.Forever, unrecorded: timeline.Forever}
	if tl.RecordedEffects() {
		u.keys = tl.Owners.Presence()
	}
	for _, i := range slices.Backward(tl.Impacts) {
		if i.OnServer {
			if u.servers = i.Position; u.keys == nil || i.MayChangeData {
				u.unrecorded = i.Position
			}
		}
	}
	latest := time.Duration(0)
	for k := range log.Claims {
		latest = max(latest, log.Claims[k].End.Time)
		u.claimed = append(u.claimed, latest)
	}
	u.findTraces(options)
	return u
}

// hit reports whether a fault hit a call: it was in force during the call, a request of the call failed or none could
// be sent, or the call wrote and then gave up. Where that is not recorded, any earlier fault counts.
func (u *uncertainty) hit(o *timeline.Operation) bool {
	tl := u.tl
	if !tl.Affected(o) {
		return false
	}
	if checks := tl.Header.Checks; checks == nil || !checks.Traffic || tl.Events[o.Ret].Traffic != nil ||
		o.Acquires() && len(tl.SentDuring(o)) > 0 {
		return true
	}
	called := tl.Events[o.Call].Time
	return tl.ImpactsOn(o.Client).Before(o.Ret).Has(func(i impact.Impact) bool { return i.InForceSince(called) })
}

func (u *uncertainty) findTraces(options findings.Options) {
	tl, wrote := u.tl, map[int64]bool{}
	for i := range tl.Events {
		if e := &tl.Events[i]; e.F == history.Request {
			wrote[e.Call] = true
		}
	}
	sections := map[[2]int]int{} // by client and hold: the trace of the section that is open
	for _, id := range u.log.Operations {
		o := &tl.Operations[id]
		call, section := &tl.Events[o.Call], [2]int{o.Client, tl.NumberOf(o)}
		open, inside := sections[section]
		if !o.Acquires() {
			if inside && call.Count == 0 && o.Outcome() == history.OK {
				u.traces[open].to = tl.Events[o.Ret].Time
				delete(sections, section)
			} else if call.Count == 0 {
				delete(sections, section)
			}
			continue
		}
		t := trace{client: o.Client, keys: tl.AccessOf(o).Keys, from: call.Time, to: timeline.Never.Time, by: o}
		if o.Outcome() == history.OK && !inside {
			sections[section] = len(u.traces)
			u.traces = append(u.traces, trace{t.client, t.keys, t.from, timeline.Never.Time, true, o})
		}
		switch {
		case tl.Affected(o), tl.Permits() > 1 && len(tl.ByOwner[tl.Clients[o.Client].Owner]) > 1:
			// It may have been repeated, or never undone. Behind one handle, nobody knows whose permit a release frees.
		case o.Outcome() == history.OK && !u.log.Claims[o.Claim].Empty(),
			o.RefusedAtOnce() && tl.RecordedCalls() && !wrote[call.Index]:
			t.to = tl.Events[o.Ret].Time
		case o.Outcome() != history.OK && len(tl.ImpactsOn(o.Client)) == 0: // no fault hinders its cleanup
			t.to = LeftoverEnd(tl, o, options)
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
	if len(u.tl.Clients[t.client].Machine.Clients) > 1 {
		u.traces = append(u.traces, trace{t.client, t.keys, t.from, t.to, true, t.by})
	}
	from, to := timeline.Never.Time, time.Duration(0)
	for i := range u.writesOf(id, t.to) {
		from, to = min(from, u.tl.Events[i].Time), max(to, u.keys.LastsUntil(i))
		if len(u.tl.Header.LockKeys) == 0 {
			to = timeline.Never.Time // the absence of a key may be what keeps others out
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
	tl, o := u.tl, &u.tl.Operations[id]
	all, returned := tl.Owners.Requests(tl.Clients[o.Client].Node), timeline.Never.Time
	if o.Ret != none {
		returned = tl.Events[o.Ret].Time
	}
	return func(yield func(int) bool) {
		for _, i := range all[timeline.FirstAfter(all, o.Call):] {
			e := &tl.Events[i]
			if e.Time > until ||
				(e.Call == 0 || e.Call == tl.Events[o.Call].Index || e.Time-e.Wait <= returned) && !yield(i) {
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
	claims, called := u.log.Claims, u.tl.Events[a.Call].Time
	first, _ := slices.BinarySearch(u.claimed, called)
	for _, at := range []time.Duration{called, a.to} {
		var open []*timeline.Claim
		for k := first; k < len(claims) && claims[k].Start.Time <= at; k++ {
			if c := &claims[k]; at < min(c.End.Time, cmp.Or(c.Doubted, timeline.Never.Time)) {
				open = append(open, c)
			}
		}
		if answerIn(u.tl, open, &a) {
			return true
		}
	}
	return false
}

// excuses reports whether an answer may be right whatever the grants were.
func (u *uncertainty) excuses(a answer) bool {
	tl := u.tl
	switch {
	case u.unrecorded < a.Ret:
		return true
	case (u.servers < a.Ret || a.Acquires() || a.mine && !a.yes) && u.hit(a.Operation):
		return true // many locks say no when they cannot ask
	case a.mine && !a.yes:
		return u.nearAssumedEnd(a)
	case !a.yes:
		return false
	case a.mine && slices.ContainsFunc(u.log.Holds, func(c timeline.Claim) bool {
		return c.Client == a.Client && c.Keys&a.Keys != 0 && c.Start.Time <= a.from && a.from < c.End.Time
	}):
		return true // it repeats what the lock has promised, and the conflict rule checks that
	}
	return slices.ContainsFunc(u.traces, func(t trace) bool {
		switch {
		case t.by == a.Operation || t.keys&a.Keys == 0 || t.to < a.from || a.to < t.from:
			return false
		case t.local:
			return !a.mine && t.client != a.Client && tl.Clients[t.client].Machine == tl.Clients[a.Client].Machine
		}
		return !a.mine || sameOwner(tl, t.client, a.Client)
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
		return t.local && t.client == a.Client && t.from <= a.to && a.from <= t.to
	})
}

// nearAssumedEnd reports whether the caller's hold was past the middle of a lease that the lock had not stated. Its own
// margin may be wider than the one that was assumed.
func (u *uncertainty) nearAssumedEnd(a answer) bool {
	return slices.ContainsFunc(u.log.Holds, func(c timeline.Claim) bool {
		o := &u.tl.Operations[c.Last]
		granted := &u.tl.Events[o.Ret]
		return c.Client == a.Client && c.Start.Time <= a.to && a.from <= c.End.Time && granted.Assumed &&
			a.to > u.tl.Events[u.tl.Operations[c.Acquire].Call].Time+
				cmp.Or(granted.Lease, u.tl.Header.Lease)/threshold.AssumedHoldPart
	})
}

// grants dates the claims. A grant outlives its claim for an unknown time, unless a release has ended it. Where
// there are queries, a lease that nobody renews is over within the liveness bound.
func (u *uncertainty) grants(options findings.Options) (all []grant) {
	tl := u.tl
	for k := range u.log.Claims {
		c := &u.log.Claims[k]
		if c.Empty() {
			continue
		}
		o, g := &tl.Operations[c.Acquire], grant{c, c.Start.Time, timeline.Never.Time}
		if !c.Continued && o.Ret == c.Start.Position {
			g.from = u.grantedFrom(c.Acquire)
		}
		if c.Ending == timeline.EndsReleased {
			r := &tl.Operations[tl.OperationAt(c.End.Position)]
			if r.Outcome() == history.OK && !u.hindered(r) && r.Doubtful == 0 && r.Stale == 0 &&
				(c.Deadline == 0 || tl.Events[r.Ret].Time < c.Deadline) {
				g.until = tl.Events[r.Ret].Time
			}
		} else if lease := tl.Events[o.Call].Lease; lease > 0 && c.Ending == timeline.EndsExpired && !c.Exempted &&
			!tl.Header.Renews && o.Stale == 0 && !u.touched(c) {
			g.until = max(c.End.Time, tl.Events[o.Ret].Time+2*lease) // it has ignored the lease that the call asked for
		}
		if len(tl.Queries) > 0 && options.LivenessBound > 0 && tl.Healed != none &&
			(c.Ending == timeline.EndsCrashed || c.Ending == timeline.EndsExpired && !c.Exempted && !tl.Header.Renews) {
			g.until = min(g.until, max(c.End.Time, tl.Events[tl.Healed].Time)+max(options.LivenessBound, 2*tl.Header.Lease))
		}
		all = append(all, g)
	}
	return all
}

// hindered reports whether a fault can have hit a release, or the requests that finish it in the background.
func (u *uncertainty) hindered(release *timeline.Operation) bool {
	tl := u.tl
	impacts := tl.ImpactsOn(release.Client)
	return len(impacts) > 0 && impacts[0].From < tl.Events[release.Ret].Time+tolerance.StaleAnswer
}

// grantedFrom is the earliest time at which a successful acquire can have taken effect: its first write, or its call if
// it made none.
func (u *uncertainty) grantedFrom(id int) time.Duration {
	o := &u.tl.Operations[id]
	if during := u.tl.SentDuring(o); u.keys != nil && len(during) > 0 &&
		!u.tl.Owners.HandedOver(u.tl.Success(o)) {
		return u.tl.Events[during[0]].Time
	}
	return u.tl.Events[o.Call].Time
}

// touched reports whether a hold can have got a further lease: by a re-entry, an extension or a read.
func (u *uncertainty) touched(c *timeline.Claim) bool {
	tl := u.tl
	for id := c.Acquire + 1; id < len(tl.Operations); id++ {
		switch o := &tl.Operations[id]; {
		case o.Client != c.Client || tl.AccessOf(o).Keys&c.Keys == 0:
		case o.F() == history.Release:
			return tl.Affected(o)
		case o.Acquires() || o.F() == history.Extend:
			return true
		}
	}
	return false
}

// LeftoverEnd is when nothing can be left of an acquire that did not succeed.
func LeftoverEnd(tl *timeline.Timeline, o *timeline.Operation, options findings.Options) time.Duration {
	if o.Ret == none || options.LivenessBound <= 0 {
		return timeline.Never.Time
	}
	return tl.Events[o.Ret].Time + max(options.LivenessBound, tolerance.LeftoverLeases*tl.Header.Lease)
}
