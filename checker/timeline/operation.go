package timeline

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// Commands of Request that tell of places in a queue.
const (
	CommandCreate       = "create"
	CommandDelete       = "delete"
	CommandCloseSession = "closeSession"
	CommandEvent        = "event"
)

// Operation is one call with its return.
type Operation struct {
	Lock   int // in Timeline.Locks, none for operations on other things
	Client int // in Timeline.Clients
	Call   int // position of the call in the history
	Ret    int // position of the return, none while open for ever
	Token  int64

	// There may be a million operations, so their size matters: words are kept as their places in operationWords and
	// outcomeWords.
	word, result uint8
	Timed        bool // a try that was ready to wait
	Again        bool // a release of what the release before it, of unknown outcome, may have released already
	Lapsed       bool // an acquire inside a critical section whose hold has ended, which a lock may refuse
	Ineffective  bool // a release that failed inconclusively, and so left the lock unchanged

	// The client's own view, see claims.go.
	Before int32 // levels held when it was called
	After  int32 // levels held once it had returned
	// Stale counts the levels whose hold had ended by itself before the call.
	Stale int32
	// Doubtful counts the earlier operations of this client on this lock of which nobody knows whether they took effect.
	Doubtful int32
	Served   int32 // position of the latest fact that tells where the server executed it
	Claim    int32 // the claim that was open at the call of a release or after an acquire, in Lock.Claims
}

// The words that operations are about, and their outcomes; the first of each stands for any other.
var (
	operationWords = [...]string{
		"", history.Acquire, history.TryAcquire, history.Release, history.Write, history.Extend, history.IsLocked,
		history.IsHeld,
	}
	outcomeWords = [...]history.Type{"", history.OK, history.Fail, history.Info}
)

// Call is a call of a client and its return, as positions of events.
type Call struct {
	Begin int
	End   int // None while it is open
}

// RefusedAtOnce reports whether a single attempt was refused. A wait that times out says nothing of one instant.
func (o *Operation) RefusedAtOnce() bool {
	return o.F() == history.TryAcquire && !o.Timed && o.Outcome() == history.Fail
}

// SentDuring lists the requests of its machine that were executed during a call.
func (tl *Timeline) SentDuring(o *Operation) []int {
	all := tl.Owners.Requests(tl.Clients[o.Client].Node)
	return all[FirstAfter(all, o.Call):FirstAfter(all, o.Ret)]
}

// HeldBefore reports whether the client may have had the lock before it called: then the lock need not ask the server.
func (tl *Timeline) HeldBefore(o *Operation) bool {
	return o.Before > 0 || o.Stale > 0 || o.Doubtful > 0
}

// WorksAgain reports whether an acquire stands for further work of a job's call.
func (tl *Timeline) WorksAgain(o *Operation) bool {
	c := tl.Owners.CallOf(&tl.Events[o.Call])
	return c != nil && c.Begin != o.Call
}

// EarlierParts lists the operations of the same call before such an acquire, the latest first.
func (tl *Timeline) EarlierParts(again *Operation) (parts []*Operation) {
	for _, o := range slices.Backward(tl.Operations[:tl.OperationAt(again.Call)]) {
		if o.Ret != none && tl.Events[o.Call].CallID == tl.Events[again.Call].CallID {
			parts = append(parts, &o)
		}
	}
	return parts
}

// CalledAt is when an acquire began. A call from a job's own timer is recorded only as its work begins, so it dates
// from the write of the lock key that its machine has.
func (tl *Timeline) CalledAt(o *Operation) time.Duration {
	e := &tl.Events[o.Call]
	called := e.Time
	if job := tl.Header.Job; job == nil || !job.Concurrent || o.Ret == none || tl.Events[o.Ret].Time > called {
		return called
	}
	if own := tl.Owners.Writes(e.Node, none, o.Call); len(own) > 0 && own[len(own)-1].Keeps() {
		return own[len(own)-1].Time
	}
	return called
}

// ChangesOf finds the first request of each call on a lock that changed the server's data, where that is what is on
// record: by the position of the call, that of the request.
func (tl *Timeline) ChangesOf(log *Lock) map[int]int {
	changes := map[int]int{}
	for i := range tl.Events { // also those aside: a queue's keys are no lock keys
		e := &tl.Events[i]
		if e.F != history.Request || e.Call == 0 || e.Key != log.Key {
			continue
		}
		call := sort.Search(len(tl.Events), func(k int) bool { return tl.Events[k].Index >= e.Call })
		if _, known := changes[call]; !known {
			changes[call] = i
		}
	}
	return changes
}

