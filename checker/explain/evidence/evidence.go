// Package evidence holds what the servers of a run were asked, what they replied and how their data changed.
// Counterexamples are made of it. Only a fully traced run collects it, and no verdict depends on it.
package evidence

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Log is the evidence of one run.
type Log struct {
	// Entries are in the order of their Time.
	Entries []Entry
	// Servers is the number of independent servers that keep the lock, without replicas.
	Servers int
	// ZooKeeper says that they are not Redis.
	ZooKeeper bool `json:",omitempty"`
	// GrantedTimeout is the session timeout that ZooKeeper granted, if that is less than the lease.
	GrantedTimeout time.Duration `json:",omitempty"`
	// Handshakes are the requests that set up a connection and got no reply. Those that did are not recorded. A
	// connection that was never granted has one with the command Dial.
	Handshakes []Entry `json:",omitempty"`
	// Disconnects has, for each machine, when it closed a connection to a server or learned that one was broken.
	Disconnects map[string][]time.Duration `json:",omitempty"`
	// Failovers are the promotions of Redis replicas, in order.
	Failovers []Failover `json:",omitempty"`
	// DataLosses are the times at which a server restarted empty, was rolled back, or gave way to a Redis replica.
	DataLosses []time.Duration `json:",omitempty"`
	// LockKeys are those of the history as the entries name them, if that differs, as for a binary key.
	LockKeys []string `json:",omitempty"`
	// Qualified has the name with its database, such as "db1:job", of each key that the entries name otherwise.
	Qualified map[string]string `json:",omitempty"`
	// Records decodes those values that are records of a built-in lock.
	Records map[string]history.Record `json:",omitempty"`
	// Blocked has the stacks of the calls that had not returned at the end, by the index of their invocation.
	Blocked map[int64][]Frame `json:",omitempty"`
	// Background has the goroutines of a holder's lock at each time that another client acquired.
	Background []Goroutine `json:",omitempty"`
	// Spawned says that an acquire of a renewing lock left a goroutine running.
	Spawned bool `json:",omitempty"`
	// WithoutClockFaults is nil unless a cause suspects a clock, and the case was repeated without its clock faults.
	WithoutClockFaults *Rerun `json:",omitempty"`
	// Stalls are the preemptions, in order. PassesWithoutStalls says that the case was repeated without them, and passed.
	Stalls              []Stall `json:",omitempty"`
	PassesWithoutStalls bool    `json:",omitempty"`
	// PassesWithLiveContexts says that the case passed when it was repeated without ending the context of any acquire.
	PassesWithLiveContexts bool `json:",omitempty"`
	// Function is "job" or "loop" if the subject is no lock.
	Function string `json:",omitempty"`
	// Entered has the stacks from which a job began its work or a loop did its duty, by the index of that event.
	Entered map[int64][]Frame `json:",omitempty"`
	// WentOn has the calls of a job that were open at the end of the workload, and then began to work. It says
	// by when, for the index of each call's first event.
	WentOn map[int64]time.Duration `json:",omitempty"`
	// Origins has, for work in the background, the call that did none itself and left it behind, or 0 if no call
	// has started that work. Both are given by the index of their first event.
	Origins map[int64]int64 `json:",omitempty"`
	// DeadWrites has, for each machine, when it last wrote to a broken connection on which a write had failed before.
	DeadWrites map[string]time.Duration `json:",omitempty"`
	// Outages last from the failure of a machine's connection until a server's next message reaches the machine.
	Outages Periods `json:",omitempty"`
	// Sessionless last from the expiry of a machine's ZooKeeper session until the machine uses another one.
	Sessionless Periods `json:",omitempty"`
	// BlockedLoops are the times in which code blocked an event loop that had other tasks or timers.
	BlockedLoops Periods `json:",omitempty"`
	// Methods says where the lock's Lock, Unlock and so on are defined.
	Methods map[string]Frame `json:",omitempty"`
	// Absent names the optional methods that the lock does not have.
	Absent map[string]bool `json:",omitempty"`
}

// Write stands in Handshakes for a write to a connection that was broken already.
const Write = "write"

// Dial stands in Handshakes for the attempt to connect.
const Dial = "dial"

// Rerun is what a variation of the case showed.
type Rerun struct {
	// Shapes says for each of its violations what happened to the data, see package cause.
	Shapes []string
}

// Stall is one preemption of a thread before a line, such as "lock.go:45".
type Stall struct {
	Machine, Line string
	From, To      time.Duration
	// Meanwhile has the preemption points that other threads of the machine passed, each once.
	Meanwhile []string `json:",omitempty"`
}

// Aligned returns a history whose header names the lock keys as the entries do.
func (l *Log) Aligned(h *history.History) *history.History {
	if l == nil || l.LockKeys == nil {
		return h
	}
	aligned := *h
	aligned.Header.LockKeys = l.LockKeys
	return &aligned
}

// Failover is the promotion of the server To in place of From. Fault is its index in the history.
type Failover struct {
	Time     time.Duration
	From, To string
	Fault    int64
}

// Goroutine is where a goroutine that a lock had started was waiting. Without a Stack it says that there was none.
type Goroutine struct {
	Time    time.Duration
	Machine string
	Stack   []Frame
	Call    int64 `json:",omitempty"` // that started it, as in Entry
}

