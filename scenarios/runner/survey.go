package runner

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/sim"
)

// surveyRounds are the undisturbed base runs, and those under a first disturbance.
const surveyRounds = 2

// mostIdleEvents is what a run may spend on heartbeats and timers while it waits for a job's next period. Beyond it,
// idle processes exit, and the whole run may have mostPeriodEvents.
const mostIdleEvents, mostPeriodEvents = 2000, 100_000

// Enumerate returns the scenario of a setup. If that has enumerated cases and no survey yet, the result is a copy with
// the survey of the setup's lock, and with one seed for each case.
func Enumerate(t *testing.T, setup Setup) *scenarios.Scenario {
	s := setup.Scenario
	if s == nil || s.Cases != scenarios.Enumerated {
		return s
	}
	entry, err := setup.Locks.lookup(setup.Implementation)
	if err != nil || s.Survey != "" {
		return s // a run reports the error
	}
	surveys, key := cmp.Or(setup.Locks, global).surveys, [2]string{setup.Implementation, string(s.YAML())}
	survey, known := surveys.Load(key)
	if !known {
		survey = surveyOf(t, Setup{Scenario: s, Implementation: setup.Implementation, Locks: setup.Locks, Seed: 1})
		surveys.Store(key, survey)
	}
	return plan.WithSurvey(s, entry.Guarantees, survey.(string))
}

// surveyOf leaves out a round that kills its worker. The cases of the round before have the same runs, and report it.
func surveyOf(t *testing.T, setup Setup) string {
	var survey plan.Survey
	for setup.SurveyRounds = surveyRounds; setup.SurveyRounds > 0; setup.SurveyRounds-- {
		outcome, err := Finish(t, setup)
		if err == nil {
			err = json.Unmarshal([]byte(outcome.Survey), &survey)
		}
		if err == nil {
			break
		}
		survey.Failure, _, _ = strings.Cut(err.Error(), "\n")
	}
	return survey.String()
}

// surveyor makes the base runs of a program.
type surveyor struct {
	*testCase
	*plan.Enumeration

	t    *testing.T
	seen map[stepIdentity]bool
}

func (c *testCase) survey(t *testing.T) *Outcome {
	e, err := plan.NewEnumeration(c.setup.Scenario, c.entry.Guarantees)
	if err != nil {
		return &Outcome{Err: err}
	}
	s := &surveyor{c, e, t, map[stepIdentity]bool{}}
	s.Version, s.Recovery = plan.SurveyVersion, c.entry.Recovery
	s.NoKey = c.footprint.locks.Works && !c.footprint.known()
	s.NoLeaks, s.LongestLease = c.policy.options.MaySkip && s.NoKey, c.footprint.locks.LongestLease(c.entry.Lease)
	for round := range c.setup.SurveyRounds {
		for _, base := range e.Cases() {
			wanted := round == 0 || base.Reveals() && (!s.NoCancel || base.Disturbance() != plan.Stop)
			if wanted && err == nil && !s.Spins {
				err = s.takeSteps(base)
			}
		}
	}
	if err == nil && c.entry.Guarantees.Job.Every > 0 {
		err = s.tryPeriod()
	}
	return &Outcome{Survey: e.String(), Err: err}
}

func (s *surveyor) baseRun(base plan.StepCase) (*run, error) {
	return s.newRun(s.BaseRun(base))
}

func (s *surveyor) newRun(scenario *scenarios.Scenario, injected faults.Plan, err error) (*run, error) {
	if err != nil {
		return nil, err
	}
	c := *s.testCase
	c.scenario, c.setup.Oversleep = scenario, OversleepOf(c.setup.Scenario, 1)
	return c.dryRun(injected), nil
}

