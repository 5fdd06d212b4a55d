package runner

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/sim"
)

// transcript defines the states of an exhaustive search without assuming what a lock remembers. A deterministic
// machine is a function of what it has received and when, so its state is the hash of that.
//
// Only a Redis server is known better. Say a GET takes 1 ms and its reply 2 ms, or the other way round. If the reply
// and the keys are the same afterwards, nobody can tell the two runs apart.
type transcript struct {
	run      *run
	trail    *trail.Trail
	machines map[*sim.Node]uint64
	faults   uint64
	// redis has the servers whose keys are still their whole state.
	redis map[string]bool
}

// keyCommands leave nothing on a server that depends on their order or time, except in its keys. WATCH and blocking
// commands do.
var keyCommands = strings.Fields(`HELLO AUTH PING TIME SCRIPT EVAL EVALSHA MULTI EXEC GET MGET SET SETNX SETEX PSETEX
	GETSET GETDEL DEL UNLINK EXISTS INCR INCRBY DECR EXPIRE PEXPIRE EXPIREAT PEXPIREAT TTL PTTL`)

func isKeyCommand(args []string) bool {
	if len(args) > 1 && strings.EqualFold(args[0], "CLIENT") {
		return strings.EqualFold(args[1], "SETINFO")
	}
	return len(args) > 0 && slices.Contains(keyCommands, strings.ToUpper(args[0]))
}

func newTranscript(r *run) *transcript {
	t := &transcript{run: r, trail: &trail.Trail{}, machines: map[*sim.Node]uint64{}, redis: map[string]bool{}}
	_, onRedis := r.backend.(*redises)
	// A fault that lasts, or a service time, can make requests queue inside a server.
	queues := slices.ContainsFunc(r.setup.Plan, func(f faults.Fault) bool { return f.For > 0 }) ||
		r.scenario.Profile.Covers(r.scenario.Server)
	for _, name := range r.scenario.ServerMachines() {
		t.redis[name] = onRedis && !queues && r.scenario.Replicas == 0 && !r.entry.Guarantees.Cluster
	}
	return t
}

func (t *transcript) now() uint64 { return uint64(t.run.world.Now() / t.run.scenario.Tick) }

// note adds a message to a machine's transcript. The timers show whether one of this tick has fired before it.
func (t *transcript) note(node *sim.Node, says uint64) {
	if !t.redis[node.Name()] {
		t.machines[node] = fold(t.machines[node], says, t.now(), t.timers(node))
	}
}

func (t *transcript) timers(node *sim.Node) (sum uint64) {
	for _, at := range node.Timers() {
		sum = fold(sum, uint64(at/t.run.scenario.Tick))
	}
	return sum
}

func (t *transcript) Sent(m *sim.Message) (says, times uint64) {
	says = fold(hashText(m.From().Name()), hashText(m.To().Name()), m.Conn(), m.Number, m.Sum())
	t.note(m.From(), says)
	return says, 0
}

func (t *transcript) Handed(m *sim.Message, says uint64) {
	if server := m.To().Name(); t.redis[server] && len(m.Payload()) > 0 {
		requests := m.Requests()
		t.redis[server] = len(requests) > 0 &&
			!slices.ContainsFunc(requests, func(args []string) bool { return !isKeyCommand(args) })
	}
	t.note(m.To(), says)
}

func (t *transcript) event(e *history.Event) {
	if e.F == history.FaultApplied {
		t.faults = fold(t.faults, t.now(), hashText(e.Node), hashText(e.Command))
	} else if e.F == history.Healed && t.run.unfinished > 0 {
		t.trail.Unfinished = true
	}
}

func (t *transcript) State() uint64 {
	state := fold(t.now(), t.faults)
	for _, node := range t.run.world.Nodes() {
		state = fold(state, t.machines[node], t.timers(node))
	}
	if servers, onRedis := t.run.backend.(*redises); onRedis {
		for at, stored := range servers.contents() { // order-free: a sum
			state += fold(uint64(at.server), hashText(at.key), hashText(stored.Value), uint64(stored.Deadline))
		}
	}
	return state
}
