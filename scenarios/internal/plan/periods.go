package plan

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
)

// Periods says where the periods of a job begin.
type Periods string

// The kinds of periods.
const (
	CalendarPeriods Periods = "calendar" // see history.Job.Calendar
	SlidingPeriods  Periods = "sliding"  // assumed otherwise: a period begins with the call that works
)

const newPeriod = "new-period"

// periodRoles call a job as its second period begins, as cron does. Only the first of them has steps.
var periodRoles = []role{
	{name: newPeriod, cast: callInNewPeriod(Holder, Actor)},
	{name: newPeriod + "-same-machine", cast: callInNewPeriod(Actor, Actor)},
	{name: newPeriod + "-all-machines", cast: callInNewPeriod(Holder, Actor, Rival, Holder)},
}

// periodDisturbances hold a request back until the key of the first period has expired.
var periodDisturbances = []disturbance{
	{name: "slow-request", apply: (*script).hold},
	{name: "rival-works", races: true, apply: func(s *script, at *Step) {
		s.hold(at)
		s.programs[Rival] = nil
		s.await(Rival, s.cue)
		s.call(Rival, s.gap)
	}},
}

// BeginsPeriod reports whether the cases of a role call a job as a period begins.
func BeginsPeriod(role string) bool { return strings.HasPrefix(role, newPeriod) }

// PeriodCases come after all others, so that those keep their seeds. The first is the base run for the steps.
func (e *Enumeration) PeriodCases() (all []StepCase) {
	if e.Periods == "" {
		return nil
	}
	for _, r := range periodRoles {
		all = append(all, StepCase{role: r})
	}
	for i := range periodDisturbances {
		for k := range e.Steps {
			if e.Steps[k].Role == newPeriod {
				all = append(all, StepCase{Step: &e.Steps[k], role: periodRoles[0], disturbance: &periodDisturbances[i]})
			}
		}
	}
	return all
}

// callInNewPeriod has one machine work at the start, and some machines call when that period is over.
func callInNewPeriod(first string, callers ...string) func(*script) {
	return func(s *script) {
		every := s.lock.Job.Every
		start := every
		if s.Periods == CalendarPeriods {
			s.midnight = s.restOfPeriod()
			start = s.midnight
		}
		start += 2 * time.Millisecond // a key lasts through the millisecond of its expiry
		s.horizon += start
		s.call(first, s.gap)
		s.delayClaim(first)
		s.add(Rival, wait(time.Nanosecond)) // machines are numbered without holes
		for _, machine := range callers {
			s.await(machine, "at "+quantity.Literal(start))
			s.call(machine, s.gap)
		}
		if s.Periods == SlidingPeriods { // only a later call shows that the period had begun
			s.horizon += every / 4
			s.await(Actor, "at "+quantity.Literal(start+every/4))
			s.call(Actor, s.gap)
		}
		s.heal, s.until = s.horizon, s.horizon
	}
}

// delayClaim slows down the request that sets a TTL, so that the key outlasts its period by half a gap. Every network
// does that to a TTL which the client has computed.
func (s *script) delayClaim(machine string) {
	i := slices.IndexFunc(s.Steps, func(step Step) bool {
		return step.Role == s.style.roles[0].name && step.Under == "" && step.Kind == RequestStep && step.Leased
	})
	if i >= 0 {
		s.inject("gap of %s for %s before %s of %s", machine, s.gap/2, s.Steps[i].Request, machine)
	}
}

// restOfPeriod is for how long a calendar period goes on after the first call. That is too short for a sliding period
// or a lease to end. It is in whole seconds if possible, since many jobs round their TTL.
func (s *script) restOfPeriod() time.Duration {
	rest := min(s.lock.Job.Every/4, s.lease*3/4)
	if rest > 4*time.Second {
		return rest.Truncate(time.Second)
	}
	return rest
}

// AroundMidnight has the holder call a periodic job, the rival call it just before midnight, and the actor just after.
func AroundMidnight(like *scenarios.Scenario, entry impl.Entry) (*scenarios.Scenario, error) {
	s := experiment(like, entry)
	s.midnight = s.restOfPeriod()
	margin := min(s.midnight/4, 2*time.Second)
	s.call(Holder, s.gap)
	s.add(Rival, wait(s.midnight-margin))
	s.call(Rival, s.gap)
	s.add(Actor, wait(s.midnight+margin))
	s.call(Actor, s.gap)
	s.until = s.midnight + 2*margin
	d := &draft{Scenario: s.scenario, lock: s.lock}
	return d.Scenario, s.write(d, 0)
}
