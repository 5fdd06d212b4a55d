package plan

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
)

// disturbance is a row of the table that every step meets.
type disturbance struct {
	name  string
	at    StepKind
	needs []precondition
	apply func(s *script, at *Step)
	// See StepCase.Reveals and StepCase.Races.
	reveals, races bool
	// costsLease says that the actor lives on, and may have lost its lease.
	costsLease bool
	// holdsOn has the actor work for as long as it may.
	holdsOn bool
	// eachCall has a case for each of a job's calls as the rival.
	eachCall bool
	// faultFree says that it only orders calls and requests.
	faultFree bool
}

type precondition func(*Enumeration, StepCase) bool

func (d *disturbance) meets(e *Enumeration, c StepCase) bool {
	return d.at&c.Step.Kind != 0 && e.allHold(d.needs, c)
}

func (e *Enumeration) allHold(needs []precondition, c StepCase) bool {
	return !slices.ContainsFunc(needs, func(holds precondition) bool { return !holds(e, c) })
}

// Stop is the disturbance that cancels a call or stops a loop.
const Stop = "stop"

// These begin the faults by which a server ends a lease.
const expireSession, evictKeys = "expire session of", "evict * on server"

const anyAction = RequestStep | StoreStep | WorkStep

// disturbances has those without a fault first: their counterexamples are the simplest.
var disturbances = slices.Concat(withoutFault(orderings), laterDisturbances, deadlineDisturbances)

func withoutFault(table []disturbance) []disturbance {
	for i := range table {
		table[i].faultFree = true
	}
	return table
}

var orderings = []disturbance{
	{name: "rival-works", at: anyAction, races: true, eachCall: true, apply: (*script).hold},
	{name: "rival-call", at: RequestStep | StoreStep, needs: only(returns), races: true, eachCall: true, apply: wholeCall},
	{
		name: "thread-works", at: anyAction | ThreadStep, needs: only(concurrent), eachCall: true,
		apply: func(s *script, at *Step) { localCall(s, at, s.short) },
	},
	{
		name: "thread-call", at: RequestStep | StoreStep | ThreadStep, needs: only(concurrent), eachCall: true,
		apply: func(s *script, at *Step) { localCall(s, at, s.gap/10) },
	},
	{name: "holder-releases", at: RequestStep, needs: only(behindHolder), reveals: true, apply: holderReleases},
	{name: "holder-changes", at: RequestStep, needs: only(behindHolder), races: true, apply: holderChanges},
	{name: "work-ends", at: RequestStep | ThreadStep, needs: only(returns, whileWorking), apply: workEnds},
	{name: "next-call", at: RequestStep | WorkStep, needs: only(returns, hasWorked), apply: nextCall},
	{name: "lease-ends", at: WorkStep, needs: only(jobWithTTL, longestWork), apply: func(s *script, at *Step) {
		s.lasts(at, s.lease)
		s.rivalDelay = s.lease + s.gap/2 // several pieces of work can outlast the lease, although each one fits
	}},
	{name: "midnight", at: WorkStep, apply: func(s *script, at *Step) { s.midnight = at.Begin + s.gap/4 }},
}

