package writes

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckEarly asks whether a hold ever passed to another before its lease was over, although it had not been released. A
// lease is as long as its record says, from the moment of its last change on, in simulated time: that is what its
// holder was guaranteed, and what a clock makes of it may be less. Where no server is on record the lease of the header
// counts, from the call of the acquire on.
func CheckEarly(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	leases, ended := 0, 0
	for _, log := range tl.Locks {
		var n, m int
		switch {
		case len(log.Facts) > 0:
			n, m = earlyTerms(tl, log, options, f)
		default:
			n, m = earlyAnswers(tl, log, options, f)
		}
		leases += n
		ended += m
	}
	switch {
	case leases == 0 && !options.Guarantees.Leased:
		return withoutLeaseGuarantee(tl)
	case leases == 0:
		return findings.Undecided("it is unknown how long the leases of %s are", findings.LockNames(tl))
	case ended == 0:
		return findings.Undecided(
			"none of %s passed to another client before it was released, so the property was not exercised",
			quantity.Plural(leases, "lease"))
	}
	return findings.Pass("%s taken over without a release, none before its lease had expired",
		quantity.Plural(ended, "lease"))
}

// earlyTerms judges the terms of one lock. It counts those with a lease, and those after which another came though
// their owner had not given them back.
func earlyTerms(
	tl *timeline.Timeline, log *timeline.Lock, options findings.Options, f *findings.List,
) (leases, ended int) {
	released := releasesOf(tl, log)
	for k := range log.Terms {
		t := &log.Terms[k]
		if t.Over == 0 {
			continue
		}
		leases++
		next := k + 1
		for next < len(log.Terms) && log.Terms[next].From < t.To {
			next++
		}
		if t.Ending == timeline.TermGiven || t.Ending == timeline.TermStands || t.Ending == timeline.TermDropped ||
			next == len(log.Terms) {
			continue
		}
		n := &log.Terms[next]
		calledFree := t.Client != none && calledBetween(released[t.Client], t.Last, n.From)
		if n.Owner == t.Owner || calledFree || refusedAt(tl, n.From) {
			continue
		}
		ended++
		ends := &tl.Events[t.To]
		over := t.Over - tl.Jumped(t.Client, tl.Events[t.Last].Time, ends.Time)
		v := findings.Violation{
			Kind: findings.KindEarlyGrant, Key: log.Key, From: tl.Events[n.From].Time, To: over, Cause: findings.CauseAlgorithm,
		}
		if over-ends.Time <= options.Margin || v.From >= over-options.Margin {
			continue
		}
		if t.Ending == timeline.TermLapsed {
			v.Cause = clockFault(tl, t.To)
		}
		f.Add(v, []int{t.Last, t.To, n.From}, []int{n.Client, t.Client},
			"%s passed to %s at %s, %s before the lease of %s was over", log.Key, tl.OwnerName(n.Owner, n.Client), v.From,
			over-v.From, tl.OwnerName(t.Owner, t.Client))
	}
	return leases, ended
}

// refusedAt reports whether the request behind a fact was answered with a refusal.
func refusedAt(tl *timeline.Timeline, fact int) bool {
	id := tl.OperationAt(fact)
	return id != none && tl.Operations[id].Acquires() && tl.Operations[id].Outcome() == history.Fail
}

// clockFault is skew if a clock was tampered with before a position, and early expiry otherwise.
func clockFault(tl *timeline.Timeline, at int) findings.Cause {
	if tl.ClockFaultBefore(at) {
		return findings.CauseSkew
	}
	return findings.CauseEarly
}

// earlyAnswers judges what clients were told, each claim against the next one of another client.
func earlyAnswers(
	tl *timeline.Timeline, log *timeline.Lock, options findings.Options, f *findings.List,
) (leases, ended int) {
	released := releasesOf(tl, log)
	claims := log.ReliedOn()
	for k := range claims {
		c := &claims[k]
		over, known := leaseEnd(tl, c, options)
		if !known {
			continue
		}
		leases++
		if k+1 == len(claims) || claims[k+1].Client == c.Client {
			continue
		}
		n, won := &claims[k+1], &tl.Operations[c.Acquire]
		// Anything that may have been a release since excuses the server.
		if calledBetween(released[c.Client], won.Ret, n.Start.Position) {
			continue
		}
		ended++
		told := tl.Operations[n.Acquire].Ret
		v := findings.Violation{Kind: findings.KindEarlyGrant, Key: log.Key, From: tl.Events[told].Time}
		v.To = over - tl.Jumped(c.Client, tl.Events[won.Call].Time, v.From)
		if v.From < v.To-options.Margin {
			f.Add(v, []int{won.Call, won.Ret, told}, []int{n.Client, c.Client},
				"%s was given to %s at %s, %s before the lease of %s was over", log.Key, tl.ClientName(n.Client), v.From,
				v.To-v.From,
				tl.ClientName(c.Client))
		}
	}
	return leases, ended
}

// leaseEnd is the least time at which the lease of a claim can be over: that of the header after the call of its
// acquire, or the deadline that was stated with it. It is not known where neither is on record.
func leaseEnd(tl *timeline.Timeline, c *timeline.Claim, options findings.Options) (time.Duration, bool) {
	o := &tl.Operations[c.Acquire]
	if tl.IsExternal && tl.Events[o.Ret].Assumed { // it follows renewals and the leases of single calls
		return c.Deadline, true
	}
	if options.Guarantees.Leased && tl.Header.Lease > 0 {
		return tl.Events[o.Call].Time + tl.Header.Lease, true
	}
	deadline := tl.Events[o.Ret].Deadline
	return deadline, deadline > tl.Events[o.Call].Time
}

