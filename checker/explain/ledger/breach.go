package ledger

import (
	"slices"
	"time"
)

// How is a way in which the data of one holder fails to keep another out.
type How int

// The ways. The zero value says that the ledger shows none.
const (
	Unwritten    How = iota + 1 // Rival's acquire left nothing on the servers
	Minority                    // Rival's acquire wrote to no more than half of them
	Removed                     // Change removed Own, or its Member
	Replaced                    // Change is another client's write to Own
	Revived                     // Own was gone, and Change is Holder's write to the key of its successor
	Bypassed                    // Own is an older node, and was still in place
	Unreplicated                // Change is Rival's write on a promoted replica that never had Own
	SameMember                  // Rival added the Member that Own already had
	Admitted                    // the data of all Others was in place when Rival acquired
)

// Breach is the event in the ledger by which grants came to overlap.
type Breach struct {
	How           How
	Holder, Rival *Grant
	// Own is what Holder's acquire had written, and Change the version that made it ineffective.
	Own, Change *Version
	Member      string
	// Elsewhere has the changes of the same key on further servers.
	Elsewhere []*Version
	Others    []*Grant
}

// overlap looks at the grants of an overlap that begins at an instant.
type overlap struct {
	*Ledger

	at time.Duration
}

// Breach finds why the data of some grants did not keep them from overlapping at an instant.
func (l *Ledger) Breach(grants []*Grant, at time.Duration) Breach {
	o := overlap{l, at}
	switch expired := o.fieldExpired(grants); {
	case len(grants) < 2, expired.How != 0:
		return expired
	case !l.Mutex:
		return o.ofSeveral(grants)
	case len(grants) == 2:
		return o.ofTwo(grants[0], grants[1])
	}
	return Breach{}
}

func (o overlap) ofTwo(x, y *Grant) Breach {
	if len(x.Writes) == 0 || len(y.Writes) > 0 && y.Writes[0].By.Number < x.Writes[0].By.Number {
		x, y = y, x
	}
	o.followCopies(x, y)
	for _, find := range []func(x, y *Grant) Breach{o.unwritten, o.minority, o.removed, o.ignored, o.unreplicated} {
		if b := find(x, y); b.How != 0 {
			return b
		}
	}
	return Breach{}
}

// followCopies replaces a holder's writes by their copies on the servers where a rival wrote, as after a failover.
func (o overlap) followCopies(holder, rival *Grant) {
	for i, w := range holder.Writes {
		for _, r := range rival.Writes {
			if replica := o.copyBefore(w, r); replica != nil && !holder.wroteOn(r.Store) && holder.Writes[i] == w {
				holder.Writes[i] = replica
			}
		}
	}
}

// copyBefore is the first copy of a write on the server of a later write to the same key; nil if there is none.
func (o overlap) copyBefore(w, later *Version) *Version {
	for _, v := range o.versions[later.Slot] {
		if v.Key == w.Key && v.Exists() && v.Writer == w.Writer && v.By.Number < later.By.Number {
			return v
		}
	}
	return nil
}

func (o overlap) unwritten(x, y *Grant) Breach {
	if len(y.Writes) > 0 {
		return Breach{}
	}
	b := Breach{How: Unwritten, Holder: x, Rival: y}
	switch {
	case len(x.Writes) > 0 && !slices.ContainsFunc(x.Writes, func(w *Version) bool {
		now := o.At(w.Slot, o.at)
		return !now.Exists() || now.Writer != w.Writer
	}):
		b.Own = x.Writes[0]
	case y.changed && (y.Last == nil || !o.ExpiresAtOnce(y.Last)):
		return Breach{} // a release may hand the lock over by writing its successor's name
	}
	return b
}

func (o overlap) minority(x, y *Grant) Breach {
	for _, pair := range [][2]*Grant{{x, y}, {y, x}} {
		if n := len(pair[1].Servers()); n > 0 && 2*n <= o.Log.Servers {
			return Breach{How: Minority, Holder: pair[0], Rival: pair[1]}
		}
	}
	return Breach{}
}

// removed finds a holder's key that was gone when the other created it, or its ephemeral node that was gone.
func (o overlap) removed(x, y *Grant) Breach {
	var found []Breach
	for _, pair := range [][2]*Grant{{x, y}, {y, x}} {
		holder, rival := pair[0], pair[1]
		for _, w := range holder.Writes {
			end := w.End()
			if end == nil || end.By.Time > o.at {
				continue
			}
			if v := o.foreignWrite(holder, w); v != nil && rival.wroteAfter(end) { // what came later found the lock broken
				found = append(found, Breach{How: Replaced, Holder: holder, Rival: rival, Own: w, Change: v})
			} else if holder.hasOnlyNode() || rival.wroteAfter(end) {
				found = append(found, o.removal(holder, rival, w, end))
			}
		}
	}
	if len(found) == 0 {
		return Breach{}
	}
	b := found[0]
	for _, other := range found[1:] {
		if other.Own.Key == b.Own.Key && !b.Own.IsNode() {
			b.Elsewhere = append(b.Elsewhere, other.Change)
		} else if !o.OnZooKeeper() {
			return Breach{} // which of the keys is the lock is not known
		}
	}
	return b
}

