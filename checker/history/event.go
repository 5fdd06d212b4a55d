package history

import "time"

// Type says what an Event tells of an operation, in Jepsen's words.
type Type string

// The types of events.
const (
	Invoke Type = "invoke" // a call was made
	OK     Type = "ok"     // it returned and took effect
	Fail   Type = "fail"   // it returned and certainly took no effect
	Info   Type = "info"   // nobody knows whether it took effect; also the type of facts and faults
)

// Processes that are not clients.
const (
	ProcessServer = -1 // a fact observed at a server; "server" in JSONL
	ProcessFault  = -2 // a fault or the heal; "nemesis" in JSONL
)

// What an Event can be about: the F of client operations.
const (
	Acquire    = "acquire"     // blocking lock; an error is info, and a fail, as others write it, says nothing
	TryAcquire = "try-acquire" // one attempt or a timed one; fail means refused
	Release    = "release"     // fail means "not the owner"
	Extend     = "extend"      // the holder extends its lease; only ok extends it, and carries the new Deadline
	Write      = "write"       // a write to the protected resource; Accepted tells what it did with it
	Lost       = "lost"        // its holder learned that the hold is gone, from the lock or as Command says (type info)
	Crash      = "crash"       // the process died (type info); its open operations stay open
	Lead       = "lead"        // the process begins to act as the leader that the lock elected (type info)
	StepDown   = "step-down"   // it has stopped that (type info)
	Renew      = "renew"       // the lock extended its hold by itself (type info); Deadline is the new one
	IsLocked   = "is-locked"   // a query; ok carries the Answer to whether an acquire would have to wait
	IsHeld     = "is-held"     // a query; ok carries the Answer to whether the caller holds the lock
)

// The F of server facts (ProcessServer). Node is the client whose request caused the fact, or empty.
const (
	// RecordSet: the lock's record on the server now names Owner with Count levels until Deadline (server's clock).
	// Command tells by which command. Previous* tell the record that was replaced, if any.
	RecordSet = "record-set"
	// RecordGone: the record was deleted (Command "DEL", ...) or expired by the server (Command "EXPIRE").
	RecordGone = "record-gone"
	// Applied: the resource executed a write; Node is the writer. Process may name the writing process instead of
	// ProcessServer, which settles whose write it was when a machine had several.
	Applied = "applied"
	// Served: the server executed the request of the call with index Call, at this point of the history. Type is OK or
	// Fail, as the server decided; the caller may have been told something else, or nothing. Of several facts about one
	// call, which may take several requests, the last counts. Where the facts are complete they are the order by which
	// linearizability is judged.
	Served = "served"
)

// Request is a request that a server executed, for whoever explains a history: Command says which, Value its path,
// Error why it was refused, Node and Owner who sent it. With Command "event" it is an event that was sent to Node. Of a
// lock whose records nobody can read, it is a request that changed data: Call is the index of the call that it was sent
// for, and Wait how long it was on its way.
// Order takes from them who stands where in a queue: "create" gives a place, "delete", "closeSession" and "expire" end
// it. No other property judges requests.
const Request = "request"

// Commands of RecordGone that no client sent.
const (
	CommandExpire  = "EXPIRE"  // the server's clock passed the deadline of the record
	CommandRestart = "RESTART" // the server came back without its data, or a replica took its place
	CommandRemove  = "REMOVE"  // a third party removed it
)

// The F of faults (ProcessFault).
const (
	FaultApplied = "fault" // Command holds the fault's text
	// LeaseClock: the clock by which leases end jumped forward, by Wait. A server that ends a session or loses a record
	// does the same to its leases; Command is CommandRestart if a replica took its place. Where Node names the machine of
	// clients, theirs alone are meant.
	LeaseClock  = "lease-clock"
	Healed      = "healed"
	WorkloadEnd = "end" // the workload was stopped; acquires that are still open were cut off by the harness
)

