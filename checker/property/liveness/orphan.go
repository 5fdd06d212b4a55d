package liveness

import (
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckOrphans asks whether, after the heal, a record names somebody who has no use for it: who neither believes to
// hold nor is in a call about the lock. Such a record may stay for the bound, and for the bound after its own deadline
// if it has one. One that is over at the end but still there will be removed by nobody, unless somebody happens to ask
// for that lock again.
func CheckOrphans(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	m, otherwise, ok := aftermathOf(tl, options)
	if !ok {
		return otherwise
	}
	records, told := 0, false
	for _, log := range tl.Locks {
		told = told || len(log.Facts) > 0
		waiting := waitsFor(tl, log, m.from, m.to)
		blocked := false
		for _, g := range gaps(log, waiting, &m) {
			if m.exceededIn(&g) && stoodInTheWay(tl, log, waiting, &g) {
				blocked = true
				stuck(tl, log, waiting, &g, f)
			}
		}
		checkRemains(tl, log, &m, f)
		if !blocked {
			checkIdle(tl, log, &m, f)
		}
		for k := range log.Terms {
			if log.Terms[k].To > m.from.Position {
				records++
			}
		}
	}
	switch {
	case !told:
		return findings.Undecided("the history has no server events, so leaked keys are unknown")
	case m.isShort():
		return m.short()
	case records == 0:
		return findings.Pass("no key or node was leaked")
	}
	return findings.Pass("after the heal at %s none of %s was leaked", m.from.Time,
		quantity.Plural(records, "record"))
}

// checkIdle finds the terms without a lease whose owner had no use for them for longer than the bound.
func checkIdle(tl *timeline.Timeline, log *timeline.Lock, m *aftermath, f *findings.List) {
	var uses map[int][]use
	for k := range log.Terms {
		t := &log.Terms[k]
		if t.Client == none || t.Over != 0 {
			continue
		}
		from, to := timeline.Later(tl.InstantOf(t.From), m.from), m.to
		if t.To < len(tl.Events) {
			to = timeline.Earlier(to, tl.InstantOf(t.To))
		}
		if to.Time-from.Time <= m.bound {
			continue
		}
		if uses == nil {
			uses = usesOf(tl, log, m.to)
		}
		since, idle := idleIn(uses[t.Client], from, to, m)
		if !idle {
			continue
		}
		state, crash := "which was in no call and did not hold it", none
		if p := &tl.Clients[t.Client]; p.Crashed != none && p.Crashed <= since.Position {
			state, crash = "which had crashed", p.Crashed
		}
		f.Add(findings.Violation{
			Kind: findings.KindOrphan, Key: log.Key, From: since.Time, To: to.Time, Cause: findings.CauseAlgorithm,
		},
			[]int{t.From, crash}, []int{t.Client}, "%s belonged to %s, %s, %s, and does not expire", log.Key,
			tl.ClientName(t.Client), state, quantity.Span(since.Time, to.Time))
	}
}

// use is a time in which a client has use for a record: it holds, or it is in a call about the lock.
type use struct{ from, to timeline.Instant }

// usesOf lists the uses of each client by their beginnings.
func usesOf(tl *timeline.Timeline, log *timeline.Lock, end timeline.Instant) map[int][]use {
	uses := make(map[int][]use)
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		u := use{tl.InstantOf(o.Call), end}
		if o.Ret != none {
			u.to = tl.InstantOf(o.Ret)
		}
		if at := tl.Clients[o.Client].Crashed; at != none {
			u.to = timeline.Earlier(u.to, tl.InstantOf(at))
		}
		uses[o.Client] = append(uses[o.Client], u)
	}
	for k := range log.Claims {
		c := &log.Claims[k]
		uses[c.Client] = append(uses[c.Client], use{c.Start, c.End})
	}
	for _, list := range uses { // order-free: each is sorted by itself
		sort.SliceStable(list, func(i, j int) bool { return list[i].from.Before(list[j].from) })
	}
	return uses
}

// idleIn finds the first stretch between two instants that is longer than the bound and without a use.
func idleIn(uses []use, from, to timeline.Instant, m *aftermath) (since timeline.Instant, idle bool) {
	since = from
	for i := range uses {
		u := &uses[i]
		if m.exceeds(since.Time, u.from.Time) || !u.from.Before(to) {
			break
		}
		since = timeline.Later(since, u.to)
	}
	end := to
	for i := range uses {
		if since.Before(uses[i].from) {
			end = timeline.Earlier(end, uses[i].from)
			break
		}
	}
	return since, m.exceeds(since.Time, end.Time)
}

