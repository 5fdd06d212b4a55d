package ownership

import (
	"iter"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// Hold is a client's reliance on the lock.
type Hold struct {
	Machine string
	// Call is the position of its acquire, and Called the time from which a lease can have been taken for it.
	Call int
	// Session is the position from which the end of a session concerns it. For further work of a job that is the start
	// of the job's call.
	Session            int
	Called, Start, End time.Duration
	// Lease is the declared one.
	Lease time.Duration
	// MayRenew reports whether the request at a position can have been sent for this hold.
	MayRenew func(position int) bool
}

// Lease is one lease of one key that a hold rests on, from a write to the next.
type Lease struct {
	Write     int // position of the request; keys.None if the history does not show it
	Slot      keys.Slot
	Sent, Set time.Duration // when the request was sent, and executed
	Lapse     time.Duration // the earliest time at which it can run out
	End       time.Duration // when the holder next wrote the key, or the hold ended
	Renewed   bool          // by a write
	Dated     bool          // by a TTL, and not only by the declared lease
	Session   bool          // it is that of a session on which earlier work of the call has rested too
}

// RenewedInTime reports whether the next write came before the lease could run out.
func (l Lease) RenewedInTime() bool { return l.Renewed && l.End < l.Lapse }

// EndsSession reports whether Lapse is the expiry of a ZooKeeper session.
func (l Lease) EndsSession() bool { return l.Write == keys.None && l.Slot.Server == "expire" }

// expiresWithin reports whether a write left a key with a TTL of at most a lease. A longer one only removes garbage.
func expiresWithin(v *keys.Version, length time.Duration) bool {
	return v.Expiry() <= v.Request.Time+length+tolerance.Clock(length)
}

// Leases lists those of a hold. They include those of keys that its machine had written before, such as a session's.
// In doubt a lease is taken to end sooner than it did.
func (r *Record) Leases(h Hold) (all []Lease) {
	events, session := r.history.Events, false
	began := min(h.Called, events[h.Session].Time)
	var ends []Lease // of sessions
	for _, i := range r.RequestsBetween(h.Machine, began-h.Lease, h.End) {
		e := &events[i]
		if session = session || keys.OnZooKeeper(e); i > h.Session && endsSession(e) {
			ends = append(ends, Lease{
				Write: keys.None, Slot: keys.Slot{Server: e.Command}, Sent: e.Time - h.Lease, Set: began, Lapse: e.Time,
				End: h.End, Session: h.Session < h.Call,
			})
		} else if e.Time >= h.Called-h.Lease && (i < h.Call || h.MayRenew(i)) {
			all = r.afterWrite(all, i, h)
		}
	}
	all = slices.DeleteFunc(all, func(l Lease) bool { return l.Set < h.Called && l.Lapse < h.Called })
	all = slices.DeleteFunc(append(all, ends...), func(l Lease) bool { return l.End <= h.Start })
	// Among an application's unknown keys, one with a TTL may be its data.
	if slices.ContainsFunc(all, func(l Lease) bool { return l.Dated }) && !r.checks.NoLockKey {
		return slices.DeleteFunc(all, func(l Lease) bool { return !l.Dated })
	}
	// The lease may be that of a key which the history does not show.
	if !session && (len(all) == 0 || r.checks.SessionLease || r.checks.Effects && !r.KeysKnown()) {
		unseen := Lease{Write: keys.None, Sent: h.Called - h.Lease, Set: h.Called, Lapse: h.Start, End: h.End}
		if r.checks.SessionLease {
			unseen.Set = unseen.Sent
		}
		all = append(all, unseen)
	}
	return all
}

// afterWrite ends the leases of the keys that the request at a position wrote, and adds their next ones.
func (r *Record) afterWrite(all []Lease, i int, h Hold) []Lease {
	e := &r.history.Events[i]
	for _, k := range r.index.At(i) {
		next := Lease{Write: i, Slot: k.Slot(), Sent: e.Time - e.Wait, Set: e.Time, End: h.End}
		if next.Dated = expiresWithin(k, h.Lease); k.Aside || k.Ephemeral || next.Dated && !k.Leased {
			continue
		}
		for n := len(all) - 1; n >= 0; n-- {
			if all[n].Slot == next.Slot {
				all[n].End, all[n].Renewed = min(all[n].End, e.Time), !k.Gone
				break
			}
		}
		if next.Lapse = next.Sent + h.Lease; next.Dated {
			next.Lapse = min(next.Lapse, k.Expires)
		}
		if next.Lapse -= tolerance.Clock(h.Lease); !k.Gone {
			all = append(all, next)
		}
	}
	return all
}

// KeyEnd is the end of the one key that a request has written; 0 if it has none, or if there are several.
func KeyEnd(e *history.Event) time.Duration {
	switch {
	case e.Effect == nil || len(e.Effect.Keys) != 1:
		return 0
	case e.Effect.Keys[0].Gone:
		return e.Time
	}
	return e.Effect.Keys[0].Expires
}

// ForeignTTLs yields the position of each request that set the TTL of a lock key which another machine had created,
// and the position of that creation.
func (r *Record) ForeignTTLs() iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		for _, v := range r.index.All() {
			if by := v.Creator; by != nil && !v.Aside && v.Leased && by.Request.Node != v.Request.Node && !hasShare(v) &&
				!yield(v.Position, by.Position) {
				return
			}
		}
	}
}

// hasShare reports whether the machine of a write has put data into the key since that was created, as into a list of
// sessions. The TTL of such a key is not its creator's alone.
func hasShare(write *keys.Version) bool {
	for v := write.Creator; v != nil && v.Request.Time <= write.Request.Time; v = v.Next {
		if v.Request.Node == write.Request.Node && !v.Leased && !v.Gone {
			return true
		}
	}
	return false
}
