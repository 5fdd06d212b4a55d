package cause

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/upgrade"
)

// Failover reports whether an event is an injected failover, whether that lost nothing, and whether the old primary
// kept serving those who were connected.
func Failover(e *history.Event) (is, kept, goesOn bool) {
	switch f := e.Fault; {
	case e.F != history.FaultApplied, f != nil && f.Kind != history.FaultFailOver:
		return false, false, false
	case f != nil && f.Kept != nil:
		return true, *f.Kept, f.For > 0
	}
	return upgrade.Failover(e.Command)
}

// isClient reports whether a machine has made a call.
func (d *Data) isClient(machine string) bool {
	for _, m := range d.machines { // order-free: any will do
		if m == machine {
			return true
		}
	}
	return false
}

// disturbance is the latest fault that can have kept a holder from renewing after a write; nil if there is none.
func (a *analysis) disturbance(holder *grant, set *Version) *history.Event {
	own := a.machines[holder.process]
	return a.lastEvent(min(a.at, set.By.Time+set.Value.TTL), func(e *history.Event) bool {
		f := e.Fault
		if e.F != history.FaultApplied || f == nil || f.Kind.SetsClock() || e.Time+f.For < set.By.Sent {
			return false
		}
		ends := []string{e.Node, f.From, f.To}
		return slices.Contains(ends, own) || !slices.ContainsFunc(ends, a.isClient)
	})
}

// clockFault is the latest fault up to an instant that changed the clock of one of some machines; nil if none did.
func (d *Data) clockFault(until time.Duration, machines ...string) *history.Event {
	return d.lastEvent(until, func(e *history.Event) bool {
		return e.F == history.FaultApplied && e.Fault != nil && e.Fault.Kind.SetsClock() && slices.Contains(machines, e.Node)
	})
}

// absolute reports whether a request gave the expiry as an instant of the client's clock.
func (e *Entry) absolute() bool {
	for _, c := range e.Commands() {
		if strings.HasSuffix(Verb(c.Args), "EXPIREAT") || slices.ContainsFunc(c.Args, func(arg string) bool {
			return strings.EqualFold(arg, "PXAT") || strings.EqualFold(arg, "EXAT")
		}) {
			return true
		}
	}
	return false
}

// expiredByClock is the fault of a clock that explains why a holder outlasted its key; nil if there is none.
func (a *analysis) expiredByClock(holder *grant, set, end *Version) *history.Event {
	own, life := a.machines[holder.process], end.By.Time-set.By.Time
	if set.By.absolute() && end.By.Time-set.By.Sent < a.tl.Header.Lease*97/100 {
		if f := a.clockFault(end.By.Time, own, set.Store); f != nil {
			return f
		}
	}
	if f := a.clockFault(end.By.Time, set.Store); f != nil && life < set.Value.TTL*95/100 {
		return f
	}
	// The holder's clock has fallen behind during the hold by as much as the holder stayed too long.
	then, now := a.offset(own, set.By.Sent), a.offset(own, max(holder.hold.End, a.at))
	f, overstay := a.clockFault(a.at, own), max(a.v.To-end.By.Time, time.Millisecond)
	switch {
	case f == nil, then-now < overstay*9/10, f.Fault.Kind == history.FaultClockStep && f.Time < set.By.Sent:
		return nil
	case a.tl.Header.Renews && (holder.hold.Ending == checker.EndsReleased ||
		holder.hold.End < end.By.Time+then-now-set.Value.TTL/4):
		return nil // nothing shows that its loss signal went by that clock
	}
	return f
}

// bornExpired finds an acquire that left nothing, because it set a TTL of zero or an expiry that a wrong clock had put
// into the past.
func (a *analysis) bornExpired(g *grant) Cause {
	e := g.last
	if e == nil || e.Kind != evidence.Executed || e.Reply == "nil" || e.Reply == "0" {
		return Cause{}
	}
	if f := a.clockFault(e.Time, e.Client, e.Server); f != nil && e.absolute() {
		c := a.blame(ClockExpiry, e)
		c.Fault = f
		return c
	}
	zero := func(v *Version) bool { return !v.Exists() && e.runs(v.Key, "EXPIRE", "PEXPIRE") }
	if slices.ContainsFunc(e.Versions, zero) {
		return a.blame(ShortTTL, e)
	}
	return Cause{}
}

// offset is how far a machine's wall clock was ahead at its last event up to an instant, from an arbitrary origin.
func (d *Data) offset(machine string, until time.Duration) time.Duration {
	e := d.lastEvent(until, func(e *history.Event) bool { return e.Node == machine && !e.Clock.IsZero() })
	if e == nil {
		return 0
	}
	return time.Duration(e.Clock.UnixNano()) - e.Time
}

// timestamp matches Unix time in seconds or a smaller unit.
var timestamp = regexp.MustCompile(`\b\d{9,19}\b`)

// takenByClock finds a client that took a value with a time in it for expired, because its clock was ahead of the
// writer's by what was left of the lease.
func (a *analysis) takenByClock(holder *grant, v *Version) Cause {
	e, old := v.By, v.Previous.Writer
	if !a.tl.IsMutex() && len(holder.writes) > 0 { // other holders have written to the key since
		old = holder.writes[0].By
	}
	f, r := a.clockFault(e.Time, e.Client, old.Client), a.Result(e.Op)
	if f == nil || r == nil || !timestamp.MatchString(v.Previous.Value.Data) {
		return Cause{}
	}
	skew := a.offset(e.Client, r.Time) - a.offset(old.Client, old.Sent)
	if left := old.Sent + a.tl.Header.Lease - e.Time; skew <= time.Millisecond || skew < left*9/10 {
		return Cause{}
	}
	c := a.blame(ClockExpiry, e, "R36")
	c.Fault, c.Holders = f, []int{holder.process}
	return c
}

// silentLosses are the times at which a machine's request or its reply was lost without a reset, so that only a timeout
// ends the wait.
func (d *Data) silentLosses(client string, from, to time.Duration) (times []time.Duration) {
	for i := range d.tl.Events {
		if e, f := &d.tl.Events[i], d.tl.Events[i].Fault; f != nil && f.Silent && f.From == client && from <= e.Time &&
			e.Time <= to && (f.Kind == history.FaultLoseRequest || f.Kind == history.FaultLoseReply) {
			times = append(times, e.Time)
		}
	}
	return times
}