// takeSteps adds the steps of a base run that no earlier one has had.
func (s *surveyor) takeSteps(base plan.StepCase) error {
	r, err := s.baseRun(base)
	if err != nil {
		return err
	}
	r.setup.Trace, r.steps = sim.Full, &stepLog{preempts: base.Preempts()}
	r.enough = r.steps.full
	rec := r.execute(s.t)
	if err := rec.harnessError(); err != nil || rec.outcome.Evidence == nil {
		return err
	}
	for _, step := range r.steps.steps(rec) {
		if step.identity.entry = path.Dir(base.Role()); step.Kind == plan.WorkStep {
			step.identity.action = base.Role()
		}
		// If the work is done only once, no rival wants the lock at the release unless the work has failed.
		if s.footprint.onlyCall != nil && base.Step == nil && base.Fails() && step.Phase == plan.AfterWork {
			step.identity.entry = base.Role()
		}
		if base.Step != nil && !s.seen[step.identity] { // a cleanup is one step, whichever failure it follows
			step.identity.replies, step.identity.waited = "", false
		}
		if s.seen[step.identity] || step.Kind == plan.WorkStep && !s.OwnWork(base) ||
			base.Step != nil && step.Begin <= base.Step.Begin {
			continue
		}
		if s.seen[step.identity], step.Role = true, base.Role(); base.Step != nil {
			step.Under = base.Name()
		}
		if step.Request != "" && !slices.ContainsFunc(s.Steps, func(x plan.Step) bool { return x.Request != "" }) {
			s.Lead = step.Begin
		}
		s.Add(step.Step)
	}
	// A run that the code has ended, by a panic or an unsupported command, reports that itself.
	ranOut := rec.outcome.Err == nil && rec.unsupported == "" && (r.steps.full() || r.world.Now() >= r.scenario.Until)
	if ranOut && s.MustReturn(base) && inCall(rec.history, plan.Actor) {
		s.Unfinished = true
	}
	if r.steps.full() {
		s.Cut++
		// The other base runs would be as long, and get no further.
		s.Spins = !slices.ContainsFunc(s.Steps, func(x plan.Step) bool { return x.Kind == plan.WorkStep })
	}
	// A thread of Python cannot be cancelled, and a function in Node need not take a signal.
	if s.entry.Guest && base.Disturbance() == plan.Stop && base.Step.Kind == plan.WorkStep {
		s.NoCancel = slices.ContainsFunc(rec.history.Events, func(e history.Event) bool {
			return e.F == history.Release && e.Type == history.Invoke && e.Command == ""
		})
	}
	return nil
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
func (s *surveyor) tryPeriod() error {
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
func (s *surveyor) endsWithin(r *run, from time.Duration, most int) (bool, error) {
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

// allInjected reports whether each fault of a case was. One that has a copy for each server needs to hit only one of
// them, since the others may not have the key yet.
func allInjected(o *Outcome) bool {
	injected := map[string]bool{}
	for i, f := range o.Plan {
		if f.Kind == faults.Evict {
			f.Node = "server"
		}
		injected[f.String()] = injected[f.String()] || i < len(o.Strikes) && o.Strikes[i] > 0
	}
	return !slices.Contains(slices.Collect(maps.Values(injected)), false) // order-free: all must be
}

// enumerated says which enumerated case a run was, and whether its disturbance came about; nil for any other run.
func (c *testCase) enumerated(rec *recording) *tally.Case {
	if c.setup.Scenario.Cases != scenarios.Enumerated {
		return nil
	}
	e, _ := plan.NewEnumeration(c.setup.Scenario, c.entry.Guarantees) // newCase has read it
	one, _ := e.CaseOf(c.seed)
	result := &tally.Case{Name: one.Name(), Role: one.Role(), Disturbance: one.Disturbance(), Seed: c.seed}
	if step := one.Step; step != nil {
		result.Step, result.Source, result.Under = step.Name, step.Source, step.Under
	}
	if allInjected(rec.outcome) && (rec.gap.raced || !one.Races()) && rec.unsupported == "" {
		result.Reached = 1
	}
	if checker.Overall(rec.outcome.Verdicts) == checker.Violated {
		result.Violated = 1
	}
	return result
}
