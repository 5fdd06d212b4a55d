package faults

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Injector strikes the faults of one plan in one world. It belongs to the engine's goroutine.
//
// A fault strikes at most once, and only what is there to be struck: a role that nobody plays, or a machine that is
// down already, lets the moment pass, and the fault waits for the next occasion that its triggers name. Faults that
// overlap on one machine or link add up: it is free again when the last of them has ended.
type Injector struct {
	world   *sim.World
	options InjectorOptions
	armed   []*armedFault
	waiting int                        // faults that have not struck
	last    map[pair]command           // what a client sent last to a server
	cuts    map[*sim.Link]map[bool]int // how many faults cut a link right now, by Silent
	holds   map[hold]int               // how many faults keep a machine as it is
	conns   map[uint64]*conn
	leases  map[leaseKey]*leaseEnd
	stalls  map[*sim.Node]*stalls
	purpose purpose // of the message that Tap looks at
	healed  bool

	dropStops []func() // end the packet loss that has a duration
}

// hold is what a fault does to a machine for a while: Pause, Down or StarveTimers. What happens to a later incarnation
// is not its business.
type hold struct {
	process *sim.Process
	kind    Kind
}

// purpose is what a request is for: which of the requests of its call it is, among all and among those to its server.
type purpose struct {
	call            Call
	place, atServer int64
}

// conn is a connection on which requests were seen. All that can break it is a fault, so the injector knows of it.
type conn struct {
	client, server string
	broken         bool // no reply to what was sent last comes over it any more
}

// InjectorOptions are what an Injector has to ask of the run.
type InjectorOptions struct {
	// Role tells which machine plays a role now; "" when none does, and then the fault waits for its next occasion.
	Role func(role NodeRef) string
	// Call says what a request is for that leaves now, or that a reply answers, and its place among the requests of that
	// call, from 1: among all, and among those to its server. 0 = nobody knows.
	Call func(m *sim.Message) (call Call, place, atServer int64)
	// BeforeRestart is told of a restart before the machine comes back, so that a client can be given its identity.
	BeforeRestart func(machine string, fault Fault)
	// Act carries out a fault that only the program of a machine can (see Kind.StrikesProgram), and reports whether there
	// was something to strike. machine is the fault's Node: for ExpireSession and CancelCall the client. Of a RollBack it
	// is the part that is about data; the restart follows. For a FailOver it tells the fault which replica takes over.
	Act func(machine string, fault *Fault) bool
	// FailScript has the first script that gets so far on a connection of a server fail at its n-th write. The server
	// asks strike when that comes about, and goes on as if nothing had been when the answer is false.
	FailScript func(server string, conn uint64, n int64, strike func() bool)
	// Struck is told of every strike, before its effect: the fault's place in the plan, and the machine that is struck
	// ("" for a link).
	Struck func(index int, fault Fault, machine string)
	// Hit is told after Struck which message a fault has lost or delayed.
	Hit func(index int, m *sim.Message)
}

// armedFault is a fault that has not struck, or that waits for its message.
type armedFault struct {
	Fault
	index   int
	counts  []int64 // requests that fitted so far, for each trigger
	counted bool    // a trigger counts requests
	pending bool    // the moment has come; the next request of the link is the one
	replyTo request // the moment has come; the reply to this request is the one
	// process is the incarnation that was struck. A role may be another's when the fault ends.
	process *sim.Process
	strikes int
	done    bool
}

// request names a request on its way; conn is 0 for none.
type request struct {
	conn, number uint64
	executed     bool
}

type pair struct{ client, server string }

// NewInjector arms a plan. Faults for an instant are queued at once; the others wait for what Tap sees.
func NewInjector(world *sim.World, plan Plan, options InjectorOptions) *Injector {
	i := &Injector{
		world: world, options: options, last: map[pair]command{}, cuts: map[*sim.Link]map[bool]int{}, holds: map[hold]int{},
		conns: map[uint64]*conn{}, leases: map[leaseKey]*leaseEnd{}, stalls: map[*sim.Node]*stalls{},
	}
	if !plan.any(func(t Trigger) bool { return t.Call != 0 }) {
		i.options.Call = nil // nobody wants to know
	}
	i.Add(plan)
	return i
}