// calledBetween reports whether a call, of those at some rising positions, lies between two positions.
func calledBetween(calls []int, from, to int) bool {
	i := timeline.FirstAfter(calls, from)
	return i < len(calls) && calls[i] < to
}

// releasesOf lists the positions at which each client called a release of the lock, in rising order, since operations
// come in the order of their calls.
func releasesOf(tl *timeline.Timeline, log *timeline.Lock) map[int][]int {
	calls := make(map[int][]int)
	for _, id := range log.Operations {
		if o := &tl.Operations[id]; o.F() == history.Release {
			calls[o.Client] = append(calls[o.Client], o.Call)
		}
	}
	return calls
}

// CheckUse asks of each write whether it was sent before the lease of its hold was over. The end of a lease is what the
// server's record says, in simulated time; where no server is on record it is the deadline that the client was told.
// What was sent in time and arrived late is the matter of Resource.
func CheckUse(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	judged := 0
	successions := make([]timeline.Succession, len(tl.Locks))
	for k := range tl.Writes {
		w := &tl.Writes[k]
		lock, known := guard(tl, tl.Events[w.Fact].Key)
		if !known || w.Client == none || w.Operation == none {
			continue
		}
		s := &successions[lock]
		if s.Own == nil {
			*s = timeline.NewSuccession(tl.Locks[lock])
		}
		judged += checkUseOf(tl, tl.Locks[lock], s, w, f)
	}
	switch {
	case judged == 0 && !options.Guarantees.Leased:
		return withoutLeaseGuarantee(tl)
	case len(tl.Writes) == 0:
		return findings.Undecided("no write reached a resource")
	case judged == 0:
		return findings.Undecided("no write was sent under a hold whose lease is known")
	case !slices.ContainsFunc(tl.Locks, func(log *timeline.Lock) bool { return leaseEnded(tl, log) }):
		return findings.Undecided("no lease ended before its hold was released, so the property was not exercised")
	}
	return findings.Pass("%s sent before the lease was over", quantity.Plural(judged, "write"))
}

// leaseEnded reports whether some hold of a lock ended with its lease, so that a client could be late.
func leaseEnded(tl *timeline.Timeline, log *timeline.Lock) bool {
	return slices.ContainsFunc(log.Terms, func(t timeline.Term) bool {
		return t.Ending == timeline.TermLapsed || t.Over != 0 && t.Ending == timeline.TermGiven &&
			tl.Events[t.To].Time > t.Over
	}) || slices.ContainsFunc(log.Claims, func(c timeline.Claim) bool { return c.Ending == timeline.EndsExpired })
}

// checkUseOf judges one write and returns 1 if the end of its lease is known.
func checkUseOf(
	tl *timeline.Timeline, log *timeline.Lock, s *timeline.Succession, w *timeline.Write, f *findings.List,
) int {
	call := tl.Operations[w.Operation].Call
	sent := timeline.Instant{Time: tl.Events[call].Time, Position: call}
	c := s.HeldBy(w.Client, 0, sent)
	if c == nil {
		return 0 // sent without a hold: the matter of Resource
	}
	over, fact := leaseOf(tl, log, c, sent)
	if over == 0 {
		return 0
	}
	if sent.Time <= over || c.Exempted {
		f.Excused = f.Excused || sent.Time > over
		return 1
	}
	v := findings.Violation{
		Kind: findings.KindLateWrite, Key: tl.Events[w.Fact].Key, From: over, To: sent.Time,
		Cause: exclusion.FaultOf(tl, c, call),
	}
	if v.Cause == "" && len(log.Facts) > 0 {
		v.Cause = findings.CauseAlgorithm
	}
	late := sent.Time - over
	f.Add(v, []int{tl.Operations[c.Acquire].Ret, fact, call, w.Fact}, []int{w.Client},
		"%s sent a write to %s at %s, %s after its lease of %s was over", tl.ClientName(w.Client), v.Key, sent.Time, late,
		log.Key)
	f.Longest = max(f.Longest, late)
	f.Sum += late
	return 1
}

// leaseOf finds when the lease of a claim was over as seen at an instant, 0 where nothing tells, and the fact that
// tells.
func leaseOf(
	tl *timeline.Timeline, log *timeline.Lock, c *timeline.Claim, sent timeline.Instant,
) (over time.Duration, fact int) {
	if len(log.Facts) == 0 {
		if c.Ending == timeline.EndsExpired {
			return c.End.Time, none
		}
		return 0, none
	}
	t := tl.TermOf(log, c.Client, tl.Operations[c.Acquire].Call, sent.Position)
	switch {
	case t == nil || t.Displaced() || t.Ending == timeline.TermDropped:
		return 0, none
	case t.Over != 0:
		return t.Over, t.Last
	case t.Ending == timeline.TermLapsed:
		return tl.Events[t.To].Time, t.To
	}
	return 0, none
}

func withoutLeaseGuarantee(tl *timeline.Timeline) findings.Verdict {
	if tl.Header.Lease > 0 {
		return findings.Skip("the lock guarantees nothing about its lease")
	}
	return findings.Skip("the lock has no lease")
}
