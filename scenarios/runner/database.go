package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/sim"
)

// mostStored bounds the bytes of a key and its value. The history has each of them.
const mostStored = 64 << 10

// database is the protected resource of a job, see picklock.Store.
type database struct {
	run    *run
	values map[string]string
	// writes are those that took effect, in order.
	writes []storeWrite
	// pending has the accesses that are on their way, by the ticket in their request.
	pending map[string]pendingAccess
}

type storeWrite struct {
	machine, key, before string
	time                 time.Duration
}

type pendingAccess struct {
	declared.Access

	by    *client
	stack []evidence.Frame
}

func newDatabase(r *run) sim.Service {
	r.database = &database{run: r, values: map[string]string{}, pending: map[string]pendingAccess{}}
	return r.database
}

// Store implements declared.StandIn.
func (s standIn) Store(ctx context.Context, a declared.Access) string {
	c := s.client
	call := s.run.policy.callOf(s, ctx)
	if call != nil {
		c = call.by
	}
	if size := len(a.Key) + len(a.Value); a.Key == "" || size > mostStored {
		sim.Proxy{Process: c.process}.Abort(lockcode.Unsupported, fmt.Sprintf(
			"the store got the key %q and %d bytes in all: want a key that is not empty, and at most %d bytes",
			visible.Short(a.Key), size, mostStored), lockcode.Stack())
		return ""
	}
	ticket, access := fmt.Sprint(c.number, ".", c.accesses.Add(1)), pendingAccess{a, c, c.source(ctx)}
	origin := originOf(ctx)
	c.do(func() {
		if call != nil {
			access.by = call.thread
		}
		if origin != nil {
			c.run.database.count(origin, a.Key)
		}
		c.run.database.pending[ticket] = access
	})
	reply, _ := c.store.Do(c.process.Context(), a.Command, a.Key, a.Value, ticket) // it fails only with the machine
	before, _ := reply.(string)
	return before
}

// count notes an access of a call. A key that the job has written can be a further lock.
func (d *database) count(call *functionCall, key string) {
	call.accesses++
	if _, isWritten := d.values[key]; isWritten {
		call.sharedRequests++
	}
}

// Command implements sim.Session.
func (d *database) Command(args []string) (any, []byte, bool) {
	r, ticket := d.run, args[len(args)-1]
	a := d.pending[ticket]
	delete(d.pending, ticket)
	before := d.valueAt(a.Key, r.world.Now()-a.Lag)
	e := history.Event{Type: history.Info, F: history.Access, Command: a.Command, Key: a.Key, Value: before}
	if before != d.values[a.Key] {
		e.Wait = a.Lag
	}
	if a.Command == declared.Put || a.Command == declared.Swap && before == a.Expected {
		d.values[a.Key], e.Value, e.Accepted = a.Value, a.Value, true
		if r.world.Now() >= 0 {
			d.writes = append(d.writes, storeWrite{a.by.node.Name(), a.Key, before, r.world.Now()})
		}
		r.world.Changed()
	}
	if e.Key, e.Value = visible.Text(e.Key), visible.Text(e.Value); !r.asserting && r.world.Now() >= 0 {
		r.noteEntered(a.by.add(e), a.stack)
	}
	return before, []byte(before), false
}

func (d *database) valueAt(key string, at time.Duration) string {
	value := d.values[key]
	for _, w := range slices.Backward(d.writes) {
		if w.time <= at {
			break
		} else if w.key == key {
			value = w.before
		}
	}
	return value
}

// undo takes back the writes of a machine.
func (d *database) undo(machine string) {
	for _, w := range slices.Backward(d.writes) {
		if w.machine == machine {
			d.values[w.key] = w.before
		}
	}
}

func (d *database) Accept(*sim.ServiceConn) sim.Session { return d }
func (*database) Describe([]byte) []string              { return nil }
func (*database) Restart(bool)                          {}
func (*database) Bytes([]byte)                          {}
func (*database) Closed()                               {}