// Add arms further faults. They count only the requests that they see.
func (i *Injector) Add(plan Plan) {
	if i.waiting == 0 {
		clear(i.last) // nobody has looked for a while
	}
	i.waiting += len(plan)
	for _, fault := range plan {
		a := &armedFault{Fault: fault, index: len(i.armed), counts: make([]int64, len(fault.When))}
		i.armed = append(i.armed, a)
		for _, trigger := range fault.When {
			switch trigger.Moment {
			case AtTime:
				i.world.At(trigger.At, func() { i.moment(a, nil) })
			case BeforeRequest, AfterExecution, BetweenRequests:
				a.counted = true
			}
		}
	}
}

// Strikes tells how often each fault of the plan has struck.
func (i *Injector) Strikes() []int {
	strikes := make([]int, len(i.armed))
	for n, a := range i.armed {
		strikes[n] = a.strikes
	}
	return strikes
}

// Tap watches the requests of the world; it is a sim.Tap.
func (i *Injector) Tap(point sim.Point, m *sim.Message) {
	if i.healed || i.waiting == 0 {
		return
	}
	i.way(m) // what is known of a connection begins with its first message
	if i.purpose = (purpose{}); i.options.Call != nil && point != sim.PointArrive && !m.Unasked && m.Number > 0 {
		i.purpose.call, i.purpose.place, i.purpose.atServer = i.options.Call(m)
	}
	for _, a := range i.armed {
		if a.done || !a.counted && !a.waits() {
			continue
		}
		switch point {
		case sim.PointSend:
			i.atSend(a, m)
		case sim.PointArrive:
			a.arrived(m)
		case sim.PointReply:
			i.atReply(a, m)
		}
	}
	if point == sim.PointSend && len(m.Args) > 0 {
		i.last[pair{m.Client().Name(), m.Server().Name()}] = commandOf(m)
	}
}

// InSection tells that a client begins to work under the lock with nothing on its way to a server.
func (i *Injector) InSection(machine string) { i.reached(InSection, machine) }

func (i *Injector) reached(moment Moment, machine string) {
	for _, a := range i.armed {
		come := false
		for n, trigger := range a.When {
			if !a.done && trigger.Moment == moment && i.resolve(trigger.Node) == machine {
				a.counts[n]++
				come = come || a.counts[n] >= trigger.Nth
			}
		}
		if come {
			i.moment(a, nil)
		}
	}
}

// atSend looks at a request that is about to leave its client.
func (i *Injector) atSend(a *armedFault, m *sim.Message) {
	switch {
	case a.replyTo.conn != 0 && !i.conns[a.replyTo.conn].broken:
		return
	case a.Kind.StrikesEvent() && a.pending:
		return // no request is meant
	case a.Kind == Gap && a.pending:
		i.strikeGap(a, m)
		return
	case a.waits(): // also when the reply that was meant cannot come any more: then this request's is the one
		if i.ofLink(a, m) {
			i.strikeRequest(a, m)
		}
		return
	}
	if i.comes(a, m, BeforeRequest, BetweenRequests) {
		i.moment(a, m)
	}
}

// arrived takes note that a request is about to be executed.
func (a *armedFault) arrived(m *sim.Message) {
	if a.replyTo.conn == m.Conn() && a.replyTo.number == m.Number {
		a.replyTo.executed = true
	}
}

// atReply looks at a request that was executed and whose reply is about to leave.
func (i *Injector) atReply(a *armedFault, m *sim.Message) {
	if m.Unasked {
		if a.Kind.StrikesEvent() && a.pending && i.ofLink(a, m) {
			a.pending = false
			i.strikeEvent(a, m)
		}
		return
	}
	if a.replyTo.conn == m.Conn() && a.replyTo.executed {
		i.strikeReply(a, m)
		return
	}
	if i.comes(a, m, AfterExecution) {
		i.moment(a, m)
	}
}

