package ledger

import (
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// ofSeveral finds the breach of a lock that may have several holders. They may share a key, so a holder is known by the
// member that it added to it.
func (o overlap) ofSeveral(grants []*Grant) Breach {
	grants = slices.Clone(grants)
	slices.SortFunc(grants, func(x, y *Grant) int { return o.calls[x.Op].End - o.calls[y.Op].End })
	for _, find := range []func([]*Grant) Breach{
		o.sameMember, o.displaced, o.failedOpen, o.anyUnwritten, o.anyMinority, o.anyUnreplicated, o.admitted,
	} {
		if b := find(grants); b.How != 0 {
			return b
		}
	}
	return Breach{}
}

// against blames the last of some grants that passes a test.
func against(how How, grants []*Grant, test func(*Grant) bool) Breach {
	for i, g := range slices.Backward(grants) {
		if test(g) {
			return Breach{How: how, Holder: grants[(i+1)%len(grants)], Rival: g}
		}
	}
	return Breach{}
}

// failedOpen finds an acquire that took nothing, and succeeded after an error.
func (o overlap) failedOpen(grants []*Grant) Breach {
	return against(Unwritten, grants, func(g *Grant) bool { return o.EndedInFailure(g) && o.tookNothing(g) })
}

// anyUnwritten finds an acquire that took nothing. It can be right all the same: a release may hand the lock over, and
// the readers of one process may share a hold.
func (o overlap) anyUnwritten(grants []*Grant) Breach {
	return against(Unwritten, grants, func(g *Grant) bool {
		call, end := o.Invocation(g.Op), o.Result(g.Op)
		handedOver := slices.ContainsFunc(o.Entries, func(e *Entry) bool {
			return call.Index <= e.After && e.After < end.Index && e.Versions != nil && o.RoleOf(e) == Release
		})
		return o.tookNothing(g) && !handedOver && (g.Last != nil || !call.Read)
	})
}

func (o overlap) anyMinority(grants []*Grant) Breach {
	return against(Minority, grants, func(g *Grant) bool { return o.minority(g, g).How != 0 })
}

// anyUnreplicated finds a holder whose member the promoted replica had never had when the last one acquired there.
func (o overlap) anyUnreplicated(grants []*Grant) Breach {
	last, others := grants[len(grants)-1], grants[:len(grants)-1]
	if len(last.Writes) != 1 || o.Log.Servers > 1 || o.Failover(last.Writes[0].By.Time) == nil {
		return Breach{}
	}
	r := last.Writes[0]
	for _, g := range others {
		for _, w := range g.Writes {
			hasMember := func(v *Version) bool { return v.By.Number < r.By.Number && v.Has(w.NewMember()) }
			if w.Key == r.Key && w.Store != r.Store && w.NewMember() != "" &&
				!slices.ContainsFunc(o.versions[r.Slot], hasMember) {
				return Breach{How: Unreplicated, Holder: g, Rival: last, Own: w, Change: r, Others: others}
			}
		}
	}
	return Breach{}
}

// EndedInFailure reports whether the last request of a successful acquire to its only Redis had got an error or no
// reply, or could not be sent.
func (l *Ledger) EndedInFailure(g *Grant) bool {
	call, end := l.Invocation(g.Op), l.Result(g.Op).Time
	last := Last(l.Requests(g.Op))
	switch {
	case l.Log.Servers > 1 || l.Log.ZooKeeper:
		return false
	case last == nil:
		return g.Last == nil && l.handshakes(call.Node, call.Time, end) != nil
	}
	return !l.Incidental(last) && (last.Rejected() || !last.Answered(end))
}

// tookNothing reports whether an acquire changed no data. One of a semaphore may also have withdrawn its attempt.
func (o overlap) tookNothing(g *Grant) bool {
	var changes []*Version
	for _, e := range o.Requests(g.Op) {
		if e.After < o.Result(g.Op).Index {
			changes = append(changes, Filter(e.Versions, func(v *Version) bool { return !o.Directories[v.Key] })...)
		}
	}
	if len(changes) == 0 {
		return len(g.Writes) == 0
	}
	if o.History.Header.Permits < 2 || slices.ContainsFunc(changes, func(v *Version) bool {
		return v.Slot != changes[0].Slot || v.IsNode()
	}) {
		return false
	}
	return cancelOut(changes)
}

// cancelOut reports whether the changes of one call to a set or a counter leave nothing of that call.
func cancelOut(changes []*Version) bool {
	last := changes[len(changes)-1]
	if added := Filter(changes, func(v *Version) bool { return v.NewMember() != "" }); len(added) > 0 {
		return !slices.ContainsFunc(added, func(v *Version) bool { return last.Has(v.NewMember()) })
	}
	balance := 0
	for _, v := range changes {
		if !v.Exists() || !v.Previous.Exists() {
			return false
		}
		after, errAfter := strconv.Atoi(v.Value.Data)
		before, errBefore := strconv.Atoi(v.Previous.Value.Data)
		if (errAfter != nil || errBefore != nil) && v.Value.Data != v.Previous.Value.Data {
			return false
		}
		balance += after - before
	}
	return balance == 0
}

// undone is the first version that lacks what v wrote; nil if there is none.
func (o overlap) undone(v *Version) *Version {
	member := v.NewMember()
	for next := v.Next; next != nil && next.By.Time <= o.at; next = next.Next {
		if !next.Exists() || member != "" && !next.Has(member) ||
			member == "" && next.Writer != v.Writer && !SameClient(next.By, v.By) {
			return next
		}
	}
	return nil
}

// sameMember finds two holders that a set counts as one.
func (o overlap) sameMember(grants []*Grant) Breach {
	for i, x := range grants {
		for _, y := range grants[i+1:] {
			for _, w := range x.Writes {
				if member := w.NewMember(); member != "" && y.Last != nil && y.Last.addsAgain(w.Key, member) {
					return Breach{How: SameMember, Holder: x, Rival: y, Own: w, Member: member}
				}
			}
		}
	}
	return Breach{}
}

// addsAgain reports whether a request added a member to a set that had it already.
func (e *Entry) addsAgain(key, member string) bool {
	return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
		verb := Verb(c.Args)
		return (verb == "ZADD" || verb == "SADD") && slices.Equal(c.Items, []string{"0"}) && c.Args[1] == key &&
			c.Args[len(c.Args)-1] == member
	})
}