// checkRemains finds a record that is still there at the end although its own deadline passed longer than the bound
// ago: nobody will remove it unless somebody happens to ask for that lock again. A record without a deadline is
// somebody's until its owner's process has died.
func checkRemains(tl *timeline.Timeline, log *timeline.Lock, m *aftermath, f *findings.List) {
	if len(log.Facts) == 0 {
		return
	}
	i := log.Facts[len(log.Facts)-1]
	e, to := &tl.Events[i], m.to
	if deadline := timeline.LeaseOver(e); e.F == history.RecordSet && deadline != 0 && m.exceeds(deadline, to.Time) {
		f.Add(findings.Violation{Kind: findings.KindRemains, Key: log.Key, From: deadline, To: to.Time}, []int{i},
			[]int{tl.CauseOf(i)},
			"the lease of %s on %s expired at %s but its key still existed at %s",
			tl.OwnerName(e.Record.Owner, tl.CauseOf(i)), log.Key, deadline, to.Time)
	}
}

// CheckSessions asks whether what belonged to a session is gone within the bound after its end. A machine that sends
// requests after that has another session, and what it has by then may be of that one.
func CheckSessions(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	if options.LivenessBound <= 0 {
		return findings.Undecided("no bound was given for how long a node may outlive its session")
	}
	ended, owning := 0, 0
	for k, i := range tl.Requests {
		if e := &tl.Events[i]; e.Node == "" || e.Aside || !endsSession(e) {
			continue
		}
		ended++
		for _, log := range tl.Locks {
			owning += checkSession(tl, log, k, options, f)
		}
	}
	switch {
	case ended == 0:
		return findings.Undecided("no session ended")
	case owning == 0:
		return findings.Undecided("%s ended, none of them with a node", quantity.Plural(ended, "session"))
	}
	return findings.Pass("%s ended, and the nodes of %s with them", quantity.Plural(ended, "session"),
		quantity.Plural(owning, "session"))
}

// endsSession reports whether a request ended a session, with all that it had made.
func endsSession(e *history.Event) bool {
	return e.Error == "" &&
		(e.Command == timeline.CommandCloseSession || strings.EqualFold(e.Command, history.CommandExpire))
}

// checkSession judges the end of a session, which is request number k, for one lock. It returns 1 if the session had a
// record there.
func checkSession(tl *timeline.Timeline, log *timeline.Lock, k int, options findings.Options, f *findings.List) int {
	i := tl.Requests[k]
	e := &tl.Events[i]
	owning := 0
	timeline.TermsIn(log, i, len(tl.Events), func(t *timeline.Term) bool {
		if t.Client == none || tl.Clients[t.Client].Node != e.Node || e.Owner != "" && e.Owner != t.Owner {
			return true
		}
		if t.From < i {
			owning = 1
		}
		end := tl.Events[min(t.To, len(tl.Events)-1)].Time
		from := max(e.Time, tl.Events[t.From].Time)
		if end-from <= options.LivenessBound || requestedAfter(tl, k, t.To, from+options.LivenessBound) {
			return true
		}
		owning = 1
		f.Add(findings.Violation{
			Kind: findings.KindSessionRemains, Key: log.Key, From: e.Time, To: end, Cause: findings.CauseAlgorithm,
		},
			[]int{t.From, i}, []int{t.Client},
			"the session of %s ended at %s, but it owned %s for another %s", tl.ClientName(t.Client), e.Time, log.Key,
			end-from)
		return true
	})
	return owning
}

// requestedAfter reports whether the machine whose session ended with request number k sent a request after that,
// before a position and a time.
func requestedAfter(tl *timeline.Timeline, k, before int, until time.Duration) bool {
	node := tl.Events[tl.Requests[k]].Node
	for _, i := range tl.Requests[k+1:] {
		e := &tl.Events[i]
		if i >= before || e.Time > until {
			return false
		}
		if e.Node == node && e.Command != timeline.CommandEvent && !strings.EqualFold(e.Command, history.CommandExpire) {
			return true
		}
	}
	return false
}
