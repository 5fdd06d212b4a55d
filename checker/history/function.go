package history

import (
	"slices"
	"time"
)

// Job says that the history is that of an application's function which does some work under a lock.
//
// A call of the function is recorded as operations on a lock, and the work is the hold. An Acquire is invoked when the
// function is called. It is OK when the work begins, and a Fail if the function returns without any. A Release is
// invoked when the work has ended, and is OK when the function returns or begins to work again. Pieces of work that run
// in parallel are one hold. The event that begins a call has its entry point as the Value, and all have its inputs as
// the Keys.
type Job struct {
	Longest time.Duration `json:"longest"`
	// Every is for how long a call may keep the next one from working.
	Every time.Duration `json:"every,omitzero"`
	// Calendar says that the periods are known to begin at midnight in UTC, and at each multiple of Every after it.
	Calendar bool `json:"calendar,omitzero"`
	// Stops says that the job cancels its work when it loses the lock.
	Stops bool `json:"stops,omitzero"`
	// Concurrent says that the threads of a machine make calls at the same time.
	Concurrent bool `json:"concurrent,omitzero"`
	// MaySkip says that a call can have nothing to do, as for an order that is paid.
	MaySkip bool `json:"may_skip,omitzero"`
	// Invariant says that the job has one, and Fenced that the loss of a lease does not excuse it.
	Invariant bool `json:"invariant,omitzero"`
	Fenced    bool `json:"fenced,omitzero"`
}

// Loop says that the history is that of a leader loop. An Acquire is invoked when a loop starts, and is a Fail when it
// ends. The time within which the duty must be done is the grace of the checks.
type Loop struct {
	// Restarts is how long after its end a loop is started again; 0 = never.
	Restarts time.Duration `json:"restarts,omitzero"`
}

// The F of what else happens to a job or a loop. These events have the type Info and are no part of an operation.
const (
	Return = "return" // the function returned, with Error; its work may go on
	Duty   = "duty"   // the loop did its duty
	Stop   = "stop"   // the loop was told to stop
	// Access is one to the store, at the time at which that executed it. Key and Value say what was read or written, and
	// Accepted that it was a write which took effect. Wait is the lag of a read that has missed a write.
	Access = "access"
	// Asserted is the evaluation of the invariant. Error says why it does not hold.
	Asserted = "asserted"
)

// The Command of some events of a job or a loop.
const (
	// Again marks an Acquire that is no call of the function: the call before it works once more.
	Again = "again"
	// These say of the invocation of a Release that the work did not simply return.
	WorkFailed    = "failed"
	WorkCancelled = "cancelled" // the caller of the function gave up
	WorkStopped   = "stopped"   // the job itself cancelled it
	// These say of a Crash that no fault caused it.
	Exited = "exited" // the loop had ended, and its supervisor will start a new process
	Killed = "killed" // the loop had not returned one lease after its Stop
)

// Function names the subject of the history if that is a "job" or a "loop". It is "" for a lock.
func (h *Header) Function() string {
	switch {
	case h.Job != nil:
		return "job"
	case h.Loop != nil:
		return "loop"
	}
	return ""
}

// ofFunction reports whether e has an F that only the history of a job or a loop has.
func (h *Header) ofFunction(e *Event) bool {
	return h.Function() != "" && (e.F == Return || e.F == Duty || e.F == Stop || e.F == Access || e.F == Asserted)
}

// WithCallIDs returns the history with the CallID of each event. A recorder may leave it out, and its history is
// then copied.
func (h *History) WithCallIDs() *History {
	if h.Header.Function() == "" || slices.ContainsFunc(h.Events, func(e Event) bool { return e.CallID != 0 }) {
		return h
	}
	named := *h
	named.Events = slices.Clone(h.Events)
	latest, ofOperation := map[int]int64{}, map[int64]int64{}
	for i := range named.Events {
		e := &named.Events[i]
		if !e.ByClient() {
			e.CallID = ofOperation[e.Call]
			continue
		}
		if e.F == Acquire && e.Type == Invoke && e.Command != Again {
			latest[e.Process] = e.Index
		}
		if e.CallID = latest[e.Process]; e.Type == Invoke {
			ofOperation[e.Index] = e.CallID
		}
	}
	return &named
}
