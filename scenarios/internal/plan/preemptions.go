package plan

import "time"

// preemptions is the table that the lines of a lock meet. In each case the actor stalls at the line, and acquires again
// as soon as it has released, so that a late thread of the first hold meets the second.
var preemptions = withoutFault([]disturbance{
	{name: "preempted", at: LineStep, apply: preempted},
	{name: "holder-releases", at: LineStep, needs: only(behindHolder), apply: func(s *script, at *Step) {
		s.inject("end work of %s %s", Holder, at.before())
		preempted(s, at)
	}},
	{name: "work-ends", at: LineStep, needs: only(whileWorking), apply: func(s *script, at *Step) {
		s.inject("end work of %s %s", Actor, at.before())
		preempted(s, at)
	}},
})

// preempted keeps the rival away until the actor has the lock, since its requests could make up for a lost wake-up.
// Then it is the waiter for a release. It also comes after a lease, which shows whether the race has stopped a renewer.
func preempted(s *script, at *Step) {
	work, watchesRenewal := s.short, s.lock.Renewed && at.Role != "refused"
	if at.Phase == AfterWork || watchesRenewal {
		s.add(Rival, wait(s.horizon+s.outage+s.bound))
		s.inject("end wait of %s in section of %s", Rival, Actor)
	} else {
		s.add(Rival, wait(time.Nanosecond))
	}
	if at.Phase == AfterWork {
		s.call(Rival, s.gap)
	}
	if watchesRenewal {
		work = s.outage
		s.add(Rival, wait(s.outage-s.short))
		s.call(Rival, s.gap)
	}
	s.callAgain(at, work)
	s.horizon += work
}
