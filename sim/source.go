package sim

import (
	"runtime"
	"slices"
	"time"
)

// Origin is a goroutine of a machine: where it is, and what it works for.
type Origin struct {
	Stack   []runtime.Frame // innermost first; shared, so it must not be changed
	Purpose any             // see Process.Work
	Foreign bool            // the stack was given to SentFrom
}

// SentFrom attributes what the calling goroutine sends, until end is called, to a stack in place of its own. It is for
// code that relays the requests of a program in another language.
func SentFrom(stack []runtime.Frame) (end func()) {
	before := currentTask()
	if before == nil {
		return func() {}
	}
	t := before.numbered(before.number)
	t.origin = &Origin{Stack: stack, Purpose: before.purpose, Foreign: true}
	t.enter()
	return before.enter
}

// sender is what a message gets from the goroutine that sends it: its purpose, or its *Origin in a Full trace.
func (w *World) sender() any {
	if w.config.Trace != Full {
		return Purpose()
	}
	if t := currentTask(); t != nil && t.origin != nil {
		return t.origin
	}
	var callers [64]uintptr
	return &Origin{Stack: framesAt(callers[:runtime.Callers(2, callers[:])]), Purpose: Purpose()}
}

func (m *Message) setSender(sender any) {
	if m.origin, _ = sender.(*Origin); m.origin != nil {
		sender = m.origin.Purpose
	}
	m.Purpose = sender
}

// Origin is the goroutine that wrote a request. It is nil without a Full trace, and for what a Service sends.
func (m *Message) Origin() *Origin { return m.origin }

// Requests lists the whole requests in a message to a server. A pipeline has several.
func (m *Message) Requests() (requests [][]string) {
	service := m.Server().service
	if len(m.Args) > 0 {
		return [][]string{slices.Clone(m.Args)}
	}
	framer, framed := service.(Framer)
	for rest, first := m.raw, m.first; framed && len(rest) > 0; first = false {
		n := framer.Frame(rest)
		if n == 0 {
			break
		}
		if args := describe(service, rest[:n], first); len(args) > 0 {
			requests = append(requests, slices.Clone(args))
		}
		rest = rest[n:]
	}
	return requests
}

// describe puts a request into words. first says that it begins its connection.
func describe(service Service, request []byte, first bool) []string {
	if greeter, greets := service.(Greeter); greets && first {
		return greeter.DescribeFirst(request)
	}
	return service.Describe(request)
}

// Payload is the bytes of a message. They are valid during the call of a Tap.
func (m *Message) Payload() []byte { return m.raw }

// SteadyWall is Wall without jitter. It draws no random number, so that observing a run does not change it.
func (n *Node) SteadyWall() time.Time {
	w := n.world
	now := w.sinceStart()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return w.base.Add(time.Duration(n.clock.steadyWall(now))).Round(0)
}
