package cause

import (
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/lockcode"
)

// errors explains calls that keep failing once the faults are over: by data in their way, or by the state of their
// handle.
func (a *analysis) errors() Cause {
	failure := a.named(func(e *history.Event) bool { return e.ByClient() && e.Type != history.Invoke })
	if c := first(a.leaked, a.leftInQueue); c.Kind != nil && !a.heldAtCall(failure, c.Value) {
		return c
	}
	if failure == nil {
		return Cause{}
	}
	if c := a.poisoned(a.Op(failure)); c.Kind != nil || !a.tl.Header.Opaque {
		return c
	}
	return a.blameCall(needlessIn[roleOf(failure)], a.Op(failure))
}

// heldAtCall reports whether the caller had written a key, and still held the lock when it made the call.
func (a *analysis) heldAtCall(result *history.Event, v *Version) bool {
	if result == nil || v == nil || !v.Writer.IsRequest() || !a.from(v.Writer, result.Process) {
		return false
	}
	holder, called := a.grantOf(result.Process), a.Invocation(a.Op(result)).Time
	return holder != nil && holder.hold.Start <= called && called < holder.hold.End
}

// poisoned finds the first failed call of a handle since its last successful acquire, if the calls after it fail
// without asking the server, or if the handle had lost its hold.
func (a *analysis) poisoned(latest int) Cause {
	var calls []int
	won, process := none, a.Invocation(latest).Process
	for op := latest; op >= 0 && won == none; op-- {
		switch call := a.Invocation(op); {
		case call.Process != process, call.F == history.Write, call.F == history.IsLocked, call.F == history.IsHeld:
		case acquires(call) && a.succeeded(op):
			won = op
		case a.failed(op) && (a.Result(op).Error != "" || op == latest):
			calls = append(calls, op)
		}
	}
	if len(calls) < 2 {
		return Cause{} // one failure says nothing about the handle
	}
	op, asked := calls[len(calls)-1], last(a.requests(latest))
	c := a.blameCall(AfterAcquire, op)
	switch loss := a.lossBefore(op, won); {
	case asked == nil && a.Invocation(op).F == history.Release && (loss == nil || loss.Client == ""):
		c.Kind = AfterRelease
	case loss != nil:
		c.Kind, c.Shown = AfterLoss, []*Entry{loss}
	case asked != nil, a.lastEvent(a.Result(op).Time, func(e *history.Event) bool { return e.Fault != nil }) == nil:
		return Cause{}
	}
	c.Count, c.Other = len(calls)-1, asked
	return c
}

// lossBefore is the expiry of a handle's session, or of what its acquire had won, before a call whose requests were all
// answered; nil if there was none.
func (a *analysis) lossBefore(op, won int) *Entry {
	call, since := a.Invocation(op), a.Invocation(op).Time
	if won != none {
		since = a.Invocation(won).Time
	}
	if slices.ContainsFunc(a.requests(op), func(e *Entry) bool { return e.Arrived == 0 }) {
		return nil
	}
	for _, e := range a.Entries {
		if e.Kind == evidence.Expired && e.Time >= since && e.Time <= a.Result(op).Time &&
			(e.Client == call.Node || slices.ContainsFunc(e.Versions, func(v *Version) bool {
				return won != none && v.Previous.Exists() && v.Previous.Writer.Op == won && call.F == history.Release
			})) {
			return e
		}
	}
	return nil
}

func roleOf(call *history.Event) Role {
	switch call.F {
	case history.Release:
		return Release
	case history.Extend:
		return Renewal
	}
	return Acquire
}

// needless points at the call that failed, or the hold that was signalled as lost, before any fault.
func (a *analysis) needless() Cause {
	e := a.named(func(e *history.Event) bool { return e.ByClient() && e.Type != history.Invoke })
	switch {
	case e == nil:
		return Cause{}
	case e.F == history.IsLocked, e.F == history.IsHeld:
		return a.blameCall(FailedQuery, a.Op(e))
	case e.F != history.Lost:
		return a.blameCall(needlessIn[roleOf(e)], a.Op(e))
	}
	holder := a.grantOf(e.Process)
	if holder == nil {
		return Cause{}
	}
	c := a.blame(NeedlessLoss, holder.latest)
	c.Call = e
	return c
}

// token explains fencing tokens that do not rise by where the acquires got them.
func (a *analysis) token() (c Cause) {
	var counted []*Entry
	for _, index := range a.v.Events {
		at, _ := a.tl.Position(index)
		r := &a.tl.Events[at]
		if !acquires(r) || r.Type != history.OK {
			continue
		}
		var from, won *Entry
		for _, e := range a.requests(a.Op(r)) {
			if slices.ContainsFunc(e.Versions, func(v *Version) bool { return v.Exists() && a.mayBeLock(v) }) {
				won = e
			}
			if e.Reply == strconv.FormatInt(r.Token, 10) || slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
				return c.Reply == strconv.FormatInt(r.Token, 10)
			}) {
				from = e
			}
		}
		switch {
		case a.OnZooKeeper(), won == nil:
			return Cause{} // ZooKeeper's counters are not on record
		case from == nil && len(a.requests(a.Op(r))) > 0 && !a.countsOnServer(a.Op(r)):
			return a.blameCall(TokenLocal, a.Op(r))
		case from != nil && from != won:
			c = a.blame(TokenApart, from)
			c.Other, c.Call = won, r
		}
		counted = append(counted, from)
	}
	return first(func() Cause { return a.counterLost(counted) }, func() Cause { return c })
}

// countsOnServer reports whether a call changed another key than the lock, or asked for the server's time.
func (a *analysis) countsOnServer(op int) bool {
	return slices.ContainsFunc(a.requests(op), func(e *Entry) bool {
		return slices.ContainsFunc(e.Versions, func(v *Version) bool { return v.Exists() && !a.mayBeLock(v) }) ||
			slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool { return Verb(c.Args) == "TIME" })
	})
}

// counterLost finds a counter that the later of two requests found smaller than the earlier had left it.
func (a *analysis) counterLost(counted []*Entry) Cause {
	if len(counted) < 2 || slices.Contains(counted, nil) {
		return Cause{}
	}
	slices.SortFunc(counted, func(x, y *Entry) int { return x.Number - y.Number })
	for _, v := range counted[0].Versions {
		for _, w := range counted[len(counted)-1].Versions {
			if v.Key == w.Key && v != w && v.size() > 0 && !v.Value.Collection && w.Previous.size() < v.size() {
				c := a.blame(CounterLost, w.By)
				c.Value, c.End = v, w
				return c
			}
		}
	}
	return Cause{}
}

// aborted names a failure of the lock's code, and the call that a panic happened in.
func (a *analysis) aborted(abort *history.Event) Cause {
	c, stack := Cause{Kind: failures[abort.Command], Call: abort}, AbortStack(abort)
	if len(stack) > 0 {
		c.Source = stack[0]
	}
	if abort.Command != lockcode.Panic {
		if c.Kind == nil {
			c.Kind = died
		}
		return c
	}
	c.Kind = panicIn[Background]
	for op := range a.calls {
		call := a.Invocation(op)
		method := a.Log.Methods[Method(call, a.Log)].Function
		if a.Result(op) == nil && call.Node == abort.Node && call.F != history.Write &&
			slices.ContainsFunc(stack, func(f evidence.Frame) bool { return f.Function == method }) {
			c.Kind = panicIn[roleOf(call)]
		}
	}
	return c
}
