package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// lapse explains why a holder relied on a key that no request had deleted.
func (a *analysis) lapse(holder *grant, end *Version) Cause {
	if end.By.Kind == evidence.Expired {
		c := a.expiry(holder, end)
		if len(c.Patterns) == 0 || c.Kind == ClockExpiry {
			c.Patterns = append([]string{"L5"}, c.Patterns...)
		}
		return c
	}
	if c := a.refusedRenewal(holder, end.Previous); c.Kind != nil {
		return c
	}
	if f, patterns := a.failover(end.Previous.By.Time, end.By.Time); f != nil && end.By.Kind == evidence.Restored &&
		(a.Log.WritesOnly || f.Time >= end.Previous.By.Time) {
		c := a.blame(LostInFailover, end.Previous.Writer, patterns...)
		c.Fault = f
		return c
	}
	if a.Log.WritesOnly {
		return Cause{} // a clock may have expired it as well
	}
	return a.blame(LostOnServer, holder.latest, "L10")
}

// expiry compares the TTL of a key with what its holder took it to be.
func (a *analysis) expiry(holder *grant, end *Version) Cause {
	set := end.Previous.ttlSet()
	if set.By.IsRequest() && !a.from(set.By, holder.process) && set.Previous.Exists() &&
		set.Value.Deadline < set.Previous.Value.Deadline {
		c := a.overwrite(set)
		if c.Value, c.Patterns = set, []string{"L3"}; c.Kind != overwrittenBy[Renewal] {
			c.Kind = Shortened
		}
		return c
	}
	for !set.By.IsRequest() && set.Previous.Exists() { // a replica's copy
		set = set.Previous.ttlSet()
	}
	c := a.ownExpiry(holder, set, end)
	c.Value, c.From, c.To = set, end.By.Time, a.at
	return c
}

func (a *analysis) ownExpiry(holder *grant, set, end *Version) Cause {
	setter := set.By
	if !setter.IsRequest() {
		setter = set.Writer
	}
	if c := a.refusedRenewal(holder, set); c.Kind != nil {
		return c
	}
	if f := a.expiredByClock(holder, set, end); f != nil {
		c := a.blame(ClockExpiry, setter, "R12")
		c.Fault = f
		return c
	}
	stated := a.lastEvent(a.at, func(e *history.Event) bool {
		return e.Process == holder.process && e.Type == history.OK && (acquires(e) || e.F == history.Extend)
	})
	lease := cmp.Or(stated.Lease, a.tl.Header.Lease)
	learned := cmp.Or(setter.Arrived, setter.Time)
	if r := a.Result(setter.Op); r != nil && !a.Late(setter) {
		learned = max(learned, r.Time)
	}
	switch op := a.Op(stated); {
	case !a.tl.Header.Renews && op > max(setter.Op, holder.op) && stated.Deadline > end.By.Time &&
		!a.setsTTL(op, set.Key):
		return a.blameCall(NotRefreshed, op)
	case set.By.IsRequest() && set.Value.TTL < lease*9/10:
		return a.blame(ShortTTL, setter)
	case learned-setter.Sent > onTime && a.relied(holder) <= learned+lease+time.Millisecond:
		return a.blame(LateStart, setter)
	case a.tl.Header.Renews:
		return a.unrenewed(holder, set)
	}
	c := a.blame(LateDeadline, setter)
	c.Call = stated
	return c
}

// relied is until when a holder was going to rely on its hold. Without a deadline, a release tells only a lower bound.
func (a *analysis) relied(holder *grant) time.Duration {
	stated := a.lastEvent(a.at, func(e *history.Event) bool {
		return e.Process == holder.process && (e.Type == history.OK && e.F != history.Write || e.F == history.Renew)
	})
	if stated.Deadline != 0 && a.v.Kind != checker.KindTwoLeaders {
		return stated.Deadline
	}
	return max(holder.hold.End, a.v.To)
}

// setsTTL reports whether a call set the TTL of a key on some server.
func (d *Data) setsTTL(op int, key string) bool {
	return slices.ContainsFunc(d.requests(op), func(e *Entry) bool {
		return slices.ContainsFunc(e.Versions, func(v *Version) bool { return v.Key == key && v.Exists() && v.ttlSet() == v })
	})
}

// notExtended explains an Extend of a valid hold that failed or had no effect.
func (a *analysis) notExtended() Cause {
	r := a.named(func(e *history.Event) bool { return e.F == history.Extend && e.Type != history.Invoke })
	switch {
	case r == nil:
		return Cause{}
	case r.Type != history.OK:
		return a.blameCall(needlessIn[Renewal], a.Op(r))
	case slices.ContainsFunc(a.State(r.Time), func(v *Version) bool { return a.setsTTL(a.Op(r), v.Key) }):
		return Cause{}
	}
	return a.blameCall(NotRefreshed, a.Op(r))
}
