package checker

import (
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeOrphans asks whether, after the heal, a record names somebody who has no use for it: who neither believes to
// hold nor is in a call about the lock. Such a record may stay for the bound, and for the bound after its own deadline
// if it has one. One that is over at the end but still there will be removed by nobody, unless somebody happens to ask
// for that lock again.
func (tl *Timeline) judgeOrphans(options Options, f *findings) Verdict {
	m, otherwise, ok := tl.aftermath(options)
	if !ok {
		return otherwise
	}
	records, told := 0, false
	for _, log := range tl.locks {
		told = told || len(log.facts) > 0
		waiting := tl.waitsFor(log, m.from, m.to)
		blocked := false
		for _, g := range gaps(log, waiting, &m) {
			if m.exceededIn(&g) && tl.blocked(log, waiting, &g) {
				blocked = true
				tl.stuck(log, waiting, &g, f)
			}
		}
		tl.judgeRemains(log, &m, f)
		if !blocked {
			tl.judgeIdle(log, &m, f)
		}
		for k := range log.terms {
			if log.terms[k].to > m.from.position {
				records++
			}
		}
	}
	switch {
	case !told:
		return unknown("the history has no server events, so leaked keys are unknown")
	case m.isShort():
		return m.short()
	case records == 0:
		return holds("no key or node was leaked")
	}
	return holds("after the heal at %s none of %s was leaked", m.from.time,
		quantity.Plural(records, "record"))
}

// judgeIdle finds the terms without a lease whose owner had no use for them for longer than the bound.
func (tl *Timeline) judgeIdle(log *lockLog, m *aftermath, f *findings) {
	var uses map[int][]use
	for k := range log.terms {
		t := &log.terms[k]
		if t.client == none || t.over != 0 {
			continue
		}
		from, to := later(tl.instantOf(t.from), m.from), m.to
		if t.to < len(tl.Events) {
			to = earlier(to, tl.instantOf(t.to))
		}
		if to.time-from.time <= m.bound {
			continue
		}
		if uses == nil {
			uses = tl.usesOf(log, m.to)
		}
		since, idle := idleIn(uses[t.client], from, to, m)
		if !idle {
			continue
		}
		state, crash := "which was in no call and did not hold it", none
		if p := &tl.clients[t.client]; p.crashed != none && p.crashed <= since.position {
			state, crash = "which had crashed", p.crashed
		}
		f.add(Violation{Kind: KindOrphan, Key: log.key, From: since.time, To: to.time, Cause: CauseAlgorithm},
			[]int{t.from, crash}, []int{t.client}, "%s belonged to %s, %s, %s, and does not expire", log.key,
			tl.name(t.client), state, quantity.Span(since.time, to.time))
	}
}

// use is a time in which a client has use for a record: it holds, or it is in a call about the lock.
type use struct{ from, to instant }

// usesOf lists the uses of each client by their beginnings.
func (tl *Timeline) usesOf(log *lockLog, end instant) map[int][]use {
	uses := make(map[int][]use)
	for _, id := range log.operations {
		o := &tl.operations[id]
		u := use{tl.instantOf(o.call), end}
		if o.ret != none {
			u.to = tl.instantOf(o.ret)
		}
		if at := tl.clients[o.client].crashed; at != none {
			u.to = earlier(u.to, tl.instantOf(at))
		}
		uses[o.client] = append(uses[o.client], u)
	}
	for k := range log.claims {
		c := &log.claims[k]
		uses[c.client] = append(uses[c.client], use{c.start, c.end})
	}
	for _, list := range uses { // order-free: each is sorted by itself
		sort.SliceStable(list, func(i, j int) bool { return list[i].from.before(list[j].from) })
	}
	return uses
}

// idleIn finds the first stretch between two instants that is longer than the bound and without a use.
func idleIn(uses []use, from, to instant, m *aftermath) (since instant, idle bool) {
	since = from
	for i := range uses {
		u := &uses[i]
		if m.exceeds(since.time, u.from.time) || !u.from.before(to) {
			break
		}
		since = later(since, u.to)
	}
	end := to
	for i := range uses {
		if since.before(uses[i].from) {
			end = earlier(end, uses[i].from)
			break
		}
	}
	return since, m.exceeds(since.time, end.time)
}

// judgeRemains finds a record that is still there at the end although its own deadline passed longer than the bound
// ago: nobody will remove it unless somebody happens to ask for that lock again. A record without a deadline is
// somebody's until its owner's process has died.
func (tl *Timeline) judgeRemains(log *lockLog, m *aftermath, f *findings) {
	if len(log.facts) == 0 {
		return
	}
	i := log.facts[len(log.facts)-1]
	e, to := &tl.Events[i], m.to
	if deadline := leaseOver(e); e.F == history.RecordSet && deadline != 0 && m.exceeds(deadline, to.time) {
		f.add(Violation{Kind: KindRemains, Key: log.key, From: deadline, To: to.time}, []int{i}, []int{tl.causeOf(i)},
			"the lease of %s on %s expired at %s but its key still existed at %s",
			tl.ownerName(e.Record.Owner, tl.causeOf(i)), log.key, deadline, to.time)
	}
}

// judgeSessions asks whether what belonged to a session is gone within the bound after its end. A machine that sends
// requests after that has another session, and what it has by then may be of that one.
func (tl *Timeline) judgeSessions(options Options, f *findings) Verdict {
	if options.LivenessBound <= 0 {
		return unknown("no bound was given for how long a node may outlive its session")
	}
	ended, owning := 0, 0
	for k, i := range tl.requests {
		if e := &tl.Events[i]; e.Node == "" || e.Aside || !endsSession(e) {
			continue
		}
		ended++
		for _, log := range tl.locks {
			owning += tl.judgeSession(log, k, options, f)
		}
	}
	switch {
	case ended == 0:
		return unknown("no session ended")
	case owning == 0:
		return unknown("%s ended, none of them with a node", quantity.Plural(ended, "session"))
	}
	return holds("%s ended, and the nodes of %s with them", quantity.Plural(ended, "session"),
		quantity.Plural(owning, "session"))
}

// endsSession reports whether a request ended a session, with all that it had made.
func endsSession(e *history.Event) bool {
	return e.Error == "" && (e.Command == commandCloseSession || strings.EqualFold(e.Command, history.CommandExpire))
}

// judgeSession judges the end of a session, which is request number k, for one lock. It returns 1 if the session had a
// record there.
func (tl *Timeline) judgeSession(log *lockLog, k int, options Options, f *findings) int {
	i := tl.requests[k]
	e := &tl.Events[i]
	owning := 0
	termsIn(log, i, len(tl.Events), func(t *term) bool {
		if t.client == none || tl.clients[t.client].node != e.Node || e.Owner != "" && e.Owner != t.owner {
			return true
		}
		if t.from < i {
			owning = 1
		}
		end := tl.Events[min(t.to, len(tl.Events)-1)].Time
		from := max(e.Time, tl.Events[t.from].Time)
		if end-from <= options.LivenessBound || tl.requestedAfter(k, t.to, from+options.LivenessBound) {
			return true
		}
		owning = 1
		f.add(Violation{Kind: KindSessionRemains, Key: log.key, From: e.Time, To: end, Cause: CauseAlgorithm},
			[]int{t.from, i}, []int{t.client},
			"the session of %s ended at %s, but it owned %s for another %s", tl.name(t.client), e.Time, log.key,
			end-from)
		return true
	})
	return owning
}

// requestedAfter reports whether the machine whose session ended with request number k sent a request after that,
// before a position and a time.
func (tl *Timeline) requestedAfter(k, before int, until time.Duration) bool {
	node := tl.Events[tl.requests[k]].Node
	for _, i := range tl.requests[k+1:] {
		e := &tl.Events[i]
		if i >= before || e.Time > until {
			return false
		}
		if e.Node == node && e.Command != commandEvent && !strings.EqualFold(e.Command, history.CommandExpire) {
			return true
		}
	}
	return false
}
