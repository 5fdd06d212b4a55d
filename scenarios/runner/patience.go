package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim"
)

// patience watches the actor of a base run while the reply to one of its steps is held back.
type patience struct {
	run   *run
	since time.Duration
	// waited is how long after the step the actor gave up; 0 if it has not.
	waited time.Duration
	// seen counts the events of the history that were looked at.
	seen int
}

// measurePatience returns for how long the actor waits for the reply, or 0 if it does not give up.
func (s *baseRunner) measurePatience(c plan.StepCase) (time.Duration, error) {
	r, err := s.baseRun(c)
	if err != nil {
		return 0, err
	}
	p := &patience{run: r, since: c.Step.End}
	r.steps = &stepLog{witness: p}
	r.enough = func() bool { return p.hasEnded() || r.steps.full() }
	err = r.execute(s.t).harnessError()
	return p.waited, err
}

func (p *patience) giveUp(at time.Duration) {
	if p.waited == 0 && at > p.since {
		p.waited = at - p.since
	}
}

// Message implements sim.Witness. A client that has timed out usually closes its connection.
func (p *patience) Message(fate sim.Fate, m *sim.Message) {
	closes := fate == sim.FateWritten && !m.Reply && m.Number == 0 && m.What() != "open"
	if closes && m.Client().Name() == plan.Actor {
		p.giveUp(p.run.world.Now())
	}
}

// Broken implements sim.Witness.
func (*patience) Broken(uint64) {}

// hasEnded also counts a failed acquire and the end of the hold as giving up.
func (p *patience) hasEnded() bool {
	for events := p.run.recorder.history.Events; p.seen < len(events); p.seen++ {
		e := &events[p.seen]
		failed := e.F == history.Acquire && (e.Type == history.Fail || e.Type == history.Info)
		if e.Node == plan.Actor && e.ByClient() && (failed || e.F == history.Lost || e.F == history.Release) {
			p.giveUp(e.Time)
		}
	}
	return p.waited > 0
}
