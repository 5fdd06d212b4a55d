package guest

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// newFunction constructs a job or a leader loop in the guest. The result calls it once.
func (g *Guest) newFunction(d *declaration, on *picklock.Machine) (func(context.Context) error, error) {
	h, err := g.machine(on).newApplication(d)
	if err != nil {
		return nil, err
	}
	method := map[kind]string{jobKind: "run", leaderKind: "lead"}[d.kind]
	return func(ctx context.Context) error {
		if h.machine.exited.Load() { // as cron does, the next call starts another process
			next, err := g.machine(on).newApplication(d)
			if err != nil {
				return err
			}
			h = next
		}
		request := []string{decimal(h.id), method, "-1", decimal(on.Lease().Microseconds()), "1", encode(on.Key())}
		c, _, err := h.invoke(ctx, newHold(), "call", request...)
		return c.applicationError(err)
	}, nil
}

func (m *machine) newApplication(d *declaration) (*handle, error) {
	m.guest.enforce(d)
	h := &handle{machine: m}
	members, err := h.construct("new"+string(d.kind), d.name, m.on)
	if err != nil {
		return nil, err
	}
	if err := d.checkProperties(members); err != nil {
		m.refuse(err.Error(), "")
		return nil, err
	}
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	m.isApplication = true
	return h, nil
}

// work performs one piece of work. Only the guest knows whether a cancellation of the call reaches it.
func (m *machine) work(a *action) {
	id, ctx := a.id, context.Background()
	var purpose any
	if c := m.callNumbered(a.number); c != nil {
		ctx, purpose = context.WithoutCancel(c.ctx), c.purpose
	}
	ctx, m.works[id] = context.WithCancel(declared.WithStack(ctx, m.framesOf(a.detail)))
	defer m.process.Work(purpose)()
	m.process.Go("guest work", func() {
		result := "ok"
		if err := m.on.Work(ctx); errors.Is(err, picklock.ErrWork) {
			result = "error"
		}
		m.guest.mutex.Lock()
		defer m.guest.mutex.Unlock()
		if end := m.works[id]; end != nil {
			delete(m.works, id)
			end()
			m.workFailed = m.workFailed || result == "error"
			m.stepLocked(newEvent("worked", id, result))
		}
	})
}

// leave ends a piece of work early. Process.Go keeps the order of the guest's actions.
func (m *machine) leave(id int64) {
	if end := m.works[id]; end != nil {
		delete(m.works, id)
		m.process.Go("guest work", end)
	}
}

func (m *machine) duty(a *action) {
	_ = m.on.Duty(declared.WithStack(context.Background(), m.framesOf(a.detail))) // only a context can fail it
}

// exit ends the process of a job or a leader loop, and so its connections, its work and its call.
func (m *machine) exit(reason string) {
	m.exited.Store(true)
	m.ended.Store(true)
	m.timer.Stop()
	for _, id := range slices.Sorted(maps.Keys(m.conns)) {
		m.conns[id].close()
	}
	for _, id := range slices.Sorted(maps.Keys(m.works)) {
		m.leave(id)
	}
	m.process.Print("the process exits: " + reason)
	m.calls[len(m.calls)-1].finish(action{word: "error", text: reason})
}

// Rehearse constructs each job and leader loop as far as that goes without a server, since the constructor is where an
// application is imported. That completes Sources. It is an error if all are refused.
func (g *Guest) Rehearse() error {
	var refusals []error
	for _, d := range g.declarations {
		if d.kind == lockKind {
			continue
		}
		server := "redis:6379" + strings.Repeat(",redis:6379", max(d.Servers-1, 0))
		if d.ZooKeeper {
			server = "zookeeper:2181"
		}
		construct := newEvent("new"+string(d.kind), 1, encode(d.name), decimal(d.Lease.Microseconds()), "1", server,
			encode("job"))
		g.enforce(d)
		actions, err := g.offstage(construct, newEvent("sources", 0))
		if err != nil {
			return err
		}
		g.noteUnmatched(actions)
		for _, a := range actions {
			if a.verb == "source" && !slices.Contains(g.Sources, a.text) {
				g.Sources = append(g.Sources, a.text)
			}
		}
		if i := slices.IndexFunc(actions, func(a action) bool { return a.verb == "refuse" }); i >= 0 {
			refusals = append(refusals, &LoadError{actions[i].text + stackEnds(actions[i].detail), actions[i].detail})
		}
	}
	if len(refusals) == len(g.declarations) {
		return refusals[0]
	}
	return nil
}
