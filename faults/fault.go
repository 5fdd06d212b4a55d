package faults

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults/faultkind"
)

// Fault is one thing that goes wrong once: what happens, to whom, how strongly and when.
//
// Which fields count depends on Kind; the others are zero. Check reports whether a value built by hand obeys that.
// Faults that come from Parse or from a drawn Template always do.
type Fault struct {
	Kind Kind
	Node NodeRef // the machine that is struck; empty for the kinds that strike a Link
	Link Link    // the connection that is struck; zero for the kinds that strike a Node

	Silent  bool // Crash, LoseRequest, LoseReply, Cut: peers are told nothing, and the connection stays half-open
	Empty   bool // Restart: a server comes back without its data
	Anew    bool // Restart: a client comes back as an owner that nobody has met yet
	Timeout bool // CancelCall, CancelCaller: the call is told that it timed out, not that it was cancelled
	List    bool // AddPath: what is added is a list, which is no value that a lock expects
	Kept    bool // FailOver: the new primary has every write

	// By is the added latency of a delay, how far a server is rolled back, how long after an event its repetition leaves,
	// the size of a clock's step, the offset that a clock is set to, the greatest deviation of a single reading of a
	// clock with jitter, or what a clock counts. Of a FailOver that has struck it is for how long the new primary had
	// heard of no writes, which its text does not say.
	By    time.Duration
	Drift int64         // ClockDrift: parts per million that the clock runs too fast; negative is too slow
	For   time.Duration // how long the fault stays, for the kinds that end by themselves
	// Path is what is counted, added or removed on a server: a key or the path of a node. Of a Stall it is the
	// source line; while it is empty, Count says which preemption point is meant.
	Path string
	// Count is the number that a PresetCounter shows, the write at which a FailScript fails, from 1, or the share of a
	// Drop, in billionths of a percent.
	Count int64

	When When
}

// Kind says what happens.
type Kind int

// The kinds of faults. docs/reference/faults.md has the syntax and an example of each, and
// faults/faultkind its row.
const (
	Crash        Kind = iota + 1 // the process dies, its connections with it
	Restart                      // a crashed or running machine comes back
	Pause                        // the machine is paused: nothing reaches it, none of its timers fires
	ClockStep                    // its wall clock jumps
	ClockOffset                  // its wall clock is set to simulated time plus an offset
	ClockDrift                   // both its clocks run at another rate
	ClockJitter                  // each reading of its wall clock is off by a random amount
	LoseRequest                  // the connection is cut before the server executes the request
	LoseReply                    // the server executes the request, then its reply is lost
	DelayRequest                 // one request stays longer in the network
	DelayReply                   // one reply stays longer in the network
	Slow                         // every message of a link takes longer for a while
	Cut                          // a link carries nothing for a while
	Down                         // a machine is away for a while and comes back with its data

	ExpireSession // the server ends a client's session before its time
	PresetCounter // the counter behind the names of sequential nodes shows another number
	AddPath       // a third party adds a key or node on a server
	RemovePath    // a third party removes one
	DelayEvent    // an unasked message, and all that follows it on its connection, stays longer in the network
	LoseEvent     // an unasked message is never sent
	RepeatEvent   // an unasked message is sent once more, later

	StarveTimers  // the timers of a client's lock do not fire for a while
	ReorderTimers // the same, and then the last one fires first
	CancelCall    // the call to the lock that a client is in is cancelled
	FailScript    // a script fails at one of its writes and keeps the earlier ones
	RollBack      // a server restarts as it was before its last writes
	ClockUnit     // its wall clock counts another unit than milliseconds
	FailOver      // a replica takes the place of a server
	Stall         // goroutines of a client are preempted at one source line, each time they reach it

	Evict        // a Redis evicts keys that have a time to live
	Loading      // a Redis answers LOADING for a while
	OutOfMemory  // a Redis answers OOM to writes for a while
	Busy         // a Redis answers BUSY for a while
	DelayExpiry  // a Redis announces expired keys late
	MigrateSlots // a shard of a Redis Cluster hands its used slots to another

	CancelCaller // the code that uses the lock is cancelled, also in its critical section

	// These only order events, see Schedules.
	Gap     // the message of the trigger takes a little longer
	EndWait // a client goes on with its program
	EndWork // the work of a client is done

	NoReplicas  // a Redis answers NOREPLICAS to writes for a while
	Misconf     // a Redis answers MISCONF to writes for a while
	ClusterDown // a node of a Redis Cluster answers CLUSTERDOWN for a while

	Drop // one link or all drop a share of their packets, which TCP resends

	endOfKinds
)

