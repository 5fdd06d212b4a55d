package ledger

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// Failover is the fault of the latest promotion of a replica up to an instant; nil if there is none.
func (l *Ledger) Failover(until time.Duration) *history.Event {
	for _, f := range slices.Backward(l.Log.Failovers) {
		if f.Time <= until {
			return l.Event(f.Fault)
		}
	}
	return nil
}

// Promoted follows a version through the failovers up to an instant. It is nil if a new primary had no copy of it.
func (l *Ledger) Promoted(v *Version, until time.Duration) *Version {
	for _, f := range l.Log.Failovers {
		end := v.End()
		if f.From != v.Store || f.Time < v.By.Time || f.Time > until || end != nil && end.By.Time <= f.Time {
			continue
		}
		copies := l.versions[Slot{f.To, v.Key}]
		i := slices.IndexFunc(copies, func(c *Version) bool {
			return c.Exists() && c.Writer == v.Writer && c.By.Time <= until
		})
		if i < 0 {
			return nil
		}
		v = copies[i]
	}
	return v
}

// ClockFault is the latest fault up to an instant that changed the clock of one of some machines; nil if none did.
func (l *Ledger) ClockFault(until time.Duration, machines ...string) *history.Event {
	return l.LastFault(until, func(i impact.Impact) bool {
		return i.ChangesClock() && slices.Contains(machines, i.Machine)
	})
}

// LastFault is the event of the latest fault up to an instant whose impact passes a test; nil if there is none.
func (l *Ledger) LastFault(until time.Duration, test func(impact.Impact) bool) *history.Event {
	for _, i := range slices.Backward(l.impacts().Until(until)) {
		if test(i) {
			return &l.History.Events[i.Position]
		}
	}
	return nil
}

// FaultBy reports whether any fault had been injected by an instant.
func (l *Ledger) FaultBy(instant time.Duration) bool { return len(l.impacts().Until(instant)) > 0 }

// Offset is how far a machine's wall clock was ahead at its last event up to an instant, from an arbitrary origin.
func (l *Ledger) Offset(machine string, until time.Duration) time.Duration {
	e := l.LastEvent(until, func(e *history.Event) bool { return e.Node == machine && !e.Clock.IsZero() })
	if e == nil {
		return 0
	}
	return time.Duration(e.Clock.UnixNano()) - e.Time
}

// ClockBehindExpiry is the clock fault that is large enough to explain why a holder's key had expired at an instant;
// nil if there is none. Whether the lock goes by that clock only a run without the fault can tell.
func (l *Ledger) ClockBehindExpiry(holder *Grant, end *Version, at time.Duration) *history.Event {
	own, set := l.Machine(holder.Process), end.Previous.TTLSet
	server := set.Value.TTL - (end.By.Time - set.By.Time) // the key lived that much less than its TTL
	client := l.Offset(own, set.By.Sent) - l.Offset(own, max(holder.End, at))
	absolute := time.Duration(0)
	if set.By.AbsoluteExpiry() {
		absolute = l.History.Header.Lease - set.Value.TTL - (set.By.Time - set.By.Sent)
	}
	const resolution = time.Millisecond // of Redis's clock
	switch most := max(server, client, absolute); {
	case most <= resolution, max(server, 0)+max(client, 0)+max(absolute, 0)+resolution < at-end.By.Time:
		return nil
	case most == server:
		return l.ClockFault(end.By.Time, end.Store)
	case most == client:
		return l.ClockFault(at, own)
	}
	return l.ClockFault(end.By.Time, set.By.Client, set.Store)
}

// FailedConnections lists a machine's attempts to connect that began in a period and got no reply.
func (l *Ledger) FailedConnections(machine string, from, to time.Duration) []*Entry {
	return Filter(l.handshakes(machine, from, to), func(e *Entry) bool { return !e.IsFailedWrite() })
}

// FailedWrites lists its writes to broken connections.
func (l *Ledger) FailedWrites(machine string, from, to time.Duration) []*Entry {
	return Filter(l.handshakes(machine, from, to), (*Entry).IsFailedWrite)
}

// IsFailedWrite reports whether the entry is one of those.
func (e *Entry) IsFailedWrite() bool { return e.IsHandshake() && e.Args[0] == evidence.Write }

func (l *Ledger) handshakes(machine string, from, to time.Duration) (failed []*Entry) {
	for i := range l.Log.Handshakes {
		if h := &l.Log.Handshakes[i]; h.Client == machine && from <= h.Sent && h.Sent <= to {
			failed = append(failed, &Entry{Entry: h, Number: None, Op: None, Process: None})
		}
	}
	return failed
}

// IsHandshake reports whether the entry is one of [Ledger.FailedConnections] or [Ledger.FailedWrites].
func (e *Entry) IsHandshake() bool { return e.Number == None }
