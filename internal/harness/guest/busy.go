package guest

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// backlog is what waits while a machine's only thread polls the clock. Node cannot suspend that thread, so it advances
// its own clock within the step, and the host lets the same time pass afterwards.
type backlog struct {
	actions []action // the rest of that step
	events  []event
}

// isQuery reports whether an event runs none of the user's code, and needs its answer at once.
func (e event) isQuery() bool { return e.verb == "timers" || e.verb == "census" }

// stayBusy takes the rest of a step, from an action busy on.
func (m *machine) stayBusy(rest []action) {
	var span time.Duration
	for ; rest[0].verb == "busy"; rest = rest[1:] { // a step ends with idle
		span += micros(rest[0].id)
	}
	if rest[len(rest)-1].id == noTimer { // nothing is waiting to run
		m.eventLoop().LoopResumed()
	}
	m.busy = &backlog{actions: slices.Clone(rest)}
	m.clock.AfterFunc(span, m.catchUp)
}

func (m *machine) catchUp() {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if m.process.Context().Err() != nil {
		return
	}
	waiting := m.busy
	m.busy = nil
	m.eventLoop().LoopResumed()
	m.performAll(waiting.actions, m.clock.Now())
	for _, e := range waiting.events {
		m.stepLocked(e) // if the machine is busy again, this adds the event to the new backlog
	}
}

func (m *machine) eventLoop() declared.LoopSink { return m.standIn.(declared.LoopSink) }

// noteEventLoop takes an action that tells of a blocked event loop.
func (m *machine) noteEventLoop(a *action) {
	at := lockcode.Blame(lockcode.Parse(a.detail))
	switch a.verb {
	case "blocked":
		m.process.BlockedLoop(lockcode.Site(at), micros(a.id))
	case "starving":
		m.eventLoop().LoopBlocked(at)
	default:
		m.eventLoop().LoopResumed()
	}
}
