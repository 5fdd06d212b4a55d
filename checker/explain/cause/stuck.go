package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// stuck explains a wait for a lock that nobody holds, or for a permit that nobody has.
func (a *analysis) stuck() []Clause {
	if a.v.Kind != findings.KindStuck && a.v.Kind != findings.KindPending {
		a.v.Processes = a.waiters() // the violation names who left something behind
	}
	if hung := a.hungRelease(); hung != nil {
		return hung
	}
	if endless := a.endlessCall(); endless != nil {
		return a.first(a.endlessRelease, func() []Clause { return endless })
	}
	if a.Mutex && slices.ContainsFunc(a.holds, func(h checker.Claim) bool { return h.Start <= a.at && a.at < h.End }) {
		return a.first(a.endlessRelease, a.unanswered, a.takenForNobody)
	}
	clauses := a.first(a.endlessRelease, a.leaked, a.asleep, a.leftInQueue, a.leakedOnMinority, a.unanswered, a.silent,
		a.takenForNobody, a.ownKey)
	if clauses != nil { // behind a leftover, too, waiters come and go
		return a.withRefusals(clauses)
	}
	return a.first(a.livelock, a.unnoticedTakeover, a.freeLock)
}

// waiters are the processes that are in an acquire in the middle of the violation.
func (a *analysis) waiters() (processes []int) {
	for op := range a.Calls() {
		if a.open(op) && ledger.Acquires(a.Invocation(op)) {
			processes = append(processes, a.Invocation(op).Process)
		}
	}
	return processes
}

// open reports whether a call is under way in the middle of the violation.
func (a *analysis) open(op int) bool {
	if op == none || a.Invocation(op).Time > a.at {
		return false
	}
	if r := a.Result(op); r != nil {
		return r.Time > a.at
	}
	return a.Crash(a.Invocation(op).Process, a.at) == nil
}

// waits reports whether a request is that of an acquire which did not succeed before the middle of the violation.
func (a *analysis) waits(e *ledger.Entry) bool {
	if a.InBackground(e) || !slices.Contains(a.v.Processes, e.Process) || !ledger.Acquires(a.Invocation(e.Op)) {
		return false
	}
	r := a.Result(e.Op)
	return r == nil || r.Time > a.at || r.Type != history.OK && r.Time >= a.v.From
}

// lasts reports whether a period covers half of the violation. That selects what a cause speaks of; its clauses give
// the exact times.
func (a *analysis) lasts(from, to time.Duration) bool {
	return 2*(min(to, a.v.To)-max(from, a.v.From)) >= a.v.To-a.v.From
}

// repetitions is how often something must happen to be called a loop.
const repetitions = 3

// endlessRelease finds a pending release that gets replies and goes on sending.
func (a *analysis) endlessRelease() []Clause {
	call := a.cited(func(e *history.Event) bool { return e.F == history.Release && e.Type == history.Invoke })
	if a.v.Kind != findings.KindPending || call == nil {
		return nil
	}
	sent := ledger.Filter(a.Requests(a.Op(call)), func(e *ledger.Entry) bool {
		return e.Sent >= a.v.From && e.Arrived != 0
	})
	last := ledger.Last(sent)
	if len(sent) < repetitions || !a.lasts(sent[0].Sent, last.Sent) {
		return nil
	}
	c := a.of(Repeated, last)
	c.Count, c.From, c.To = len(sent), sent[0].Sent, last.Sent
	return []Clause{c, a.replied(last, last.Arrived)}
}

// livelock finds waiters that keep writing the lock's key and removing it again.
func (a *analysis) livelock() []Clause {
	var c Clause
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if a.v.From <= e.Time && e.Time <= a.v.To && e.IsRequest() && !v.Exists() && v.Previous.Exists() &&
				a.MayBeLock(v.Previous) && a.waits(v.Previous.Created.By) && ledger.SameClient(e, v.Previous.Created.By) {
				if c.Count == 0 {
					c = a.on(Withdrew, v)
					c.Other = v.Previous.Created.By
				}
				c.Count++
			}
		}
	}
	if c.Count < repetitions {
		return nil
	}
	return []Clause{c}
}

// freeLock finds that the lock's key was absent for most of a wait, in which a waiter sent a request.
func (a *analysis) freeLock() []Clause {
	var end *ledger.Version
	for _, s := range a.Slots {
		v := a.At(s, a.at)
		if v == nil || !a.IsLockKey(s.Key) && (len(a.Slots) > 1 || s.IsNode()) {
			continue
		}
		until := a.v.To
		if v.Next != nil {
			until = v.Next.By.Time
		}
		if v.Exists() || !a.lasts(v.By.Time, until) {
			return nil
		}
		end = v
	}
	if end == nil {
		return nil
	}
	last := ledger.Last(ledger.Filter(a.Entries[end.By.Number:], func(e *ledger.Entry) bool {
		return e.Time >= a.v.From && e.Time <= a.at && a.waits(e)
	}))
	if last == nil {
		return nil
	}
	return []Clause{a.on(Gone, end), a.replied(last, a.v.To)}
}

// deadlock finds two waiting calls, each of which has written a key that the other keeps asking for.
func (a *analysis) deadlock() []Clause {
	wanted := func(own, other *ledger.Version) []Clause {
		if !a.waits(own.Writer) || own.Writer.Process == other.Writer.Process || own.Key == other.Key {
			return nil
		}
		for _, e := range a.Entries[max(own.Writer.Number, other.Writer.Number):] {
			if e.Op == own.Writer.Op && e.Time <= a.at && e.Mentions(other.Key) {
				c := a.of(Wanted, e)
				c.Value, c.Member = own, other.Key
				return []Clause{c}
			}
		}
		return nil
	}
	state := a.State(a.at)
	for i, v := range state {
		for _, w := range state[i+1:] {
			if both := append(wanted(v, w), wanted(w, v)...); len(both) == 2 {
				return both
			}
		}
	}
	return nil
}