// waits reports whether the moment has come for a fault that strikes a message, and the message has not.
func (a *armedFault) waits() bool { return a.pending || a.replyTo.conn != 0 }

// comes counts a request for every trigger of the given moments, and reports whether one of them has come. A trigger
// that has come stays so: a fault whose role nobody plays strikes at the next request.
func (i *Injector) comes(a *armedFault, m *sim.Message, moments ...Moment) bool {
	come := false
	for n := range a.When {
		trigger := &a.When[n]
		if slices.Contains(moments, trigger.Moment) && i.fits(a, trigger, m) &&
			(!a.strikesMessage() || i.ofLink(a, m)) {
			a.counts[n]++
			come = come || a.counts[n] >= trigger.Nth
		}
	}
	return come
}

// fits reports whether a request, or the request of a reply, is one that the trigger counts.
func (i *Injector) fits(a *armedFault, trigger *Trigger, m *sim.Message) bool {
	client := m.Client().Name()
	if m.Number == 0 || i.resolve(trigger.Node) != client {
		return false
	}
	if trigger.Call != 0 {
		place := i.purpose.place
		if a.Link.To != "" && a.strikesMessage() {
			place = i.purpose.atServer
		}
		return trigger.Call.Covers(i.purpose.call) && trigger.Request == place
	}
	if !commandOf(m).matches(trigger.Command) {
		return false
	}
	return trigger.Moment != BetweenRequests || i.last[pair{client, m.Server().Name()}].matches(trigger.Previous)
}

func (i *Injector) resolve(ref NodeRef) string {
	if ref.IsRole() {
		if i.options.Role == nil {
			return ""
		}
		return i.options.Role(ref)
	}
	return string(ref)
}

func (i *Injector) ofLink(a *armedFault, m *sim.Message) bool {
	return i.resolve(a.Link.From) == m.Client().Name() && (a.Link.To == "" || i.resolve(a.Link.To) == m.Server().Name())
}

func (a *armedFault) strikesMessage() bool {
	return a.Kind.StrikesRequest() || a.Kind.StrikesReply() || a.Kind.StrikesEvent()
}

// leaseKey names a lease: who keeps it and whose it is.
type leaseKey struct{ server, client string }

// leaseEnd is the end of one lease as it stood when the injector was told of it.
type leaseEnd struct {
	at    time.Duration
	moved bool // it will not come like this
}

// FollowsLeases reports whether any fault of the plan waits for the end of a lease, so that Lease and LeaseGone are
// worth calling.
func (i *Injector) FollowsLeases() bool {
	return slices.ContainsFunc(i.armed, func(a *armedFault) bool {
		return slices.ContainsFunc(a.When, func(t Trigger) bool { return t.Moment == AtDeadline })
	})
}

// Lease tells that the lease which a server keeps for a client ends at simulated time at, as things stand now. It is
// told anew whenever that has changed.
func (i *Injector) Lease(server, client string, at time.Duration) {
	lease := leaseKey{server, client}
	if known := i.leases[lease]; known != nil && known.at == at && !known.moved {
		return
	}
	i.LeaseGone(server, client)
	end := &leaseEnd{at: at}
	i.leases[lease] = end
	for _, a := range i.armed {
		for n, trigger := range a.When {
			moment := at + trigger.At
			if a.done || trigger.Moment != AtDeadline || moment < i.world.Now() || !trigger.isOf(client) {
				continue
			}
			i.world.At(moment, func() {
				if end.moved || a.done {
					return
				}
				if a.counts[n]++; a.counts[n] >= trigger.Nth {
					i.moment(a, nil)
				}
			})
		}
	}
}

// LeaseGone tells that a client has given its lease up, or has it no more. What waits for a moment after an end that
// has come goes on waiting.
func (i *Injector) LeaseGone(server, client string) {
	lease := leaseKey{server, client}
	if end := i.leases[lease]; end != nil && end.at > i.world.Now() {
		end.moved = true
	}
	delete(i.leases, lease)
}

// isOf reports whether a lease of the client is one that the trigger means. Who has the lease is its holder.
func (t Trigger) isOf(client string) bool { return t.Node == Holder || string(t.Node) == client }
