package requests

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// Message is a request as it leaves its machine.
type Message struct {
	Conn           uint64
	Client, Server string
	Left           time.Duration // simulated time
	// Purpose is what the sending goroutine works for, see sim.Message.
	Purpose any
	// Housekeeping says that client libraries or replicas send it by themselves, ToResource that it is for the protected
	// resource.
	Housekeeping, ToResource bool
}

// Request is an entry of the log.
type Request struct {
	Client, Server string
	Left           time.Duration
	// Call is the call that the triggers of faults count it for. Among several threads that can be a guess.
	Call *Call
	// Sender is the call that is known to have made it; nil if none is.
	Sender *Call
	// Role is what the triggers of faults call the request; 0 for housekeeping.
	Role faults.Call
	// Place and AtServer number it among the requests of its call, from 1; 0 = it was sent after the call returned.
	Place, AtServer int64
	// Sent is Left on the clock of the machine, if there is a Call.
	Sent time.Time
	// Relayed says that the goroutine that sent it is known to send for others.
	Relayed bool
	// Beside are the open calls of the machine that had sent nothing, if it came from a call that had returned. A client
	// library such as rueidis may start its writer during one call, and send the requests of the next from there.
	Beside []*Call
}

// IsAmbiguous reports whether the request can be that of any of several open calls.
func (r Request) IsAmbiguous() bool { return r.Sender == nil && r.Call != nil && r.Call.Own == 0 }

// Log follows the requests of one run, on the engine's goroutine. The zero value is an empty log.
type Log struct {
	// Keeps says that All is wanted. A long run sends millions of requests.
	Keeps bool
	// Relayed says that the lock sends the requests of its calls from a goroutine that they share.
	Relayed bool
	// All are the requests in the order in which they left.
	All []Request

	threads map[string][]*Thread // of the present incarnations
	conns   map[uint64]*connection
}

// connection delivers requests in order.
type connection struct {
	underWay []Request
	arrived  Request // the latest
}

// Boot gives a machine its threads, in place of those of an earlier incarnation.
func (l *Log) Boot(machine string, threads []*Thread) {
	if l.threads == nil {
		l.threads = map[string][]*Thread{}
	}
	l.threads[machine] = threads
}

// Send logs a request.
func (l *Log) Send(m Message) Request {
	r := Request{Client: m.Client, Server: m.Server, Left: m.Left}
	if !m.Housekeeping {
		l.attribute(&r, m)
		c := l.connection(m.Conn)
		c.underWay = append(c.underWay, r)
	}
	if l.Keeps {
		l.All = append(l.All, r)
	}
	return r
}

func (l *Log) attribute(r *Request, m Message) {
	if m.ToResource {
		r.Role = faults.Write
		return
	}
	if call, named := m.Purpose.(*Call); named {
		m.Purpose = call.Current()
	}
	if call := l.callOf(m); call != nil && !call.Thread.Dead {
		r.Call, r.Sender, r.Sent = call, l.senderOf(m, call), call.Thread.Clock()
		if call.open() {
			call.Requests++
			r.Role, r.Place, r.AtServer = call.role(), call.Requests, call.count(m.Server)
			if m.Purpose == call {
				call.Own++
			}
			r.Relayed = l.Relayed && m.Purpose != call
			return
		}
		call.late++
	}
	r.Role = faults.CleanUp
	for _, t := range l.threads[m.Client] {
		if t.Holds {
			r.Role = faults.Renewal
			t.Renewals++
		}
	}
	if r.Call != nil && (r.Role != faults.Renewal || l.Relayed) {
		r.Beside = l.idle(m.Client)
	}
}

// mostLate is how many requests a call can leave to goroutines that outlive it. A goroutine that sends more is taken
// for one of the client library, which that call happened to start.
const mostLate = 8

// callOf is the call that a request counts for; nil if there is none.
func (l *Log) callOf(m Message) *Call {
	call, named := m.Purpose.(*Call)
	if named && call.Thread.won.Load() == call {
		// A callback-style lock releases on the goroutine that acquired, while its Unlock only waits.
		latest := call.Thread.Latest()
		if latest.Kind == faults.Release && latest.open() && (latest.Requests == 0 || latest.delegated) {
			latest.delegated = true
			return latest
		}
	}
	if l.Relayed && named && !call.open() { // the shared goroutine now sends for a later call
		if idle := l.idle(m.Client); len(idle) == 1 {
			return idle[0]
		}
	} else if named && call.late <= mostLate {
		return call
	}
	for _, t := range l.threads[m.Client] {
		if latest := t.Latest(); latest.open() {
			return latest
		}
	}
	return call
}

// senderOf checks the call that a request counts for against the evidence. That the call is open is not enough: the
// request can be that of another open call, or the renewal of another thread's hold.
func (l *Log) senderOf(m Message, counted *Call) *Call {
	named, _ := m.Purpose.(*Call)
	switch {
	case named == counted, named != nil && named.Thread == counted.Thread && (counted.delegated || counted.Own > 0):
		return counted
	case named != nil && counted.Own > 0: // that call needs no other goroutine to send for it
		return named
	}
	for _, t := range l.threads[m.Client] {
		if t != counted.Thread && (t.Latest().open() || t.Holds && counted.Own > 0) {
			return nil
		}
	}
	return counted
}

// idle lists the open calls of a machine that have sent nothing themselves.
func (l *Log) idle(machine string) (calls []*Call) {
	for _, t := range l.threads[machine] {
		if latest := t.Latest(); latest.open() && latest.Requests == 0 {
			calls = append(calls, latest)
		}
	}
	return calls
}

// Arrive notes that the oldest request on a connection has reached its server. It is not for housekeeping.
func (l *Log) Arrive(conn uint64) {
	if c := l.connection(conn); len(c.underWay) > 0 {
		c.arrived = c.underWay[0]
		c.underWay = slices.Delete(c.underWay, 0, 1)
	}
}

// Arrived is the latest request that a connection has delivered: the one that is executed, or answered.
func (l *Log) Arrived(conn uint64) Request { return l.connection(conn).arrived }

// Leaving is the request that was just sent on a connection.
func (l *Log) Leaving(conn uint64) Request {
	underWay := l.connection(conn).underWay
	return underWay[len(underWay)-1]
}

func (l *Log) connection(conn uint64) *connection {
	c := l.conns[conn]
	if c == nil {
		if l.conns == nil {
			l.conns = map[uint64]*connection{}
		}
		c = &connection{}
		l.conns[conn] = c
	}
	return c
}
