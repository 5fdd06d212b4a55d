package sim

import "time"

// Fate is something that happens to a message.
type Fate uint8

// The fates. A message is written first, and ends dropped or delivered.
const (
	FateWritten        Fate = iota + 1 // its sender has handed it to the connection
	FateSenderPaused                   // it waits in its sender
	FateSlowed                         // its link is slow
	FateCut                            // its link is cut
	FateBehind                         // it waits for the previous message of its connection
	FateReceiverPaused                 // it waits in its receiver
	FateDropped
	FateDelivered
	FatePacketLost // an attempt to send it was dropped, and TCP will resend it
)

// Witness is told what becomes of messages and connections, on the engine's goroutine and also before time 0. It must
// not change the world.
type Witness interface {
	// Message tells of a message's fate. One that is held is told of again when another pause or cut holds it too.
	Message(fate Fate, m *Message)
	// Broken tells that a running client's side of a connection reports an error or the end of the stream.
	Broken(conn uint64)
}

// SetWitness gives the world its witness.
func (w *World) SetWitness(witness Witness) { w.witness = witness }

// AddWitness gives the world a witness beside the one that it has.
func (w *World) AddWitness(witness Witness) {
	if w.witness != nil {
		witness = witnesses{w.witness, witness}
	}
	w.witness = witness
}

type witnesses [2]Witness

func (both witnesses) Message(fate Fate, m *Message) {
	both[0].Message(fate, m)
	both[1].Message(fate, m)
}

func (both witnesses) Broken(conn uint64) {
	both[0].Broken(conn)
	both[1].Broken(conn)
}

func (w *World) tell(fate Fate, messages ...*Message) {
	if w.witness != nil {
		for _, m := range messages {
			w.witness.Message(fate, m)
		}
	}
}

// tellHeld tells of the messages that wait in a paused machine.
func (n *Node) tellHeld() {
	n.world.tell(FateSenderPaused, n.held...)
	for _, e := range n.deferred {
		if e.message != nil {
			n.world.tell(FateReceiverPaused, e.message)
		}
	}
}

func (e *end) tellBroken() {
	if w := e.node.world; w.witness != nil && e == &e.conn.client && !e.process.dead.Load() {
		w.witness.Broken(e.conn.id)
	}
}

// FailedWrite tells when a client first wrote to a connection that was broken already. No message shows such an
// attempt, and only a run with a full trace records it.
func (w *World) FailedWrite(conn uint64) (time.Duration, bool) {
	value, _ := w.failedWrites.Load(conn)
	at, failed := value.(time.Duration)
	return at, failed
}

func (e *end) noteFailedWrite() {
	if w := e.node.world; w.config.Trace == Full && e == &e.conn.client {
		first, _ := w.failedWrites.LoadOrStore(e.conn.id, w.Now())
		if first != w.Now() {
			Proxy{e.process}.NoteDeadWrite()
		}
	}
}

// NoteDeadWrite records that the program writes to a broken connection on which an earlier write has failed.
func (p Proxy) NoteDeadWrite() {
	if w := p.node.world; !p.dead.Load() {
		w.deadWrites.Store(p.node.name, w.Now())
	}
}

// DeadWrites has the latest such write of each machine. Only a run with a full trace records them.
func (w *World) DeadWrites() (latest map[string]time.Duration) {
	for machine, at := range w.deadWrites.Range { // order-free: it fills a map
		if latest == nil {
			latest = map[string]time.Duration{}
		}
		latest[machine.(string)] = at.(time.Duration)
	}
	return latest
}

// EarlyTimeout tells when a request on a connection last timed out before it had left its client, as after a clock
// error. No message shows the request by then.
func (w *World) EarlyTimeout(conn uint64) (time.Duration, bool) {
	value, _ := w.earlyTimeouts.Load(conn)
	at, failed := value.(time.Duration)
	return at, failed
}

func (e *end) noteEarlyTimeout() {
	if w := e.node.world; e == &e.conn.client {
		w.earlyTimeouts.Store(e.conn.id, w.Now())
	}
}
