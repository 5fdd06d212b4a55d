package runner

import (
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/survey"
)

// followsCalendar reports whether a job that has worked skips a call just before midnight, and works just after it.
func (x *keyExperiment) followsCalendar() bool {
	every := x.entry.Guarantees.Job.Every
	if every == 0 || 24*time.Hour%every != 0 || x.policy.options.MaySkip {
		return false
	}
	r := x.newRun(lockkeys.Setting{})
	if r == nil {
		return false
	}
	scenario, err := plan.AroundMidnight(x.scenario, x.entry)
	if err != nil {
		x.err = err
		return false
	}
	r.use(scenario)
	first, before, after := entryOf(r, plan.Holder), entryOf(r, plan.Rival), entryOf(r, plan.Actor)
	r.steps = &stepLog{}
	r.enough = func() bool { return r.steps.full() || r.world.Now() > r.scenario.Until }
	x.execute(r)
	return first() != nil && before() == nil && after() != nil
}

// surveyPeriods finds out how a case gets to a job's next period, and which requests a call sends as that begins.
func (s *baseRunner) surveyPeriods() (survey.PeriodFacts, error) {
	err := s.tryPeriod()
	facts := survey.PeriodFacts{Period: s.Period, Exits: s.Exits}
	switch {
	case err != nil || s.policy.options.MaySkip || s.Spins:
		return facts, err
	case s.footprint.calendar:
		facts.Periods = plan.CalendarPeriods
	case s.Period && !s.Exits:
		facts.Periods = plan.SlidingPeriods
	default:
		return facts, nil
	}
	s.Periods = facts.Periods
	base := s.PeriodCases()[0]
	seen, err := s.takeSteps(base)
	for _, step := range seen.Steps {
		if step.Request != "" && step.InCall && step.Phase == plan.BeforeWork {
			step.Role = base.Role()
			facts.Steps = append(facts.Steps, step.Step)
		}
	}
	return facts, err
}
