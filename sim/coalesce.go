package sim

// coalescing is how long a reader takes to wake up under Config.CoalesceReads. It is a multiple of residues, so the
// reader still wakes at an instant of its own link. Messages that have queued up are about residues apart.
const coalescing = 12 * residues

// receive gives bytes to the reader of a wire connection.
func (e *end) receive(p []byte) {
	w := e.node.world
	if !w.config.CoalesceReads || w.now.Load() < 0 {
		w.dirty.Store(true)
		e.wire.received(p)
		return
	}
	if len(e.unread) == 0 {
		e.scheduleRead()
	}
	e.unread = append(e.unread, p...)
}

// scheduleRead wakes the reader a little later. That changes nothing that a waiter could notice.
func (e *end) scheduleRead() {
	w := e.node.world
	read := func() {
		if !e.node.defers(event{action: e.flushUnread}) {
			e.flushUnread()
		}
	}
	if !w.config.SkipIdleRounds {
		w.At(w.Now()+coalescing, read)
		return
	}
	w.Observe(w.Now()+coalescing, func() {
		e.node.waiter.repliedAt = w.now.Load()
		read()
	})
}

// flushUnread hands over the bytes that have been collected for one read.
func (e *end) flushUnread() {
	if len(e.unread) > 0 {
		e.wire.received(e.unread)
		e.unread = e.unread[:0]
	}
}
