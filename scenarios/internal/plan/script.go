package plan

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// The machines of an enumerated case.
const (
	Actor  = "c1"   // takes the steps
	Rival  = "c2"   // starts at the step
	Holder = "c3"   // has the lock before the actor, in some roles
	local  = "c1/2" // a rival in the actor's process
)

const (
	// A gap is no fault, so it has to be shorter than any timeout: at most longestGap and a part of the lease.
	longestGap, gapsPerLease = 20 * time.Millisecond, 50
	// messagesPerGap makes the network so fast that a rival's whole call fits into a gap.
	messagesPerGap = 100
	// firstSeed is not 1, in which a run without faults also searches for leaks.
	firstSeed = 2
)

// script is an enumerated case in the words of a scenario file.
type script struct {
	*Enumeration

	// short and long are lengths of work, and outage is long enough for a lease or a session to expire.
	lease, bound, gap, short, long, outage time.Duration

	step     *Step // that is disturbed; nil if none is
	programs map[string][]string
	faults   []string
	// horizon is by when the role has taken its steps.
	horizon, heal, until, midnight time.Duration
	// calm is when the disturbances are over.
	calm time.Duration

	// The rival calls rivalDelay after the trigger cue, and works for rivalWork.
	cue                   string
	rivalDelay, rivalWork time.Duration
	// ownWork is for how long the actor works, unless its role says otherwise.
	ownWork time.Duration
	// ownCall is the call that the actor and the holder make, if the job declares any.
	ownCall, rivalCall string
	// stranded says that the actor may be left with a half-open connection, and is not asked to work again.
	stranded bool
	// nextPeriod has the case wait for a job's whole period.
	nextPeriod bool
}

func newScript(e *Enumeration) *script {
	lease := e.lock.lease
	longest := e.style.longest(e.lock)
	s := &script{
		Enumeration: e, lease: lease, bound: cmp.Or(e.lock.Loop.Within, e.scenario.RecoveryBound()),
		short: min(longest, lease/10), long: min(longest, 3*lease), outage: max(lease, e.LongestLease) + lease/2,
		programs: map[string][]string{},
	}
	s.gap, s.rivalWork = min(longestGap, lease/gapsPerLease, s.short/2), s.short
	s.ownWork = s.short
	s.horizon = s.Lead + cmp.Or(e.lock.Loop.Within, lease) + lease
	return s
}

func wait(d time.Duration) string { return "wait " + quantity.Literal(d) }

func (s *script) add(thread string, steps ...string) {
	call := s.ownCall
	if thread == Rival || thread == local {
		call = s.rivalCall
	}
	for i, step := range steps {
		if call != "" && strings.HasPrefix(step, "run ") {
			steps[i] += " as " + call
		}
	}
	s.programs[thread] = append(s.programs[thread], steps...)
}

// call has a thread take the lock and work for a time.
func (s *script) call(thread string, work time.Duration) {
	s.add(thread, s.style.call(quantity.Literal(work))...)
}

// inject adds a fault. One that names the server applies to all servers.
func (s *script) inject(format string, args ...any) {
	for i, arg := range args {
		if d, is := arg.(time.Duration); is {
			args[i] = quantity.Literal(d)
		}
	}
	s.faults = append(s.faults, "maybe 1/1 "+fmt.Sprintf(format, args...))
}

// await has a thread wait for a trigger.
func (s *script) await(thread, trigger string) {
	machine, _, _ := strings.Cut(thread, "/")
	s.add(thread, wait(max(s.heal, s.horizon)))
	s.inject("end wait of %s %s", machine, trigger)
}

// behind has the actor start once the holder is at work.
func (s *script) behind(work time.Duration) {
	s.call(Holder, work)
	s.await(Actor, "in section of "+Holder)
	s.horizon += work + s.Lead
}

// lasts moves the heal behind a disturbance that begins at a step.
func (s *script) lasts(at *Step, span time.Duration) {
	s.calm = max(s.calm, at.End+span)
	s.heal = max(s.heal, s.calm+s.lease/4)
}

// holdOn has a job do its longest work. The holder of a lock works until it is told to stop, for three leases at most.
func (s *script) holdOn() {
	s.ownWork = s.long
	if !s.lock.IsJob() {
		s.ownWork = 2 * s.outage
	}
}

// hold keeps the actor at a step for a moment, in which others can act.
func (s *script) hold(at *Step) {
	if s.cue, s.rivalDelay = at.before(), 0; at.Request != "" {
		s.inject("gap of %s for %s %s", Actor, s.gap, s.cue)
	}
}

