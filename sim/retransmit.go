package sim

import (
	"slices"
	"time"
)

// The retransmission timers of Linux on a fast network.
const (
	firstSYNRetry  = time.Second
	longestBackOff = 2 * time.Minute
	// orphanLimit is how long a socket that its program has closed goes on retransmitting.
	orphanLimit = 105 * time.Second
)

// retransmissionTimeout draws one. Linux adds the round trip and the slack of its timers to 200 ms: its sixth
// retransmission was measured after 6.6 to 8.1 s.
func (l *Link) retransmissionTimeout() time.Duration {
	stream := l.from.world.Stream("resend/" + l.from.name + ">" + l.to.name)
	return stream.Duration(Range{205 * time.Millisecond, 255 * time.Millisecond})
}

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
		next := nextRetransmission(m.kind, waited, m.from.link.retransmissionTimeout())
		if m.from.gone && next > orphanLimit {
			m.Lose(false)
		}
		m.Delay(next - waited)
		for _, queued := range held {
			if queued.from == m.from {
				queued.resendAt = m.cutSince + int64(next)
			}
		}
	}
}

// endRetransmissions drops what a machine that has lost its power had yet to resend.
func (n *Node) endRetransmissions() {
	w := n.world
	n.dropSegments()
	for _, l := range w.order {
		if l.from != n {
			continue
		}
		for _, m := range l.held {
			w.drop(m, "its sender crashed")
		}
		l.held = nil
	}
	for _, e := range w.queue.heap {
		if m := e.message; m != nil && m.From() == n && m.resendAt > max(w.now.Load(), 0) {
			m.abandoned = true
		}
	}
}

// LastRetransmission is the latest time for which a retransmission is set, or the present if none is.
func (w *World) LastRetransmission() time.Duration {
	last := w.Now()
	for _, e := range w.queue.heap {
		if m := e.message; m != nil && m.resendAt != 0 && !m.abandoned && !m.lost {
			last = max(last, time.Duration(m.resendAt))
		}
	}
	for _, e := range w.retransmitting {
		for _, s := range e.segments {
			last = max(last, s.resend)
		}
	}
	return last
}

// nextRetransmission is the first that comes after a message has waited for so long, counted from its first attempt.
// Data is resent after 1, 2, 4 timeouts and so on, and a SYN after 1, 3, 7 s.
func nextRetransmission(kind messageKind, waited, timeout time.Duration) time.Duration {
	next, interval := timeout, timeout
	if kind == messageOpen || kind == messageOpened {
		next, interval = firstSYNRetry, 2*firstSYNRetry
	}
	for next < waited {
		next += interval
		interval = min(2*interval, longestBackOff)
	}
	return next
}
