package cause

import (
	"cmp"
	"regexp"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// expiredSession joins the ways in which a session expires under its holder, and tells them apart by what the lock had
// given the holder.
func (o overlap) expiredSession() *diagnosis {
	expired := o.Find(SessionExpired)
	if expired == nil || expired.Value == nil || o.breach.Holder == nil {
		return nil
	}
	holder, end := o.breach.Holder, expired.Request
	grant := o.Result(holder.Op)
	early := o.earlyEnd(history.FaultExpireSession, grant.Node, o.breach.Own.By.Time, end.Time)
	switch {
	case early != nil && o.isLeaseOver(end.Time, o.at):
		return nil // the holder has had a whole session's time to notice
	case early != nil:
		fault := o.LastFault(end.Time, func(i impact.Impact) bool { return i.Kind == history.FaultExpireSession })
		return found(ServerEndsSession, Clause{Fact: Fault, Event: fault})
	case grant.Deadline != 0 && !grant.Assumed:
		return found(LateDeadline)
	case grant.Notifies:
		return found(LateSessionSignal, o.about(NoDeadline, holder.Op))
	}
	return found(OutlivesSession, o.about(NoDeadline, holder.Op))
}

// earlyEnd finds a fault in a period that has shortened the leases of a machine.
func (r *run) earlyEnd(kind history.FaultKind, machine string, from, to time.Duration) *impact.EarlyEnd {
	for _, end := range r.earlyEnds {
		if end.Kind == kind && end.Reaches(machine) && from <= end.Time && end.Time <= to {
			return &end
		}
	}
	return nil
}

func (r *run) isLeaseOver(began, at time.Duration) bool {
	lease := r.History.Header.Lease
	return at-began >= lease-tolerance.Clock(lease)
}

// passing is how a lease passed to a rival: by its TTL, or by the rival's acquire.
type passing struct {
	// write last gave the holder its lease. The lease ran from began, which is earlier if the client computed its end.
	write        *ledger.Entry
	began, ended time.Duration
}

func (r *run) leaseRan(p *passing) Clause {
	c := r.of(LeaseRan, p.write)
	c.From, c.To = p.began, p.ended
	return c
}

// leasePassing is nil if something else ended the hold, such as another client's release.
func (o overlap) leasePassing() *passing {
	b := o.breach
	if b.How != ledger.Removed && b.How != ledger.Replaced || b.Own.Value.Ephemeral {
		return nil
	}
	end := b.Change.By
	if end.Kind == evidence.Expired {
		set := b.Change.Previous.TTLSet
		return &passing{set.By, set.By.Time, end.Time}
	}
	if !end.IsRequest() || o.RoleOf(end) != ledger.Acquire {
		return nil
	}
	own, write := b.Own, b.Own.Writer
	for v := own; v.Exists() && v != b.Change; v = v.Next {
		if o.From(v.By, b.Holder.Process) {
			own, write = v, v.By
		}
	}
	p := &passing{write, write.Time, end.Time}
	if b.Rival != nil && len(b.Rival.Writes) > 0 { // a third client's write may have come first, and done no harm
		p.ended = max(p.ended, b.Rival.Writes[0].By.Time)
	}
	if computed, found := o.computedAt(own); found {
		p.began = computed
	}
	return p
}

// unixMilliseconds matches a timestamp in the unit that the locks with a deadline in their value use.
var unixMilliseconds = regexp.MustCompile(`\b\d{12,13}\b`)

// computedAt finds a deadline in a value without a TTL that lies one lease after an instant of the call that wrote it.
func (r *run) computedAt(v *ledger.Version) (instant time.Duration, found bool) {
	if v.Value.Deadline != 0 || v.Value.Collection || v.Writer.Op == ledger.None {
		return 0, false
	}
	call := r.Invocation(v.Writer.Op)
	readings := []time.Time{call.Clock}
	for i := range r.History.Header.Clocks { // the lock may have asked a server for the time
		readings = append(readings, r.History.Header.Clocks[i].At(call.Time).Shows)
	}
	for _, digits := range unixMilliseconds.FindAllString(v.Value.Data, -1) {
		deadline, _ := strconv.ParseInt(digits, 10, 64) // 13 digits always fit
		for _, reading := range readings {
			instant = call.Time + time.UnixMilli(deadline).Sub(reading) - r.History.Header.Lease
			if instant >= call.Time-time.Millisecond && instant <= v.Writer.Time {
				return instant, true
			}
		}
	}
	return 0, false
}

// expiredLease finds a lease that had ended by the server's clock when the rival came.
func (o overlap) expiredLease() *diagnosis {
	p := o.leasePassing()
	if p == nil {
		return nil
	}
	holder := o.breach.Holder
	grant := o.Result(holder.Op)
	if !o.isLeaseOver(p.began, p.ended) {
		if o.History.Header.Excuses() && o.isNamed(OverlapUnrenewedTooLate) {
			return nil // a gate has excused the server's clock, and the renewal is late without it too
		}
		return cmp.Or(o.wrongServerClock(p), o.skewedClients())
	}
	isInformed := grant.Deadline != 0 || grant.Notifies
	switch {
	case !o.isLeaseOver(p.write.Time, p.ended) && (isInformed || !o.isLeaseOver(p.write.Time, holder.End)):
		return found(StaleTimestamp, o.leaseRan(p)).blaming(o.Source(p.write))
	case grant.Deadline != 0 && !o.History.Header.Renews && o.breach.Change.By.IsRequest() && !o.Has(Delayed):
		return found(DeadlineOutlastsLease, o.leaseRan(p), Clause{Fact: Deadline, Event: grant}).blaming(o.Source(p.write))
	case grant.Deadline != 0, o.isNamed(unsetTTLs), o.History.Header.Renews && !o.wasKeptFromRenewing(p):
		return nil
	}
	d := found(OutlivesLease, o.leaseRan(p), o.about(NoDeadline, holder.Op))
	d.decisive = []*ledger.Entry{p.write}
	if grant.Notifies {
		d.Flaw = LateLeaseSignal
	}
	return d
}

// skewedClients finds a rival that read the holder's timestamp and took the lock over within the lease, after a fault
// of the clock of one of the two that is large enough.
func (o overlap) skewedClients() *diagnosis {
	own, takeover := o.breach.Own, o.breach.Change.By
	if !o.isNamed(OverlapOverwrittenAcquire, OverlapDeletedAcquire) || !o.Succeeded(takeover.Op) {
		return nil
	}
	read := o.DecidingRead(takeover, own.Key)
	fault := o.LastFault(takeover.Time, func(i impact.Impact) bool {
		return i.ChangesClock() && (i.Machine == takeover.Client || i.Machine == own.Writer.Client) &&
			(o.ClockSuspected || o.isLeaseOver(own.Writer.Time, takeover.Time+i.Size()))
	})
	if fault == nil || read == nil || read.Number < own.By.Number || !unixMilliseconds.MatchString(own.Value.Data) {
		return nil
	}
	return found(SkewedClock, o.replied(read, takeover.Sent), Clause{Fact: Fault, Event: fault}).
		blaming(o.explained.Source)
}

// unsetTTLs are the defects of a call that should have given its holder a longer lease.
var unsetTTLs = AnyOf(OverlapExpiredInherited, OverlapExpiredNotRefreshed, OverlapExpiredCutShort)

// wasKeptFromRenewing reports whether a fault, and no bug of the renewal, has let a lease run out.
func (o overlap) wasKeptFromRenewing(p *passing) bool {
	if o.Has(NeverRenewed, Ineffective, Missed, RenewerEnded) {
		return false
	}
	last := o.Find(Replied, ledger.Renewal)
	isInForce := func(i impact.Impact) bool { return !i.ChangesClock() && i.InForceSince(p.ended) }
	return last != nil && !last.Request.Answered(last.To) && o.isNamed(OverlapUnrenewedUnanswered) ||
		o.faults.Until(p.ended).Reaching(o.Machine(o.breach.Holder.Process)).Has(isInForce)
}