// foreignWrite is the version by which another client first changed the data of a holder's key; nil if none did.
func (o overlap) foreignWrite(holder *Grant, own *Version) *Version {
	for v := own.Next; v.Exists() && v.By.Time <= o.at; v = v.Next {
		if v.Writer == v.By && v.By.IsRequest() && !o.From(v.By, holder.Process) {
			return v
		}
	}
	return nil
}

func (o overlap) removal(holder, rival *Grant, own, end *Version) Breach {
	if !end.By.IsRequest() {
		if v := o.revival(holder, end); v != nil {
			return Breach{How: Revived, Holder: holder, Rival: rival, Own: own, Change: v}
		}
	}
	return Breach{How: Removed, Holder: holder, Rival: rival, Own: own, Change: end}
}

// revival is the write of a holder that had lost its key to that of a successor; nil if there is none.
func (o overlap) revival(holder *Grant, loss *Version) *Version {
	for v := loss.Next; o.Mutex && v != nil && v.By.Time <= o.at; v = v.Next {
		if v.Exists() && v.Previous.Exists() && o.From(v.By, holder.Process) && v.Previous.Writer.IsRequest() &&
			!o.From(v.Previous.Writer, holder.Process) {
			return v
		}
	}
	return nil
}

// ignored finds a holder's key or node that was still there when the other acquired the lock.
func (o overlap) ignored(x, y *Grant) Breach {
	for _, w := range x.Writes {
		if w.Key != x.Writes[0].Key && !w.IsNode() || !o.MayBeLock(w) {
			return Breach{} // which of the keys is the lock is not known
		}
	}
	for _, w := range x.Writes {
		for _, r := range y.Writes {
			switch {
			case r.Created == w.Created && o.From(w.Writer, y.Process) && !o.From(w.Writer, x.Process) &&
				w.Writer.Written(w.Key).Slot == w.Slot:
				// The earlier write was not to its own key: it only set the TTL of the other's.
				return Breach{How: Replaced, Holder: y, Rival: x, Own: w.Writer.Written(w.Key), Change: w}
			case r.Created == w.Created && r.By.Number > w.By.Number:
				return o.taken(x, y, w, r)
			case w.IsNode() && r.Slot != w.Slot && o.At(w.Slot, o.Result(y.Op).Time).Exists():
				return Breach{How: Bypassed, Holder: x, Rival: y, Own: w}
			}
		}
	}
	return Breach{}
}

// taken finds the first change of a holder's key, between two writes, that was not the holder's own.
func (o overlap) taken(holder, rival *Grant, own, theirs *Version) Breach {
	v := own.Next
	for v != theirs && (o.From(v.By, holder.Process) || v.Writer != v.By && !o.From(v.By, rival.Process)) {
		v = v.Next
	}
	if !v.By.IsRequest() {
		return Breach{}
	}
	b := Breach{How: Replaced, Holder: holder, Rival: rival, Own: own, Change: v}
	if holder.Start > max(v.By.Time, o.Result(holder.Op).Time) { // its hold had ended, and began again
		if back := o.revival(holder, v); back != nil {
			b.How, b.Change = Revived, back
		}
	}
	return b
}

// unreplicated finds a key that two holders wrote on a primary and on its successor.
func (o overlap) unreplicated(x, y *Grant) Breach { return o.onSuccessor(x, y, false) }

// UnreplicatedTakeover finds that one of two holders replaced a former holder's key on a promoted replica, which had
// never had that of the other.
func (l *Ledger) UnreplicatedTakeover(x, y *Grant) Breach {
	o := overlap{Ledger: l}
	if b := o.onSuccessor(x, y, true); b.How != 0 {
		return b
	}
	return o.onSuccessor(y, x, true)
}

func (o overlap) onSuccessor(x, y *Grant, replaces bool) Breach {
	for _, w := range x.Writes {
		for _, r := range y.Writes {
			if w.Key == r.Key && !x.wroteOn(r.Store) && !y.wroteOn(w.Store) && r.Previous.Exists() == replaces &&
				o.copyBefore(w, r) == nil && o.Failover(r.By.Time) != nil {
				return Breach{How: Unreplicated, Holder: x, Rival: y, Own: w, Change: r}
			}
		}
	}
	return Breach{}
}

// Interference finds the first request that, during a hold and up to an instant, deleted its key or member, or changed
// its key for another client.
func (l *Ledger) Interference(holder *Grant, at time.Duration) Breach {
	o := overlap{l, min(at, holder.End)}
	for _, own := range holder.Writes {
		b := Breach{How: Removed, Holder: holder, Own: own}
		if !l.Mutex {
			if b.Member, b.Change = own.NewMember(), o.undone(own); b.Member != "" && b.Change != nil &&
				b.Change.By.IsRequest() && !SameClient(b.Change.By, own.By) {
				return b
			}
			continue
		}
		for v := own.Next; len(holder.Writes) == 1 && v != nil && v.By.Time <= o.at && v.By.IsRequest(); v = v.Next {
			if b.Change = v; !v.Exists() {
				return b
			} else if v.Writer == v.By && !l.From(v.By, holder.Process) {
				b.How = Replaced
				return b
			}
		}
	}
	return Breach{}
}
