package runner

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

// begin makes the context of a call to the lock. end is told whether the call has acquired it.
func (c *client) begin(what faults.Call) (ctx context.Context, end func(held bool)) {
	p := &purpose{client: c, call: what, nested: c.depth > 0}
	c.purpose.Store(p)
	c.do(func() { // at once: the first request may be one that cleans up
		if latest := c.run.recorder.calls[c.number]; latest != nil {
			p.index = latest.index
		}
	})
	machine, done := c.process.Context(), c.process.Work(p)
	over := func(bool) {
		p.over.Store(true)
		done()
	}
	outlives := what == faults.Acquire && c.run.policy.contextEnd != onReturn
	if !c.run.cancels && !outlives {
		return machine, over
	}
	ctx, cancel := impl.WithEnd(machine)
	c.under.Store(&cancel)
	return ctx, func(held bool) {
		over(held)
		c.under.Store(nil)
		if held && outlives {
			c.contexts = append(c.contexts, cancel)
		} else if c.run.cancels {
			cancel(false)
		}
	}
}

// endContexts cancels the contexts of a hold's acquires at its outermost release, if the policy says that it is time.
func (c *client) endContexts(now contextEnd) {
	if c.depth == 0 && c.run.policy.contextEnd == now {
		for _, cancel := range c.contexts {
			cancel(false)
		}
		c.contexts = nil
	}
}

// cancelCalls ends the calls to the lock that the threads of a machine are in, and reports whether there was one. They
// end in an event of their own: a request that is about to leave leaves.
func (r *run) cancelCalls(machine string, fault faults.Fault) bool {
	found := false
	for _, c := range r.clients {
		if under := c.under.Load(); under != nil && c.node.Name() == machine && !c.dead {
			found = true
			r.world.At(r.world.Now(), func() { (*under)(fault.Timeout) })
		}
	}
	return found
}

// cancelsCalls reports whether a plan has a fault that ends calls.
func cancelsCalls(plan faults.Plan) bool {
	return slices.ContainsFunc(plan, func(f faults.Fault) bool { return f.Kind == faults.CancelCall })
}

// purpose is what requests are sent for: one call of a client to its lock. Goroutines that the call starts inherit it,
// and what they send once it has returned is a renewal or a clean-up.
type purpose struct {
	client    *client
	call      faults.Call
	nested    bool        // a re-entry or an inner release
	over      atomic.Bool // the call has returned
	index     int64       // of its invocation in the history
	requests  int64       // sent so far, before it returned
	atServer  []int64     // the same by server, by its place among the machines
	late      int         // sent after it returned
	delegated bool        // its requests come from the goroutine of the acquire
	winner    int64       // place of the last request that changed the server's data
	// When the latest request left, and the latest that changed the server's data, on the clock of the machine.
	sent, changed atomic.Pointer[time.Time]
}

// count counts a request to a server and returns how many that are.
func (p *purpose) count(server int) int64 {
	for len(p.atServer) <= server {
		p.atServer = append(p.atServer, 0)
	}
	p.atServer[server]++
	return p.atServer[server]
}

// sentRequest is a request on its way, or the latest that a connection has brought.
type sentRequest struct {
	purpose         *purpose // nil = nobody knows
	call            faults.Call
	place, atServer int64 // among the requests of its call, from 1; 0 = it was sent later
	sent            time.Time
	left            time.Duration // the same in simulated time
}

// requests are those of one connection.
type requests struct {
	left    []sentRequest // on their way
	arrived sentRequest   // the latest that the connection has brought
}

// on finds or adds what is known of the requests of a connection.
func (r *recorder) on(conn uint64) *requests {
	known := r.conns[conn]
	if known == nil {
		known = &requests{}
		r.conns[conn] = known
	}
	return known
}

// mostLate is how many requests a call can leave to goroutines that outlive it. A goroutine that sends more is one of
// the client library, which sends for everybody and happened to be started by that call.
const mostLate = 8

