package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim/redis"
)

// watcher is the part of a run on Redis that depends on whether the lock's data is decoded.
type watcher interface {
	// failed is told of each error of the lock, on the goroutine of its client.
	failed(c *client, err error)
	// executed sees each command of a machine of a server.
	executed(machine *redis.Machine, server int, e redis.Executed)
	// promoting is told before a replica is promoted: its clock is ahead by so much, and it may lack writes.
	promoting(server int, ahead time.Duration, lagging bool)
	// restarted is told when a machine has come back, or has been promoted.
	restarted(machine *redis.Machine, server int)
}

// recordWatcher interprets the data of a built-in lock, see storedRecord.
type recordWatcher struct{ *redises }

func watchRecords(r *redises) watcher {
	recorder, s := r.run.recorder, r.run.scenario
	for i, name := range s.ServerMachines() {
		stored := &storedRecord{recorder: recorder, machine: r.machines[i], key: s.Lock, jitter: r.jitter(name)}
		if len(r.machines) > 1 {
			stored.key += "@" + name
			recorder.majority = &majority{lease: s.Lease}
		}
		recorder.stored = append(recorder.stored, stored)
	}
	return recordWatcher{r}
}

func (recordWatcher) failed(*client, error)              {}
func (recordWatcher) promoting(int, time.Duration, bool) {}

func (w recordWatcher) executed(machine *redis.Machine, server int, e redis.Executed) {
	if w.machines[server] == machine {
		w.run.recorder.stored[server].executed(e)
	}
}

func (w recordWatcher) restarted(machine *redis.Machine, server int) {
	if stored := w.run.recorder.stored[server]; w.machines[server] == machine {
		stored.machine = machine
		stored.refresh(history.CommandRestart, nil)
	}
}