// Kind says what an Entry is.
type Kind int

// The kinds of entries.
const (
	Executed   Kind = iota // a client's request was executed
	Unanswered             // a client's request was lost, or still blocked at the end; Time is Sent, or Blocked
	Expired                // keys or fields reached their TTL, or the session of Client expired
	Restored               // a restart or replication changed the server's data
	External               // a third party or the server itself changed data
	Pushed                 // the server sent Client a watch event or a message, which is in Reply
)

// Entry is a request or another event at a server.
type Entry struct {
	Command

	Kind   Kind
	Server string
	Client string `json:",omitempty"` // machine
	// Session is the ZooKeeper session of an executed request, or the one that expired. Orphaned says of an expired one
	// that the process which had opened it was dead.
	Session  int64 `json:",omitempty"`
	Orphaned bool  `json:",omitempty"`
	// Call is the index in the history of the call that sent the request or started the goroutine that did; 0 = unknown.
	Call       int64 `json:",omitempty"`
	Direct     bool  `json:",omitempty"` // the goroutine of the call itself sent it
	Sent, Time time.Duration
	// Ambiguous says that Call is unknown because several open calls can have sent the request.
	Ambiguous bool `json:",omitempty"`
	// Blocked is when the server found nothing to serve the request with, and made it wait; 0 = never.
	Blocked time.Duration `json:",omitempty"`
	// Arrived is when the reply, or what was pushed, reached the client's connection; 0 = never.
	Arrived time.Duration `json:",omitempty"`
	// Reset is when the client's connection reported an error in place of the reply; 0 = never.
	Reset time.Duration `json:",omitempty"`
	// Closed is when the client closed the connection without the reply, as many do at a timeout; 0 = never.
	Closed time.Duration `json:",omitempty"`
	// Conn is the same for the requests of one connection; 0 = unknown.
	Conn uint64 `json:",omitempty"`
	// Faults are the indices in the history of the faults that lost, delayed or refused the request or its reply.
	// What a fault does to the messages between servers is not traced to requests.
	Faults []int64 `json:",omitempty"`
	// Topics are the nodes, channels or keys on which a request set a watch, subscribed or blocked. For a push it is the
	// node, keys or channel that the push is about, and then the pattern that the channel has matched.
	Topics []string `json:",omitempty"`
	// SentAfter and After are the lengths of the history at Sent and just before Time. The entry itself added the events
	// after After, up to and including Through.
	SentAfter, After, Through int64
	Nested                    []Command `json:",omitempty"` // what its script or transaction executed
	Stack                     []Frame   `json:",omitempty"` // the lock's own frames, innermost first
	// Caller is where the call was waiting, if a goroutine that it had started sent the request.
	Caller  []Frame  `json:",omitempty"`
	Changes []Change `json:",omitempty"`
}

// Command is a request and its reply.
type Command struct {
	Args []string `json:",omitempty"`
	// Reply is for display. Rules read Error and Items.
	Reply string `json:",omitempty"`
	// Error is the code of an error reply, such as NOSCRIPT or NoNode.
	Error string `json:",omitempty"`
	// Items are the strings and numbers in any other reply, with arrays flattened. A nil reply has none, and a long one
	// its first 1,024.
	Items []string `json:",omitempty"`
	// Writes says that it is a command for changing data, whether or not it did.
	Writes bool `json:",omitempty"`
}

// Frame is a position in the source of a lock.
type Frame struct {
	File     string
	Line     int
	Function string
}

// Change is what an entry did to one key or node. A nil value does not exist.
type Change struct {
	// Store is the Redis server, or "" for ZooKeeper, whose servers all apply the same changes.
	Store, Key    string
	Before, After *Value `json:",omitempty"`
}

// Value is the content of a key or node.
type Value struct {
	// Data is a string's or node's content. For a collection it is display text, and rules read Members.
	Data string
	// Deadline is the expiry in Unix milliseconds of the server's clock, 0 = none. TTL is how far off it was when the
	// value was written.
	Deadline  int64         `json:",omitempty"`
	TTL       time.Duration `json:",omitempty"`
	Ephemeral bool          `json:",omitempty"`
	// Written is the server's clock at the write, if a field has a Deadline.
	Written int64 `json:",omitempty"`
	// Collection says that the key is a hash, set, sorted set, list or stream.
	Collection bool     `json:",omitempty"`
	Members    []Member `json:",omitempty"`
}

// Member is an element of a collection. Value is that of a hash's field, or the score in a sorted set.
type Member struct {
	Name  string
	Value string `json:",omitempty"`
	// Deadline is that of a field with a TTL of its own, as in Value.
	Deadline int64 `json:",omitempty"`
}

// Field is a field of a hash as if it were a key; nil if the hash, which may be nil, does not have it.
func (v *Value) Field(name string) *Value {
	if v == nil {
		return nil
	}
	for _, m := range v.Members {
		switch {
		case m.Name != name:
		case m.Deadline == 0 || v.Deadline != 0 && v.Deadline < m.Deadline:
			return &Value{Data: m.Value, Deadline: v.Deadline, TTL: v.TTL}
		default:
			return &Value{Data: m.Value, Deadline: m.Deadline, TTL: time.Duration(m.Deadline-v.Written) * time.Millisecond}
		}
	}
	return nil
}