// TimedOut reports whether an acquire used all its time, which makes it a refusal. Locks report that with errors of
// their own, or their client's. A wait of 1 ns was over before the call.
func (tl *Timeline) TimedOut(o *Operation) bool {
	call := &tl.Events[o.Call]
	return tolerance.TimedOut(call.Wait, tl.Events[o.Ret].Time-call.Time)
}

// WonTooLate reports whether an acquire succeeded when its context had expired, to which the lock may tie the hold.
// Older histories do not record the second for which a lock without a try of its own is tried.
func (tl *Timeline) WonTooLate(o *Operation) bool {
	call := &tl.Events[o.Call]
	return o.F() == history.TryAcquire && tl.Events[o.Ret].Time-call.Time >= cmp.Or(call.Wait, time.Second)
}

// Split reports whether several servers keep the lock and another client asked for it during an operation.
func (tl *Timeline) Split(log *Lock, o *Operation) bool {
	return log.Spread && slices.ContainsFunc(log.Operations, func(id int) bool {
		x := &tl.Operations[id]
		return x.Acquires() && x.Client != o.Client && x.Call < o.Ret && (x.Ret == none || x.Ret > o.Call)
	})
}

// ClearsAway reports whether an operation that the server executed at a position is a release of what was left of a
// hold: of one that was over, by what its client knew or by the clock that judges it, or that an earlier call may have
// released.
func (tl *Timeline) ClearsAway(o *Operation, served int) bool {
	if o.F() != history.Release || served == 0 {
		return false
	}
	before := &tl.Events[served-1] // the fact that the same request caused
	lapsed := before.F == history.RecordGone && before.Key == tl.Events[served].Key && LapsedBefore(before)
	return lapsed || o.Before == 0 && (o.Stale > 0 || o.Doubtful > 0)
}

// OperationOf is the call that the request at a position names; none if it names none.
func (tl *Timeline) OperationOf(e *history.Event, i int) int {
	if call := tl.PositionOf(e.Call, i); e.Call != 0 && call != none {
		return tl.OperationAt(call)
	}
	return none
}

// F says what the operation is about, in the words of events.
func (o *Operation) F() string { return operationWords[o.word] }

// Outcome is its result.
func (o *Operation) Outcome() history.Type { return outcomeWords[o.result] }

// placeOf finds a word among those that operations know, 0 when it is none.
func placeOf[W comparable](words []W, word W) uint8 {
	return uint8(max(slices.Index(words, word), 0))
}

// Acquires reports whether it is an acquire or a try.
func (o *Operation) Acquires() bool { return o.F() == history.Acquire || o.F() == history.TryAcquire }

// failInconclusively keeps a failure from counting as a refusal by the lock.
func (o *Operation) failInconclusively() {
	switch o.F() {
	case history.TryAcquire:
		o.word = placeOf(operationWords[:], history.Acquire) // which may fail for any reason
	case history.Release:
		o.result, o.Ineffective = placeOf(outcomeWords[:], history.Info), true
	}
}

// Calls lists all calls in their order.
func (tl *Timeline) Calls() []Call {
	calls := make([]Call, len(tl.Operations))
	for id := range tl.Operations {
		calls[id] = Call{tl.Operations[id].Call, tl.Operations[id].Ret}
	}
	return calls
}

// CallOf is the place in Calls of the call that the event at a position begins or ends, or whose request caused it:
// that may have been over by then. It is None where there is none, or nobody knows.
func (tl *Timeline) CallOf(position int) int {
	if id := tl.OperationAt(position); id != none {
		return id
	}
	e := &tl.Events[position]
	if e.ByClient() {
		return none
	}
	if call := tl.PositionOf(e.Call, position); e.Call != 0 && call != none {
		return tl.OperationAt(call)
	}
	if lock, known := tl.ByKey[e.Key]; known && e.Node != "" && e.Process == history.ProcessServer {
		return tl.latestCall(tl.Locks[lock], e.Node, tl.CauseOf(position), position)
	}
	return none
}

// latestCall is the last call on a lock that began before a position, of a client or else of any on a machine.
func (tl *Timeline) latestCall(log *Lock, node string, c, position int) int {
	k := sort.Search(len(log.Operations), func(i int) bool { return tl.Operations[log.Operations[i]].Call > position })
	for k--; k >= 0; k-- {
		id := log.Operations[k]
		if of := tl.Operations[id].Client; of == c || c == none && tl.Clients[of].Node == node {
			return id
		}
	}
	return none
}

// HasToken reports whether an acquire got a token. In a re-entry, 0 is taken for a field that was not filled in.
func (tl *Timeline) HasToken(o *Operation) bool {
	return o.Token != 0 || o.Ret != none && o.Before == 0 && tl.Events[o.Ret].ZeroToken
}
