package requests

import (
	"bytes"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim"
)

// Traffic follows the requests of client machines until their replies or errors arrive. It is a sim.Witness.
type Traffic struct {
	// NamesServers has each attempt say where it went.
	NamesServers bool

	now      func() time.Duration
	isServer func(machine string) bool
	pending  map[uint64][]*exchange // by connection
	watches  map[string][]*Watch    // by machine
	leased   map[[2]string]bool     // by machine and key
	recent   map[string][]*exchange // by machine, see Watch
}

// exchange is a request with its reply.
type exchange struct {
	history.Attempt

	command string // with its script, if it runs one
	arrived bool
	probe   bool   // its only errors say that the server lacks a command
	reply   uint64 // the number of the message that answers it; 0 = none yet
}

// NewTraffic follows the requests to the machines for which isServer is true.
func NewTraffic(now func() time.Duration, isServer func(machine string) bool) *Traffic {
	return &Traffic{
		now: now, isServer: isServer, pending: map[uint64][]*exchange{}, watches: map[string][]*Watch{},
		recent: map[string][]*exchange{},
	}
}

// Leased notes that a machine has given a key a TTL, see history.Attempt.OwnKey.
func (t *Traffic) Leased(machine, key string) {
	if t.leased == nil {
		t.leased = map[[2]string]bool{}
	}
	t.leased[[2]string{machine, key}] = true
}

// Message implements sim.Witness.
func (t *Traffic) Message(fate sim.Fate, m *sim.Message) {
	pending := t.pending[m.Conn()]
	switch {
	case fate == sim.FateWritten && !m.Reply:
		t.sent(m)
	case len(pending) == 0 || m.Unasked:
	case fate == sim.FateDelivered && !m.Reply:
		if i := slices.IndexFunc(pending, func(x *exchange) bool { return !x.arrived }); i >= 0 && m.Command() != "PING" {
			pending[i].arrived = true
		}
	case fate == sim.FateWritten && m.Number > 0:
		for _, x := range pending {
			if x.arrived && x.reply == 0 {
				x.reply, x.Failed = m.Number, isError(m.Payload())
				x.probe = x.Failed && onlyUnknown(m.Payload())
			}
		}
	case fate == sim.FateDelivered && (m.Number > 0 || m.What() == "opened"):
		t.pending[m.Conn()] = slices.DeleteFunc(pending, func(x *exchange) bool {
			if x.Dial || x.reply != 0 && x.reply <= m.Number {
				x.Ended = max(t.now(), 1)
			}
			return x.Ended != 0
		})
	}
}

// isError reports whether a reply of Redis has an error. After NOSCRIPT clients send the script, which is routine.
func isError(reply []byte) bool {
	return bytes.HasPrefix(reply, []byte("-")) && !bytes.HasPrefix(reply, []byte("-NOSCRIPT")) ||
		bytes.Contains(reply, []byte("\r\n-"))
}

// onlyUnknown reports whether all errors of a reply are about unknown commands. Clients try some when they connect.
func onlyUnknown(reply []byte) bool {
	return !isError(bytes.ReplaceAll(reply, []byte("-ERR unknown "), []byte("+")))
}

func (t *Traffic) sent(m *sim.Message) {
	dial := m.Number == 0 && m.What() == "open"
	switch {
	case m.Number == 0 && !dial:
		t.Broken(m.Conn()) // the client has given up
		return
	case m.Command() == "PING" || !t.isServer(m.Server().Name()) || t.isServer(m.Client().Name()):
		return
	}
	x := &exchange{Attempt: history.Attempt{Sent: max(t.now(), 0), Dial: dial}, command: m.Command()}
	if len(m.Args) > 1 && (x.command == "EVAL" || x.command == "EVALSHA") {
		x.command = m.Args[1]
	}
	if t.NamesServers {
		x.Server = m.Server().Name()
	}
	x.OwnKey = t.leased != nil && slices.ContainsFunc(m.Args, func(arg string) bool {
		return t.leased[[2]string{m.Client().Name(), arg}]
	})
	t.pending[m.Conn()] = append(t.pending[m.Conn()], x)
	t.recent[m.Client().Name()] = append(t.recent[m.Client().Name()], x)
	for _, w := range t.watches[m.Client().Name()] {
		w.exchanges = append(w.exchanges, x)
	}
}

// Broken implements sim.Witness.
func (t *Traffic) Broken(conn uint64) {
	for _, x := range t.pending[conn] {
		x.Ended, x.Failed, x.probe = max(t.now(), 1), true, false
	}
	delete(t.pending, conn)
}

// Watch collects the requests of a machine.
type Watch struct {
	machine            string
	exchanges, earlier []*exchange
}

// Watch begins to collect what a machine sends. It also keeps the requests that are under way, or have failed within
// the span before.
func (t *Traffic) Watch(machine string, before time.Duration) *Watch {
	t.recent[machine] = slices.DeleteFunc(t.recent[machine], func(x *exchange) bool {
		return x.Ended != 0 && (!x.Failed || x.Ended < t.now()-before)
	})
	w := &Watch{machine: machine, earlier: slices.Clone(t.recent[machine])}
	t.watches[machine] = append(t.watches[machine], w)
	return w
}

// Stop ends a watch.
func (t *Traffic) Stop(w *Watch) {
	t.watches[w.machine] = slices.DeleteFunc(t.watches[w.machine], func(other *Watch) bool { return other == w })
}

func (x *exchange) failed() bool { return x.Failed || x.Ended == 0 }

// Summary says what has become of the requests so far, and forgets those that were answered.
func (w *Watch) Summary() history.Traffic {
	sum := history.Traffic{Unanswered: len(w.exchanges) == 0}
	for i, x := range w.exchanges {
		if x.failed() {
			sum.Disturbed = sum.Disturbed || !x.probe || x.Ended == 0
			sum.Unanswered = sum.Unanswered || !slices.ContainsFunc(w.exchanges[i+1:], func(later *exchange) bool {
				return !later.failed() && !later.Dial && (x.Dial || later.command == x.command)
			})
		}
	}
	w.exchanges = slices.DeleteFunc(w.exchanges, func(x *exchange) bool { return !x.failed() })
	return sum
}

// Attempts lists the requests.
func (w *Watch) Attempts() []history.Attempt { return attemptsOf(w.exchanges) }

// Earlier lists those from before the watch that have failed.
func (w *Watch) Earlier() []history.Attempt {
	return slices.DeleteFunc(attemptsOf(w.earlier), func(a history.Attempt) bool { return !a.Failed })
}

func attemptsOf(exchanges []*exchange) []history.Attempt {
	attempts := make([]history.Attempt, len(exchanges))
	for i, x := range exchanges {
		attempts[i] = x.Attempt
		attempts[i].Failed = x.failed()
	}
	return attempts
}
