package plan

import (
	"path"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// use is a way to repeat some cases, with a past or a sequel. Code that works only once, such as a flag that is never
// reset, passes all cases whose actor is new.
type use struct {
	name string
	// disturbances names those of the cases that are repeated.
	disturbances []string
	needs        []precondition
	// past comes before the role. It gets the actor's first work, and returns for how long that lasts.
	past func(s *script, first *Step) time.Duration
	// holdsOn is as in a disturbance.
	holdsOn bool
	// sequel follows the disturbance.
	sequel func(*script, StepCase)
}

// testsOfAHold show whether a hold excludes others, is renewed, and ends when it is lost.
var testsOfAHold = []string{"rival-works", "lease-lost", "partition"}

var uses = []use{
	{name: "after-loss", disturbances: testsOfAHold, needs: only(longestWork), past: loseFirstHold},
	{name: "after-failure", disturbances: testsOfAHold, needs: only(longestWork, returns), past: failFirstHold},
	{
		// A lock's handles are probed after each run, and a job's machines call until each has worked.
		name: "left-alone", needs: only(runsForEver), sequel: stopTheOthers,
		disturbances: []string{"lost-reply", "error-reply", "pause", "lease-lost", "partition", "expires-waiting"},
	},
	thenPartition,
}

func (e *Enumeration) usedCases(cases []StepCase) (used []StepCase) {
	if e.Version < 3 {
		return nil
	}
	for i, u := range uses {
		for _, c := range cases {
			if c.Step != nil && c.Step.Under == "" && c.rivalCall == c.role.call &&
				slices.Contains(u.disturbances, c.disturbance.name) && e.allHold(u.needs, c) {
				c.use = &uses[i]
				used = append(used, c)
			}
		}
	}
	return used
}

func runsForEver(e *Enumeration, c StepCase) bool { return !returns(e, c) }

// longestWork is true of the last work among the roles of an entry point. That is the renewer's, if there is one.
func longestWork(e *Enumeration, c StepCase) bool {
	for i, s := range slices.Backward(e.Steps) {
		if s.Kind == WorkStep && path.Dir(s.Role) == path.Dir(c.Role()) {
			return c.Step == &e.Steps[i] && c.role.ownWork
		}
	}
	return false
}

// begin writes the past of a case, and returns its step as it is afterwards. The role starts at a fixed time, when the
// first lease is over and the client has reconnected. The step goes by the clock too, since the past may have had any
// number of pieces of work.
func (s *script) begin(c StepCase) *Step {
	start := c.Step.Begin + c.use.past(s, c.Step) + s.outage + clientTimeout
	if s.horizon += start; s.style.ends {
		s.await(Actor, "at "+quantity.Literal(start))
	}
	later := *c.Step
	later.Begin, later.End = later.Begin+start, later.End+start
	later.cue = "at " + quantity.Literal(later.Begin+s.gap/2)
	return &later
}

// loseFirstHold lets the actor work for long enough to notice the loss. A loop gets its time to lead again.
func loseFirstHold(s *script, first *Step) time.Duration {
	loseLease(s, first)
	switch {
	case !s.style.ends:
		return s.bound
	case s.options.Remembers: // work that succeeds would leave the role nothing to do
		s.failWork(s.long)
	default:
		s.call(Actor, s.long)
	}
	return s.long
}

// failFirstHold fails the work of a job, or the release of a lock.
func failFirstHold(s *script, first *Step) time.Duration {
	if s.lock.IsJob() {
		s.failWork(s.short)
	} else {
		s.call(Actor, s.short)
		s.inject("cut %s-server for %s %s", Actor, s.short+s.gap, first.before())
	}
	return s.short
}

func (s *script) failWork(work time.Duration) {
	s.add(Actor, "run "+quantity.Literal(work)+" and fail")
}

// stopTheOthers leaves the duty to the actor. The others are stopped first, so that no supervisor restarts them, and
// then lose their machines, so that they keep nothing alive.
func stopTheOthers(s *script, c StepCase) {
	at, others := s.heal+s.lease, []string{Rival}
	if s.programs[Holder] != nil && (c.role.contended || s.lock.Loop.Restarts > 0) {
		others = append(others, Holder)
	}
	for _, machine := range others {
		s.inject("%s of %s at %s", s.style.stop, machine, at)
		s.inject("crash %s at %s", machine, at+s.gap)
	}
	s.heal = at + s.outage
}
