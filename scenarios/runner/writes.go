package runner

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/sim/redis"
)

// writeWatcher records which requests of a user-supplied lock changed data.
type writeWatcher struct{ *redises }

func watchWrites(r *redises) watcher { return writeWatcher{r} }

func (writeWatcher) connect(*client, *impl.Environment) []func(context.Context) { return nil }
func (writeWatcher) restarted(*redis.Machine, int)                              {}

// failed gives the benefit of the doubt to a lock that fails with a command that no known release has, unless it has
// chosen a release: the command may be that of a module or of a newer server.
func (w writeWatcher) failed(c *client, err error) {
	if w.run.entry.ServerVersion == "" && redis.Lacks(err.Error()) {
		c.do(func() { w.run.unsupported("Redis", "a command of the lock: "+err.Error()) })
	}
}

// promoting records by how much leases end early since another clock judges them, and that the new primary may not know
// of them.
func (w writeWatcher) promoting(server int, ahead time.Duration, lagging bool) {
	name := w.run.scenario.ServerMachines()[server]
	if lagging {
		w.run.recorder.leasesEnd(name, w.run.scenario.Lease, faults.FailOver, history.CommandRestart)
	}
	if ahead > 0 {
		w.run.recorder.leasesEnd(name, ahead, faults.ClockStep, history.CommandRestart)
	}
}

func (w writeWatcher) executed(machine *redis.Machine, server int, e redis.Executed) {
	if w.findsSlot {
		_, w.run.foresight.found = w.cluster.FirstWrite()
	}
	if !e.Changed() {
		return
	}
	if w.groups != nil && machine != w.machines[server] && !slices.Contains(w.elsewhere, machine) {
		w.promoting(server, 0, true) // what a demoted primary grants is worth nothing
	}
	r := w.run.recorder
	request := r.log.Arrived(e.Conn)
	call := request.Call
	if call == nil {
		return
	}
	if request.Place > 0 {
		call.Winner = request.Place
		call.Changed.Store(&request.Sent)
	}
	by := r.threads[call.Thread.Process]
	fact := history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: r.lock, Node: by.node.Name(),
		Owner: by.identity, Command: strings.ToUpper(e.Args[0]), Value: strings.Join(e.Args[1:], " "),
		Call: call.Index, Wait: r.world.Now() - request.Left,
	}
	if len(w.machines) > 1 {
		fact.Server = w.run.scenario.ServerMachines()[server]
	}
	r.add(fact)
}
