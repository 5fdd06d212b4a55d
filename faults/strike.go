package faults

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// moment is when one of a fault's triggers occurs; m is the message that made it occur, nil for an instant.
func (i *Injector) moment(a *armedFault, m *sim.Message) {
	switch {
	case i.healed || a.done || a.waits():
	case a.Kind == Drop && a.Link == (Link{}):
		i.struck(a, "")
		i.dropPackets(nil, a)
	case a.Kind == Slow || a.Kind == Cut || a.Kind == Drop:
		i.strikeLink(a)
	case a.Kind == Gap:
		i.strikeGap(a, m)
	case a.Kind == Stall:
		i.beginStall(a)
	case a.Kind.StrikesEvent():
		a.pending = true
	case a.Kind.StrikesProgram():
		i.strikeProgram(a)
	case !a.strikesMessage():
		i.strikeMachine(a)
	case m == nil:
		a.pending = true
	case m.Reply:
		i.strikeReply(a, m)
	default:
		i.strikeRequest(a, m)
	}
}

// strikeGap delays the message of the trigger, or else the next request of the fault's machine.
func (i *Injector) strikeGap(a *armedFault, m *sim.Message) {
	if a.pending = m == nil || m.Client().Name() != i.resolve(a.Node); !a.pending {
		m.Delay(a.For)
		i.struck(a, m.Client().Name())
	}
}

// strikeRequest strikes the request that the fault means, or waits for its reply. A request whose client has just
// crashed, by a fault for the same moment, never leaves and cannot be struck.
func (i *Injector) strikeRequest(a *armedFault, m *sim.Message) {
	if m.Client().Crashed() {
		return
	}
	way := i.way(m)
	a.pending = false
	switch a.Kind {
	case LoseReply, DelayReply:
		a.replyTo = request{conn: m.Conn(), number: m.Number}
		if way.broken { // there is no reply to this one
			a.pending, a.replyTo = true, request{}
		}
		return
	case LoseRequest:
		way.broken = true
		m.Lose(!a.Silent)
	case DelayRequest:
		m.Delay(a.By)
	case FailScript:
		i.failScript(a, m)
		return
	}
	i.struckMessage(a, m)
}

// name puts into a fault that strikes a message between whom that was, where its text has a role or nothing but what
// the message is for: only now it shows.
func (a *armedFault) name(m *sim.Message) {
	if role := a.Link.From; role.IsRole() {
		a.Link.From = NodeRef(m.Client().Name())
		a.When = slices.Clone(a.When)
		for i := range a.When {
			if a.When[i].Node == role {
				a.When[i].Node = a.Link.From
			}
		}
	}
	if _, ok := a.requestForm(); ok {
		a.Link = Link{From: NodeRef(m.Client().Name()), To: NodeRef(m.Server().Name())}
		a.When = slices.Clone(a.When)
		a.When[0].Node = a.Link.From
	}
}

// failScript arms the server. Whether the script gets as far as the write that fails only the server finds out.
func (i *Injector) failScript(a *armedFault, m *sim.Message) {
	i.finish(a)
	a.name(m)
	if i.options.FailScript == nil {
		return
	}
	i.options.FailScript(m.Server().Name(), m.Conn(), a.Count, func() bool {
		if !i.healed {
			i.tell(a, "")
		}
		return !i.healed
	})
}

// strikeEvent strikes a message that a server sends unasked.
func (i *Injector) strikeEvent(a *armedFault, m *sim.Message) {
	switch a.Kind {
	case DelayEvent:
		m.Delay(a.By)
	case LoseEvent:
		m.Vanish()
	case RepeatEvent:
		m.Repeat(a.By)
	}
	i.struckMessage(a, m)
}

func (i *Injector) strikeReply(a *armedFault, m *sim.Message) {
	if m.Server().Crashed() {
		return
	}
	if a.Kind == LoseReply {
		i.way(m).broken = true
		m.Lose(!a.Silent)
	} else {
		m.Delay(a.By)
	}
	a.replyTo = request{}
	i.struckMessage(a, m)
}

func (i *Injector) struckMessage(a *armedFault, m *sim.Message) {
	a.name(m)
	i.struck(a, "")
	if i.options.Hit != nil && a.Kind != RepeatEvent {
		i.options.Hit(a.index, m)
	}
}

// struck ends a fault's wait and tells of it.
func (i *Injector) struck(a *armedFault, machine string) {
	i.finish(a)
	i.tell(a, machine)
}

// finish ends a fault's wait.
func (i *Injector) finish(a *armedFault) {
	a.done = true
	i.waiting--
}

func (i *Injector) tell(a *armedFault, machine string) {
	a.strikes++
	if i.options.Struck != nil {
		i.options.Struck(a.index, a.Fault, machine)
	}
}

// strikeMachine strikes the fault's machine now, if there is something to strike.
func (i *Injector) strikeMachine(a *armedFault) {
	node := i.world.Node(i.resolve(a.Node))
	if node == nil || node.Crashed() && !i.strikesDead(a.Kind, node.Process()) {
		return
	}
	if a.Kind == RollBack && (i.options.Act == nil || !i.options.Act(node.Name(), &a.Fault)) {
		return
	}
	a.process = node.Process()
	i.struck(a, node.Name())
	switch a.Kind {
	case Crash:
		i.forget(node.Name())
		node.Crash(a.Silent)
	case Restart:
		i.forget(node.Name())
		if i.options.BeforeRestart != nil {
			i.options.BeforeRestart(node.Name(), a.Fault)
		}
		node.Restart(a.Empty)
	case RollBack: // its program has forgotten its last writes already
		i.forget(node.Name())
		node.Restart(false)
	case Down:
		i.forget(node.Name())
		node.Crash(false)
		i.hold(a, Down)
	case Pause:
		node.Pause()
		i.hold(a, Pause)
	case StarveTimers, ReorderTimers:
		node.HoldTimers()
		i.hold(a, StarveTimers)
	case ClockStep:
		node.StepClock(a.By)
	case ClockOffset:
		node.SetClockOffset(a.By)
	case ClockDrift:
		node.SetClockDrift(a.Drift)
	case ClockJitter:
		node.SetClockJitter(a.By)
	case ClockUnit:
		node.SetClockUnit(a.By)
	}
}

