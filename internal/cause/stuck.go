package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// stuck explains a wait for a lock that nobody holds, or for a permit that nobody has.
func (a *analysis) stuck() Cause {
	if a.v.Kind != checker.KindStuck && a.v.Kind != checker.KindPending {
		a.v.Processes = a.waiters() // the violation names who left something behind
	}
	if c := a.endless(); c.Kind != nil {
		return c
	}
	if a.tl.IsMutex() && a.held() {
		return a.unanswered()
	}
	return first(a.leaked, a.asleep, a.leftInQueue, a.leakedOnMinority, a.unanswered, a.silent, a.livelock, a.freeLock)
}

func (a *analysis) held() bool {
	return slices.ContainsFunc(a.holds, func(h checker.Claim) bool { return h.Start <= a.at && a.at < h.End })
}

// waiters are the processes that are in an acquire in the middle of the violation.
func (a *analysis) waiters() (processes []int) {
	for op := range a.calls {
		if a.open(op) && acquires(a.Invocation(op)) {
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
	return !a.crashed(a.Invocation(op).Process, a.at)
}

// waits reports whether a request is that of an acquire which did not succeed before the middle of the violation.
func (a *analysis) waits(e *Entry) bool {
	if e.Op == none || !slices.Contains(a.v.Processes, e.Process) || a.Late(e) || !acquires(a.Invocation(e.Op)) {
		return false
	}
	r := a.Result(e.Op)
	return r == nil || r.Time > a.at || r.Type != history.OK && r.Time >= a.v.From
}

// lasts reports whether a stretch of time covers half of the violation.
func (a *analysis) lasts(from, to time.Duration) bool {
	return 2*(min(to, a.v.To)-max(from, a.v.From)) >= a.v.To-a.v.From
}

// asleep finds a waiter that stayed silent after the key that had kept it out was gone.
func (a *analysis) asleep() Cause {
	for _, process := range a.v.Processes {
		var last *Entry
		var freed *Version
		woke := a.v.To
		for _, e := range a.Entries {
			switch {
			case !a.from(e, process), e.Op != none && a.Late(e) && !acquires(a.Invocation(e.Op)):
			case e.Op != none && a.Late(e) && strings.HasSuffix(Verb(e.Args), "SUBSCRIBE"): // the client has reconnected
			case e.Sent > a.at:
				woke = min(woke, e.Sent)
			case last == nil || e.Sent >= last.Sent:
				if last = e; a.waits(e) {
					freed = cmp.Or(a.freed(e), freed)
				}
			}
		}
		if last == nil || !a.waits(last) || !a.lasts(last.Sent, woke) {
			continue
		}
		c := a.sleep(last, freed, woke)
		if c.Kind == nil {
			continue
		}
		if c.To = woke; c.Kind != NoReply {
			c.From = last.Sent
		}
		return c
	}
	return Cause{}
}

// sleep tells what a waiter had last learned before its silence.
func (a *analysis) sleep(last *Entry, freed *Version, woke time.Duration) (c Cause) {
	if lost := a.lostReply(last); lost.Kind != nil {
		return lost
	}
	var pushed *Entry
	for _, e := range a.Entries[last.Number:] {
		switch {
		case e.Client != last.Client || e.Time > a.at:
		case e.Kind == evidence.Expired && a.open(last.Op):
			c = a.blame(NoSession, last)
			c.Other = e
			return c
		case e.Kind == evidence.Pushed && e.answered(a.at) && freed != nil && e.Number > freed.By.Number:
			pushed = e
		}
	}
	if watched, own := a.watched(last); watched != nil {
		if own == nil || watched.Created.By.Number < own.Created.By.Number {
			return Cause{} // it waits for its turn
		}
		c = a.blame(WrongNode, last)
		c.Value, c.End = own, watched
		return c
	}
	if freed == nil || !a.lasts(max(last.Sent, freed.By.Time), woke) {
		return Cause{}
	}
	if r := a.Result(last.Op); r != nil && r.Time <= freed.By.Time {
		return Cause{} // it had left by then
	}
	switch {
	case pushed != nil:
		c = a.blame(Notified, last, "L8")
	case freed.By.Number < last.Number && last.Kind == evidence.Executed:
		c = a.blame(MissedRelease, last, "L8")
	default:
		c = a.blame(NoRetry, last, "L8")
	}
	c.Value, c.End, c.Other = freed.Previous, freed, pushed
	return c
}

// watched is the node that a request refers to and the node of its call, as far as they exist during the violation.
func (a *analysis) watched(e *Entry) (watched, own *Version) {
	for _, v := range a.State(a.at) {
		if v.Store == "" && e.Mentions(v.Key) {
			watched = v
		}
		if v.Created.Writer.Op == e.Op {
			own = v
		}
	}
	return watched, own
}

// lostReply finds that a client's last request, or the handshake after it, was lost without a reset.
func (a *analysis) lostReply(last *Entry) Cause {
	c := a.blame(NoReply, last)
	if c.From = last.Sent; !last.answered(a.at) && len(a.silentLosses(last.Client, last.Sent, last.Time)) > 0 {
		return c
	}
	for _, c.From = range a.silentLosses(last.Client, last.Time, a.at) {
		if !slices.ContainsFunc(a.Entries, func(e *Entry) bool { // handshakes are no entries
			return e.IsRequest() && e.Client == last.Client && e.Sent <= c.From && c.From <= e.Time
		}) {
			return c
		}
	}
	return Cause{}
}

// unanswered finds a call of any kind that waits for a lost reply.
func (a *analysis) unanswered() Cause {
	for op := range a.calls {
		if !a.open(op) || !slices.Contains(a.v.Processes, a.Invocation(op).Process) {
			continue
		}
		if e := last(a.requests(op)); e != nil && a.lasts(e.Sent, a.v.To) {
			if c := a.lostReply(e); c.Kind != nil {
				c.To = a.v.To
				return c
			}
		}
	}
	return Cause{}
}

// freed is the removal of another client's key that a request refers to, if that is absent during the violation.
func (a *analysis) freed(e *Entry) *Version {
	for _, c := range e.Commands() {
		for _, key := range c.Args {
			for _, store := range []string{e.Server, ""} {
				v := a.version(Slot{store, key}, a.at)
				if v != nil && !v.Exists() && v.Previous.Exists() && v.Previous.Writer.Op != e.Op &&
					(store == "" || a.version(v.Slot, e.Time).Exists()) {
					return v
				}
			}
		}
	}
	return nil
}

// silent finds an acquire that sent no request for most of the violation, nor before.
func (a *analysis) silent() Cause {
	for op := range a.calls {
		call := a.Invocation(op)
		if a.Log.WritesOnly || !a.open(op) || !acquires(call) || !slices.Contains(a.v.Processes, call.Process) {
			continue
		}
		woke := a.v.To
		if r := a.Result(op); r != nil {
			woke = min(woke, r.Time)
		}
		for _, e := range a.Entries {
			if e.IsRequest() && e.Client == call.Node && e.Sent >= call.Time && (e.Op == op || e.Sent > a.v.From) {
				woke = min(woke, e.Sent)
			}
		}
		if woke <= a.at || !a.lasts(call.Time, woke) && a.failedAgain(op) == none {
			continue
		}
		c := a.blameCall(NoRequest, op)
		if lost := a.silentLosses(call.Node, call.Time, a.at); len(lost) > 0 {
			c.Kind, c.From = NoReply, lost[0]
		} else {
			c.From = call.Time
		}
		c.Request, c.To, c.Source = nil, woke, cmp.Or(a.top(a.Log.Blocked[call.Index]), c.Source)
		return c
	}
	return Cause{}
}

// failedAgain is the next acquire of the same thread, if both timed out without a request; else none.
func (a *analysis) failedAgain(op int) int {
	for next := op + 1; next < len(a.calls) && a.failed(op) && len(a.requests(op)) == 0; next++ {
		if a.Invocation(next).Process == a.Invocation(op).Process {
			if !a.succeeded(next) && len(a.requests(next)) == 0 {
				return next
			}
			break
		}
	}
	return none
}

// enough is how many repetitions make a loop.
const enough = 3

// endless finds a pending release that gets replies and goes on sending.
func (a *analysis) endless() Cause {
	call := a.named(func(e *history.Event) bool { return e.F == history.Release && e.Type == history.Invoke })
	if a.v.Kind != checker.KindPending || call == nil {
		return Cause{}
	}
	sent := slices.DeleteFunc(a.requests(a.Op(call)), func(e *Entry) bool { return e.Sent < a.v.From || e.Arrived == 0 })
	if len(sent) < enough || !a.lasts(sent[0].Sent, last(sent).Sent) {
		return Cause{}
	}
	c := a.blame(Endless, last(sent))
	c.Count, c.From, c.To = len(sent), sent[0].Sent, last(sent).Sent
	return c
}

// livelock finds waiters that keep writing the lock's key and removing it again.
func (a *analysis) livelock() (c Cause) {
	for _, e := range a.Entries {
		if e.Time < a.v.From || e.Time > a.v.To || !e.IsRequest() {
			continue
		}
		for _, v := range e.Versions {
			if !v.Exists() && v.Previous.Exists() && a.mayBeLock(v.Previous) && a.waits(v.Previous.Created.By) &&
				SameClient(e, v.Previous.Created.By) {
				if c.Count++; c.End == nil {
					c.Value, c.End = v.Previous.Created, v
				}
			}
		}
	}
	if c.Count < enough {
		return Cause{}
	}
	c.Kind, c.Request, c.Source = Livelock, c.End.By, a.Source(c.End.By)
	return c
}

// freeLock finds that the lock's key was absent for most of a wait.
func (a *analysis) freeLock() Cause {
	var end *Version
	for _, s := range a.slots {
		v := a.version(s, a.at)
		if v == nil || !a.isLockKey(s.Key) && (len(a.slots) > 1 || s.Store == "") {
			continue
		}
		until := a.v.To
		if v.Next != nil {
			until = v.Next.By.Time
		}
		if v.Exists() || !a.lasts(v.By.Time, until) {
			return Cause{}
		}
		end = v
	}
	if end == nil {
		return Cause{}
	}
	c := a.blame(FreeLock, nil)
	failover := a.lastEvent(a.at, func(e *history.Event) bool {
		is, kept, _ := Failover(e)
		return is && !kept // the promoted replica may have the key
	})
	if a.Log.WritesOnly && failover == nil {
		c.Patterns = []string{"L8"} // whether the waiters asked is not on record
	}
	for _, e := range a.Entries[end.By.Number:] {
		if e.Time >= a.v.From && e.Time <= a.at && a.waits(e) {
			c.Request, c.Source = e, a.Source(e)
		}
	}
	if c.Value, c.End = end.Previous, end; c.Request == nil && !a.Log.WritesOnly {
		return Cause{}
	}
	return c
}

// deadlock finds two waiting calls, each of which has written a key that the other keeps asking for.
func (a *analysis) deadlock() Cause {
	state := a.State(a.at)
	attempt := func(own, wanted *Version) *Entry {
		if !a.waits(own.Writer) || own.Writer.Process == wanted.Writer.Process {
			return nil
		}
		for _, e := range a.Entries[max(own.Writer.Number, wanted.Writer.Number):] {
			if e.Op == own.Writer.Op && e.Time <= a.at && e.Mentions(wanted.Key) {
				return e
			}
		}
		return nil
	}
	for i, v := range state {
		for _, w := range state[i+1:] {
			if x, y := attempt(v, w), attempt(w, v); x != nil && y != nil && v.Key != w.Key {
				c := a.blame(KeyOrder, x)
				c.Other, c.Value, c.End = y, v, w
				return c
			}
		}
	}
	return Cause{}
}
