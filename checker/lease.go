package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeEarly asks whether a hold ever passed to another before its lease was over, although it had not been released. A
// lease is as long as its record says, from the moment of its last change on, in simulated time: that is what its
// holder was guaranteed, and what a clock makes of it may be less. Where no server is on record the lease of the header
// counts, from the call of the acquire on.
func (tl *Timeline) judgeEarly(options Options, f *findings) Verdict {
	leases, ended := 0, 0
	for _, log := range tl.locks {
		var n, m int
		switch {
		case len(log.facts) > 0:
			n, m = tl.earlyTerms(log, options, f)
		default:
			n, m = tl.earlyAnswers(log, options, f)
		}
		leases += n
		ended += m
	}
	switch {
	case leases == 0 && !options.Guarantees.Leased:
		return tl.withoutLeaseGuarantee()
	case leases == 0:
		return unknown("it is unknown how long the leases of %s are", tl.lockNames())
	case ended == 0:
		return unknown("none of %s passed to another client before it was released, so the property was not exercised",
			quantity.Plural(leases, "lease"))
	}
	return holds("%s taken over without a release, none before its lease had expired", quantity.Plural(ended, "lease"))
}

// earlyTerms judges the terms of one lock. It counts those with a lease, and those after which another came though
// their owner had not given them back.
func (tl *Timeline) earlyTerms(log *lockLog, options Options, f *findings) (leases, ended int) {
	released := tl.releasesOf(log)
	for k := range log.terms {
		t := &log.terms[k]
		if t.over == 0 {
			continue
		}
		leases++
		next := k + 1
		for next < len(log.terms) && log.terms[next].from < t.to {
			next++
		}
		if t.ending == given || t.ending == stands || t.ending == dropped || next == len(log.terms) {
			continue
		}
		n := &log.terms[next]
		calledFree := t.client != none && calledBetween(released[t.client], t.last, n.from)
		if n.owner == t.owner || calledFree || tl.refusedAt(n.from) {
			continue
		}
		ended++
		ends := &tl.Events[t.to]
		over := t.over - tl.jumped(t.client, tl.Events[t.last].Time, ends.Time)
		v := Violation{Kind: KindEarlyGrant, Key: log.key, From: tl.Events[n.from].Time, To: over, Cause: CauseAlgorithm}
		if over-ends.Time <= options.Margin || v.From >= over-options.Margin {
			continue
		}
		if t.ending == lapsed {
			v.Cause = tl.clockFault(t.to)
		}
		f.add(v, []int{t.last, t.to, n.from}, []int{n.client, t.client},
			"%s passed to %s at %s, %s before the lease of %s was over", log.key, tl.ownerName(n.owner, n.client), v.From,
			over-v.From, tl.ownerName(t.owner, t.client))
	}
	return leases, ended
}

// refusedAt reports whether the request behind a fact was answered with a refusal.
func (tl *Timeline) refusedAt(fact int) bool {
	id := tl.operationAt(fact)
	return id != none && tl.operations[id].acquires() && tl.operations[id].outcome() == history.Fail
}

// clockFault is skew if a clock was tampered with before a position, and early expiry otherwise.
func (tl *Timeline) clockFault(at int) Cause {
	if tl.clockFaultBefore(at) {
		return CauseSkew
	}
	return CauseEarly
}

// earlyAnswers judges what clients were told, each claim against the next one of another client.
func (tl *Timeline) earlyAnswers(log *lockLog, options Options, f *findings) (leases, ended int) {
	released := tl.releasesOf(log)
	claims := log.reliedOn()
	for k := range claims {
		c := &claims[k]
		over, known := tl.leaseEnd(c, options)
		if !known {
			continue
		}
		leases++
		if k+1 == len(claims) || claims[k+1].client == c.client {
			continue
		}
		n, won := &claims[k+1], &tl.operations[c.acquire]
		// Anything that may have been a release since excuses the server.
		if calledBetween(released[c.client], won.ret, n.start.position) {
			continue
		}
		ended++
		told := tl.operations[n.acquire].ret
		v := Violation{Kind: KindEarlyGrant, Key: log.key, From: tl.Events[told].Time}
		v.To = over - tl.jumped(c.client, tl.Events[won.call].Time, v.From)
		if v.From < v.To-options.Margin {
			f.add(v, []int{won.call, won.ret, told}, []int{n.client, c.client},
				"%s was given to %s at %s, %s before the lease of %s was over", log.key, tl.name(n.client), v.From, v.To-v.From,
				tl.name(c.client))
		}
	}
	return leases, ended
}

