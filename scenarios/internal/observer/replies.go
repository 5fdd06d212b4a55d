package observer

import (
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/sim"
)

// replies follows the replies to entries from the server to the client.
type replies struct {
	due      map[lane][]*evidence.Entry // executed, and the reply has not left
	underWay map[message][]*evidence.Entry
}

// lane is the replies of a connection, or what is pushed on it.
type lane struct {
	conn   uint64
	pushed bool
}

type message struct{ conn, number uint64 }

func (r replies) owe(l lane, e *evidence.Entry) { r.due[l] = append(r.due[l], e) }

// leave takes a message for the reply to everything that is due on its lane.
func (r replies) leave(m *sim.Message) {
	l := lane{m.Conn(), m.Unasked}
	if due := r.due[l]; len(due) > 0 {
		r.underWay[message{m.Conn(), m.Number}] = due
		delete(r.due, l)
	}
}

func (o *Observer) arrived(m *sim.Message) {
	id := message{m.Conn(), m.Number}
	for _, e := range o.replies.underWay[id] {
		e.Arrived = max(o.world.Now(), 1)
	}
	delete(o.replies.underWay, id)
}
