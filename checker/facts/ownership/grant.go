package ownership

import (
	"path"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
)

// Acquire is a call that has returned success.
type Acquire interface {
	// Span is its machine, and the positions of its call and its return.
	Span() (machine string, call, ret int)
	// Answered reports whether all its requests got a reply.
	Answered() bool
	// ByOtherThread reports whether the request at a position is known to be that of another thread.
	ByOtherThread(position int) bool
	// MayRelease reports whether that request is a part of a release, or of no known call.
	MayRelease(position int) bool
	// FailedSince reports whether a call of the machine had failed between a position and this acquire.
	FailedSince(position int) bool
	// EndedEarly reports whether a fault ended leases of the machine between two times.
	EndedEarly(from, to time.Duration) bool
}

// Granted reports whether data on a server can stand for an acquire: its machine wrote a lock key during the call,
// still had one, or was handed one. Where the history does not show all writes, every acquire counts as granted.
func (r *Record) Granted(a Acquire) bool {
	switch {
	case !r.Complete():
		return true
	case r.checks.Nodes:
		return r.hadNode(a)
	}
	return r.wroteKey(a) || r.KeptKey(a) || r.lostKey(a) || r.HandedOver(a)
}

// wroteKey reports whether the machine wrote a lock key during the call, and did not undo that. If the server answered
// the call, any other change may be the grant too, such as taking the last token from a list.
func (r *Record) wroteKey(a Acquire) bool {
	var removed []keys.Slot
	for _, v := range slices.Backward(r.index.By(a.Span())) {
		switch at := slices.Index(removed, v.Slot()); {
		case v.Gone && a.ByOtherThread(v.Position): // that undoes nothing of this call
		case v.Gone:
			removed = append(removed, v.Slot())
		case at < 0 && (a.Answered() || !v.Aside):
			return true
		case at >= 0 && v.Created:
			removed = slices.Delete(removed, at, at+1)
		}
	}
	return len(removed) > 0 && a.Answered()
}

// KeptKey reports whether the machine had a lock key from before, as for a re-entry or a handover among its threads.
// One that has expired counts until a call has failed, since the machine need not know.
func (r *Record) KeptKey(a Acquire) bool {
	machine, call, ret := a.Span()
	leased := func(v *keys.Version) bool { return expiresWithin(v, r.history.Header.Lease) }
	own := r.index.By(machine, keys.None, ret)
	// Among the unknown keys of a lock, those with a lease are the lock, and the others its counters.
	if !r.KeysKnown() && slices.ContainsFunc(r.index.All(), leased) {
		own = slices.DeleteFunc(slices.Clone(own), func(v *keys.Version) bool { return !v.Gone && !leased(v) })
	}
	own = keys.Latest(own)
	return slices.ContainsFunc(own, func(v *keys.Version) bool {
		unnoticed := v.Position == own[len(own)-1].Position && !a.FailedSince(v.Position)
		return !v.Gone && (v.Expiry() >= r.history.Events[call].Time || unnoticed)
	})
}

// lostKey reports whether a fault took a lock key that the machine would still have, and the machine made the key anew.
// What it did with the new one says nothing of the old, on which another thread may rely.
func (r *Record) lostKey(a Acquire) bool {
	machine, call, ret := a.Span()
	own := map[keys.Slot]*keys.Version{}
	for _, v := range r.index.By(machine, keys.None, ret) {
		if old := own[v.Slot()]; old != nil && !old.Aside && !old.Gone && old.Expires > r.history.Events[call].Time &&
			v.Created && a.EndedEarly(old.Request.Time, v.Request.Time) {
			return true
		}
		own[v.Slot()] = v
	}
	return false
}

// HandedOver reports whether another machine can have written a lock key for an acquire: by a release during it, or by
// any request since the caller's machine last wrote another key, such as a queue.
func (r *Record) HandedOver(a Acquire) bool {
	machine, from, ret := a.Span()
	own := r.sent[machine][:sort.SearchInts(r.sent[machine], ret+1)]
	queued := len(own) > 0 && r.history.Events[own[len(own)-1]].Aside
	if queued {
		from = min(from, own[len(own)-1])
	}
	return slices.ContainsFunc(r.index.Between(from, ret), func(v *keys.Version) bool {
		return v.Request.Node != machine && !v.Aside && !v.Gone && (queued || a.MayRelease(v.Position))
	})
}

// hadNode reports whether the machine had a lock node when the call returned, or had lost it and could not know that.
func (r *Record) hadNode(a Acquire) bool {
	machine, call, ret := a.Span()
	own := r.Writes(machine, keys.None, ret)
	return slices.ContainsFunc(own, func(w *Write) bool {
		switch t := w.Tenure; {
		case !w.Keeps():
			return false
		case t.EndedBy == nil || t.EndedBy.Position > ret:
			return true
		case t.Ending == Released:
			return false
		case t.EndedBy.Position > call:
			return !r.wonWithout(t, ret)
		}
		return w == own[len(own)-1] && !a.FailedSince(w.Position)
	})
}

// wonWithout reports whether a waiter decided by a listing that lacked its own node. It did if it listed the queue
// after the node was gone, and no earlier listing had shown the node in front.
func (r *Record) wonWithout(t *Tenure, ret int) (listedAfter bool) {
	taken, events := t.Taken(), r.history.Events
	queue := path.Dir(taken.Key)
	for _, i := range r.RequestsBetween(taken.Machine, taken.Time, events[ret].Time) {
		ahead := func(other *Tenure) bool {
			w := other.Taken()
			return w.Position < taken.Position && path.Dir(w.Key) == queue && other.StandsAt(i, events[i].Time)
		}
		switch e := &events[i]; {
		case e.Effect != nil || e.Value != queue || e.Command == "event" || i < taken.Position || i > ret:
		case i > t.EndedBy.Position:
			listedAfter = true
		case !slices.ContainsFunc(r.Tenures(), ahead):
			return false
		}
	}
	return listedAfter
}

// LastWait is when a call on ZooKeeper last began a complete wait: it listed the queue, was notified, and listed again.
func (r *Record) LastWait(a Acquire) (began time.Duration, found bool) {
	machine, call, ret := a.Span()
	events, listedAgain, notified := r.history.Events, false, false
	for _, i := range slices.Backward(r.RequestsBetween(machine, events[call].Time, events[ret].Time)) {
		switch e := &events[i]; {
		case i < call || i > ret:
		case e.Command == "event":
			notified = listedAgain
		case e.CallID != events[call].CallID || !strings.HasPrefix(e.Command, "getChildren"):
		case notified:
			return e.Time, true
		default:
			listedAgain = true
		}
	}
	return 0, false
}
