package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// lostRace finds the read before a GETSET that came second in a race; nil if there was no race, or the GETSET won.
//
// For example, c2 and c3 read an expired value, c2's GETSET replaces it, and c3's GETSET then replaces c2's. If c3 had
// read c2's value instead, it would have taken the lock over without a race.
func (d *Data) lostRace(v *ledger.Version) *Clause {
	e := v.By
	if !e.Runs(v.Key, "GETSET") || d.won(v) {
		return nil
	}
	read := d.lastRead(v)
	if read == nil || read.Number > v.Previous.Writer.Number {
		return nil
	}
	c := d.of(LostRace, read)
	c.Value, c.Other = v, e
	return &c
}

// lastRead is the last read of a key by the call that then made a version of it; nil if there is none.
func (d *Data) lastRead(v *ledger.Version) *ledger.Entry {
	return ledger.Last(ledger.Filter(d.Requests(v.By.Op), func(e *ledger.Entry) bool {
		return e.Number < v.By.Number && e.Server == v.By.Server && e.OnlyReads() && e.Mentions(v.Key)
	}))
}

// oldTimestamp finds a holder's value that was a lease old when a rival took it over, although its write was not.
//
// For example, with a lease of 10 s, an acquire sends a deadline at 0 s and is refused. It stores the same deadline at
// 8 s, and a rival replaces that at 10 s.
func (a *analysis) oldTimestamp(b ledger.Breach) []Clause {
	own, write := b.Own, b.Own.Writer
	if own.IsNode() || own.Value.Collection || !timestamp.MatchString(own.Value.Data) || !write.IsRequest() ||
		b.Change.Previous.Writer != write || a.lastRead(b.Change) == nil {
		return nil
	}
	first := write
	for _, e := range a.Requests(write.Op) {
		if e.Sent < first.Sent && slices.Contains(e.Args, own.Value.Data) {
			first = e
		}
	}
	dated := b.Change.By.Time - a.header.Lease + roundTrip // a value from before then looked expired to the rival
	if first.Sent > dated || write.Time <= dated || !slices.Contains(first.Args, own.Value.Data) {
		return nil
	}
	c := a.of(OldTimestamp, write)
	c.Value, c.Other, c.Source = own, first, a.Source(first)
	return []Clause{c}
}

// won reports whether the call that made a version succeeded without another attempt: it did not read the key again,
// and repeated none of its earlier requests for it.
func (d *Data) won(v *ledger.Version) bool {
	requests := ledger.Filter(d.Requests(v.By.Op), func(e *ledger.Entry) bool { return e.Mentions(v.Key) })
	after := slices.Index(requests, v.By) + 1
	return d.Succeeded(v.By.Op) && !slices.ContainsFunc(requests[after:], func(later *ledger.Entry) bool {
		return later.OnlyReads() || slices.ContainsFunc(requests[:after], func(e *ledger.Entry) bool {
			return ledger.Action(e.Args) == ledger.Action(later.Args)
		})
	})
}

// AskedAgain says that Other had replaced a value by Value and got its reply, and that its call still sent Request.
const AskedAgain Fact = "asked-again"

// unnoticedTakeover finds a waiter that has replaced the lock's value by its own, and then waits for that.
func (a *analysis) unnoticedTakeover() []Clause {
	for _, v := range a.LockKeys(a.current()) {
		w := v.Writer
		if !w.IsRequest() || w.Op == none || !a.waits(w) || w.Arrived == 0 || !v.Overwrote() || !v.Previous.Exists() {
			continue
		}
		for _, e := range a.Requests(w.Op) {
			if e.Sent >= w.Arrived && e.OnlyReads() && e.Mentions(v.Key) {
				again := a.of(AskedAgain, e)
				again.Value, again.Other = v, w
				return []Clause{a.on(Wrote, v), again}
			}
		}
	}
	return nil
}

// replacedByRival cites the rival's own write to the holder's key, if a third client had changed that key first.
func (a *analysis) replacedByRival(b ledger.Breach) []Clause {
	if b.Rival == nil || a.From(b.Change.By, b.Rival.Process) {
		return nil
	}
	for v := b.Change.Next; v.Exists() && v.By.Time <= a.at; v = v.Next {
		if v.By.Op == b.Rival.Op && v.Overwrote() && !a.From(v.Previous.Writer, b.Rival.Process) {
			return a.changed(v)
		}
	}
	return nil
}
