package checker

import (
	"cmp"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeRecovery asks whether the faults are really over once they have stopped: every call that was under way then ends
// within the bound, but for acquires that wait for somebody who holds, and nobody who asks again and again gets nothing
// but errors.
func (tl *Timeline) judgeRecovery(options Options, f *findings) Verdict {
	m, otherwise, ok := tl.aftermath(options)
	if !ok {
		return otherwise
	}
	pending, asked, answered, longest := 0, 0, 0, time.Duration(0)
	hasErrors := false
	for id := range tl.operations {
		o := &tl.operations[id]
		if p := &tl.clients[o.client]; p.crashed != none && (o.ret == none || p.crashed < tl.live) {
			continue
		}
		switch {
		case o.call > tl.live:
			if o.acquires() {
				asked++
				if o.ret != none {
					answered++
					hasErrors = hasErrors || o.outcome() == history.Info
				}
			}
		case o.ret == none || o.ret > tl.live:
			pending++
			longest = max(longest, tl.judgePending(o, &m, f))
		}
	}
	for _, log := range tl.locks {
		tl.judgeErrors(log, tl.gaveUpWaiting, m.bound, f)
	}
	tl.endlessCalls(m.bound, f)
	switch {
	case tl.election > 0 && tl.election >= m.length():
		return unknown("the ensemble had no leader from the heal at %s to the end, so errors were not checked", m.from.time)
	case hasErrors && tl.resending > 0 && tl.resending >= m.length():
		return unknown("TCP had yet to resend from the heal at %s to the end, so errors were not checked", m.from.time)
	case pending == 0 && asked > 0 && answered == 0:
		return unknown("no call was pending when the faults stopped at %s, and none of %s after it returned",
			m.from.time, quantity.Plural(asked, "acquire"))
	case pending == 0 && asked == 0:
		return unknown("no call was pending when the faults stopped at %s, and no client requested a lock later",
			m.from.time)
	case pending > 0 && longest == 0 && m.isShort():
		return m.short()
	case pending == 0:
		return holds("%s after the heal, and no client got only errors", quantity.Plural(answered, "answer"))
	}
	return holds("%s pending at the heal at %s returned, the last after %s", quantity.Plural(pending, "call"),
		m.from.time, longest)
}

// judgePending judges a call that was under way at the heal and returns how long it took from then on, 0 if it was cut
// off.
func (tl *Timeline) judgePending(o *operation, m *aftermath, f *findings) time.Duration {
	end, ret := m.to, none
	if o.ret != none && o.ret < m.to.position {
		end, ret = tl.instantOf(o.ret), o.ret
	}
	took := end.time - m.from.time
	if !m.exceeds(m.from.time, end.time) || o.acquires() && tl.servedOthers(o, m) {
		if ret == none {
			return 0
		}
		return took
	}
	call := &tl.Events[o.call]
	f.add(Violation{Kind: KindPending, Key: call.Key, From: m.from.time, To: end.time}, []int{o.call, tl.live, ret},
		[]int{o.client}, "the %s of %s by %s, called at %s, was still pending %s after the faults had ended%s", o.f(),
		call.Key, tl.name(o.client), call.Time, took, tl.butForLoss())
	return took
}

// servedOthers reports whether others held the lock that an acquire waits for at some time within the bound after the
// heal, so that the wait was for them and not for the faults.
func (tl *Timeline) servedOthers(o *operation, m *aftermath) bool {
	log := tl.locks[o.lock]
	until := m.resends.Due(m.from.time, m.bound)
	for k := range log.holds {
		c := &log.holds[k]
		if c.start.time > until {
			break
		}
		if c.client != o.client && !c.empty() && m.from.before(c.end) {
			return true
		}
	}
	return false
}

// errorRow is what a client was told about its acquires after the heal.
type errorRow struct {
	answered int   // acquires that were called after the heal and returned
	got      bool  // one returned with success
	row      []int // the errors since the last refusal, as operations
	longest  []int
}

// judgeErrors finds the live clients whose acquires ended in nothing but errors although the faults were over. A
// refusal is an answer like any other: it begins the row anew.
func (tl *Timeline) judgeErrors(log *lockLog, isRefusal func(*operation) bool, bound time.Duration, f *findings) {
	rows := make(map[int]*errorRow)
	var asking []int // clients in the order of their first calls
	for _, id := range log.operations {
		o := &tl.operations[id]
		if !o.acquires() || o.ret < tl.live || tl.end != none && o.ret > tl.end || tl.clients[o.client].crashed != none {
			continue
		}
		r := rows[o.client]
		if r == nil {
			r = &errorRow{}
			rows[o.client] = r
			asking = append(asking, o.client)
		}
		r.got = r.got || o.outcome() == history.OK
		served := tl.Events[tl.live].Time + max(tl.election, tl.resending) + tl.recovery
		if o.lapsed || o.call < tl.live || tl.Events[o.call].Time < served {
			continue
		}
		r.answered++
		if o.outcome() != history.Info || r.got || isRefusal(o) {
			r.row = nil
			continue
		}
		if r.row = append(r.row, id); len(r.row) > len(r.longest) {
			r.longest = r.row
		}
	}
	for _, c := range asking {
		r := rows[c]
		n := len(r.longest)
		if r.got || n < errorsInRow {
			continue
		}
		first, last := &tl.operations[r.longest[0]], &tl.operations[r.longest[n-1]]
		if tl.healed == none && tl.Events[last.ret].Time <= tl.Header.Resends.Due(tl.Events[first.call].Time, bound) {
			continue // packet loss can cause a few errors in a row
		}
		inRow := ""
		if r.answered > n {
			inRow = " in a row"
		}
		f.add(Violation{Kind: KindErrors, Key: log.key, From: tl.Events[first.call].Time, To: tl.Events[last.ret].Time},
			[]int{first.call, first.ret, last.call, last.ret}, []int{c},
			"%s requested %s %d times%s after the faults had ended%s and got an error each time", tl.name(c), log.key, n, inRow,
			tl.butForLoss())
	}
}

// timedOut reports whether an acquire used all its time, which makes it a refusal. Locks report that with errors of
// their own, or their client's. A wait of 1 ns was over before the call.
func (tl *Timeline) timedOut(o *operation) bool {
	call := &tl.Events[o.call]
	return tolerance.TimedOut(call.Wait, tl.Events[o.ret].Time-call.Time)
}

// wonTooLate reports whether an acquire succeeded when its context had expired, to which the lock may tie the hold.
// Older histories do not record the second for which a lock without a try of its own is tried.
func (tl *Timeline) wonTooLate(o *operation) bool {
	call := &tl.Events[o.call]
	return o.f() == history.TryAcquire && tl.Events[o.ret].Time-call.Time >= cmp.Or(call.Wait, time.Second)
}

// Before the first fault nothing is wrong with the servers, the network, the clocks or the machines. What goes wrong
// all the same is the lock's doing.

// judgeFailures finds the calls that ended in an error although nothing had gone wrong, and the tries that were refused
// for no reason. An acquire may fail where others want the lock, since not every lock tells "somebody else has it" from
// an error, and where the caller has a hold to give back that ended by itself. A release may fail once its lease is
// over.
func (tl *Timeline) judgeFailures(options Options, f *findings) Verdict {
	answered, calm := 0, tl.firstFault()
	for _, log := range tl.locks {
		tl.failedExtensions(log, f)
		tl.needlessLosses(log, f)
		tl.failedQueries(log, f)
		var others interests
		leftUntil := time.Duration(-1) // an acquire that did not succeed may leave something that a later one is refused for
		for k, id := range log.operations {
			o := &tl.operations[id]
			alone := others.after(o.client) <= o.call && o.stale == 0 && !o.lapsed &&
				(k+1 == len(log.operations) || tl.operations[log.operations[k+1]].call > o.ret)
			others.add(o.client, tl.interestEnd(log, o))
			refused := o.f() == history.TryAcquire && !o.timed && o.outcome() == history.Fail && o.before == 0 &&
				tl.Events[o.call].Time > leftUntil
			if o.acquires() && o.outcome() != history.OK {
				leftUntil = max(leftUntil, tl.leftoverEnd(o, options))
			}
			if o.ret == none || o.ret > calm || tl.end != none && o.ret > tl.end {
				continue
			}
			answered++
			switch {
			case alone && refused:
				tl.needless(log, o, KindFalseRefusal, "was refused", "there was no contention", f)
			case alone && o.acquires() && o.outcome() == history.Info && !tl.timedOut(o),
				o.f() == history.Release && o.outcome() != history.OK && tl.standing(log, o):
				tl.needless(log, o, KindNeedlessError, "failed", "no fault had occurred", f)
			}
		}
	}
	if answered == 0 {
		return unknown("no call returned before the first fault")
	}
	return holds("%s before the first fault, none failed without a reason", quantity.Plural(answered, "call"))
}

// failedQueries finds the queries that ended in an error before the first fault. Contention is no reason for that.
func (tl *Timeline) failedQueries(log *lockLog, f *findings) {
	for _, id := range tl.queries {
		o := &tl.operations[id]
		if o.ret != none && o.outcome() != history.OK && !tl.faultBy(tl.Events[o.ret].Time) &&
			(tl.end == none || o.ret < tl.end) && tl.Events[o.call].Key == log.key {
			tl.needless(log, o, KindNeedlessError, "failed", "no fault had occurred", f)
		}
	}
}

// leftoverEnd is when nothing can be left of an acquire that did not succeed.
func (tl *Timeline) leftoverEnd(o *operation, options Options) time.Duration {
	if o.ret == none || options.LivenessBound <= 0 {
		return never.time
	}
	return tl.Events[o.ret].Time + max(options.LivenessBound, tolerance.LeftoverLeases*tl.Header.Lease)
}

// needlessLosses finds the loss signals that came early in a lease, before the first fault. Such a signal would
// otherwise excuse every overlap.
func (tl *Timeline) needlessLosses(log *lockLog, f *findings) {
	for k := range log.holds {
		c := &log.holds[k]
		o := &tl.operations[c.acquire]
		lease := cmp.Or(tl.Events[o.ret].Lease, tl.Header.Lease)
		if !tl.Header.Opaque || c.ending != EndsLost || tl.faultBy(c.end.time) || tl.wonTooLate(o) ||
			tl.Events[c.end.position].F == history.Extend || c.end.time >= tl.Events[o.call].Time+lease/earlyLossPart {
			continue
		}
		f.add(Violation{Kind: KindNeedlessError, Key: log.key, From: c.start.time, To: c.end.time},
			[]int{o.ret, c.end.position}, []int{c.client},
			"%s acquired %s at %s and got the loss signal at %s, although no fault had occurred", tl.name(c.client), log.key,
			c.start.time, c.end.time)
	}
}

// needless adds a call that failed for no reason.
func (tl *Timeline) needless(log *lockLog, o *operation, kind, end, although string, f *findings) {
	told := &tl.Events[o.ret]
	text := told.Error
	if text != "" {
		text = ": " + text
	}
	f.add(Violation{Kind: kind, Key: log.key, From: tl.Events[o.call].Time, To: told.Time}, []int{o.call, o.ret},
		[]int{o.client}, "the %s of %s by %s %s at %s although %s%s", strings.TrimSuffix(o.f(), "-acquire"), log.key,
		tl.name(o.client), end, told.Time, although, text)
}

// interests are the two latest ends of what different clients want of a lock, so that it can be told for each of them
// what another wants.
type interests [2]struct{ client, end int }

func (x *interests) add(client, end int) {
	switch {
	case end > x[0].end && client != x[0].client:
		x[1], x[0].client, x[0].end = x[0], client, end
	case end > x[0].end:
		x[0].end = end
	case end > x[1].end && client != x[0].client:
		x[1].client, x[1].end = client, end
	}
}

// after is the latest end of what another client wants.
func (x *interests) after(client int) int {
	if x[0].client == client {
		return x[1].end
	}
	return x[0].end
}

// interestEnd is the position up to which the caller of an operation waits for the lock or has it.
func (tl *Timeline) interestEnd(log *lockLog, o *operation) int {
	switch {
	case o.ret == none:
		return len(tl.Events)
	case o.acquires() && o.claim != none:
		held := &log.claims[o.claim]
		if held.ending.byItself() { // its record may last for longer
			return tl.firstAt(instant{held.end.time + tl.Header.Lease, none})
		}
		return tl.firstAt(held.end)
	}
	return o.ret
}

// standing reports whether the hold that a release was called for still stood when it was answered.
func (tl *Timeline) standing(log *lockLog, o *operation) bool {
	if o.claim == none {
		return false
	}
	held := &log.claims[o.claim]
	return !held.ending.byItself() && !tl.leaseOver(held, tl.Events[o.ret].Time)
}
