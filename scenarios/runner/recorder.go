package runner

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

// recorder writes the history of one run. Everything reaches it on the engine's goroutine, in the order of events.
type recorder struct {
	ownKeys bool // see policy

	world   *sim.World
	marks   *strategy.Marks
	history history.History
	closed  bool
	memory  stateKeeper // nil outside an exhaustive search

	lock        string
	timeServer  *sim.Node                 // judges the deadlines of JSON records; nil = redis does
	localClocks bool                      // each client judges them by its own clock instead
	clients     map[uint64]*client        // who opened a connection to a Redis machine
	tokens      map[string]*client        // who put a plain token into the lock's key
	queued      map[string]*queuedAcquire // by the ID in the queue of a fair lock
	stored      []*storedRecord           // what the Redis machines have of the lock, in their order
	majority    *majority                 // what they agree on; nil where there is one
	// holds has who believes it holds, until its last unlock has returned.
	holds    map[*client][]belief
	signals  []signal // of those holds, while they are open
	released []releasedSignal
	waiting  []*client // who is in a call to acquire, in order of calls
	// calls is the latest call on the lock of each process, see served.
	calls   map[int]*lockCall
	log     requests.Log
	traffic *trafficRecorder // nil = it is not followed
	skips   *skipRecorder    // nil unless Setup.ListsSkipped is set for a job
	threads []*client        // all that ever ran, by process
	// executing is the request that Redis executes right now.
	executing requests.Request
	// caused is the latest fact about the lock that the request under way has caused; nil = none yet.
	caused *history.Event

	// removedAt is when a third party last changed keys, and removedAside says that none of them was a lock key.
	removedAt    time.Duration
	removedAside bool
	allowances   []history.Event // added to the history when the workload ends

	injector *faults.Injector // where a fault waits for the end of a lease
	// requests is when a Redis machine executed a command of a client, from simulated time 0 on.
	requests []time.Duration
	// inHandshake says that the request which has arrived last is free, and so is not among them.
	inHandshake bool
	// wakeUps is when one has woken a client, as often as it has.
	wakeUps []time.Duration
	// nodeRequests is when ZooKeeper executed a request of a job or a loop.
	nodeRequests []time.Duration

	abandoned map[*sim.Node]*abandonedAcquires
}

func (r *recorder) add(e history.Event) {
	if r.closed || r.world.Now() < 0 { // a lock may send something while it is made
		return
	}
	e.Index = int64(len(r.history.Events)) + 1
	e.Time = r.world.Now()
	r.called(&e)
	r.traffic.event(&e)
	r.skips.event(&e)
	r.history.Events = append(r.history.Events, e)
	if r.memory != nil {
		r.memory.event(&r.history.Events[e.Index-1])
	}
}

// room is for how many events a history has room at once: for somewhat more than the latest run had.
var room atomic.Int64

// fault records that a fault of the plan struck.
func (r *recorder) fault(index int, fault faults.Fault, machine string) {
	e := history.Event{
		Process: history.ProcessFault, Type: history.Info, F: history.FaultApplied, Node: machine,
		Command: r.history.Header.Plan[index],
		Fault: &history.Fault{
			Kind: history.FaultKind(fault.Kind.String()), For: fault.For, By: fault.By, Silent: fault.Silent,
			From: string(fault.Link.From), To: string(fault.Link.To),
		},
	}
	if fault.Kind == faults.FailOver { // it says by now which replica takes over
		e.Command, e.Wait, e.Fault.Kept = fault.String(), fault.By, &fault.Kept
	}
	if node := r.world.Node(machine); node != nil {
		e.Clock = node.Wall().Round(0)
	}
	r.add(e)
}

// leasesEnd records that a server ends leases by so much before the time that it guaranteed. Command is
// CommandRestart if it does so because another machine took its place, else "".
func (r *recorder) leasesEnd(machine string, by time.Duration, cause history.FaultKind, command string) {
	r.add(history.Event{
		Process: history.ProcessFault, Type: history.Info, F: history.LeaseClock, Node: machine, Wait: by, Command: command,
		Fault: &history.Fault{Kind: cause},
		Aside: (cause == history.FaultRemove || cause == history.FaultEvict) && r.removedAside &&
			r.removedAt == r.world.Now(),
	})
}

// allow records an allowance to the liveness bound, see checker.BoundsOf.
func (r *recorder) allow(cause string, length time.Duration) {
	if length > 0 {
		r.allowances = append(r.allowances, history.Event{
			Process: history.ProcessFault, Type: history.Info, F: history.Allowance, Command: cause, Wait: length,
		})
	}
}