// strikeProgram has a program do what the fault says. What is there to be struck only the program knows, so it is asked
// first, and a strike that found nothing is none.
func (i *Injector) strikeProgram(a *armedFault) {
	machine := i.resolve(a.Node)
	if i.options.Act != nil && machine != "" && i.options.Act(machine, &a.Fault) {
		i.struck(a, machine)
	}
}

// strikesDead reports whether a fault does anything to a machine that is down. Its clock goes on, it can be restarted,
// and a machine that is away for a while can stay away for longer. One that has crashed does not come back by being
// taken down.
func (i *Injector) strikesDead(kind Kind, process *sim.Process) bool {
	switch kind {
	case Crash, Pause, StarveTimers, ReorderTimers:
		return false
	case Down:
		return i.holds[hold{process, Down}] > 0
	default:
		return true
	}
}

// hold keeps the machine as it is for the fault's time, and ends that with the last of the faults that do so.
func (i *Injector) hold(a *armedFault, kind Kind) {
	h := hold{a.process, kind}
	i.holds[h]++
	i.after(a.For, func() {
		if i.holds[h]--; i.holds[h] == 0 {
			a.release()
		}
	})
}

// release lets go of the incarnation that was struck, if it is still there.
func (a *armedFault) release() {
	node := a.process.Node()
	switch {
	case node.Process() != a.process:
	case a.Kind == Pause:
		node.Resume()
	case a.Kind == StarveTimers || a.Kind == ReorderTimers:
		node.ReleaseTimers(a.Kind == ReorderTimers)
	case a.Kind == Down && node.Crashed(): // it was not restarted meanwhile
		node.Restart(false)
	}
}

func (i *Injector) strikeLink(a *armedFault) {
	from, to := i.world.Node(i.resolve(a.Link.From)), i.world.Node(i.resolve(a.Link.To))
	if from == nil || to == nil {
		return
	}
	a.Link.From, a.Link.To = NodeRef(from.Name()), NodeRef(to.Name())
	i.struck(a, "")
	links := []*sim.Link{i.world.Link(from, to)}
	if a.Link.Both {
		links = append(links, i.world.Link(to, from))
	}
	for _, link := range links {
		switch a.Kind {
		case Slow:
			link.Slow(a.By)
			i.after(a.For, func() { link.Slow(-a.By) })
		case Drop:
			i.dropPackets(link, a)
		default:
			i.cut(link, a)
		}
	}
	if a.Kind == Cut && !a.Silent {
		i.breakAll(func(c *conn) bool {
			return c.client == from.Name() && c.server == to.Name() || c.client == to.Name() && c.server == from.Name()
		})
	}
}

// cut cuts a link for the fault's time. While several faults do, it resets if one of them does.
func (i *Injector) cut(link *sim.Link, a *armedFault) {
	if i.cuts[link] == nil {
		i.cuts[link] = map[bool]int{}
	}
	count := i.cuts[link]
	count[a.Silent]++
	link.Cut(!a.Silent)
	i.after(a.For, func() {
		count[a.Silent]--
		if count[false] > 0 || count[a.Silent] > 0 {
			return
		}
		link.Heal()
		if count[true] > 0 {
			link.Cut(false)
		}
	})
}

// way is the connection of a message.
func (i *Injector) way(m *sim.Message) *conn {
	c := i.conns[m.Conn()]
	if c == nil {
		c = &conn{client: m.Client().Name(), server: m.Server().Name()}
		i.conns[m.Conn()] = c
	}
	return c
}

// breakAll takes note that connections are no more.
func (i *Injector) breakAll(which func(*conn) bool) {
	for _, c := range i.conns { // order-free: each connection is looked at by itself
		if which(c) {
			c.broken = true
		}
	}
}

// forget drops what a machine was doing when it ends: its connections are gone, and what comes after it has sent
// nothing yet.
func (i *Injector) forget(machine string) {
	i.breakAll(func(c *conn) bool { return c.client == machine || c.server == machine })
	for p := range i.last { // order-free: each entry is looked at by itself
		if p.client == machine || p.server == machine {
			delete(i.last, p)
		}
	}
}

// after ends a fault by itself, unless everything was healed before.
func (i *Injector) after(d time.Duration, f func()) {
	i.world.At(i.world.Now()+d, func() {
		if !i.healed {
			f()
		}
	})
}

// Heal ends all faults that are still going on and disarms the rest: machines resume, links carry, clocks run at their
// proper rate, machines in down come back. What has crashed stays down, and a clock that was set stays as it is set.
func (i *Injector) Heal() {
	if i.healed {
		return
	}
	i.healed = true
	for _, a := range i.armed {
		if a.process == nil {
			continue
		}
		a.release()
		switch a.Kind {
		case ClockDrift:
			a.process.Node().SetClockDrift(0)
		case ClockJitter:
			a.process.Node().SetClockJitter(0)
		case ClockUnit:
			a.process.Node().SetClockUnit(time.Millisecond)
		}
	}
	for _, stop := range i.dropStops {
		stop()
	}
	i.world.HealLinks()
}
