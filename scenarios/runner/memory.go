package runner

import (
	"cmp"
	"hash/fnv"
	"math"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// memory defines the states of an exhaustive search. It sees the servers' data and the clients' timers, but not the
// lock's variables. It assumes that these depend only on the results of earlier calls, on the messages since the
// latest acquire began, and on three times: the start of the current call, the deadline of the hold, and the sending
// of a pending request. A lock that asks a time server also remembers the timestamps that its current call last wrote
// and read. Random walks test that assumption; see strategy.Explorer.
type memory struct {
	run     *run
	servers serverState
	tick    time.Duration
	clients map[*sim.Node]*recollection
	struck  time.Duration        // of the latest fault
	before  map[uint64][2]uint64 // by connection: the state on which the latest reply depends
	// tokensTold says that the server's state determines fencing tokens.
	tokensTold bool
	stamp      int64 // the latest timestamp that split has met
}

// recollection is the assumed state of a client.
type recollection struct {
	past     uint64 // results of its calls
	recent   uint64 // messages since its latest acquire began
	began    time.Duration
	returned time.Duration         // from its latest call
	asked    map[uint64]*roundTrip // by connection
	requests uint64
	heard    time.Duration // its latest delivery
	since    time.Duration // when the request for that was sent

	wrote, read int64 // Unix milliseconds; 0 = none
}

// noTime stands for a time that no longer matters.
const noTime = time.Duration(math.MinInt64)

type roundTrip struct {
	asked time.Duration
	open  bool
}

// of returns nil for a server.
func (m *memory) of(node *sim.Node) *recollection {
	c := m.clients[node]
	if c == nil && m.run.clientOn(node) != nil {
		c = &recollection{asked: map[uint64]*roundTrip{}, heard: -1}
		m.clients[node] = c
	}
	return c
}

func (m *memory) Sent(message *sim.Message) (says, times uint64) {
	says = hashText(message.From().Name() + ">" + message.To().Name() + " " + message.What())
	m.stamp = 0
	for _, arg := range message.Args {
		text, left := m.split(arg)
		says, times = fold(says, hashText(text)), fold(times, left)
	}
	switch before := m.before[message.Conn()]; {
	case message.Unasked:
		return message.Sum(), 0
	case message.Reply:
		return fold(says, before[0]), before[1]
	}
	if c := m.of(message.From()); c != nil {
		if message.Number > 0 {
			c.requests++
		}
		now := m.run.world.Now()
		asked := now
		if c.heard == now {
			asked = c.since // a follow-up of the same operation
		}
		c.asked[message.Conn()] = &roundTrip{asked, true}
		c.recent, c.wrote = fold(c.recent, says), cmp.Or(m.stamp, c.wrote)
	}
	return says, times
}

func (m *memory) Handed(message *sim.Message, says uint64) {
	if !message.Reply {
		m.stamp = 0
		content, times := m.servers.answer(message)
		if c := m.of(message.From()); c != nil && message.To().Name() != scenarios.TimeServerMachine {
			c.read = m.stamp
		}
		m.before[message.Conn()] = [2]uint64{content, times}
		return
	}
	c := m.of(message.To())
	if c == nil {
		return
	}
	c.recent = fold(c.recent, says)
	c.heard = m.run.world.Now()
	if x := c.asked[message.Conn()]; x != nil {
		c.since, x.open = x.asked, false
	}
}

// event is called for each event of the history.
func (m *memory) event(e *history.Event) {
	if e.F == history.FaultApplied {
		m.struck = e.Time
	} else if e.F == history.Healed && m.run.unfinished > 0 {
		m.run.explorer.Unfinished = true
	}
	node := m.run.world.Node(e.Node)
	if e.Process < 0 || node == nil {
		return
	}
	c := m.of(node)
	if c == nil {
		return
	}
	says, token := fold(hashText(e.F+string(e.Type)+e.Error), uint64(e.Wait), uint64(e.Count)), uint64(e.Token)
	if m.tokensTold {
		token = 0
	}
	c.began, c.wrote, c.read = noTime, 0, 0
	if e.Type == history.Invoke {
		c.began = m.run.world.Now()
	} else if !e.StandsAlone() {
		c.returned = m.run.world.Now()
	}
	c.past = fold(c.past, says)
	acquires := e.F == history.Acquire || e.F == history.TryAcquire
	switch {
	case !m.rests(node, c):
		c.recent = fold(c.recent, says, token)
	case acquires && e.Type == history.Invoke, e.F == history.Release && e.Type != history.Invoke:
		c.recent = 0
	case acquires:
		c.recent = token
	}
}

// rests reports whether a client has no pending request or timer.
func (m *memory) rests(node *sim.Node, c *recollection) bool {
	for _, x := range c.asked { // order-free: any one will do
		if x.open {
			return false
		}
	}
	return len(node.Timers()) == 0
}

func (m *memory) State() uint64 {
	content, times := m.servers.contents()
	state := fold(content, times)
	strikes, counts := m.run.injector.Strikes(), false
	for i, fault := range m.run.setup.Plan {
		since := m.run.world.Now() - m.struck
		switch {
		case strikes[i] == 0:
			state, counts = fold(state, hashText(fault.String())), true
		case since < fault.For:
			state = fold(state, uint64(i), uint64(since/time.Millisecond))
		default:
			state = fold(state, uint64(i))
		}
	}
	for _, c := range m.run.clients {
		state = fold(state, m.client(c))
		if counts {
			state = fold(state, m.of(c.node).requests) // a pending fault may count them
		}
	}
	return state
}

// client hashes a client's state, with times relative to now.
func (m *memory) client(c *client) uint64 {
	r := m.of(c.node)
	switch {
	case c.calls.Dead:
		return 1
	case c.finished && m.rests(c.node, r):
		return 2
	}
	state := fold(r.past, r.recent, m.ago(r.began), m.run.world.Stream("random/"+c.node.Name()).Draws())
	if m.run.entry.TimeServer {
		state = fold(state, m.until(r.wrote), m.until(r.read))
	}
	timers := c.node.Timers()
	for _, at := range timers {
		state = fold(state, m.ago(at))
	}
	waits := uint64(0)
	for _, x := range r.asked { // order-free: the sum is used
		if x.open {
			waits += fold(m.ago(x.asked))
		}
	}
	state = fold(state, waits)
	holds, until := c.calls.Holds, time.Time{}
	if holds {
		until = m.run.recorder.holds[c][0].deadline
	}
	if tick := m.tick; holds && tick > 0 {
		rest := scenarios.MaxSpan
		if !until.IsZero() {
			rest = max(c.process.Clock().Until(until), 0)
		}
		state = fold(state, uint64((rest+tick-1)/tick))
		if len(timers) > 1 {
			state = fold(state, m.ago(r.returned)) // a renewal may move the deadline beyond the end of the work
		}
	}
	return state
}

// ago returns the distance from now in ticks. Without ticks all times are equal.
func (m *memory) ago(at time.Duration) uint64 {
	tick := m.tick
	if at == noTime || tick == 0 {
		return math.MaxUint64
	}
	return uint64(m.run.world.Now()/tick - at/tick)
}

// until returns the distance of a timestamp from now.
func (m *memory) until(stamp int64) uint64 {
	if stamp == 0 || m.tick == 0 {
		return math.MaxInt64
	}
	return uint64(stamp - m.nowMillis())
}

func (m *memory) nowMillis() int64 {
	return m.run.world.Node(scenarios.StoreMachine).Wall().UnixMilli()
}

// split masks the Unix millisecond timestamps in a text, and hashes them relative to now.
func (m *memory) split(text string) (rest string, times uint64) {
	now := m.nowMillis()
	digits, number := 0, int64(0)
	for i := range len(text) + 1 {
		if i < len(text) && '0' <= text[i] && text[i] <= '9' {
			digits, number = digits+1, 10*number+int64(text[i]-'0')
			continue
		}
		if away := number - now; digits > 9 && digits < 16 && max(away, -away) < scenarios.MaxSpan.Milliseconds() {
			times, m.stamp = fold(times, uint64(away), uint64(i)), number
			text = text[:i-digits] + strings.Repeat("t", digits) + text[i:]
		}
		digits, number = 0, 0
	}
	return text, times
}

func hashText(text string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(text))
	return h.Sum64()
}

// fold hashes a sequence.
func fold(numbers ...uint64) uint64 {
	sum := uint64(len(numbers))
	for _, n := range numbers {
		sum = sim.Mix(sum, n, 0)
	}
	return sum
}
