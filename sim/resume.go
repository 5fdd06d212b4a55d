package sim

import "slices"

// A pause alone times out no read. For Go code the engine knows each read's deadline, see end.postpone. A Proxy has one
// timer for all its timeouts, so that timer waits for the replies that only the pause has kept from the program.

// SetTimersFirst says that the program's runtime, when it resumes, fires overdue timers before it reads its sockets.
func (p Proxy) SetTimersFirst() { p.timersFirst = true }

// awaitReplies is called when a pause ends. No timer becomes later than if it had stood still during the pause.
func (n *Node) awaitReplies() {
	p, now := n.process, n.world.now.Load()
	if p.nextTimer == nil {
		return
	}
	n.timersFrom = now + n.repliesWithin()
	for _, t := range p.active {
		if t.library {
			n.timersFrom = min(n.timersFrom, now+t.at-n.pausedAt)
		}
	}
}

// repliesWithin is how long after a pause the program has read those replies; 0 if they precede its timer anyway.
func (n *Node) repliesWithin() (span int64) {
	w := n.world
	for _, m := range n.held {
		span = max(span, int64(m.from.link.latency.Max+m.from.peer.link.latency.Max)+2*coalescing)
	}
	overtaken := w.config.CoalesceReads
	if !n.process.timersFirst && slices.ContainsFunc(n.deferred, func(e event) bool {
		overtaken = overtaken || e.timer != nil
		return overtaken && e.timer == nil
	}) {
		span = max(span, 2*coalescing)
	}
	return span
}

// waitsForReplies postpones a timer that is due too soon after a pause.
func (n *Node) waitsForReplies(t *timer) bool {
	if !t.library || n.world.now.Load() >= n.timersFrom {
		return false
	}
	n.world.moveTimer(t, n.timersFrom)
	return true
}

// yieldsToReply gives the reader the bytes that arrived during a pause, before a deadline that passed in it.
func (d *deadline) yieldsToReply(e event) bool {
	if resumed := e.key < key(resumedStream+1, 0); !resumed || len(d.end.unread) == 0 {
		return false
	}
	d.end.flushUnread()
	d.end.node.world.dirty.Store(true)
	d.ensure()
	return true
}