var laterDisturbances = []disturbance{
	{name: "lost-reply", at: RequestStep, reveals: true, apply: func(s *script, at *Step) {
		s.inject("lose reply to %s of %s", at.Request, Actor)
		s.mayLeakNode()
	}},
	{name: "crash", at: anyAction, apply: func(s *script, at *Step) {
		s.inject("crash %s silent %s", Actor, at.after())
		s.nextPeriod = true
	}},
	{name: "pause-before", at: RequestStep | StoreStep, costsLease: true, apply: func(s *script, at *Step) {
		s.pause(at, at.before())
	}},
	{name: "pause", at: anyAction, costsLease: true, apply: func(s *script, at *Step) { s.pause(at, at.after()) }},
	{name: "overtaken", at: RequestStep | StoreStep, needs: only(hasInvariant), apply: func(s *script, at *Step) {
		s.pause(at, at.before())
		s.rivalWork = s.gap / 10
	}},
	{name: "thread-overtakes", at: RequestStep, needs: only(concurrent), apply: localOvertakes},
	{name: "error-reply", at: RequestStep, needs: only(withRedis), reveals: true, apply: func(s *script, at *Step) {
		s.inject("busy server for %s %s", 2*s.gap/messagesPerGap, at.before()) // less than the next request needs
		if s.Version > 2 && s.lock.IsJob() && s.isWorking(at) && s.long > s.lease && at.Under == "" {
			s.call(Actor, s.lease) // its renewals show the checker how soon the failed one was due again
		}
	}},
	{name: "lost-request", at: RequestStep, apply: func(s *script, at *Step) {
		s.inject("lose %s of %s silent", at.Request, Actor)
		s.cue, s.stranded = at.before(), true
		s.mayLeakNode()
	}},
	{name: Stop, at: anyAction | ThreadStep, needs: only(stoppable), reveals: true, apply: func(s *script, at *Step) {
		s.inject("%s of %s %s", s.style.stop, Actor, at.after())
	}},
	{
		name: "lease-lost", at: RequestStep | WorkStep, needs: only(hasLease), reveals: true, costsLease: true,
		apply: loseLease,
	},
	{name: "holder-expires", at: RequestStep, needs: only(behindHolder), apply: holderExpires},
	{name: "restart", at: anyAction, apply: func(s *script, at *Step) { s.inject("restart %s %s", Actor, at.after()) }},
	{name: "server-restart", at: RequestStep | WorkStep, needs: only(duringWork), apply: func(s *script, at *Step) {
		s.cue = at.before()
		s.inject("down server for %s %s", s.gap/10, s.cue)
		s.rivalWork = min(s.long, s.lease) // its renewals show the checker how soon those of the actor were due
	}},
	{name: "partition", at: RequestStep | WorkStep, costsLease: true, apply: func(s *script, at *Step) {
		s.inject("cut %s-server for %s %s", Actor, 2*s.outage, at.before())
		s.cue = at.before()
		s.lasts(at, 2*s.outage)
	}},
	{name: "waiter-leaves", at: RequestStep, needs: only(behindHolder, queues), faultFree: true, apply: waiterLeaves},
	{name: "expires-waiting", at: RequestStep, needs: only(behindHolder, queues), apply: expiresWaiting},
	{name: "same-instant", at: WorkStep, needs: only(firstRole), faultFree: true, apply: sameInstant},
	{
		name: "same-instant-try", at: WorkStep, needs: only(firstRole, isLock), faultFree: true,
		apply: func(s *script, at *Step) {
			s.programs[Actor][0] = "try"
			sameInstant(s, at)
		},
	},
	{name: "held-up", at: RequestStep, needs: only(jobWithTTL, afterGrant), apply: holdUp},
	{name: "split", at: RequestStep, needs: only(firstRole, asksAllServers), apply: splitVotes},
	{
		name: "held-up-briefly", at: RequestStep, needs: only(jobWithTTL, afterGrant, hasSlack), holdsOn: true,
		apply: holdUpBriefly,
	},
}

func only(all ...precondition) []precondition { return all }

func returns(e *Enumeration, _ StepCase) bool      { return e.style.ends }
func withRedis(e *Enumeration, _ StepCase) bool    { return e.lock.onRedis() }
func behindHolder(_ *Enumeration, c StepCase) bool { return c.Step.Behind && c.role.contended }
func duringWork(_ *Enumeration, c StepCase) bool   { return c.Step.Phase == DuringWork }
func hasWorked(_ *Enumeration, c StepCase) bool    { return c.Step.Phase != BeforeWork }

func concurrent(e *Enumeration, _ StepCase) bool   { return e.options.Concurrent }
func hasInvariant(e *Enumeration, _ StepCase) bool { return e.options.Invariant }

func whileWorking(e *Enumeration, c StepCase) bool { return e.isWorking(c.Step) }

// isWorking reports whether the work goes on during a step. A holder does none while it re-enters or extends its lock.
func (e *Enumeration) isWorking(at *Step) bool {
	return at.Phase == DuringWork && (e.Version == 0 || !at.InCall || e.lock.IsJob())
}

func stoppable(e *Enumeration, c StepCase) bool {
	return c.Step.InCall && !e.NoCancel && !strings.HasSuffix(c.Step.Under, "/"+Stop)
}

// hasLease is always true of a session.
func hasLease(e *Enumeration, c StepCase) bool { return !e.lock.onRedis() || c.Step.Leased }

// mayLeakNode has a periodic job on ZooKeeper wait for its next period after a failed request. A node that is left
// behind stays for as long as its session, which no TTL ends.
func (s *script) mayLeakNode() {
	if s.Version > 1 && s.Period && !s.lock.onRedis() {
		s.nextPeriod, s.stranded = true, false
	}
}

func wholeCall(s *script, at *Step) {
	if s.hold(at); s.options.Remembers && at.Phase == BeforeWork {
		for _, request := range at.Copies { // they would win a majority, and keep the rival from changing the data
			s.inject("gap of %s for %s before %s of %s", Actor, s.gap, request, Actor)
		}
	}
	s.rivalWork = s.gap / 10
}

func localCall(s *script, at *Step, work time.Duration) {
	s.hold(at)
	s.await(local, at.before())
	s.call(local, work)
	s.rivalDelay = s.gap + s.gap/4
}

// localOvertakes delays one request beyond the lease, since a pause would also freeze the other thread.
func localOvertakes(s *script, at *Step) {
	s.inject("delay %s of %s by %s", at.Request, Actor, s.outage+s.gap)
	s.lasts(at, s.outage)
	s.await(local, at.before())
	s.add(local, wait(s.outage))
	s.call(local, s.short)
	s.cue, s.rivalDelay = at.before(), s.outage+s.gap+s.gap/4
}

