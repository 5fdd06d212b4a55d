package sim

import (
	"slices"
	"time"
)

// The retransmission timers of Linux on a fast network.
const (
	firstRetransmission = 200 * time.Millisecond
	firstSYNRetry       = time.Second
	longestBackOff      = 2 * time.Minute
	// orphanLimit is how long a socket that its program has closed goes on retransmitting.
	orphanLimit = 105 * time.Second
)

// awaitRetransmission delays what a cut has held back until its sender tries again. The oldest message of a connection
// sets the timer, and the others queue behind it. So a new connection can overtake an old one, even a closed one.
func awaitRetransmission(held []*Message) {
	var timed []*end
	for _, m := range held {
		if slices.Contains(timed, m.from) {
			continue
		}
		timed = append(timed, m.from)
		waited := time.Duration(m.from.node.world.now.Load() - m.cutSince)
		next := nextRetransmission(m.kind, waited)
		if m.from.gone && next > orphanLimit {
			m.Lose(false)
		}
		m.Delay(next - waited)
	}
}

// nextRetransmission is the first that comes after a message has waited for so long, counted from its first attempt.
// Data is resent after 0.2, 0.4, 0.8 s and so on, and a SYN after 1, 3, 7 s.
func nextRetransmission(kind messageKind, waited time.Duration) time.Duration {
	next, interval := firstRetransmission, firstRetransmission
	if kind == messageOpen || kind == messageOpened {
		next, interval = firstSYNRetry, 2*firstSYNRetry
	}
	for next < waited {
		next += interval
		interval = min(2*interval, longestBackOff)
	}
	return next
}
