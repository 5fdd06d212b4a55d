package observer

import (
	"cmp"
	"maps"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// sending is a message that leaves a client.
type sending struct {
	*sim.Message

	// goroutines lists those of the client. That costs more than all else about a request, so it is done at most once.
	goroutines func() []sim.Origin
}

// site is what a stack says about the lock.
type site struct {
	own     []evidence.Frame
	library []string // see lockcode.Request
	inCall  bool
}

// siteOf reads a stack once. Package sim hands out the same slice for the same stack.
func (o *Observer) siteOf(stack []runtime.Frame) site {
	if len(stack) == 0 {
		return site{}
	}
	p, known := o.sites[&stack[0]]
	if !known {
		own, library := lockcode.Request(stack, o.libraries...)
		p = site{slices.Clip(frames(own)), library, inCall(stack)}
		o.sites[&stack[0]] = p
	}
	return p
}

// noteLibrary takes the package that writes to a connection for a client library. Only on Redis, whose protocol is
// simple, can the user's own code be both the client and the lock.
func (o *Observer) noteLibrary(s server, stack []runtime.Frame) {
	_, onZooKeeper := s.(*zooKeeperServer)
	if name, dependency := lockcode.Speaker(stack); name != "" && (dependency || onZooKeeper) &&
		!slices.Contains(o.libraries, name) {
		o.libraries = append(o.libraries, name)
		clear(o.sites)
	}
}

// source finds the code and the call that a request is from.
func (o *Observer) source(s server, m sending, e *entry, request requests.Request) ([]evidence.Frame, int64) {
	origin := m.Origin()
	if origin == nil {
		return nil, indexOf(request.Sender)
	}
	if origin.Foreign {
		return frames(origin.Stack), indexOf(o.guestSender(m, e, request))
	}
	o.noteLibrary(s, origin.Stack)
	if own := o.siteOf(origin.Stack).own; own != nil {
		if request.Relayed && request.Sender == nil {
			return own, 0
		} else if waiting := o.waitingFor(m, request); waiting != nil {
			return waiting, request.Sender.Index
		}
		return own, indexOf(origin.Purpose)
	}
	// The client library writes from a goroutine of its own, so the sender is blocked inside the library.
	callers := o.callers(s, m, e.Args)
	if len(callers) == 0 {
		return nil, indexOf(request.Sender)
	}
	// Where several goroutines may have sent it, only what they have in common is known.
	if _, uncancellable := s.(*zooKeeperServer); uncancellable && len(callers) > 1 {
		c := o.conns[m.Conn()]
		e.senders, c.unattributed = callers, append(c.unattributed, e)
	}
	stack, call := callers[0].stack, callers[0].call
	for _, other := range callers[1:] {
		n := 0
		for n < min(len(stack), len(other.stack)) && stack[n] == other.stack[n] {
			n++
		}
		if stack = stack[:n]; other.call != call {
			call = 0
		}
	}
	return stack, call
}

// attempt is a request that a call's own thread or task sent while the call was under way.
type attempt struct {
	call *requests.Call
	args string
}

// guestSender corrects the request log, which takes a task that long outlives its call for one of the client library.
// If the task repeats an attempt of an acquire that has given up, and the open call has made no such attempt, the
// request is that acquire's.
func (o *Observer) guestSender(m sending, e *entry, request requests.Request) *requests.Call {
	call, _ := m.Purpose.(*requests.Call)
	args := strings.Join(e.Args, " ")
	switch open := request.Sender; {
	case call == nil:
	case call.IsUnderWay():
		o.attempts[attempt{call, args}] = true
	case call.GaveUp() && open != nil && open.Own > 0 && o.attempts[attempt{call, args}] &&
		!o.attempts[attempt{open, args}]:
		return call
	}
	return request.Sender
}

// waitingFor is where a call waits while a writer goroutine of the lock sends its request; nil for other requests.
func (o *Observer) waitingFor(m sending, request requests.Request) []evidence.Frame {
	if !request.Relayed {
		return nil
	}
	for _, g := range m.goroutines() {
		if p := o.siteOf(g.Stack); g.Purpose == request.Sender && p.inCall {
			return p.own
		}
	}
	return nil
}

// callers lists the goroutines that may have sent a request, without those that wait for the reply to an earlier one.
func (o *Observer) callers(s server, m sending, args []string) []sender {
	callers := o.waitingIn(s, m.goroutines(), args)
	for _, earlier := range o.conns[m.Conn()].awaited {
		if i := slices.IndexFunc(callers, sender{earlier.Stack, earlier.Call}.is); i >= 0 && len(callers) > 1 &&
			!earlier.housekeeping {
			callers = slices.Delete(callers, i, i+1)
		}
	}
	return callers
}

// inCall reports whether a goroutine is one on which the workload calls the lock.
func inCall(stack []runtime.Frame) bool {
	return slices.ContainsFunc(stack, func(f runtime.Frame) bool {
		return strings.HasSuffix(f.Function, "/runner.(*client).main") ||
			strings.HasSuffix(f.Function, "/runner.(*client).direct")
	})
}

// caller is where a request's call is waiting while another goroutine sends it, as in a fan-out to several servers.
func (o *Observer) caller(m sending, e *evidence.Entry) []evidence.Frame {
	if origin := m.Origin(); origin == nil || origin.Foreign || e.Call == 0 || len(e.Stack) == 0 || e.Direct {
		return nil
	}
	for _, g := range m.goroutines() {
		if p := o.siteOf(g.Stack); p.inCall && indexOf(g.Purpose) == e.Call && !slices.Equal(p.own, e.Stack) {
			return p.own
		}
	}
	return nil
}

// NoteBackground records the goroutines of a machine's lock, other than those of the workload's calls.
func (o *Observer) NoteBackground(machine string) {
	const most = 256 // each look costs a profile of all goroutines
	if !o.active() || len(o.background) > most {
		return
	}
	found := o.goroutines(machine)
	if len(found) == 0 && o.spawned { // else their absence says nothing: timers do not show, nor other languages
		found = []evidence.Goroutine{{Time: o.world.Now(), Machine: machine}}
	}
	o.background = append(o.background, found...)
}

// NoteSpawned records whether the lock of a machine that has just acquired has a goroutine running.
func (o *Observer) NoteSpawned(machine string) {
	const most = 4
	if o.active() && !o.spawned && o.looks < most {
		o.looks++
		o.spawned = slices.ContainsFunc(o.goroutines(machine), func(g evidence.Goroutine) bool { return g.Call != 0 })
	}
}

func (o *Observer) goroutines(machine string) (found []evidence.Goroutine) {
	for _, g := range o.world.Node(machine).Process().Goroutines() {
		if own := o.siteOf(g.Stack).own; own != nil && !inCall(g.Stack) {
			found = append(found, evidence.Goroutine{
				Time: o.world.Now(), Machine: machine, Stack: own, Call: indexOf(g.Purpose),
			})
		}
	}
	// The runtime's order depends on the worker's earlier runs, and a cause cites the first goroutine that fits.
	slices.SortFunc(found, func(a, b evidence.Goroutine) int {
		return cmp.Or(cmp.Compare(a.Call, b.Call), slices.CompareFunc(a.Stack, b.Stack, compareFrames))
	})
	return found
}

func compareFrames(a, b evidence.Frame) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
}