func nextCall(s *script, at *Step) {
	if at.Kind == RequestStep && s.isWorking(at) {
		workEnds(s, at)
	} else {
		s.hold(at)
	}
	s.callAgain(at, s.short)
	s.rivalDelay = s.gap + s.gap/4
}

func workEnds(s *script, at *Step) {
	s.hold(at)
	s.inject("end work of %s %s", Actor, at.before())
	s.rivalDelay = s.gap / 2
}

func holderReleases(s *script, at *Step) {
	holderChanges(s, at)
	s.rivalDelay = 2 * s.gap
}

func holderChanges(s *script, at *Step) {
	s.hold(at)
	s.inject("%s of %s %s", s.style.release, Holder, at.before())
	s.rivalDelay = s.gap / 2
}

func firstRole(e *Enumeration, c StepCase) bool {
	return e.Version > 2 && path.Base(c.Role()) == e.style.roles[0].name
}

func jobWithTTL(e *Enumeration, c StepCase) bool {
	return e.Version > 2 && e.lock.IsJob() && c.Step.Leased
}

// afterGrant is true of a request between the grant and the work.
func afterGrant(e *Enumeration, c StepCase) bool {
	return e.Version > 5 && c.Step.Phase == BeforeWork && slices.ContainsFunc(e.Steps, func(grant Step) bool {
		return grant.Role == c.Step.Role && grant.Lock == WritesLock && grant.Leased && grant.Begin < c.Step.Begin
	})
}

// holdUp leaves a request without a reply until the lease is over. The rival comes whenever the actor begins its work.
func holdUp(s *script, at *Step) {
	s.inject("cut %s-server for %s silent %s", Actor, s.lease+s.lease/10, at.before())
	s.cue = "in section of " + Actor
	s.lasts(at, 2*s.outage) // TCP's next retransmission can take as long again
}

// hasSlack is true of a job whose longest work fits into its lease.
func hasSlack(e *Enumeration, _ StepCase) bool {
	return e.Version > 6 && e.lock.Job.Longest < e.lock.lease
}

// holdUpBriefly delays a request just until the longest work no longer fits into the lease, by twice the checker's
// tolerance. A partition would last until TCP's next retransmission, by when the client may have given up.
func holdUpBriefly(s *script, at *Step) {
	delay := s.lease - s.long + 2*tolerance.Clock(s.lease)
	s.inject("delay %s of %s by %s", at.Request, Actor, delay)
	s.cue, s.rivalDelay = at.before(), s.lease+s.gap/2
	s.lasts(at, delay+s.long)
}

func isLock(e *Enumeration, _ StepCase) bool { return e.style.ends && !e.lock.IsJob() }

// sameInstant starts the rival with the actor, as cron does. All messages take equally long, so the two race at every
// step and on every server at once.
func sameInstant(s *script, _ *Step) { s.programs[Rival] = slices.Clone(s.programs[Actor]) }

func loseLease(s *script, at *Step) {
	if s.lock.onRedis() {
		s.inject("%s %s", evictKeys, at.after())
	} else {
		s.inject("%s %s %s", expireSession, Actor, at.after())
	}
}

func holderExpires(s *script, at *Step) {
	if s.inject("crash %s silent %s", Holder, at.before()); s.lock.onRedis() {
		s.pause(at, at.before())
	} else { // so long a pause would end the actor's session too
		s.hold(at)
		s.inject("%s %s %s", expireSession, Holder, at.before())
	}
	s.rivalDelay += 2 * s.gap
}

// queues is true of a waiter on ZooKeeper, where the next in line watches the one ahead and not the holder.
func queues(e *Enumeration, c StepCase) bool {
	return e.Version > 1 && !e.lock.onRedis() && c.Step.Under == "" && c.Step.Watches && path.Base(c.Role()) != "starting"
}

// waiterLeaves puts the rival ahead of the actor, and ends its session at the step.
func waiterLeaves(s *script, at *Step) {
	s.hold(at)
	s.inject("%s %s %s", expireSession, Rival, at.before())
	s.programs[Actor] = slices.Insert(s.programs[Actor], 1, wait(s.gap/4))
	s.cue = "in section of " + Holder
}

// expiresWaiting ends the actor's session after the step. lease-lost would fail the request instead.
func expiresWaiting(s *script, at *Step) {
	s.inject("%s %s at %s", expireSession, Actor, at.End+s.gap/4)
	s.rivalWork = s.long
	s.lasts(at, s.long)
	// A job often waits for only a part of its lease. The holder lets go before then, once the actor has reconnected.
	if brief := max(s.lease/3, 2*clientTimeout); s.Version > 2 && s.lock.IsJob() && s.long > brief {
		s.programs[Holder] = nil
		s.call(Holder, brief)
	}
	if s.options.Remembers { // work that succeeds may leave the waiters nothing to do
		work, _, _ := strings.Cut(s.programs[Holder][0], " as ")
		s.programs[Holder] = nil
		s.add(Holder, work+" and fail")
	}
}
