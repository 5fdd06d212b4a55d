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

// findStuck looks for a client that was never served, and that kept asking for the whole grace period of the run while
// there was no fault and no holder.
func findStuck(calls *calls, h *history.Header) *Anomaly {
	if h.Checks == nil || calls.healed == nil {
		return nil
	}
	free := calls.freeSince()
	for _, c := range calls.clients {
		if c.waiting == nil {
			continue
		}
		if from := max(free, c.waiting.Time); c.askedUntil >= stuckAt(h, from) {
			return &Anomaly{Kind: Stuck, From: from, To: c.askedUntil, Events: []history.Event{*c.waiting}}
		}
	}
	return nil
}

// freeSince is the time since which there has been neither a fault nor a holder.
func (r *calls) freeSince() time.Duration {
	free := r.healed.Time
	for _, h := range r.holds {
		free = max(free, h.end.time)
	}
	return free
}

func findLateService(calls *calls, h *history.Header) *Anomaly {
	if h.Checks == nil || calls.healed == nil {
		return nil
	}
	for _, c := range calls.clients {
		for _, wait := range c.served {
			asked, served := wait[0], wait[1]
			from := max(calls.healed.Time, asked.Time)
			if served.Time < stuckAt(h, from) { // spares most waits of a long run the search below
				continue
			}
			for _, h := range calls.holds {
				if h.grant.Index < served.Index {
					from = max(from, h.end.time)
				}
			}
			if served.Time >= stuckAt(h, from) {
				return &Anomaly{Kind: Stuck, From: from, To: served.Time, Events: []history.Event{*asked}}
			}
		}
	}
	return nil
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
