package anomaly

import (
	"cmp"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// stuckAt is when a client is stuck that has waited for a free lock since a time.
func stuckAt(h *history.Header, from time.Duration) time.Duration {
	return h.Resends.Due(from, cmp.Or(h.Checks.StuckAfter, h.Checks.Grace))
}

// findStuck looks for a client that was never served, and that was still asking when there had been no fault and no
// holder for the grace period of the run.
//
// Say that period is 5 s, the lock is free from 4 s on, and c1 tries at 0 s and at 10 s. If it is refused at 10 s, it
// is stuck. But one error can come from a connection that broke during its sleep, and a new call needs time.
func findStuck(calls *calls, h *history.Header) *Anomaly {
	if h.Checks == nil || calls.healed == nil {
		return nil
	}
	free := calls.freeSince()
	for _, c := range calls.clients {
		recent := notOverBy(free, c.waiting)
		if len(recent) == 0 {
			continue
		}
		asked := c.waiting[0].call
		if len(recent) == 1 && recent[0].result != history.Fail {
			asked = recent[0].call
		}
		if from := max(free, asked.Time); c.askedUntil >= stuckAt(h, from) {
			return &Anomaly{Kind: Stuck, From: from, To: c.askedUntil, Events: []history.Event{*c.waiting[0].call}}
		}
	}
	return nil
}

// notOverBy leaves out the attempts that had returned before a time.
func notOverBy(t time.Duration, attempts []attempt) []attempt {
	for len(attempts) > 0 && attempts[0].until < t {
		attempts = attempts[1:]
	}
	return attempts
}

// freeSince is the time since which there has been neither a fault nor a holder.
func (r *calls) freeSince() time.Duration {
	free := r.healed.Time
	for _, h := range r.holds {
		free = max(free, h.end.time)
	}
	return free
}

// findLateService looks for a client that was served only after it had waited for the grace period.
func findLateService(calls *calls, h *history.Header) *Anomaly {
	if h.Checks == nil || calls.healed == nil {
		return nil
	}
	for _, c := range calls.clients {
		for _, wait := range c.served {
			attempts := sinceLastRefusal(wait.attempts)
			asked, served := attempts[0].call, wait.end
			from := max(calls.healed.Time, asked.Time)
			if served.Time < stuckAt(h, from) { // spares most waits of a long run the search below
				continue
			}
			for _, h := range calls.holds {
				if h.grant.Index < served.Index {
					from = max(from, h.end.time)
				}
			}
			if served.Time >= stuckAt(h, from+sleptSince(from, attempts)) {
				return &Anomaly{Kind: Stuck, From: from, To: served.Time, Events: []history.Event{*asked}}
			}
		}
	}
	return nil
}

// sleptSince is the part of a served wait in which the client did not ask for the free lock: the time before its first
// attempt on the free lock, and the sleep before the attempt that was served. Between those it got only errors.
func sleptSince(free time.Duration, attempts []attempt) time.Duration {
	recent := notOverBy(free, attempts)
	if len(recent) == 0 {
		return 0
	}
	slept := max(recent[0].call.Time-free, 0)
	if last := len(recent) - 1; last > 0 {
		slept += recent[last].call.Time - recent[last-1].until
	}
	return slept
}

// sinceLastRefusal leaves out the attempts of a served wait to which the lock has given a definite answer.
func sinceLastRefusal(attempts []attempt) []attempt {
	first := len(attempts) - 1
	for first > 0 && attempts[first-1].result != history.Fail {
		first--
	}
	return attempts[first:]
}

// mayBeStuck reports whether the run ended too soon to tell. A client was still in a call, nobody held the lock, and
// only packet loss or the end of the run has kept the grace period from passing.
func (r *calls) mayBeStuck() bool {
	if r.healed == nil {
		return true
	}
	for _, c := range r.clients {
		if c.inCall && c.askedUntil > r.freeSince() {
			return true
		}
	}
	return false
}
