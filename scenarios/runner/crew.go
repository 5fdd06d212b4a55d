package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// crew is the client threads of a run.
type crew struct {
	clients     []*client      // current incarnations, in order of machines and their threads
	generations map[string]int // how often each machine has restarted with a new identity
	unfinished  int            // programs
	looped      []*sim.Node    // the machines whose loop has begun
	// nextCalls has the machines that are being started for a further call, see exitWhenIdle.
	nextCalls map[*sim.Node]*nextCall
}

// addClient adds the i-th client machine.
func (r *run) addClient(i int) *sim.Node {
	return r.world.NewNode(sim.NodeConfig{
		Name: scenarios.Client(i), Identity: container(r.scenario),
		OnRestart: func(p *sim.Process) {
			for _, c := range r.boot(p.Node(), i) {
				p.Go("program", c.main)
			}
		},
	})
}

// boot makes the threads of a client machine's new incarnation.
func (r *run) boot(node *sim.Node, i int) []*client {
	r.clients = slices.DeleteFunc(r.clients, func(c *client) bool { return c.node == node })
	owner := ownerOf(r.scenario, i, r.generations[node.Name()])
	var threads []*client
	programs := r.scenario.ThreadsOf(node.Name())
	for _, program := range programs {
		c, err := r.newClient(node, program, owner, threads)
		if err != nil {
			r.fail(err)
			return nil
		}
		c.threaded, c.nextCall = len(programs) > 1, r.nextCalls[node]
		delete(r.nextCalls, node)
		c.resumesLoop = r.scenario.FixedSeed != 0 && slices.Contains(r.looped, node)
		if r.scenario.Threads.AreOwners() {
			owner.Thread++
		}
		threads = append(threads, c)
	}
	calls := make([]*requests.Thread, len(threads))
	for k, c := range threads {
		calls[k] = &c.calls
	}
	r.recorder.log.Boot(node.Name(), calls)
	r.clients = append(r.clients, threads...)
	slices.SortStableFunc(r.clients, func(a, b *client) int { return a.machine - b.machine })
	r.unfinished += len(threads)
	return threads
}

// clientOn finds the first thread of a machine.
func (r *run) clientOn(node *sim.Node) *client {
	for _, c := range r.clients {
		if c.node == node {
			return c
		}
	}
	return nil
}

// finished is told that a client's program has ended.
func (r *run) finished(c *client) {
	if !c.finished { // that of a loop counts as ended from its start
		c.finished = true
		r.unfinished--
	}
}

// crashed records the end of a client's incarnation.
func (r *run) crashed(machine string) { r.ended(machine, "") }

// ended is crashed with a reason other than a fault, such as history.Exited.
func (r *run) ended(machine, why string) {
	for _, c := range r.clients {
		if c.node.Name() != machine || c.calls.Dead {
			continue
		}
		c.calls.Dead = true
		if !c.finished {
			r.unfinished--
		}
		r.recorder.holds[c], c.calls.Holds = nil, false
		r.recorder.waits(c, false)
		r.recorder.add(history.Event{
			Process: c.number, Node: machine, Type: history.Info, F: history.Crash, Key: r.scenario.Lock,
			Owner: c.identity, Command: why, CallID: c.callID,
		})
		c.supervise()
	}
}
