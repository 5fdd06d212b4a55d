package ledger

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// Calls is the number of calls in the history.
func (l *Ledger) Calls() int { return len(l.calls) }

// Invocation is the event that began a call.
func (l *Ledger) Invocation(op int) *history.Event { return &l.History.Events[l.calls[op].Begin] }

// Result is the return of a call; nil if it has none.
func (l *Ledger) Result(op int) *history.Event {
	if op == None || l.calls[op].End == None {
		return nil
	}
	return &l.History.Events[l.calls[op].End]
}

// Op is the call that an event begins or ends, or None.
func (l *Ledger) Op(e *history.Event) int {
	if op, known := l.ops[e.Index]; known {
		return op
	}
	return None
}

// Succeeded reports whether a call has returned success.
func (l *Ledger) Succeeded(op int) bool {
	r := l.Result(op)
	return r != nil && r.Type == history.OK
}

// Failed reports whether a call has returned without success.
func (l *Ledger) Failed(op int) bool { return l.Result(op) != nil && !l.Succeeded(op) }

// Acquires reports whether an event begins or ends an acquire.
func Acquires(e *history.Event) bool { return e.F == history.Acquire || e.F == history.TryAcquire }

// IsQuery reports whether an event begins or ends a query.
func IsQuery(e *history.Event) bool { return e.F == history.IsLocked || e.F == history.IsHeld }

// Machine is where a process runs.
func (l *Ledger) Machine(process int) string { return l.machines[process] }

// From reports whether a request is of a process, or at least of its machine where the call is unknown.
func (l *Ledger) From(e *Entry, process int) bool {
	return e.IsRequest() && (e.Process == process || e.Process == None && e.Client == l.machines[process])
}

// Late reports whether a request was sent by a goroutine that had outlived its call.
func (l *Ledger) Late(e *Entry) bool {
	r := l.Result(e.Op)
	return r != nil && r.Index <= e.SentAfter && !e.Direct
}

// InBackground reports whether no call was waiting for a request.
func (l *Ledger) InBackground(e *Entry) bool { return e.Op == None || l.Late(e) }

// Requests are those that a call sent before it returned.
func (l *Ledger) Requests(op int) []*Entry {
	return slices.DeleteFunc(slices.Clone(l.byCall[op]), l.Late)
}

// ReleaseOf lists the requests of the release that followed a call. For a job that is all after its last work.
func (l *Ledger) ReleaseOf(op int) (requests []*Entry) {
	call := l.Invocation(op)
	for ; op < len(l.calls); op++ {
		next := l.Invocation(op)
		if next.F == history.Release && next.Process == call.Process && next.CallID == call.CallID {
			if requests = l.byCall[op]; call.CallID == 0 {
				break
			}
		}
	}
	return requests
}

// Before is the request that the same call had sent to the same server before; nil if there is none.
func (l *Ledger) Before(e *Entry) (found *Entry) {
	for _, other := range l.byCall[e.Op] {
		if other.Sent < e.Sent && other.Server == e.Server && !other.Uncached() &&
			(found == nil || other.Sent >= found.Sent) {
			found = other
		}
	}
	return found
}

// DecidingRead is the read of a key on which a request acted; nil if there is none.
func (l *Ledger) DecidingRead(e *Entry, key string) *Entry {
	read := l.Before(e)
	if read == nil || read.Kind != evidence.Executed || len(read.Versions) > 0 || !read.Mentions(key) {
		return nil
	}
	return read
}

// Crash is the event by which a process had died up to an instant; nil if it had not.
func (l *Ledger) Crash(process int, until time.Duration) *history.Event {
	return l.LastEvent(until, func(e *history.Event) bool { return e.Process == process && e.F == history.Crash })
}

// Role is what a request was sent for.
type Role string

// The roles.
const (
	// Acquire and Reentry are the requests of an acquire, without and with a hold around it.
	Acquire Role = "acquire"
	Reentry Role = "reentry"
	// CleanUp is what an acquire sends after it has failed, or deletes after an attempt that wrote or got no reply.
	CleanUp Role = "clean-up"
	// Renewal is a request of Extend, or what a renewing lock sends in the background unless it deletes.
	Renewal Role = "renewal"
	// Release is a request of a release. It is an InnerRelease if it removes its own thread's unreleased hold.
	Release      Role = "release"
	InnerRelease Role = "inner-release"
	// Background is any other request that no call waits for, and Query that of a query.
	Background Role = "background"
	Query      Role = "query"
)

// RoleOfCall is the role of the requests that a call waits for.
func RoleOfCall(e *history.Event) Role {
	switch {
	case IsQuery(e):
		return Query
	case e.F == history.Release:
		return Release
	case e.F == history.Extend:
		return Renewal
	case e.Type == history.OK && e.Count > 1:
		return Reentry
	}
	return Acquire
}

// RoleOf tells what a request was sent for.
func (l *Ledger) RoleOf(e *Entry) Role {
	role := Background
	if e.Op != None {
		if role = RoleOfCall(l.Invocation(e.Op)); l.Succeeded(e.Op) {
			role = RoleOfCall(l.Result(e.Op))
		}
	}
	deletes := len(e.Versions) > 0 && !slices.ContainsFunc(e.Versions, func(v *Version) bool { return !v.removes() })
	switch {
	case role != Acquire && role != Reentry && role != Background, !l.InBackground(e):
		return role
	case l.Failed(e.Op):
		return CleanUp
	case l.History.Header.Renews && !deletes:
		return Renewal
	}
	return Background
}

// RoleOfRemoval is RoleOf for a request that deleted what a grant had written.
func (l *Ledger) RoleOfRemoval(e *Entry, holder *Grant) Role {
	switch role, before := l.RoleOf(e), l.Before(e); {
	case role == Release && e.Process == holder.Process && e.Op > holder.Op:
		return InnerRelease
	case role != Acquire && role != Reentry:
		return role
	case before != nil && (len(before.Versions) > 0 || !before.Answered(e.Sent)), before == nil && l.Failed(e.Op):
		return CleanUp
	}
	return Acquire
}
