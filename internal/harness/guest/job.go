package guest

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/sim"
)

// newFunction constructs a job or a leader loop in the guest. The result calls it once.
func (g *Guest) newFunction(d *declaration, on *picklock.Machine) (func(context.Context) error, error) {
	if _, err := g.machine(on).application(d); err != nil {
		return nil, err
	}
	return func(ctx context.Context) error {
		c, err := g.callApplication(ctx, d, on, d.method(ctx))
		if c == nil {
			return err
		}
		return c.applicationError(err)
	}, nil
}

// callApplication starts another process if the last has exited, as cron does. The call is nil if that fails.
func (g *Guest) callApplication(
	ctx context.Context, d *declaration, on *picklock.Machine, method string,
) (*call, error) {
	if err := sim.CurrentProxy().Context().Err(); err != nil { // a machine that has crashed must not boot again
		return nil, err
	}
	h, err := g.machine(on).application(d)
	if err != nil {
		return nil, err
	}
	lease := decimal(on.Lease().Microseconds())
	c, _, err := h.invoke(ctx, newHold(), "call", h.caller(), method, "-1", lease, "1", encode(on.Key()))
	return c, err
}

// application is the one job or loop of the process. The first call constructs it, and concurrent ones wait for that.
func (m *machine) application(d *declaration) (_ *handle, err error) {
	m.constructing <- struct{}{}
	defer func() { <-m.constructing }()
	if m.constructed == nil {
		m.constructed, err = m.newApplication(d)
	}
	return m.constructed, err
}

func (m *machine) newApplication(d *declaration) (*handle, error) {
	m.guest.enforce(d)
	m.guest.mutex.Lock()
	if m.declaration = d; m.guest.observes {
		m.stepLocked(newEvent("observe", 0))
	}
	m.guest.mutex.Unlock()
	h := &handle{machine: m}
	members, err := h.construct("new"+string(d.kind), d.name, m.on)
	if err != nil {
		return nil, err
	}
	if err := d.checkProperties(members); err != nil {
		m.refuse(err.Error(), "")
		return nil, err
	}
	m.dataSink().Constructed(declared.Application{
		Changes: m.fileChanges, IgnoredInvariant: d.ignoredInvariant, LoopTimedOnce: m.loopTimedOnce.Load,
		HasStubs: m.hasStubs.Load,
	})
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	m.isApplication, h.shared = true, d.job.Concurrent
	m.files.markConstructed()
	return h, nil
}

func (m *machine) fileChanges() []declared.FileChange {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	return m.files.changes()
}

// contextOf says for which call, and from where, an action enters a stand-in. Only the guest knows whether a
// cancellation of the call reaches it.
func (m *machine) contextOf(a *action) (ctx context.Context, purpose any) {
	ctx = context.Background()
	if c := m.callNumbered(a.number); c != nil {
		ctx, purpose = context.WithoutCancel(c.ctx), c.purpose
	}
	return declared.WithStack(ctx, m.framesOf(a.detail)), purpose
}

// work performs one piece of work.
func (m *machine) work(a *action) {
	id := a.id
	ctx, purpose := m.contextOf(a)
	if a.verb == "effect" || a.verb == "item" && !m.timesItem(a.number) {
		ctx = declared.AsWrite(ctx)
	}
	ctx, m.works[id] = context.WithCancel(ctx)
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

// exit ends the process of a job or a leader loop, and so its connections, its work and its calls.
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
	for _, c := range m.calls {
		c.finish(action{word: "error", text: reason})
	}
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
		if failure := constructionFailure(actions); failure != nil {
			refusals = append(refusals, failure)
		}
	}
	if len(refusals) == len(g.declarations) {
		return refusals[0]
	}
	return nil
}
