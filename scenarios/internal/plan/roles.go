package plan

import (
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// style is how the enumerated cases of one subject are written.
type style struct {
	roles []role
	// call is the steps that take the lock and work for a time, and longest bounds that time.
	call    func(work string) []string
	longest func(tested) time.Duration
	// release is the fault by which a holder lets go, and stop the one that cancels a call.
	release, stop string
	// ends says that a call returns by itself.
	ends bool
	// finish adds what shows whether the program has recovered.
	finish func(*script)
}

func styleOf(g impl.Guarantees) style {
	return subject.Table[style]{
		Lock: style{
			roles: lockRoles, release: "end work", stop: "cancel call", ends: true,
			call: func(work string) []string { return []string{"lock", "work " + work, "unlock"} },
			longest: func(l tested) time.Duration {
				if l.Renewed {
					return 2 * l.lease
				}
				return l.lease / 2
			},
			finish: func(s *script) { s.until = max(s.heal, s.horizon) + s.bound }, // the recovery check follows
		},
		Job: style{
			roles: jobRoles, release: "end work", stop: "cancel caller", ends: true, finish: callUntilAllHaveWorked,
			call:    func(work string) []string { return []string{"run " + work} },
			longest: func(l tested) time.Duration { return l.Job.Longest },
		},
		Loop: style{
			roles: loopRoles, release: "cancel caller", stop: "cancel caller",
			call:    func(string) []string { return []string{"loop"} },
			longest: func(l tested) time.Duration { return l.lease },
			finish:  func(s *script) { s.until = s.heal + 2*s.bound + s.lease },
		},
	}.For(subject.Declared(g))
}

// callUntilAllHaveWorked shows a lock that stays taken, and also a single machine that never works again.
func callUntilAllHaveWorked(s *script) {
	step := "run " + quantity.Literal(s.gap) + " until it works"
	if s.until = s.heal + s.long + s.LongestLease + 2*(s.bound+s.Recovery); s.nextPeriod && s.Period {
		if s.until += 2 * s.lock.Job.Every; s.Exits {
			step += " and exit"
		}
	}
	for _, machine := range []string{Actor, Rival, Holder} {
		if s.programs[machine] != nil && (machine != Actor || !s.stranded) {
			s.add(machine, step)
		}
	}
}

// role is a situation in which the actor takes steps.
type role struct {
	name  string
	cast  func(*script)
	needs func(tested) bool // nil = nothing
	// ownWork and preempts say that its work, and its threads' lines, are steps. For locks, see Enumeration.Lines.
	ownWork, preempts bool
	call              string // see script.ownCall
	// contended says that the holder lives.
	contended bool
	// afterCrash says that the situation of a lock takes a fault.
	afterCrash bool
}

func alone(s *script) { s.call(Actor, s.ownWork) }

func working(s *script) {
	s.call(Actor, max(s.long, s.ownWork))
	s.horizon += s.long
}

func waiting(s *script) {
	s.behind(s.short)
	alone(s)
}

func succeeding(s *script) {
	s.behind(s.short)
	s.inject("crash %s silent in its section", Holder)
	if s.horizon += s.outage; s.style.ends { // a single call would only be refused
		s.add(Actor, wait(s.outage))
	}
	alone(s)
}

func starting(s *script) {
	s.call(Holder, s.long)
	s.inject("crash %s at start", Actor)
	s.inject("restart %s in section of %s", Actor, Holder)
	s.horizon += s.long
	alone(s)
}

// afterFirstCall has the actor meet the data that the job's first call has left.
func afterFirstCall(s *script) {
	own := s.ownCall
	s.ownCall = ""
	s.behind(s.gap)
	s.ownCall = own
	s.add(Actor, wait(s.lease/4))
	alone(s)
}

// taking casts a lock in steps of its own, around its work.
func taking(before, after string) func(*script) {
	return func(s *script) {
		s.add(Actor, strings.Split(before+", work "+quantity.Literal(s.ownWork)+", "+after, ", ")...)
	}
}

const failing = "failing"

var jobRoles = []role{
	{name: "winner", cast: alone, ownWork: true, preempts: true},
	{name: "refused", contended: true, cast: func(s *script) {
		s.behind(s.long)
		alone(s)
	}},
	{name: "waiter", cast: waiting, contended: true},
	{
		name: "renewer", cast: working, ownWork: true, preempts: true,
		needs: func(l tested) bool { return l.Job.Longest > l.lease/10 },
	},
	{name: "later", cast: afterFirstCall, needs: func(l tested) bool { return declared.OptionsOf(l.Job).Remembers }},
	{name: failing, cast: func(s *script) { s.failWork(s.short) }},
	{name: "successor", cast: succeeding},
	{name: "starting", cast: starting, contended: true},
}

var loopRoles = []role{
	{name: "leader", cast: alone, ownWork: true, preempts: true},
	{name: "follower", cast: waiting, contended: true},
	{name: "successor", cast: succeeding},
	{name: "starting", cast: starting, contended: true},
}

var lockRoles = []role{
	{name: "winner", cast: alone, ownWork: true},
	{name: "waiter", cast: waiting, contended: true},
	{name: "refused", contended: true, cast: func(s *script) {
		s.behind(s.long)
		taking("try", "unlock")(s)
	}},
	{name: "renewer", cast: working, ownWork: true, needs: func(l tested) bool { return l.Renewed }},
	{name: "successor", cast: succeeding, afterCrash: true},
	{name: "starting", cast: starting, contended: true, afterCrash: true},
	{name: "reentrant", cast: taking("lock, lock", "unlock, unlock"), needs: func(l tested) bool { return l.Reentrant }},
	{name: "extender", cast: taking("lock", "extend, unlock"), needs: func(l tested) bool { return l.Extends }},
	{name: "reader", cast: taking("read lock", "unlock"), needs: func(l tested) bool { return l.ReadWrite }},
}