// indexOf is the index in the history of the call that a purpose stands for, or 0.
func indexOf(purpose any) int64 {
	if call, _ := purpose.(*requests.Call); call != nil {
		return call.Current().Index
	}
	return 0
}

// blocked finds the calls that are still inside the lock.
func (o *Observer) blocked() map[int64][]evidence.Frame {
	stacks := map[int64][]evidence.Frame{}
	open := map[int]string{} // machines, by the process that is in a call
	for i := range o.history.Events {
		if e := &o.history.Events[i]; e.Type == history.Invoke {
			open[e.Process] = e.Node
		} else if e.F == history.Acquire || e.F == history.TryAcquire || e.F == history.Release {
			delete(open, e.Process)
		}
	}
	const most = 8 // each machine costs a profile of all goroutines
	machines := slices.Compact(slices.Sorted(maps.Values(open)))
	for _, machine := range machines[:min(len(machines), most)] {
		for _, g := range o.world.Node(machine).Process().Goroutines() {
			if own := o.siteOf(g.Stack).own; inCall(g.Stack) && own != nil && indexOf(g.Purpose) != 0 {
				stacks[indexOf(g.Purpose)] = own
			}
		}
	}
	return stacks
}

func frames(stack []runtime.Frame) (own []evidence.Frame) {
	for _, f := range stack {
		own = append(own, evidence.Frame{File: f.File, Line: f.Line, Function: f.Function})
	}
	return own
}
