package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// uncertainty is what a history leaves open about the server's state: when grants ended, and what calls of unknown
// effect left there.
type uncertainty struct {
	tl  *Timeline
	log *lockLog
	// servers is the position of the first fault that was not confined to clients, and machines that of the first fault
	// of each client machine.
	servers  int
	machines map[string]int
	traces   []trace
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
	u := &uncertainty{tl: tl, log: log, servers: forever, machines: map[string]int{}}
	for _, i := range slices.Backward(tl.faults) {
		e, confined := &tl.Events[i], false
		names := []string{e.Node}
		if e.Fault != nil {
			names = append(names, e.Fault.From, e.Fault.To)
		}
		for _, name := range names {
			if tl.byNode[name] != nil && name != "" {
				u.machines[name], confined = i, true
			}
		}
		if !confined || e.Fault == nil || e.Fault.Kind == history.FaultExpireSession {
			u.servers = i
		}
	}
	u.findTraces(options)
	return u
}

// affected reports whether a fault can have changed the course of a call.
func (u *uncertainty) affected(o *operation) bool {
	first, faulty := u.machines[u.tl.clients[o.client].node]
	return o.ret == none || u.servers < o.ret || faulty && first < o.ret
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
		case u.affected(o), tl.permits() > 1 && len(tl.byOwner[tl.clients[o.client].owner]) > 1:
			// It may have been repeated, or never undone. Behind one handle, nobody knows whose permit a release frees.
		case o.outcome() == history.OK && !u.log.claims[o.claim].empty(),
			o.refusedAtOnce() && tl.recordedCalls() && !wrote[call.Index]:
			t.to = tl.Events[o.ret].Time
		case o.outcome() != history.OK && !u.affectedLater(o):
			t.to = tl.leftoverEnd(o, options)
		}
		u.traces = append(u.traces, t)
	}
}

// affectedLater reports whether a fault can have hindered the cleanup of a call.
func (u *uncertainty) affectedLater(o *operation) bool {
	_, faulty := u.machines[u.tl.clients[o.client].node]
	return faulty
}

// excuses reports whether an answer may be right whatever the grants were.
func (u *uncertainty) excuses(a answer) bool {
	tl := u.tl
	switch {
	case u.servers < a.ret, a.acquires() && u.affected(a.operation): // many locks report an error as a refusal
		return true
	case a.mine && !a.yes:
		return u.affected(a.operation) || u.nearAssumedEnd(a)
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

// nearAssumedEnd reports whether the caller's hold was past the middle of a lease that the lock had not stated. Its own
// margin may be wider than the one that was assumed.
func (u *uncertainty) nearAssumedEnd(a answer) bool {
	return slices.ContainsFunc(u.log.holds, func(c claim) bool {
		o := &u.tl.operations[c.last]
		granted := &u.tl.Events[o.ret]
		return c.client == a.client && c.start.time <= a.to && a.from <= c.end.time && granted.Assumed &&
			a.to > u.tl.Events[u.tl.operations[c.acquire].call].Time+cmp.Or(granted.Lease, u.tl.Header.Lease)/2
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
			g.from = tl.Events[o.call].Time
		}
		if c.ending == EndsReleased {
			r := &tl.operations[tl.operationAt(c.end.position)]
			if r.outcome() == history.OK && !u.affected(r) && r.doubtful == 0 && r.stale == 0 &&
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

// touched reports whether a hold can have got a further lease: by a re-entry, an extension or a read.
func (u *uncertainty) touched(c *claim) bool {
	tl := u.tl
	for id := c.acquire + 1; id < len(tl.operations); id++ {
		switch o := &tl.operations[id]; {
		case o.client != c.client || tl.accessOf(o).keys&c.keys == 0:
		case o.f() == history.Release:
			return u.affected(o)
		case o.acquires() || o.f() == history.Extend:
			return true
		}
	}
	return false
}