// pause freezes the actor until its lease is over and the rival is at work.
func (s *script) pause(at *Step, trigger string) {
	s.inject("pause %s for %s %s", Actor, s.outage+s.gap, trigger)
	s.cue, s.rivalDelay = trigger, s.outage
	if s.lasts(at, s.outage); s.style.ends { // its next call shows whether it has harmed the rival's lock
		s.callAgain(at, s.gap)
	}
}

// callAgain gives the actor a further call. That waits for a step in the background, whose request would otherwise
// count as one of the new call.
func (s *script) callAgain(at *Step, work time.Duration) {
	if at.Returned > 0 {
		s.add(Actor, wait(at.End-at.Returned+s.gap/10))
	}
	s.call(Actor, work)
}

// outlastsLoss reports whether the actor and the rival hold for more than a lease in a case. A holder that must notice
// the loss of its lease is excused for so long, and a shorter overlap would not show that it never does.
func (s *script) outlastsLoss(c StepCase) bool {
	mustNotice := s.lock.Renewed || s.lock.Job.Stops
	return s.Version > 0 && mustNotice && s.long > s.lease && c.disturbance.costsLease &&
		(c.Step.Phase == BeforeWork && c.Step.Returned == 0 || s.isWorking(c.Step))
}

func (s *script) disturb(c StepCase) {
	at := c.Step
	s.cue, s.rivalDelay = at.after(), s.gap/2
	s.lasts(at, 0)
	if at.Kind.IsLine() {
		from := "at start"
		reenters := at.Kind == LineStep && at.Phase == DuringWork && at.InCall // that can be before the section
		if at.Phase != BeforeWork && !reenters {
			from = "in its section"
		}
		s.inject("stall %s before %s for %s %s", Actor, at.Source, s.gap, from)
	}
	c.disturbance.apply(s, at)
}

// startRival gives the rival its call. One that sleeps before its first request has to start before the step, which no
// trigger can say.
func (s *script) startRival(at *Step) {
	lead := s.Lead
	if lead < s.gap/4 { // it only connects
		lead = 0
	}
	switch {
	case s.programs[Rival] != nil: // the disturbance has started it
		return
	case at == nil:
		s.heal, s.nextPeriod = s.horizon, true
		s.add(Rival, wait(s.horizon))
	case lead > s.rivalDelay:
		s.add(Rival, wait(max(at.Begin+s.rivalDelay-lead, 0)+s.gap/10))
	default:
		if s.await(Rival, s.cue); s.rivalDelay > lead {
			s.add(Rival, wait(s.rivalDelay-lead))
		}
	}
	s.call(Rival, s.rivalWork)
}

// occupy adds machines that keep all permits of a semaphore but one, until the faults are over.
func (s *script) occupy() {
	hold := s.lease * 9 / 10
	for range s.lock.Permits - 1 {
		machine := scenarios.Client(len(s.programs) + 1)
		for range s.heal/hold + 1 {
			s.call(machine, hold)
		}
	}
}

// write makes the script the case of a draft.
func (s *script) write(d *draft, pass uint64) error {
	s.occupy()
	programs, clients := map[string]scenarios.Program{}, 0
	for _, name := range slices.Sorted(maps.Keys(s.programs)) {
		p := scenarios.Program{Rounds: 1}
		for _, text := range s.programs[name] {
			step, err := scenarios.ParseStep(text)
			if err != nil {
				return err
			}
			p.Steps = append(p.Steps, step)
		}
		if err := p.Link(); err != nil {
			return err
		}
		if programs[name] = p; !strings.Contains(name, "/") {
			clients++
		}
	}
	d.adopt(programs, clients)
	d.Survey, d.Seeds, d.FixedSeed = "", 1, firstSeed+int(pass%(math.MaxInt32-firstSeed))
	d.Heal, d.Until, d.Grace, d.Midnight = s.heal, min(s.until, quantity.LongestSpan), s.bound, s.midnight
	d.Threads, d.TimeServer = scenarios.OwnThreads, false
	if d.Latency = sim.Fixed(s.gap / messagesPerGap); s.Spins {
		d.Latency = sim.Fixed(s.gap) // the fast network would only multiply its requests
	} else if pass > 0 {
		d.Latency.Min /= 4
	}
	if s.Version > 0 {
		return d.inject("step", lossesLast(s.faults))
	}
	return d.inject("step", s.faults)
}

// lossesLast orders faults. The end of a session or a key can send watch events or writes to a replica, and these hide
// the triggering request from the faults that follow in the plan. The injector stays so, because saved failures would
// replay differently otherwise.
func lossesLast(faults []string) []string {
	var others, losses []string
	for _, fault := range faults {
		if strings.Contains(fault, expireSession) || strings.Contains(fault, evictKeys) {
			losses = append(losses, fault)
		} else {
			others = append(others, fault)
		}
	}
	return append(others, losses...)
}