// leaseEnd is the least time at which the lease of a claim can be over: that of the header after the call of its
// acquire, or the deadline that was stated with it. It is not known where neither is on record.
func (tl *Timeline) leaseEnd(c *claim, options Options) (time.Duration, bool) {
	o := &tl.operations[c.acquire]
	if tl.external && tl.Events[o.ret].Assumed { // it follows renewals and the leases of single calls
		return c.deadline, true
	}
	if options.Guarantees.Leased && tl.Header.Lease > 0 {
		return tl.Events[o.call].Time + tl.Header.Lease, true
	}
	deadline := tl.Events[o.ret].Deadline
	return deadline, deadline > tl.Events[o.call].Time
}

// calledBetween reports whether a call, of those at some rising positions, lies between two positions.
func calledBetween(calls []int, from, to int) bool {
	i := firstAfter(calls, from)
	return i < len(calls) && calls[i] < to
}

// releasesOf lists the positions at which each client called a release of the lock, in rising order, since operations
// come in the order of their calls.
func (tl *Timeline) releasesOf(log *lockLog) map[int][]int {
	calls := make(map[int][]int)
	for _, id := range log.operations {
		if o := &tl.operations[id]; o.f() == history.Release {
			calls[o.client] = append(calls[o.client], o.call)
		}
	}
	return calls
}

// judgeUse asks of each write whether it was sent before the lease of its hold was over. The end of a lease is what the
// server's record says, in simulated time; where no server is on record it is the deadline that the client was told.
// What was sent in time and arrived late is the matter of Resource.
func (tl *Timeline) judgeUse(options Options, f *findings) Verdict {
	judged := 0
	successions := make([]succession, len(tl.locks))
	for k := range tl.writes {
		w := &tl.writes[k]
		lock, known := tl.guard(tl.Events[w.fact].Key)
		if !known || w.client == none || w.operation == none {
			continue
		}
		s := &successions[lock]
		if s.own == nil {
			*s = newSuccession(tl.locks[lock])
		}
		judged += tl.judgeUseOf(tl.locks[lock], s, w, f)
	}
	switch {
	case judged == 0 && !options.Guarantees.Leased:
		return tl.withoutLeaseGuarantee()
	case len(tl.writes) == 0:
		return unknown("no write reached a resource")
	case judged == 0:
		return unknown("no write was sent under a hold whose lease is known")
	case !slices.ContainsFunc(tl.locks, tl.leaseEnded):
		return unknown("no lease ended before its hold was released, so the property was not exercised")
	}
	return holds("%s sent before the lease was over", quantity.Plural(judged, "write"))
}

// leaseEnded reports whether some hold of a lock ended with its lease, so that a client could be late.
func (tl *Timeline) leaseEnded(log *lockLog) bool {
	return slices.ContainsFunc(log.terms, func(t term) bool {
		return t.ending == lapsed || t.over != 0 && t.ending == given && tl.Events[t.to].Time > t.over
	}) || slices.ContainsFunc(log.claims, func(c claim) bool { return c.ending == EndsExpired })
}

// judgeUseOf judges one write and returns 1 if the end of its lease is known.
func (tl *Timeline) judgeUseOf(log *lockLog, s *succession, w *write, f *findings) int {
	call := tl.operations[w.operation].call
	sent := instant{tl.Events[call].Time, call}
	c := s.heldBy(w.client, 0, sent)
	if c == nil {
		return 0 // sent without a hold: the matter of Resource
	}
	over, fact := tl.leaseOf(log, c, sent)
	if over == 0 {
		return 0
	}
	if sent.time <= over || c.exempted {
		f.excused = f.excused || sent.time > over
		return 1
	}
	v := Violation{Kind: KindLateWrite, Key: tl.Events[w.fact].Key, From: over, To: sent.time, Cause: tl.faultOf(c, call)}
	if v.Cause == "" && len(log.facts) > 0 {
		v.Cause = CauseAlgorithm
	}
	late := sent.time - over
	f.add(v, []int{tl.operations[c.acquire].ret, fact, call, w.fact}, []int{w.client},
		"%s sent a write to %s at %s, %s after its lease of %s was over", tl.name(w.client), v.Key, sent.time, late, log.key)
	f.longest = max(f.longest, late)
	f.sum += late
	return 1
}

// leaseOf finds when the lease of a claim was over as seen at an instant, 0 where nothing tells, and the fact that
// tells.
func (tl *Timeline) leaseOf(log *lockLog, c *claim, sent instant) (over time.Duration, fact int) {
	if len(log.facts) == 0 {
		if c.ending == EndsExpired {
			return c.end.time, none
		}
		return 0, none
	}
	t := tl.termOf(log, c.client, tl.operations[c.acquire].call, sent.position)
	switch {
	case t == nil || t.displaced() || t.ending == dropped:
		return 0, none
	case t.over != 0:
		return t.over, t.last
	case t.ending == lapsed:
		return tl.Events[t.to].Time, t.to
	}
	return 0, none
}

func (tl *Timeline) withoutLeaseGuarantee() Verdict {
	if tl.Header.Lease > 0 {
		return skipped("the lock guarantees nothing about its lease")
	}
	return skipped("the lock has no lease")
}
