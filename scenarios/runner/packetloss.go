package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// mostBounds limits how long a run waits for a bound to pass under packet loss, in multiples of that bound. Waiters
// that poll can keep some packet awaiting its retransmission nearly all the time.
const mostBounds = 8

// resends lists the periods after the heal in which a dropped packet awaited its retransmission. It is nil unless the
// loss outlasts the heal.
func (r *run) resends() (all history.Resends) {
	if !r.world.DropsPackets() {
		return nil
	}
	for _, period := range r.world.Resends() {
		if period.To > r.scenario.Heal {
			all = append(all, history.Resend{From: period.From, To: period.To, Closed: period.Closed})
		}
	}
	return all
}

// due is when a liveness bound that begins at a time is over, as far as the run has got.
func (r *run) due(from, bound time.Duration) time.Duration {
	return min(r.resends().Due(from, bound), from+mostBounds*bound)
}
