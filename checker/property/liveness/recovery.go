package liveness

import (
	"cmp"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/property/writes"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckRecovery asks whether the faults are really over once they have stopped: every call that was under way then ends
// within the bound, but for acquires that wait for somebody who holds, and nobody who asks again and again gets nothing
// but errors.
func CheckRecovery(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	m, otherwise, ok := aftermathOf(tl, options)
	if !ok {
		return otherwise
	}
	pending, asked, answered, longest := 0, 0, 0, time.Duration(0)
	hasErrors := false
	for id := range tl.Operations {
		o := &tl.Operations[id]
		if p := &tl.Clients[o.Client]; p.Crashed != none && (o.Ret == none || p.Crashed < tl.Live) {
			continue
		}
		switch {
		case o.Call > tl.Live:
			if o.Acquires() {
				asked++
				if o.Ret != none {
					answered++
					hasErrors = hasErrors || o.Outcome() == history.Info
				}
			}
		case o.Ret == none || o.Ret > tl.Live:
			pending++
			longest = max(longest, checkPending(tl, o, &m, f))
		}
	}
	for _, log := range tl.Locks {
		checkErrors(tl, log, gaveUpWaiting, m.bound, f)
	}
	EndlessCalls(tl, m.bound, f)
	switch {
	case tl.Election > 0 && tl.Election >= m.length():
		return findings.Undecided("the ensemble had no leader from the heal at %s to the end, so errors were not checked",
			m.from.Time)
	case hasErrors && tl.Resending > 0 && tl.Resending >= m.length():
		return findings.Undecided("TCP had yet to resend from the heal at %s to the end, so errors were not checked",
			m.from.Time)
	case pending == 0 && asked > 0 && answered == 0:
		return findings.Undecided("no call was pending when the faults stopped at %s, and none of %s after it returned",
			m.from.Time, quantity.Plural(asked, "acquire"))
	case pending == 0 && asked == 0:
		return findings.Undecided("no call was pending when the faults stopped at %s, and no client requested a lock later",
			m.from.Time)
	case pending > 0 && longest == 0 && m.isShort():
		return m.short()
	case pending == 0:
		return findings.Pass("%s after the heal, and no client got only errors", quantity.Plural(answered, "answer"))
	}
	return findings.Pass("%s pending at the heal at %s returned, the last after %s", quantity.Plural(pending, "call"),
		m.from.Time, longest)
}

// checkPending judges a call that was under way at the heal and returns how long it took from then on, 0 if it was cut
// off.
func checkPending(tl *timeline.Timeline, o *timeline.Operation, m *aftermath, f *findings.List) time.Duration {
	end, ret := m.to, none
	if o.Ret != none && o.Ret < m.to.Position {
		end, ret = tl.InstantOf(o.Ret), o.Ret
	}
	took := end.Time - m.from.Time
	if !m.exceeds(m.from.Time, end.Time) || o.Acquires() && servedOthers(tl, o, m) {
		if ret == none {
			return 0
		}
		return took
	}
	call := &tl.Events[o.Call]
	f.Add(findings.Violation{Kind: findings.KindPending, Key: call.Key, From: m.from.Time, To: end.Time},
		[]int{o.Call, tl.Live, ret},
		[]int{o.Client}, "the %s of %s by %s, called at %s, was still pending %s after the faults had ended%s", o.F(),
		call.Key, tl.ClientName(o.Client), call.Time, took, findings.ButForLoss(tl))
	return took
}

// servedOthers reports whether others held the lock that an acquire waits for at some time within the bound after the
// heal, so that the wait was for them and not for the faults.
func servedOthers(tl *timeline.Timeline, o *timeline.Operation, m *aftermath) bool {
	log := tl.Locks[o.Lock]
	until := m.resends.Due(m.from.Time, m.bound)
	for k := range log.Holds {
		c := &log.Holds[k]
		if c.Start.Time > until {
			break
		}
		if c.Client != o.Client && !c.Empty() && m.from.Before(c.End) {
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

// checkErrors finds the live clients whose acquires ended in nothing but errors although the faults were over. A
// refusal is an answer like any other: it begins the row anew.
func checkErrors(
	tl *timeline.Timeline, log *timeline.Lock, isRefusal func(*timeline.Timeline, *timeline.Operation) bool,
	bound time.Duration,
	f *findings.List,
) {
	rows := make(map[int]*errorRow)
	var asking []int // clients in the order of their first calls
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if !o.Acquires() || o.Ret < tl.Live || tl.End != none && o.Ret > tl.End || tl.Clients[o.Client].Crashed != none {
			continue
		}
		r := rows[o.Client]
		if r == nil {
			r = &errorRow{}
			rows[o.Client] = r
			asking = append(asking, o.Client)
		}
		r.got = r.got || o.Outcome() == history.OK
		served := tl.Events[tl.Live].Time + max(tl.Election, tl.Resending) + tl.Recovery
		if o.Lapsed || o.Call < tl.Live || tl.Events[o.Call].Time < served {
			continue
		}
		r.answered++
		if o.Outcome() != history.Info || r.got || isRefusal(tl, o) {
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
		if r.got || n < threshold.ErrorsInRow {
			continue
		}
		first, last := &tl.Operations[r.longest[0]], &tl.Operations[r.longest[n-1]]
		if tl.Healed == none && tl.Events[last.Ret].Time <= tl.Header.Resends.Due(tl.Events[first.Call].Time, bound) {
			continue // packet loss can cause a few errors in a row
		}
		inRow := ""
		if r.answered > n {
			inRow = " in a row"
		}
		f.Add(findings.Violation{
			Kind: findings.KindErrors, Key: log.Key, From: tl.Events[first.Call].Time, To: tl.Events[last.Ret].Time,
		},
			[]int{first.Call, first.Ret, last.Call, last.Ret}, []int{c},
			"%s requested %s %d times%s after the faults had ended%s and got an error each time", tl.ClientName(c), log.Key, n,
			inRow,
			findings.ButForLoss(tl))
	}
}

// Before the first fault nothing is wrong with the servers, the network, the clocks or the machines. What goes wrong
// all the same is the lock's doing.

// CheckFailures finds the calls that ended in an error although nothing had gone wrong, and the tries that were refused
// for no reason. An acquire may fail where others want the lock, since not every lock tells "somebody else has it" from
// an error, and where the caller has a hold to give back that ended by itself. A release may fail once its lease is
// over.
func CheckFailures(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	answered, calm := 0, tl.FirstFault()
	for _, log := range tl.Locks {
		writes.FailedExtensions(tl, log, f)
		needlessLosses(tl, log, f)
		failedQueries(tl, log, f)
		var others interests
		leftUntil := time.Duration(-1) // an acquire that did not succeed may leave something that a later one is refused for
		for k, id := range log.Operations {
			o := &tl.Operations[id]
			alone := others.after(o.Client) <= o.Call && o.Stale == 0 && !o.Lapsed &&
				(k+1 == len(log.Operations) || tl.Operations[log.Operations[k+1]].Call > o.Ret)
			others.add(o.Client, interestEnd(tl, log, o))
			refused := o.F() == history.TryAcquire && !o.Timed && o.Outcome() == history.Fail && o.Before == 0 &&
				tl.Events[o.Call].Time > leftUntil
			if o.Acquires() && o.Outcome() != history.OK {
				leftUntil = max(leftUntil, answers.LeftoverEnd(tl, o, options))
			}
			if o.Ret == none || o.Ret > calm || tl.End != none && o.Ret > tl.End {
				continue
			}
			answered++
			switch {
			case alone && refused:
				findings.AddNeedless(tl, log, o, findings.KindFalseRefusal, "was refused", "there was no contention", f)
			case alone && o.Acquires() && o.Outcome() == history.Info && !tl.TimedOut(o),
				o.F() == history.Release && o.Outcome() != history.OK && standing(tl, log, o):
				findings.AddNeedless(tl, log, o, findings.KindNeedlessError, "failed", "no fault had occurred", f)
			}
		}
	}
	if answered == 0 {
		return findings.Undecided("no call returned before the first fault")
	}
	return findings.Pass("%s before the first fault, none failed without a reason", quantity.Plural(answered, "call"))
}

// failedQueries finds the queries that ended in an error before the first fault. Contention is no reason for that.
func failedQueries(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for _, id := range tl.Queries {
		o := &tl.Operations[id]
		if o.Ret != none && o.Outcome() != history.OK && !tl.FaultBy(tl.Events[o.Ret].Time) &&
			(tl.End == none || o.Ret < tl.End) && tl.Events[o.Call].Key == log.Key {
			findings.AddNeedless(tl, log, o, findings.KindNeedlessError, "failed", "no fault had occurred", f)
		}
	}
}

// needlessLosses finds the loss signals that came early in a lease, before the first fault. Such a signal would
// otherwise excuse every overlap.
func needlessLosses(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for k := range log.Holds {
		c := &log.Holds[k]
		o := &tl.Operations[c.Acquire]
		lease := cmp.Or(tl.Events[o.Ret].Lease, tl.Header.Lease)
		if !tl.Header.Opaque || c.Ending != timeline.EndsLost || tl.FaultBy(c.End.Time) || tl.WonTooLate(o) ||
			tl.Events[c.End.Position].F == history.Extend || c.End.Time >= tl.Events[o.Call].Time+lease/threshold.EarlyLossPart {
			continue
		}
		f.Add(findings.Violation{Kind: findings.KindNeedlessError, Key: log.Key, From: c.Start.Time, To: c.End.Time},
			[]int{o.Ret, c.End.Position}, []int{c.Client},
			"%s acquired %s at %s and got the loss signal at %s, although no fault had occurred", tl.ClientName(c.Client),
			log.Key,
			c.Start.Time, c.End.Time)
	}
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
func interestEnd(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) int {
	switch {
	case o.Ret == none:
		return len(tl.Events)
	case o.Acquires() && o.Claim != none:
		held := &log.Claims[o.Claim]
		if held.Ending.ByItself() { // its record may last for longer
			return tl.FirstAt(timeline.Instant{Time: held.End.Time + tl.Header.Lease, Position: none})
		}
		return tl.FirstAt(held.End)
	}
	return o.Ret
}

// standing reports whether the hold that a release was called for still stood when it was answered.
func standing(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) bool {
	if o.Claim == none {
		return false
	}
	held := &log.Claims[o.Claim]
	return !held.Ending.ByItself() && !tl.LeaseOver(held, tl.Events[o.Ret].Time)
}