// displaced finds a holder's key, node or member that was gone before another holder wrote to the same place.
func (o overlap) displaced(grants []*Grant) Breach {
	for _, holder := range grants {
		for _, w := range holder.Writes {
			end := o.undone(w)
			i := slices.IndexFunc(grants, func(rival *Grant) bool {
				return end != nil && rival != holder && (holder.hasOnlyNode() || rival.wroteAfter(end))
			})
			if i < 0 {
				continue
			}
			b := Breach{How: Removed, Holder: holder, Rival: grants[i], Own: w, Change: end}
			switch member := w.NewMember(); {
			case end.By.IsRequest() && member != "":
				b.Member = member
				return b
			case !end.Exists():
				return b
			case end.By.IsRequest() && end.Overwrote() && o.Invocation(holder.Op).Keys != "":
				b.How = Replaced
				return b
			}
		}
	}
	return Breach{}
}

// admitted finds an acquire that succeeded although the members or nodes of all other holders were in place.
func (o overlap) admitted(grants []*Grant) Breach {
	if o.Log.Servers > 1 || slices.ContainsFunc(grants, func(g *Grant) bool { return len(g.Writes) != 1 }) {
		return Breach{}
	}
	// The last to write had all the others before it, even if its call returned sooner.
	grants = slices.SortedStableFunc(slices.Values(grants), func(x, y *Grant) int {
		return x.Writes[0].By.Number - y.Writes[0].By.Number
	})
	last, others := grants[len(grants)-1], grants[:len(grants)-1]
	if last.Last == nil {
		return Breach{}
	}
	for _, g := range others {
		if w := g.Writes[0]; w.NewMember() == "" && !w.Value.Ephemeral || o.undone(w) != nil {
			return Breach{}
		}
	}
	return Breach{How: Admitted, Holder: others[0], Rival: last, Others: others}
}
