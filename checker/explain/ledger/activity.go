package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// Activity is what a client was doing while it got no lock, or did not renew one.
type Activity int

// The activities.
const (
	// Silent says that it sent nothing, and nothing on record kept it from that.
	Silent Activity = iota
	// Refused says that it went on sending requests that the server answered.
	Refused
	// Hung says that it waited on an open connection for a reply that never came.
	Hung
	// Disconnected says that it had no working connection, so that its calls could only fail without a request.
	Disconnected
	// Starved says that its tasks never ran, since other code blocked their event loop.
	Starved
)

// Conduct is the activity of a client at an instant, with the record that shows it.
type Conduct struct {
	Activity Activity
	// Request is the one in which it hung. For a disconnected client it is the last failed attempt to connect, if any.
	Request *Entry
	// Since is when it lost its connection, or when its event loop was blocked at Source.
	Since  time.Duration
	Source evidence.Frame
}

// Observation is a period in which a client got nothing done.
type Observation struct {
	Machine  string
	From, To time.Duration
	// Last is the latest request by which it tried; nil if there is none.
	Last *Entry
	// Repeats says that further requests follow soon.
	Repeats bool
}

// ConductIn derives what a client was doing at the end of a period.
func (l *Ledger) ConductIn(o Observation) Conduct {
	for _, blocked := range l.Log.BlockedLoops {
		if blocked.Covers(o.Machine, o.To) {
			return Conduct{Activity: Starved, Since: blocked.From, Source: blocked.Source}
		}
	}
	if o.Repeats {
		return Conduct{Activity: Refused}
	}
	handshake := Last(l.FailedConnections(o.Machine, o.From, o.To))
	for _, e := range []*Entry{o.Last, handshake} {
		if e != nil && e.Hangs(o.To) {
			return Conduct{Activity: Hung, Request: e}
		}
	}
	i := slices.IndexFunc(l.Log.Outages, func(outage evidence.Period) bool { return outage.Covers(o.Machine, o.To) })
	if i >= 0 && l.Log.Servers <= 1 { // a client of several servers can do without one
		return Conduct{Activity: Disconnected, Since: l.Log.Outages[i].From, Request: handshake}
	}
	return Conduct{Activity: Silent}
}

// Lost reports whether a request never got a reply, and had got no error by an instant. That is false of one that the
// server blocks on purpose.
func (e *Entry) Lost(by time.Duration) bool {
	return e.Arrived == 0 && !e.Failed(by) && (e.Blocked == 0 || e.Kind == evidence.Executed)
}

// Hangs reports whether the client still had the connection of a lost request open at an instant. When it gives up a
// dial is not on record.
func (e *Entry) Hangs(at time.Duration) bool {
	return e.Lost(at) && cmp.Or(e.Closed, at+1) > at && e.Args[0] != evidence.Dial
}
