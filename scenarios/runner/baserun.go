package runner

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/judge"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/survey"
	"github.com/picklock-dev/picklock/sim"
)

// mostIdleEvents is what a run may spend on heartbeats and timers while it waits for a job's next period. Beyond it,
// idle processes exit, and the whole run may have mostPeriodEvents.
const mostIdleEvents, mostPeriodEvents = 2000, 100_000

// baseRunner makes the runs that a survey asks for.
type baseRunner struct {
	*driver
	*plan.Enumeration
}

func (c *driver) answer(q survey.Request) (reply survey.Reply, err error) {
	e, err := plan.NewEnumeration(c.setup.Scenario, c.entry.Guarantees)
	if err != nil {
		return reply, err
	}
	e.Survey = q.Known
	switch s := (&baseRunner{c, e}); q.Stage {
	case survey.Footprint:
		noKey := c.footprint.locks.Works && !c.footprint.known()
		reply.Footprint = survey.FootprintFacts{
			NoKey: noKey, NoLeaks: noKey && c.policy.options.MaySkip, WorksOnce: c.footprint.onlyCall != nil,
			Recovery: c.entry.Recovery, LongestLease: c.footprint.locks.LongestLease(c.entry.Lease),
		}
	case survey.Patience:
		reply.Waited, err = s.measurePatience(e.Cases()[q.Case])
	case survey.Period:
		reply.Period, err = s.surveyPeriods()
	default:
		reply.BaseRun, err = s.takeSteps(e.Cases()[q.Case])
	}
	return reply, err
}

func (s *baseRunner) takeSteps(base plan.StepCase) (facts survey.BaseRunFacts, err error) {
	r, err := s.baseRun(base)
	if err != nil {
		return facts, err
	}
	r.setup.Trace, r.steps = sim.Full, &stepLog{lines: s.Lines(base)}
	r.enough = r.steps.full
	rec := r.execute(s.t)
	if err := rec.harnessError(); err != nil || rec.Outcome.Evidence == nil {
		return facts, err
	}
	if r.steps.full() {
		if err := s.refuseFlood(base, rec.History); err != nil {
			return facts, err
		}
	}
	seen := map[survey.Identity]bool{}
	for _, step := range r.steps.steps(rec) {
		if !seen[step.Identity] && (base.Step == nil || step.Begin > base.Step.Begin) {
			seen[step.Identity], facts.Steps = true, append(facts.Steps, step)
		}
	}
	// A run that the code has ended, by a panic or an unsupported command, reports that itself.
	ranOut := rec.Outcome.Err == nil && rec.Unsupported == "" && (r.steps.full() || r.world.Now() >= r.scenario.Until)
	facts.Cut, facts.InCall = r.steps.full(), ranOut && inCall(rec.History, plan.Actor)
	facts.Informed = tally.LeniencyOf(rec.History.Events, nil).Informed
	// A thread of Python cannot be cancelled, and a function in Node need not take a signal.
	if s.entry.Guest && base.Disturbance() == plan.Stop && base.Step.Kind == plan.WorkStep {
		facts.NoCancel = new(slices.ContainsFunc(rec.History.Events, func(e history.Event) bool {
			return e.F == history.Release && e.Type == history.Invoke && e.Command == ""
		}))
	}
	return facts, nil
}

// refuseFlood fails if the seed of a case will be cut short. That ends the campaign, so more base runs would only delay
// the result. It is given the history of a base run that has used up its requests.
func (s *baseRunner) refuseFlood(c plan.StepCase, h *history.History) error {
	hasEntered := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Node == plan.Actor && enters(&e) })
	if !hasEntered {
		return nil
	}
	if _, violated := judge.EndOfFirstViolations(h); c.Step != nil && !violated {
		return nil // a busy program has many such base runs, and each would cost a whole run
	}
	whole, err := s.newRun(s.WholeRun(c))
	if err != nil {
		return err
	}
	seed := driver{whole.testCase, s.t}
	flood := seed.executeUpToViolation().Outcome.CutShort
	if flood != "" {
		return fmt.Errorf("the case %s has a violation, and then %s", c.Name(), flood)
	}
	return nil
}

func (s *baseRunner) baseRun(base plan.StepCase) (*run, error) {
	return s.newRun(s.BaseRun(base))
}

func (s *baseRunner) newRun(scenario *scenarios.Scenario, injected faults.Plan, err error) (*run, error) {
	if err != nil {
		return nil, err
	}
	c := s.testCase
	c.use(scenario)
	c.setup.Oversleep = OversleepOf(c.setup.Scenario, 1)
	return c.dryRun(injected), nil
}

// inCall reports whether a history ends while a machine acquires, holds or releases.
func inCall(h *history.History, machine string) bool {
	for _, e := range slices.Backward(h.Events) {
		if e.Node == machine && e.ByClient() && (e.F == history.Acquire || e.F == history.Release) {
			return e.Type == history.Invoke || e.F == history.Acquire && e.Type == history.OK
		}
	}
	return false
}

// tryPeriod finds out how a run can wait for a whole period: with the idle application running, or else without it.
func (s *baseRunner) tryPeriod() error {
	r, err := s.baseRun(s.Cases()[0])
	if err != nil {
		return err
	}
	idle := r.scenario.Until
	r.scenario.Until += s.entry.Guarantees.Job.Every
	r.scenario.Heal = r.scenario.Until
	if s.Period, err = s.endsWithin(r, idle, mostIdleEvents); s.Period || err != nil {
		return err
	}
	s.Period, s.Exits = true, true
	for _, c := range s.Cases() {
		if c.Step != nil || !s.Period || err != nil {
			break
		}
		if r, err = s.newRun(s.WholeRun(c)); err == nil { // a process that keeps the lock does not exit
			s.Period, err = s.endsWithin(r, idle, mostPeriodEvents)
		}
	}
	return err
}

// endsWithin executes a run, and reports whether it had at most so many events after a time.
func (s *baseRunner) endsWithin(r *run, from time.Duration, most int) (bool, error) {
	events := 0
	r.enough = func() bool {
		if r.world.Now() > from {
			events++
		}
		return events > most
	}
	err := r.execute(s.t).harnessError()
	return events <= most, err
}