func (k Kind) row() *faultkind.Row { return faultkind.Of(k) }

// Kinds returns all kinds in their order.
func Kinds() []Kind {
	kinds := make([]Kind, 0, endOfKinds)
	for _, form := range forms {
		kinds = append(kinds, form.kind)
	}
	return kinds
}

// String returns the words that begin a fault of this kind, such as "pause" or "clock step".
func (k Kind) String() string {
	return cmp.Or(k.row().Name, fmt.Sprintf("Kind(%d)", int(k)))
}

// Syntax returns how a fault of this kind is written, such as "pause NODE for DURATION WHEN".
func (k Kind) Syntax() string { return k.row().Syntax }

// NodeRef is the name of a machine, or a role that some machine plays when the fault strikes.
//
// The names Holder, Waiter, Next and Leader are reserved for roles. Who plays a role is not known to this package:
// the one who applies the fault asks the run, at the moment of striking.
type NodeRef string

// The roles that a NodeRef can name instead of a machine.
const (
	Holder NodeRef = "holder" // the client that believes it holds the lock
	Waiter NodeRef = "waiter" // a client that waits for the lock
	Next   NodeRef = "next"   // the client that is the next in line
	Leader NodeRef = "leader" // the client whose loop did the duty last; for a lock or a job, the holder
)

// IsRole says whether the reference names a role instead of a machine.
func (n NodeRef) IsRole() bool { return slices.Contains(roles, n) }

// roles lists the reserved names.
var roles = []NodeRef{Holder, Waiter, Next, Leader}

// Link is what lies between two machines.
//
// For the kinds that pick one message, From is the client and To the server, also when the reply is struck. To is empty
// where the message is picked by what it is for and may go to any server. For FailOver, To is the replica that takes
// over, empty for the one that has heard most. For Slow and Cut it is a direction: only what travels From one To the
// other is affected, unless Both. So it is for Drop, where the zero value stands for all links.
type Link struct {
	From, To NodeRef
	Both     bool // Slow, Cut, Drop: the opposite direction too
}

// String renders the link as a>b, or a-b where it means both directions.
func (l Link) String() string {
	if l.Both {
		return string(l.From) + "-" + string(l.To)
	}
	return string(l.From) + ">" + string(l.To)
}

// String writes the fault as one line that Parse reads back to an equal value.
func (f Fault) String() string { return Template{low: f, high: f}.String() }

// Equal says whether two faults are the same.
func (f Fault) Equal(other Fault) bool { return reflect.DeepEqual(f, other) }

// Check reports why a fault built by hand is not one that text can say: a number out of bounds, a field that its kind
// does not use, a name that is none. The rules are those of Parse, since it is Parse that is asked.
func (f Fault) Check() error {
	text := f.String()
	back, err := Parse(text)
	if err != nil {
		return fmt.Errorf("fault %q: %w", text, err)
	}
	if !back.Equal(f) {
		return fmt.Errorf("fault %q: a field is set that %s does not use, or a name or command is not in its "+
			"written form: parse the text instead", text, f.Kind)
	}
	return nil
}

// Mentions returns every machine and role that the fault names, in the order of its text.
func (f Fault) Mentions() []NodeRef {
	var refs []NodeRef
	for _, ref := range []NodeRef{f.Node, f.Link.From, f.Link.To} {
		if ref != "" {
			refs = append(refs, ref)
		}
	}
	for _, trigger := range f.When {
		if trigger.Node != "" {
			refs = append(refs, trigger.Node)
		}
	}
	return refs
}

// struck is the machine that the fault strikes, of a picked message the client. It is empty where that is no client:
// for a whole link and for what only happens to servers.
func (f Fault) struck() NodeRef {
	if f.Kind.row().Has(faultkind.OfLink | faultkind.OfServer) {
		return ""
	}
	return f.Node + f.Link.From // one of them is empty
}
