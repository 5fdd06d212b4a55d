package recipe

import (
	"testing"
	"time"
)

// world is a holder on a follower, with the shortest session that a server grants. Times count from its first write.
type world struct {
	leaderPhase, clientPhase time.Duration // of their pings
	stallFrom, stallTo       time.Duration // what the client sends in between arrives at the end
}

const (
	timeout = 12 * time.Second
	step    = timeout / 120
)

func (w world) arrival(sent time.Duration) time.Duration {
	if sent >= w.stallFrom && sent < w.stallTo {
		return w.stallTo
	}
	return sent
}

// expiry is when the leader ends the session, if the follower is partitioned right after the last of the writes.
func (w world) expiry(writes []time.Duration) time.Duration {
	end := w.arrival(writes[len(writes)-1])
	activity := append([]time.Duration(nil), writes...)
	for sent := w.clientPhase - timeout; sent < end; sent += timeout / 3 {
		activity = append(activity, sent)
	}
	heard := -timeout
	for ping := w.leaderPhase - timeout; ping < end; ping += timeout / 4 {
		for _, sent := range activity {
			if at := w.arrival(sent); at < ping && at >= ping-timeout/4 {
				heard = ping
			}
		}
	}
	return heard + timeout
}

// outlivesSession renews as a holder does, and reports whether a deadline lies beyond the expiry.
func (w world) outlivesSession(noticesStalls bool) bool {
	timing, origin := Timing{Lease: timeout}, time.Unix(1e9, 0)
	var (
		e        Evidence
		writes   []time.Duration
		deadline time.Duration
	)
	for sent := time.Duration(0); sent < 2*timeout; {
		replied := w.arrival(sent)
		if sent > 0 && replied >= deadline {
			return false // the hold is lost
		}
		if noticesStalls && replied-sent > timing.Tolerance() {
			timing.AddStall(&e, origin.Add(sent), origin.Add(replied))
		}
		timing.AddWrite(&e, Write{origin.Add(sent), origin.Add(replied)})
		writes = append(writes, sent)
		if deadline = max(deadline, timing.Deadline(&e).Sub(origin)); deadline > w.expiry(writes) {
			return true
		}
		sent = max(sent+timing.Period(), replied)
	}
	return false
}

func TestDeadlineComesBeforeTheExpiry(t *testing.T) {
	mutantFails := false
	for leader := step / 2; leader < timeout/4; leader += step {
		for client := time.Duration(0); client < timeout/3; client += 13 * step {
			for _, from := range []time.Duration{step, timeout/2 + step} {
				for length := time.Duration(0); length < timeout*6/10; length += 2 * step {
					w := world{leader, client, from, from + length}
					if w.outlivesSession(true) {
						t.Fatalf("a deadline is after the expiry: %+v", w)
					}
					mutantFails = mutantFails || w.outlivesSession(false)
				}
			}
		}
	}
	if !mutantFails {
		t.Error("no world needs the limit after a stall")
	}
}

// A write proves the ping reply only if it was sent after the reply to the write before it.
func TestOverlappingWritesProveOnlyTheFirstBound(t *testing.T) {
	timing, origin := Timing{Lease: timeout}, time.Unix(1e9, 0)
	at := func(steps time.Duration) time.Time { return origin.Add(steps * step) }
	for _, test := range []struct {
		c    Write
		want time.Time
	}{
		{Write{at(41), at(44)}, at(81).Add(-leastMargin)},
		{Write{at(43), at(44)}, at(120).Add(-2 * leastMargin)},
	} {
		var e Evidence
		for _, w := range []Write{{at(0), at(1)}, {at(40), at(42)}, test.c} {
			timing.AddWrite(&e, w)
		}
		if got := timing.Deadline(&e); !got.Equal(test.want) {
			t.Errorf("the deadline is at %v, want %v", got.Sub(origin), test.want.Sub(origin))
		}
	}
}

func TestOverlappingSlowWritesMoveTheDeadline(t *testing.T) {
	timing := Timing{Lease: timeout}
	for _, roundTrip := range []time.Duration{timeout / 100, timeout / 10, timeout / 6} {
		var e Evidence
		start := time.Unix(1, 0)
		e.AddHandshake(start)
		for sent := start; sent.Sub(start) < 5*timeout; sent = sent.Add(step) {
			replied := sent.Add(roundTrip)
			timing.AddWrite(&e, Write{sent, replied})
			if !timing.ReportedDeadline(&e).After(replied.Add(step)) {
				t.Fatalf("with round trips of %v, the deadline passes after %v", roundTrip, replied.Sub(start))
			}
		}
	}
}
