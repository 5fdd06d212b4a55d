package tally

import (
	"cmp"
	"slices"
	"time"
)

// Calls counts how the calls of a job or a leader loop ended. One that a crash or the end of the run cut off is left
// out.
type Calls struct {
	// Worked and Skipped returned no error, with and without having entered the stand-in.
	Worked  int `json:"worked"`
	Skipped int `json:"skipped"`
	// Raised returned an error, and RaisedAfterWork are those of them whose work had succeeded.
	Raised          int `json:"raised"`
	RaisedAfterWork int `json:"raised_after_work"`
	// Interrupted passed on the scenario's cancellation, or its failure of the work.
	Interrupted int `json:"interrupted"`
	// Duties counts how often a loop did its duty.
	Duties int `json:"duties,omitempty"`
	// AimedRuns counts the runs whose faults were moved to the only call that works.
	AimedRuns int `json:"aimed_runs,omitempty"`

	// Errors came before any fault. Only the first few different ones are kept, as in the next two.
	Errors []Error `json:"errors,omitempty"`
	// FaultErrors came after one.
	FaultErrors []Error `json:"fault_errors,omitempty"`
	// Unreachable are addresses that were dialed, and are not simulated.
	Unreachable []string `json:"unreachable,omitempty"`
	// TTL is the nearest to the lease of those that the application set before any fault.
	TTL TTL `json:"ttl,omitzero"`
	// PrivateDatabases are files of which several machines of one run have changed their private copies.
	PrivateDatabases []string  `json:"private_databases,omitempty"`
	Invariant        Invariant `json:"invariant,omitzero"`
	// LockKeys are the keys that the checks took for the lock.
	LockKeys []LockKey `json:"lock_keys,omitempty"`
	// ResultInLock says that a call has stored data in one of them after its work.
	ResultInLock bool `json:"result_in_lock,omitempty"`
	// LoopTimedOnce says that a draft's work is in a loop, and took time for only one item.
	LoopTimedOnce bool `json:"loop_timed_once,omitempty"`
	// Stubs says that a draft has replaced parts of the application by stubs.
	Stubs bool `json:"stubs,omitempty"`
}

// LockKey is a key or node of an application's lock, or a family of them.
type LockKey struct {
	// Pattern has a * for each part that varies.
	Pattern string `json:"pattern"`
	// Basis says how it is known: "declared", "proved", "refused" or "only-key".
	Basis string `json:"basis"`
	// Lease is the TTL that its holder sets; 0 = none.
	Lease time.Duration `json:"lease,omitzero"`
}

// Invariant says how that of a job in Python, Node or Java was used.
type Invariant struct {
	// Reading counts those of the Evaluations that read the store, a server, or a file that a call had changed.
	Evaluations int `json:"evaluations,omitempty"`
	Reading     int `json:"reading,omitempty"`
	// Ignored says why a member of that name was not taken as the option.
	Ignored string `json:"ignored,omitempty"`
}

// Error is the first occurrence of an error of the application.
type Error struct {
	Stage Stage  `json:"stage"`
	Text  string `json:"text"`
	// Kind is the start of the text, without the data in it.
	Kind string `json:"kind"`
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
}

// Stage says where an error came from.
type Stage string

// The stages.
const (
	InConstructor Stage = "constructor"
	InCall        Stage = "call"
	AfterWork     Stage = "after-work"
	InBackground  Stage = "background"
	OnStop        Stage = "stop"

	// The calls of a lock.
	InAcquire Stage = "acquire"
	InRelease Stage = "release"
	InExtend  Stage = "extend"
)

// TTL is one that an application gave a key, with the lease that it was to have.
type TTL struct {
	Key   string        `json:"key"`
	Sent  time.Duration `json:"sent"`
	Lease time.Duration `json:"lease"`
}

// Deviation is the distance of the TTL from the lease.
func (t TTL) Deviation() time.Duration { return (t.Sent - t.Lease).Abs() }

const mostListed = 8

// Add counts further calls. The sum does not depend on how consecutive runs are grouped.
func (c *Calls) Add(next *Calls) {
	c.Worked += next.Worked
	c.Skipped += next.Skipped
	c.Raised += next.Raised
	c.RaisedAfterWork += next.RaisedAfterWork
	c.Interrupted += next.Interrupted
	c.Duties += next.Duties
	c.AimedRuns += next.AimedRuns
	c.Errors = union(c.Errors, next.Errors, Error.Same)
	c.FaultErrors = union(c.FaultErrors, next.FaultErrors, Error.Same)
	c.Unreachable = union(c.Unreachable, next.Unreachable, func(a, b string) bool { return a == b })
	c.PrivateDatabases = union(c.PrivateDatabases, next.PrivateDatabases, func(a, b string) bool { return a == b })
	if len(c.LockKeys) == 0 { // all runs that know them have the same
		c.LockKeys = next.LockKeys
	}
	c.ResultInLock = c.ResultInLock || next.ResultInLock
	c.LoopTimedOnce = c.LoopTimedOnce || next.LoopTimedOnce
	c.Stubs = c.Stubs || next.Stubs
	c.Invariant.Evaluations += next.Invariant.Evaluations
	c.Invariant.Reading += next.Invariant.Reading
	c.Invariant.Ignored = cmp.Or(c.Invariant.Ignored, next.Invariant.Ignored)
	if next.TTL.Sent > 0 && (c.TTL.Sent == 0 || next.TTL.Deviation() < c.TTL.Deviation()) {
		c.TTL = next.TTL
	}
}

// JoinErrors adds the errors of new kinds to a list, which keeps the first few.
func JoinErrors(list, more []Error) []Error { return union(list, more, Error.Same) }

// Same reports whether two errors differ at most in their data.
func (e Error) Same(other Error) bool {
	other.Text = e.Text
	return e == other
}

func union[T any](list, more []T, same func(a, b T) bool) []T {
	for _, next := range more {
		if len(list) < mostListed && !slices.ContainsFunc(list, func(known T) bool { return same(known, next) }) {
			list = append(list, next)
		}
	}
	return list
}
