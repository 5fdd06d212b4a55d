package requests

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim"
)

// Traffic follows the requests of client machines until their replies or errors arrive. It is a sim.Witness.
type Traffic struct {
	// NamesServers has each attempt say where it went.
	NamesServers bool
	// FollowsPings takes a PING for a request like any other.
	FollowsPings bool
	// CountsRepeats keeps what Watch.MostRepeats needs. It costs time for each request.
	CountsRepeats bool
	// RoundTrip is the longest that a request takes without a fault.
	RoundTrip time.Duration
	// IsLock, if set, knows the lock keys. Only a request for one of them then makes up for one that failed.
	IsLock func(key string) bool
	// EarlyTimeout, if set, is sim.World.EarlyTimeout. Such a request then counts as unanswered.
	EarlyTimeout func(conn uint64) (time.Duration, bool)

	now      func() time.Duration
	isServer func(machine string) bool
	pending  map[uint64][]*exchange // by connection
	watches  map[string][]*Watch    // by machine
	leased   map[[2]string]bool     // by machine and key
	recent   map[string][]*exchange // by machine, see Watch
	conns    map[string][]uint64    // by machine, if EarlyTimeout is set
	open     []openSummary
}

// openSummary is disturbed only by requests that were still on their way, see Settle.
type openSummary struct {
	*history.Traffic

	exchanges []*exchange
}

// exchange is a request with its reply.
type exchange struct {
	history.Attempt

	command string // with its script, if it runs one
	targets []target
	aside   bool // it names no lock key
	arrived bool
	blocked bool   // the server has made it wait
	leases  bool   // it has set the TTL of a lock key
	reply   uint64 // the number of the message that answers it; 0 = none yet
}

// target is a server, a command and its first argument, such as a key or a script.
type target [3]string

// connectionCommands are sent on each new connection, so their number says nothing about attempts.
var connectionCommands = []string{"HELLO", "AUTH", "CLIENT", "SELECT"}