// purposeOf is what a request is sent for; nil when nobody knows. Where it comes from a goroutine of the client
// library, as with ZooKeeper, it is the call that its machine is in.
func (r *run) purposeOf(m *sim.Message) *purpose {
	p, ok := m.Purpose.(*purpose)
	if ok && p.client.won.Load() == p {
		// A callback-style lock releases on the goroutine that acquired, while its Unlock only waits.
		latest := p.client.purpose.Load()
		if latest.call == faults.Release && !latest.over.Load() && (latest.requests == 0 || latest.delegated) {
			latest.delegated = true
			return latest
		}
	}
	if ok && p.late <= mostLate {
		return p
	}
	for _, c := range r.clients {
		if latest := c.purpose.Load(); c.node == m.Client() && latest != nil && !latest.over.Load() {
			return latest
		}
	}
	return p
}

// send takes note of a request that leaves its machine.
func (r *run) send(m *sim.Message) {
	if isHousekeeping(m) {
		return
	}
	var request sentRequest
	if m.Server().Name() == scenarios.StoreMachine || m.Purpose == (inSection{}) {
		request.call = faults.Write
	} else if p := r.purposeOf(m); p != nil && !p.client.dead {
		request.purpose, request.sent, request.left = p, p.client.process.Clock().Now(), r.world.Now()
		if p.over.Load() {
			p.late++
			r.sentOnBehalf(p.client, request.sent)
		} else {
			p.requests++
			request.call, request.place = p.call, p.requests
			request.atServer = p.count(slices.Index(r.world.Nodes(), m.Server()))
			if r.policy.ownClient && m.Command() != "WAIT" { // that takes no lock, it only asks who has heard
				sent := request.sent
				p.sent.Store(&sent)
			}
		}
		r.foresight.sends(m.Client().Name(), request)
	}
	if request.call == 0 {
		request.call = r.unasked(m.Client())
	}
	on := r.recorder.on(m.Conn())
	on.left = append(on.left, request)
}

// sentOnBehalf dates the lease of an acquire that sends nothing itself. A client library such as rueidis may start its
// writer goroutine during one call, whose purpose the next requests then carry.
func (r *run) sentOnBehalf(origin *client, sent time.Time) {
	if !r.policy.ownClient || r.scenario.Server != scenarios.RedisMachine || r.unasked(origin.node) == faults.Renewal {
		return
	}
	for _, c := range r.clients {
		if p := c.purpose.Load(); c.node == origin.node && p != nil && !p.over.Load() && p.requests == 0 {
			p.sent.Store(&sent)
		}
	}
}

// unasked is what a machine sends a request for while it is in no call.
func (r *run) unasked(machine *sim.Node) faults.Call {
	for _, c := range r.clients {
		if _, holds := r.recorder.holds[c]; holds && c.node == machine {
			return faults.Renewal
		}
	}
	return faults.CleanUp
}

// isHousekeeping reports whether a request is one that client libraries, or replicas, send by themselves. A message
// without a name may have several requests.
func isHousekeeping(m *sim.Message) bool {
	switch m.Command() {
	case "":
		return m.What() != "data"
	case "PING", "HELLO", "CLIENT", "AUTH", "SELECT", "CONNECT", "CLOSE", "PSYNC", "REPLCONF", "SENTINEL", "QUORUM",
		"FORWARD", "CLUSTER", "COMMAND", "ASKING", "READONLY":
		return true
	}
	return false
}

// arrive takes note of a request that reaches its server.
func (r *run) arrive(m *sim.Message) {
	if on := r.recorder.on(m.Conn()); len(on.left) > 0 && !isHousekeeping(m) {
		on.arrived = on.left[0]
		on.left = slices.Delete(on.left, 0, 1)
	}
}

// callOf says for the injector what a request is for that leaves now, or whose reply does.
func (r *run) callOf(m *sim.Message) (call faults.Call, place, atServer int64) {
	if isHousekeeping(m) {
		return 0, 0, 0
	}
	on := r.recorder.on(m.Conn())
	request := on.arrived
	if !m.Reply {
		request = on.left[len(on.left)-1]
	}
	return request.role(), max(request.place, 1), max(request.atServer, 1)
}