// Event is one line of a history.
type Event struct {
	Index   int64         `json:"index"`         // unique, rising: decides order
	Time    time.Duration `json:"time"`          // simulated time since the start of the run
	Process int           `json:"process"`       // client process, unique per incarnation; ProcessServer, ProcessFault
	Node    string        `json:"node,omitzero"` // machine
	Type    Type          `json:"type,omitzero"`
	F       string        `json:"f,omitzero"`
	Key     string        `json:"key,omitzero"`   // the lock's or the resource's name
	Value   string        `json:"value,omitzero"` // argument or result as text; no property judges it
	Error   string        `json:"error,omitzero"`
	Clock   time.Time     `json:"clock,omitzero"` // what the machine's wall clock showed; zero when unknown
	Token   int64         `json:"token,omitzero"` // fencing token, 0 = none
	// Deadline is when the hold ends by itself, in simulated time as far as the client could know; 0 = it does not say.
	Deadline time.Duration `json:"deadline,omitzero"`
	// Wait is how long an invoked TryAcquire was ready to wait, 0 = one attempt; of LeaseClock the size of the jump; of a
	// server that fails over for how long its replica had heard of no writes. An acquire whose timeout had passed before
	// the call has the shortest wait, 1 ns.
	Wait time.Duration `json:"wait,omitzero"`

	// Owner is the identity in the record or of the caller; several processes may share one (that is bug R10).
	Owner    string `json:"owner,omitzero"`
	Count    int64  `json:"count,omitzero"`    // levels of reentrancy after the event, as the client or the record says
	Command  string `json:"command,omitzero"`  // what did it: a server command or a fault's text
	Accepted bool   `json:"accepted,omitzero"` // Write/Applied: accepted by the check on tokens
	// Assumed says that the lock stated no Deadline: the client derived it from the lease or from its session.
	Assumed bool `json:"assumed,omitzero"`
	// Notifies says of a successful acquire that the lock signals the loss of this hold.
	Notifies bool `json:"notifies,omitzero"`
	// ContextEnd says of a successful acquire that its caller ended its context at once, and went on relying on the hold.
	ContextEnd ContextEnd `json:"context_end,omitzero"`
	// Contended says of an acquire that ended in an error that it did compete for the lock: the server answered it, or
	// another thread of its process held the lock or waited for it.
	Contended bool `json:"contended,omitzero"`
	// Endless says of an invocation that its call had not returned Checks.OpenFor after the end of the workload,
	// although all requests of its machine had been answered.
	Endless bool `json:"endless,omitzero"`
	// Lingers says of the release of a job that it was open at the end of the workload, and then went on polling for
	// keys that the job had not written, or slept until some call returned.
	Lingers bool `json:"lingers,omitzero"`
	// Read says that an acquire or release is that of a reader of a read-write lock.
	Read bool `json:"read,omitzero"`
	// Keys lists, with spaces between them, the keys of the lock that a call is for. Empty means all of the lock.
	Keys string `json:"keys,omitzero"`
	// Permits is how many permits of a semaphore an acquire asks for; 0 means 1.
	Permits int `json:"own_permits,omitzero"`
	// Hold tells apart the holds that a process has of one lock at once, of other keys or in another mode. They count
	// from 0, and a number is used again after its release.
	Hold int `json:"hold,omitzero"`
	// Answer is the result of a query.
	Answer bool `json:"answer,omitzero"`
	// Inconclusive says that a failed call, which had no effect, also says nothing about the state of the lock or the
	// register. Its connection may have been refused, for example. A successful renewal is inconclusive if it was for
	// several holds, of which this one may have expired before.
	Inconclusive bool `json:"inconclusive,omitzero"`
	// ZeroToken says that a successful acquire got the token 0, which Token cannot tell from none.
	ZeroToken bool `json:"zero_token,omitzero"`
	// Lease is that of a successful acquire, where it is not the lease of the header. An invocation has it if the call
	// asks for a lease of its own.
	Lease time.Duration `json:"own_lease,omitzero"`
	// Server is the server that executed a Request, where several keep the lock.
	Server string `json:"server,omitzero"`
	// Session is the ZooKeeper session of a Request. It is recorded only if Checks.AsDeployed or Unexcused is set.
	Session int64 `json:"session,omitzero"`
	// Aside says that a Request, or the fault of a LeaseClock, changed none of the header's LockKeys. Of the Return of a
	// job that may skip, it says that its machine has neither read nor written one during the call.
	Aside bool `json:"aside,omitzero"`
	// Effect is that of a Request of a user-supplied lock, see Checks.Effects.
	Effect *Effect `json:"effect,omitzero"`
	// Traffic is that of a call that returns with this event, see Checks.Traffic.
	Traffic *Traffic `json:"traffic,omitzero"`
	// Fault is the fault of a FaultApplied, or the cause of a LeaseClock. Older histories have only its text.
	Fault *Fault `json:"fault,omitzero"`
	// Call is of a fact the index of the call whose request caused it; 0 = unknown. Wait is then how long that was on its
	// way. Served facts always name their call.
	Call int64 `json:"call,omitzero"`
	// CallID identifies the call of a job or a loop that the event belongs to, or that sent the request: it is the index
	// of the event that began that call. 0 = none, or unknown.
	CallID int64 `json:"call_id,omitzero"`

	Previous *Record `json:"previous,omitzero"` // RecordSet/RecordGone: what was there before, nil = nothing
	Record   *Record `json:"record,omitzero"`   // RecordSet: what is there now
}

// ContextEnd is how the context of a call has ended.
type ContextEnd string

// The ways in which a context ends.
const (
	ContextCancelled ContextEnd = "cancelled"
	ContextTimedOut  ContextEnd = "timed-out"
)

// Record is what a lock's record on the server said.
type Record struct {
	Owner string `json:"owner,omitzero"`
	Count int64  `json:"count,omitzero"`
	// Expires is the deadline in the record (getset) or of the key's TTL, in Unix milliseconds of the clock that
	// judges it; 0 = never.
	Expires int64 `json:"expires,omitzero"`
	// Now is that clock's reading at this event.
	Now int64 `json:"now,omitzero"`
	// Judge is the client machine that has that clock; empty = it is a server's.
	Judge string `json:"judge,omitzero"`
}

// Lapsed reports whether the record, if there is one, had passed its deadline by the clock that judges it.
func (r *Record) Lapsed() bool { return r != nil && r.Expires != 0 && r.Expires < r.Now }

// Judged reports whether that clock tells if the record, if there is one, has lapsed.
func (r *Record) Judged() bool { return r != nil && r.Expires != 0 && r.Now != 0 }

// Left is how long the record lasts from its event on if that clock goes right. It must have a deadline.
func (r *Record) Left() time.Duration { return time.Duration(r.Expires-r.Now) * time.Millisecond }