// targetsOf has each target of a request or a pipeline once.
func targetsOf(m *sim.Message) (targets []target) {
	for _, args := range m.Requests() {
		if len(args) > 1 && !slices.Contains(connectionCommands, strings.ToUpper(args[0])) {
			targets = append(targets, target{m.Server().Name(), args[0], args[1]})
		}
	}
	slices.SortFunc(targets, func(a, b target) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(targets)
}

// NewTraffic follows the requests to the machines for which isServer is true.
func NewTraffic(now func() time.Duration, isServer func(machine string) bool) *Traffic {
	return &Traffic{
		now: now, isServer: isServer, pending: map[uint64][]*exchange{}, watches: map[string][]*Watch{},
		recent: map[string][]*exchange{}, conns: map[string][]uint64{},
	}
}

// Leased notes that a machine's request on a connection has given a lock key a TTL. See history.Attempt.OwnKey and
// history.Traffic.Granted.
func (t *Traffic) Leased(conn uint64, machine, key string) {
	for _, x := range t.pending[conn] {
		x.leases = x.leases || x.executing()
	}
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
		if i := slices.IndexFunc(pending, func(x *exchange) bool { return !x.arrived }); i >= 0 && !t.ignores(m) {
			pending[i].arrived = true
		}
	case fate == sim.FateWritten && m.Number > 0:
		for _, x := range pending {
			if x.executing() {
				x.reply = m.Number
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

func (t *Traffic) ignores(m *sim.Message) bool { return !t.FollowsPings && m.Command() == "PING" }

// Unavailable notes that a server's state kept it from serving a request of a connection.
func (t *Traffic) Unavailable(conn uint64) {
	for _, x := range t.pending[conn] {
		x.Failed = x.Failed || x.executing()
	}
}

// Blocked notes that a request of a connection waits on its server, as BLPOP does.
func (t *Traffic) Blocked(conn uint64) {
	for _, x := range t.pending[conn] {
		x.blocked = x.blocked || x.executing()
	}
}

func (x *exchange) executing() bool { return x.arrived && x.reply == 0 }

func (x *exchange) waiting() bool { return x.blocked && x.executing() && !x.Failed }

func (t *Traffic) sent(m *sim.Message) {
	dial := m.Number == 0 && m.What() == "open"
	switch {
	case m.Number == 0 && !dial:
		t.Broken(m.Conn()) // the client has given up
		return
	case t.ignores(m) || !t.isServer(m.Server().Name()) || t.isServer(m.Client().Name()):
		return
	}
	x := &exchange{Attempt: history.Attempt{Sent: max(t.now(), 0), Dial: dial}, command: m.Command()}
	if len(m.Args) > 1 && (x.command == "EVAL" || x.command == "EVALSHA") {
		x.command = m.Args[1]
	}
	if t.CountsRepeats {
		x.targets = targetsOf(m)
	}
	if dial && t.EarlyTimeout != nil {
		t.conns[m.Client().Name()] = append(t.conns[m.Client().Name()], m.Conn())
	}
	if t.NamesServers {
		x.Server = m.Server().Name()
	}
	x.aside = t.IsLock != nil && !dial && !slices.ContainsFunc(slices.Concat(m.Requests()...), t.IsLock)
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
		x.Ended, x.Failed = max(t.now(), 1), true
	}
	delete(t.pending, conn)
}

// AwaitsLostReply reports whether a request of a machine is overdue, and has ended in neither a reply nor an error.
func (t *Traffic) AwaitsLostReply(machine string) bool {
	return slices.ContainsFunc(t.recent[machine], func(x *exchange) bool {
		return x.Ended == 0 && !x.waiting() && t.now()-x.Sent > t.RoundTrip
	})
}

// Watch collects the requests of a machine.
type Watch struct {
	machine            string
	since              time.Duration
	exchanges, earlier []*exchange
}

// Watch begins to collect what a machine sends. It also keeps the requests that are under way, or have failed within
// the span before.
func (t *Traffic) Watch(machine string, before time.Duration) *Watch {
	t.recent[machine] = slices.DeleteFunc(t.recent[machine], func(x *exchange) bool {
		return x.Ended != 0 && (!x.Failed || x.Ended < t.now()-before)
	})
	w := &Watch{machine: machine, since: t.now(), earlier: slices.Clone(t.recent[machine])}
	t.watches[machine] = append(t.watches[machine], w)
	return w
}

// Stop ends a watch.
func (t *Traffic) Stop(w *Watch) {
	t.watches[w.machine] = slices.DeleteFunc(t.watches[w.machine], func(other *Watch) bool { return other == w })
}

func (x *exchange) failed() bool { return x.Failed || x.Ended == 0 }

// makesUp reports whether a request can have taken the place of one that failed.
func (x *exchange) makesUp() bool { return !x.failed() && !x.Dial && !x.aside }

// leftUnsent reports whether a request of a watch has timed out before it left, and none has succeeded since.
func (t *Traffic) leftUnsent(w *Watch) bool {
	return slices.ContainsFunc(t.conns[w.machine], func(conn uint64) bool {
		at, failed := t.EarlyTimeout(conn)
		return failed && at >= w.since &&
			!slices.ContainsFunc(w.exchanges, func(x *exchange) bool { return x.Sent >= at && x.makesUp() })
	})
}

// Summary says what has become of the requests so far, and forgets those that were answered.
func (t *Traffic) Summary(w *Watch) *history.Traffic {
	sum := &history.Traffic{Unanswered: len(w.exchanges) == 0 || t.leftUnsent(w)}
	for i, x := range w.exchanges {
		if x.failed() {
			sum.Disturbed = true
			sum.Unanswered = sum.Unanswered || !slices.ContainsFunc(w.exchanges[i+1:], func(later *exchange) bool {
				return later.makesUp() && (x.Dial || x.aside || later.command == x.command)
			})
		}
	}
	w.exchanges = slices.DeleteFunc(w.exchanges, func(x *exchange) bool { return !x.failed() })
	overdue := func(x *exchange) bool { return x.Failed || !x.waiting() && t.now()-x.Sent > t.RoundTrip }
	if sum.Disturbed && !slices.ContainsFunc(w.exchanges, overdue) {
		t.open = append(t.open, openSummary{sum, slices.Clone(w.exchanges)})
	}
	return sum
}

// Settle clears Disturbed where a call had merely not waited for its requests, and they have since been served.
func (t *Traffic) Settle() {
	t.open = slices.DeleteFunc(t.open, func(s openSummary) bool {
		s.Disturbed = slices.ContainsFunc(s.exchanges, func(x *exchange) bool { return x.failed() && !x.waiting() })
		return !s.Disturbed || slices.ContainsFunc(s.exchanges, func(x *exchange) bool { return x.Failed })
	})
}

// Idle is for how long a machine has not been waiting for a request that got its reply. It also counts as idle while
// the server has blocked a request.
func (t *Traffic) Idle(w *Watch) (idle time.Duration) {
	busyUntil := w.since
	for _, x := range w.exchanges {
		if !x.failed() && !x.blocked {
			idle += max(x.Sent-busyUntil, 0)
			busyUntil = max(busyUntil, x.Ended)
		}
	}
	return idle + t.now() - busyUntil
}

// MostRepeats is how often the machine has sent the same command, with the same first argument, to one server.
func (w *Watch) MostRepeats() (most int) {
	sent := map[target]int{}
	for _, x := range w.exchanges {
		for _, to := range x.targets {
			sent[to]++
			most = max(most, sent[to])
		}
	}
	return most
}

// Attempts lists the requests.
func (w *Watch) Attempts() []history.Attempt { return attemptsOf(w.exchanges) }

// Granted is the time of the latest reply to a request that has set the TTL of a lock key. It is 0 if the last such
// request has none, or one of those that were sent with it to other servers.
func (w *Watch) Granted() (latest time.Duration) {
	var last *exchange
	for _, x := range slices.Backward(w.exchanges) {
		if !x.leases {
			continue
		}
		last = cmp.Or(last, x)
		if !x.failed() {
			latest = max(latest, x.Ended)
		} else if x.Sent == last.Sent {
			return 0
		}
	}
	return latest
}

// RepeatedInVain reports whether a request that gave a lock key its TTL got no reply, and the same command for that
// machine's key was then answered and set no TTL.
func (w *Watch) RepeatedInVain() bool {
	i := slices.IndexFunc(w.exchanges, func(x *exchange) bool { return x.leases && x.failed() })
	return i >= 0 && slices.ContainsFunc(w.exchanges[i+1:], func(later *exchange) bool {
		return later.command == w.exchanges[i].command && later.OwnKey && !later.failed() && !later.leases
	})
}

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