// phase records an event of the harness itself.
func (r *recorder) phase(f string) {
	r.add(history.Event{Process: history.ProcessFault, Type: history.Info, F: f})
}

// counting counts a command that a Redis machine executed for a client, and whom it has woken, before it is recorded.
func (r *recorder) counting(record func(redis.Executed)) func(redis.Executed) {
	return func(e redis.Executed) {
		if now := r.world.Now(); now >= 0 && !r.closed && r.clients[e.Conn] != nil {
			if !e.Nested && !r.inHandshake {
				r.requests = append(r.requests, now)
			}
			for range e.Woken {
				r.wakeUps = append(r.wakeUps, now)
			}
		}
		record(e)
	}
}

// applied records a write that the resource executed.
func (r *recorder) applied(machine string, process int, token int64, accepted bool) {
	r.add(history.Event{
		Process: process, Node: machine, Type: history.Info, F: history.Applied, Key: scenarios.StoreMachine, Token: token,
		Accepted: accepted,
	})
}

// hold takes note that a client believes it holds.
func (r *recorder) hold(c *client, b belief) {
	r.letGo(c, b.slot)
	r.holds[c], c.calls.Holds = append(r.holds[c], b), true
	r.watchSignal(c, b)
	if until := b.deadline; !until.IsZero() {
		r.marks.Deadline(c.node.TrueTime(c.process.Clock().Until(until)))
	}
}

// letGo takes note that a client does not rely on a hold any more.
func (r *recorder) letGo(c *client, slot int) {
	r.holds[c] = slices.DeleteFunc(r.holds[c], func(b belief) bool { return b.slot == slot })
	c.calls.Holds = len(r.holds[c]) > 0
	r.ignoreSignal(c, slot)
}

// lose records the end of a hold that its client has yet to notice.
func (r *recorder) lose(c *client, slot int, why history.FaultKind) {
	r.add(history.Event{
		Process: c.number, Node: c.node.Name(), Type: history.Info, F: history.Lost, Key: r.lock, Owner: c.identity,
		Hold: slot, Command: string(why), Clock: c.process.Clock().Now().Round(0),
	})
}

// restate records anew until when a client relies on its holds, after the rate of its clock has changed: events tell
// deadlines in simulated time, and that follows from the rate.
func (r *recorder) restate(c *client, why string) {
	for _, held := range r.holds[c] {
		if held.deadline.IsZero() || c.calls.Dead {
			continue
		}
		if rest := c.process.Clock().Until(held.deadline); rest > 0 {
			r.add(history.Event{
				Process: c.number, Node: c.node.Name(), Type: history.Info, F: history.Renew, Key: r.lock, Owner: c.identity,
				Clock: c.process.Clock().Now().Round(0), Deadline: c.node.TrueTime(rest), Value: why,
				Assumed: held.assumed, Hold: held.slot,
			})
		}
	}
}

// waits keeps track of who is in a call to acquire.
func (r *recorder) waits(c *client, waits bool) {
	r.waiting = slices.DeleteFunc(r.waiting, func(other *client) bool { return other == c })
	if waits {
		r.waiting = append(r.waiting, c)
	}
	r.tellWaiting(c.node)
}

// lockCall is a call of a client on the lock, as far as it matters for what the server decides about it.
type lockCall struct {
	index    int64 // of its invocation
	slot     int   // of its hold
	release  bool
	oneTry   bool // it takes the first refusal for an answer
	returned bool
	// unknown says that it returned, and that nobody knows whether it took effect, or that it did although it was
	// refused: a request that undoes it may come.
	unknown bool
	took    bool // the server let it take effect
	// earlier is the latest call before of which nobody knows whether it took effect: a request of it may still be under
	// way, and so may one that undoes it.
	earlier *lockCall
}

// open reports whether a request for the call may still be executed.
func (c *lockCall) open() bool { return c != nil && (!c.returned || c.unknown) }

// called follows the calls of clients on the lock.
func (r *recorder) called(e *history.Event) {
	if e.Process < 0 || e.Key != r.lock {
		return
	}
	switch e.F {
	case history.Acquire, history.TryAcquire, history.Release:
	default:
		return
	}
	latest := r.calls[e.Process]
	if e.Type != history.Invoke {
		latest.returned = true
		latest.unknown = e.Type == history.Info || e.Type == history.Fail && latest.took && !latest.release
		return
	}
	call := &lockCall{
		index: e.Index, slot: e.Hold, release: e.F == history.Release, oneTry: e.F == history.TryAcquire && e.Wait == 0,
	}
	switch {
	case latest.open():
		call.earlier = latest
	case latest != nil:
		call.earlier = latest.earlier
	}
	r.calls[e.Process] = call
}

