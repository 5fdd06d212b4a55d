package sim

import "time"

// delayedAcknowledgement is how long Linux waits for a reply that could carry an acknowledgement.
const delayedAcknowledgement = 40 * time.Millisecond

// acknowledgements tell whether all that a client wrote was acknowledged before its connection fell silent. They are
// no messages, so they cost no event. Engine's.
type acknowledgements struct {
	unreceived int   // bytes that have not reached the server
	lastAt     int64 // when the server acknowledges the latest bytes
	hasStopped bool
	lastIsLost bool
}

func (e *end) noteReceipt(bytes int) {
	if c := e.wire; c != nil {
		c.acks.unreceived -= bytes
		c.acks.lastAt = e.node.world.now.Load() + int64(delayedAcknowledgement)
		c.acks.lastIsLost = c.acks.hasStopped
	}
}

// stopAcknowledgements notes that nothing more arrives at this end.
func (e *end) stopAcknowledgements() {
	if c := e.wire; c != nil && !c.acks.hasStopped {
		c.acks.hasStopped, c.acks.lastIsLost = true, e.node.world.now.Load() < c.acks.lastAt
	}
}

func (a *acknowledgements) areMissing() bool { return a.unreceived > 0 || a.lastIsLost }
