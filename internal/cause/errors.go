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
	if c := first(a.leaked, a.leftInQueue); c.Kind != nil {
		return c
	}
	failure := a.named(func(e *history.Event) bool { return e.ByClient() && e.Type != history.Invoke })
	if failure == nil {
		return Cause{}
	}
	// The calls of the handle since its last acquire that worked, or since the one before a release that fails.
	var calls []int
	won, skip := none, failure.F == history.Release
	for op := a.Op(failure); op >= 0 && won == none; op-- {
		switch call := a.Invocation(op); {
		case call.Process != failure.Process || call.F == history.Write:
		case acquires(call) && a.succeeded(op) && !skip:
			won = op
		case a.failed(op) && (a.Result(op).Error != "" || op == a.Op(failure)):
			calls = append(calls, op)
		}
	}
	slices.Reverse(calls)
	if len(calls) == 0 {
		return Cause{}
	}
	c := a.poisoned(calls[0], won)
	if c.Kind.Family() != "handle" {
		return c
	} else if len(calls) == 1 {
		return Cause{} // one failure says nothing about the handle
	}
	c.Count, c.Other = len(calls)-1, last(a.requests(calls[len(calls)-1]))
	return c
}

// poisoned explains the first of a handle's failed calls. Won is its last successful acquire, or none.
func (a *analysis) poisoned(op, won int) Cause {
	call, since := a.Invocation(op), a.Invocation(op).Time
	if won != none {
		since = a.Invocation(won).Time
	}
	for _, e := range a.Entries {
		if e.Kind == evidence.Expired && e.Time >= since && e.Time <= a.Result(op).Time &&
			(e.Client == call.Node || slices.ContainsFunc(e.Versions, func(v *Version) bool {
				return won != none && v.Previous.Exists() && v.Previous.Writer.Op == won && call.F == history.Release
			})) && !slices.ContainsFunc(a.requests(op), func(r *Entry) bool { return r.Arrived == 0 }) {
			c := a.blameCall(AfterLoss, op)
			c.Shown = []*Entry{e}
			return c
		}
	}
	switch faulty := a.lastEvent(a.Result(op).Time, func(e *history.Event) bool { return e.F == history.FaultApplied }); {
	case faulty == nil:
		return a.blameCall(needlessIn[roleOf(call)], op)
	case call.F == history.Release:
		return a.blameCall(AfterRelease, op)
	}
	return a.blameCall(AfterAcquire, op)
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
