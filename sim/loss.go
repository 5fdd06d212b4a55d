package sim

import (
	"fmt"
	"slices"
	"time"
)

// packetLoss drops a share of the packets on one link, or on all if link is nil.
type packetLoss struct {
	link        *Link
	dropped, of int64
}

// segment is a message that was dropped, or that waits behind one on its connection.
type segment struct {
	message *Message
	sent    time.Duration // of the first attempt
	timeout time.Duration // see retransmissionTimeout
	resend  time.Duration // of the next attempt
	dropped bool
}

// DropPackets drops each attempt to send a message with the probability dropped/of, until stop is called.
// A nil link stands for all links. TCP resends a dropped message, and later ones of its connection wait behind it.
func (w *World) DropPackets(link *Link, dropped, of int64) (stop func()) {
	loss := &packetLoss{link, dropped, of}
	w.losses = append(w.losses, loss)
	return func() {
		w.losses = slices.DeleteFunc(w.losses, func(other *packetLoss) bool { return other == loss })
	}
}

// dropsPacket draws from a stream of the link's own, so that a loss changes no latency and no other link.
func (l *Link) dropsPacket() bool {
	w := l.from.world
	for _, loss := range w.losses {
		if loss.link != nil && loss.link != l {
			continue
		}
		if l.drops == nil {
			l.drops = w.Stream("loss/" + l.from.name + ">" + l.to.name)
		}
		dropped := l.drops.Chance(loss.dropped, loss.of)
		if dropped {
			return true
		}
	}
	return false
}

// sendPacket makes the first attempt to send a message.
func (w *World) sendPacket(m *Message) {
	e := m.from
	dropped := !m.free && e.link.dropsPacket()
	if !dropped && len(e.segments) == 0 || m.lost {
		w.travel(e.link, m)
		return
	}
	if len(e.segments) == 0 {
		if len(w.retransmitting) == 0 {
			w.resends = append(w.resends, Resend{From: w.Now()})
		}
		w.retransmitting = append(w.retransmitting, e)
	}
	s := &segment{message: m, sent: w.Now(), dropped: dropped}
	e.segments = append(e.segments, s)
	if !dropped {
		w.tell(FateBehind, m)
		return
	}
	s.timeout = e.link.retransmissionTimeout()
	e.resendLater(s)
}

// resendLater follows each attempt that was dropped.
func (e *end) resendLater(s *segment) {
	w := e.node.world
	w.tell(FatePacketLost, s.message)
	s.resend = s.sent + nextRetransmission(s.message.retransmittedAs(), w.Now()-s.sent+1, s.timeout)
	w.Note(fmt.Sprintf("a packet from %s to %s is dropped", e.node.name, e.peer.node.name))
	w.At(s.resend, func() {
		switch {
		case !s.dropped: // dropSegments has ended it
		case e.node.crashed && e.node.silent, e.gone && s.resend-s.sent > orphanLimit: // nobody resends it
			s.message.Lose(false)
			s.dropped = false
		default:
			s.dropped = e.link.dropsPacket()
		}
		if s.dropped {
			e.resendLater(s)
		}
		e.forwardSegments()
	})
}

// retransmittedAs is the kind whose timers apply to a dropped message. TCP resends no reset, but the peer resends the
// packet that caused it, and gets another one. The reset of a crashed program stands for its FIN, which is resent.
func (m *Message) retransmittedAs() messageKind {
	if m.kind == messageReset && m.Reply && !m.from.peer.opened { // it refuses a dial
		return messageOpen
	}
	return m.kind
}

// dropSegments ends the retransmissions of a machine that has lost its power.
func (n *Node) dropSegments() {
	w := n.world
	for _, e := range w.retransmitting {
		if e.node != n {
			continue
		}
		for _, s := range e.segments {
			s.dropped = false
			w.drop(s.message, "its sender crashed")
		}
		period := &w.resends[len(w.resends)-1]
		period.To, period.Closed = w.Now(), true
		e.segments = nil
	}
	w.retransmitting = slices.DeleteFunc(w.retransmitting, func(e *end) bool { return e.node == n })
}

// forwardSegments lets those travel that are not behind a dropped one.
func (e *end) forwardSegments() {
	w := e.node.world
	if len(e.segments) == 0 {
		return
	}
	period := &w.resends[len(w.resends)-1]
	period.To = w.Now()
	for len(e.segments) > 0 && !e.segments[0].dropped {
		m := e.segments[0].message
		if m.kind != messageFin && m.kind != messageReset && (e.gone || e.peer.gone || e.broken) {
			period.Closed = true
		}
		e.segments = e.segments[1:]
		w.travel(e.link, m)
	}
	if len(e.segments) == 0 {
		w.retransmitting = slices.DeleteFunc(w.retransmitting, func(other *end) bool { return other == e })
	}
}

// Resend is a period in which some dropped packet awaited its retransmission.
type Resend struct {
	From, To time.Duration
	// Closed says that a connection was closed before its packet had arrived, as after a timeout.
	Closed bool
}

// Resends lists those periods so far. The result is valid until the next event.
func (w *World) Resends() []Resend {
	if len(w.retransmitting) > 0 {
		w.resends[len(w.resends)-1].To = w.Now()
	}
	return w.resends
}

// DropsPackets reports whether any DropPackets is in force.
func (w *World) DropsPackets() bool { return len(w.losses) > 0 }
