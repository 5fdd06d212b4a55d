package plan

import (
	"cmp"
	"slices"
	"time"
)

// This file has the cases that test a holder's deadline. A wrong one shows only if no later renewal corrects it.
//
// Say a holder counts its lease of 10 s from a renewal's reply, and that reply is 2 s late. The server ends the lease
// 2 s before the holder's deadline. That does no harm unless the holder is also partitioned before its next renewal.

const lateReply = "late-reply"

// deadlineDisturbances can make a holder's deadline wrong.
var deadlineDisturbances = []disturbance{
	{name: lateReply, at: RequestStep, needs: only(setsDeadline), apply: func(s *script, at *Step) {
		delay := cmp.Or(at.Tolerates, s.outage) // the survey learns from the longer one when the client gives up
		s.inject("delay reply to %s of %s by %s", at.Request, Actor, delay)
		s.lasts(at, delay)
		s.rivalDelay = s.lease + s.gap/2
	}},
	{name: "clock-back", at: RequestStep, needs: only(setsDeadline), apply: func(s *script, at *Step) {
		s.inject("clock %s step -%s %s", Actor, s.outage, at.after())
		s.rivalDelay = s.lease + s.gap/2
	}},
}

// thenPartition repeats each fault of a grant or a renewal after which the holder can go on.
var thenPartition = use{
	name: "partition", needs: only(setsDeadline), holdsOn: true, sequel: partitionAfterwards,
	disturbances: []string{
		lateReply, "clock-back", "lost-reply", "lost-request", "error-reply", "pause-before", "pause", "lease-lost",
		"server-restart",
	},
}

// setsDeadline is true of the grant and of a renewal, if the holder has a deadline or a loss signal.
func setsDeadline(e *Enumeration, c StepCase) bool {
	at := c.Step
	if !e.Informed || !e.extendsLease(at) {
		return false
	}
	if at.Phase != BeforeWork {
		return e.isWorking(at)
	}
	return !at.Behind && at.Returned == 0 && !slices.ContainsFunc(e.Steps, func(later Step) bool {
		return later.Role == at.Role && later.Phase == BeforeWork && later.Begin > at.Begin && e.extendsLease(&later)
	})
}

// extendsLease is true of every request on ZooKeeper, since each extends the session.
func (e *Enumeration) extendsLease(at *Step) bool {
	return at.Kind == RequestStep && at.Under == "" && (!e.lock.onRedis() || at.Lock == WritesLock && at.Leased)
}

// partitionAfterwards cuts the actor off as soon as its disturbance is over, or else when its work begins.
func partitionAfterwards(s *script, c StepCase) {
	at, begin := c.Step, s.calm+s.gap/4
	if c.disturbance.name == lateReply && !s.lock.onRedis() { // pings would extend the session during the delay
		s.inject("cut %s>server for %s silent %s", Actor, at.Tolerates+s.gap, at.after())
	}
	if at.Phase == BeforeWork {
		begin += s.lease
		s.inject("cut %s-server for %s silent in section of %s or at %s", Actor, s.outage, Actor, begin)
	} else {
		s.inject("cut %s-server for %s silent at %s", Actor, s.outage, begin)
	}
	s.lasts(at, begin-at.End+s.outage)
}

// MeasuresPatience reports whether the base run of a case shows how late a reply to its step may be.
func (c StepCase) MeasuresPatience() bool { return c.use != nil && c.disturbance.name == lateReply }

// NotePatience records for how long the client had waited for the reply to a step when it gave up; 0 if it never did.
// The reply of a case comes a little sooner, and while some of the lease is left.
func (e *Enumeration) NotePatience(of *Step, waited time.Duration) {
	s := newScript(e)
	for i := range e.Steps {
		if at := &e.Steps[i]; at.Role == of.Role && at.Name == of.Name {
			at.Tolerates = max(min(cmp.Or(waited, s.lease)-s.gap, s.lease*9/10), s.gap/2)
		}
	}
}