// changedData takes note that the request which a connection brought last has changed the server's data.
func (r *recorder) changedData(e redis.Executed, server string) {
	request := r.on(e.Conn).arrived
	p := request.purpose
	if p == nil || !e.Changed() {
		return
	}
	if request.place > 0 {
		p.winner = request.place
		p.changed.Store(&request.sent)
	}
	r.add(history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: r.lock, Node: p.client.node.Name(),
		Owner: p.client.identity, Command: strings.ToUpper(e.Args[0]), Value: strings.Join(e.Args[1:], " "),
		Server: server, Call: p.index, Wait: r.world.Now() - request.left,
	})
}

// leaseKept is for how long after its request a hold can be relied on: the lease, less what clocks may run apart and
// the unit in which servers count.
func leaseKept(lease time.Duration) time.Duration { return lease - lease/100 - 2*time.Millisecond }

// deadline is until when a hold can be relied on that a call has won, on the clock of its machine, if the lock does not
// say: no lease began before the request that won it. That is the last one that changed the server's data, or the last
// one of all where the lock took its place in a queue long ago. Zero means that the call sent nothing.
func (p *purpose) deadline(lease time.Duration, now time.Time) time.Time {
	var until time.Time
	for _, left := range []*time.Time{p.sent.Load(), p.changed.Load()} {
		if left != nil && (until.IsZero() || left.Add(leaseKept(lease)).After(now)) {
			until = left.Add(leaseKept(lease))
		}
	}
	return until
}

// sender is the client whose request a connection to Redis brought last. Where nobody knows for which call that was, it
// is the first thread of the machine.
func (r *recorder) sender(conn uint64) *client {
	if p := r.on(conn).arrived.purpose; p != nil {
		return p.client
	}
	return r.clients[conn]
}

// sentFor names in a fact the call whose request caused it, and how long that was on its way.
func (r *recorder) sentFor(e *history.Event, by *client) {
	if p := r.executing.purpose; p != nil && p.client == by {
		e.Call, e.Wait = p.index, r.world.Now()-r.executing.left
	}
}

// Which request of an acquire wins the lock shows only when it has: a lock that polls sends many. So a plan with a
// fault that waits for a winning request is run up to the first of them without that fault. The same run again, now
// with the number of the request, comes to the same point and has the fault there.

// foresight finds the first winning request that a plan waits for.
type foresight struct {
	plan  faults.Plan
	sent  map[string][]sentRequest // requests to acquire, by machine
	won   map[string]int64         // successful acquires, by machine
	found bool
}

// foresee replaces the winning requests of a plan by their numbers, as far as the run comes to them.
func foresee(t *testing.T, setup Setup, lockSlot int) (faults.Plan, error) {
	plan := slices.Clone(setup.Plan)
	for plan.Winning() {
		f := &foresight{plan: plan, sent: map[string][]sentRequest{}, won: map[string]int64{}}
		ahead := setup
		ahead.Plan, ahead.FixedPlan, ahead.Trace = plan, true, 0
		r, err := newRun(ahead)
		if err != nil {
			return nil, err
		}
		r.foresight, r.lockSlot = f, lockSlot
		if outcome := r.run(t); outcome.Err != nil {
			return nil, outcome.Err
		}
		if !f.found {
			break
		}
	}
	return plan, nil
}

// sends takes note of a request.
func (f *foresight) sends(machine string, request sentRequest) {
	if f != nil && request.place > 0 && request.purpose.call == faults.Acquire {
		f.sent[machine] = append(f.sent[machine], request)
	}
}

// wins takes note of an acquire that succeeded, and gives the faults that wait for it the number of its winning
// request.
func (f *foresight) wins(p *purpose) {
	if f == nil || f.found {
		return
	}
	machine := p.client.node.Name()
	f.won[machine]++
	if p.requests == 0 {
		return // a lock may let its holder in again, say, without asking the server
	}
	place := max(p.winner, 1)
	call := int64(0) // the place of this acquire among those of the machine that have such a request
	for _, request := range f.sent[machine] {
		if request.place == place {
			call++
		}
		if request.purpose == p && request.place == place {
			break
		}
	}
	for i := range f.plan {
		f.plan[i].When = slices.Clone(f.plan[i].When)
		for k := range f.plan[i].When {
			t := &f.plan[i].When[k]
			if t.Request == faults.Winning && string(t.Node) == machine && t.Nth == f.won[machine] {
				t.Request, t.Nth, f.found = place, call, true
			}
		}
	}
}
