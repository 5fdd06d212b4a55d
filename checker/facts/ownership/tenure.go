// Package ownership says who had which lock key: which request took it, which renewed it, and how and when that ended.
// It is the same for a key, a member of a collection, and a node with its session.
//
//	 0 s  c1  SET job a NX PX 30000    c1's tenure of job begins
//	10 s  c1  PEXPIRE job 30000        c1 renews it
//	40 s                               it ends as Expired
//	41 s  c2  SET job b NX PX 30000    c2's tenure begins
//	42 s  c1  DEL job                  it ends as Deleted, by a foreign write
//
// [Derive] is the one place that works this out. The checker gets its writes from a history, as a [Record]. The causes
// get theirs from the evidence of a traced run, which also has the values and the threads.
package ownership

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
)

// Write is what one request, or the server, did to one key.
type Write struct {
	keys.Slot

	// Position orders the writes. In a Record it is that of the request in the history.
	Position int
	// Machine is empty for the server and for a third party. Thread is 0 and Call is nil if they are not known.
	Machine string
	Thread  int
	Call    *keys.Call
	// Expires is when the key's TTL ends afterwards; 0 = it has none, or a later write says when it expired.
	Sent, Time, Expires time.Duration

	Created, Gone, Ephemeral bool
	// Leased says that it set the TTL, and OnlyTTL that it left the data alone.
	Leased, OnlyTTL bool
	// Lapses says that the key is gone by its TTL or with its session.
	Lapses bool
	// AfterWork says that the code which follows the work of Call is known to have sent it.
	AfterWork bool
	// Result is as in history.KeyState.
	Result bool
	// Added and Removed are members of a collection.
	Added, Removed []string

	// Tenure is the one that it began, continued or released; nil if there is none. Derive sets it.
	Tenure *Tenure
}

// Expiry is when the key's TTL ends, or keys.Forever.
func (w *Write) Expiry() time.Duration { return cmp.Or(w.Expires, keys.Forever) }

// Keeps reports whether the writer has the key afterwards.
func (w *Write) Keeps() bool { return w.Tenure != nil && w.Tenure.EndedBy != w }

// Ending says how a tenure ended.
type Ending int

// The endings.
const (
	Standing Ending = iota // it has not, and no TTL will end it
	Released               // its owner removed the key, or its own members
	Expired                // its TTL or its session ended, or will end after the last write
	Deleted                // another owner removed it, or a late request of an earlier call did
	Replaced               // another owner overwrote it
	Lost                   // a third party removed it, or the server no longer had it
)

// Tenure is the time for which one owner had one key on one server.
type Tenure struct {
	// Writes are those of the owner. The first took the key, and the others renewed or changed it.
	Writes []*Write
	// Foreign are the writes by which others changed or removed what the owner had last written.
	Foreign []*Write

	Ending Ending
	// End is keys.Forever for a tenure that stands. EndedBy is nil unless a write ended it.
	End     time.Duration
	EndedBy *Write
	// Life is the time for which the key existed, under this and other owners.
	Life *Span

	members []string
}

// Span is a time with both its ends.
type Span struct{ From, To time.Duration }

// Taken is the write that began the tenure.
func (t *Tenure) Taken() *Write { return t.Writes[0] }

// Lease is the last TTL that the owner set; 0 if it set none.
func (t *Tenure) Lease() time.Duration {
	for _, w := range slices.Backward(t.Writes) {
		if w.Leased {
			return w.Expiry() - w.Time
		}
	}
	return 0
}

// StandsAt reports whether the tenure had begun and not ended at a position, which has the given time.
func (t *Tenure) StandsAt(position int, now time.Duration) bool {
	if t.EndedBy != nil {
		return t.Taken().Position <= position && position < t.EndedBy.Position
	}
	return t.Taken().Position <= position && now < t.End
}

// isOwn reports whether a write is the owner's. A request that an earlier call had sent before the key was taken is
// not, although it comes from the same thread. Nor is the release of an earlier call, whenever that is sent.
func (t *Tenure) isOwn(w *Write) bool {
	taken := t.Taken()
	earlierRelease := w.AfterWork && taken.Call != nil && w.Call.Begin < taken.Call.Begin
	late := w.Gone && (earlierRelease || w.Sent < taken.Sent && w.Call != taken.Call)
	return w.Machine == taken.Machine && (w.Thread == 0 || taken.Thread == 0 || w.Thread == taken.Thread) && !late
}
