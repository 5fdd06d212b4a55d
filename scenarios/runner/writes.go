package runner

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/requests"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/sim/redis"
)

// writeWatcher records which requests of a user-supplied lock changed data, and dates leases by them.
type writeWatcher struct {
	*redises

	expiries map[serverKey]int64 // as the latest write left them
}

func watchWrites(r *redises) watcher { return writeWatcher{r, map[serverKey]int64{}} }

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
	w.run.world.Changed()
	if w.groups != nil && machine != w.machines[server] && !slices.Contains(w.elsewhere, machine) {
		w.promoting(server, 0, true) // what a demoted primary grants is worth nothing
	}
	r := w.run.recorder
	request := r.log.Arrived(e.Conn)
	ofLock, call := w.date(machine, server, e, request), request.Call
	if call == nil {
		return
	}
	if request.Place > 0 {
		call.Winner = request.Place
	}
	by := r.threads[call.Thread.Process]
	fact := history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: r.lock, Node: by.node.Name(),
		Owner: by.identity, Command: strings.ToUpper(e.Args[0]), Value: strings.Join(e.Args[1:], " "),
		Call: call.Index, Wait: r.world.Now() - request.Left, Aside: !ofLock,
	}
	if len(w.machines) > 1 {
		fact.Server = w.run.scenario.ServerMachines()[server]
	}
	r.add(fact)
}

// date tells the calls that a request can be of what it did to lock keys, and reports whether it changed one. Where
// those are not known, all keys count as one.
func (w writeWatcher) date(
	machine *redis.Machine, server int, e redis.Executed, request requests.Request,
) (ofLock bool) {
	f, calls := &w.run.footprint, request.Beside
	if request.Place > 0 {
		calls = []*requests.Call{request.Call}
	}
	for _, key := range e.Keys() {
		if f.known() && !slices.Contains(f.keys, key) {
			continue
		}
		ofLock = true
		effect := w.effect(machine, serverKey{server, key})
		write := requests.Write{Server: server, Key: key, Effect: effect, Sent: request.Sent}
		if !f.known() {
			write.Key, write.Effect = "", max(write.Effect, requests.Changed)
		}
		for _, call := range calls {
			if call.Lease.Wrote(write); call.Kind == faults.Release && write.Effect == requests.Leased {
				r := w.run.recorder
				r.handed.at, r.handed.after = r.world.Now(), int64(len(r.history.Events))
			}
		}
	}
	return ofLock || !f.known()
}

func (w writeWatcher) effect(machine *redis.Machine, k serverKey) requests.Effect {
	before := w.expiries[k]
	expiry, exists := machine.Expiry(k.key)
	switch w.expiries[k] = expiry; {
	case !exists:
		return requests.Removed
	case expiry != 0 && expiry != before:
		return requests.Leased
	}
	return requests.Changed
}