// callOf is the latest call of a client on the lock; nil when it has not called yet. What the server decided about
// the calls of threads is not told: they have none.
func (r *recorder) callOf(c *client) *lockCall {
	if c == nil || c.threaded {
		return nil
	}
	return r.calls[c.number]
}

// change is what a request of a client did to the record of the lock.
type change int

const (
	unchanged change = iota
	gained           // the record names the client, or counts a level more of it
	lowered          // it counts a level less of the client
	lost             // it does not name the client any more
	removed          // the record of somebody else is gone
)

// changeOf says what a fact about the lock that a client caused means for that client.
func changeOf(e *history.Event, owner string) change {
	own := func(r *history.Record) bool { return r != nil && r.Owner == owner }
	switch {
	case e.F == history.RecordSet && own(e.Record) && !own(e.Previous):
		return gained
	case e.F == history.RecordSet && own(e.Record) && e.Record.Count > e.Previous.Count:
		return gained
	case e.F == history.RecordSet && own(e.Record) && e.Record.Count == 1 && e.Previous.Expires < e.Previous.Now:
		return gained // a new hold in the place of one that was over
	case e.F == history.RecordSet && own(e.Record) && e.Record.Count < e.Previous.Count:
		return lowered
	case e.F == history.RecordGone && own(e.Previous):
		return lost
	case e.F == history.RecordGone:
		return removed
	}
	return unchanged
}

// served records what the server decided by a request of a client, or by the end of a hold that it waited for. Held is
// the owner whom the record names now, "" when there is no record.
func (r *recorder) served(c *client, what change, held string) {
	call := r.callOf(c)
	if call == nil {
		return
	}
	switch what {
	case gained:
		for call != nil && (!call.open() || call.release) {
			call = call.earlier
		}
		if call != nil {
			call.took = true
			r.decided(call, history.OK)
		}
	case lowered, lost, removed:
		r.gaveUp(call, what)
	default:
		refused := call.release || call.oneTry && held != ""
		if refused && !call.returned && !call.took && held != c.identity {
			r.decided(call, history.Fail)
		}
	}
}

// gaveUp records for which call a request took a record away: the latest release that it can have been for, unless an
// acquire of unknown outcome that had brought the record is later still, and was undone. With a record that is lost all
// is gone that such acquires had brought.
func (r *recorder) gaveUp(call *lockCall, what change) {
	released := false
	for ; call != nil; call = call.earlier {
		switch {
		case !call.open():
		case call.release && !call.took && !released:
			released, call.took = true, true
			r.decided(call, history.OK)
		case !call.release && call.took && what == lost:
			released, call.took = true, false
			r.decided(call, history.Fail)
		}
	}
}

// undone takes note that nothing is left of what calls of a client have brought: the server has ended its session. What
// they are told now is right, and what comes later is not of them.
func (r *recorder) undone(c *client) {
	for call := r.callOf(c); call != nil; call = call.earlier {
		if !call.release {
			call.took = false
		}
	}
}

func (r *recorder) decided(call *lockCall, how history.Type) {
	r.add(history.Event{
		Process: history.ProcessServer, Type: how, F: history.Served, Key: r.lock, Call: call.index,
		CallID: r.history.Events[call.index-1].CallID,
	})
}

// holder is whom the record of the lock names; "" when there is none.
func (r *recorder) holder() string {
	record := r.stored[0].record
	if r.majority != nil {
		record = r.majority.record
	}
	if record == nil {
		return ""
	}
	return record.Owner
}

// sender is the client whose request a connection to Redis brought last. Where nobody knows for which call that was, it
// is the first thread of the machine.
func (r *recorder) sender(conn uint64) *client {
	if call := r.log.Arrived(conn).Call; call != nil {
		return r.threads[call.Thread.Process]
	}
	return r.clients[conn]
}

// sentFor names in a fact the call whose request caused it, and how long that was on its way.
func (r *recorder) sentFor(e *history.Event, by *client) {
	if call := r.executing.Call; call != nil && call.Thread == &by.calls {
		e.Call, e.CallID, e.Wait = call.Index, call.ID, r.world.Now()-r.executing.Left
	}
}
