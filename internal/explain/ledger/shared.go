package ledger

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/explain/evidence"
)

// ofSeveral finds the breach of a lock that may have several holders. They may share a key, so a holder is known by the
// member that it added to it.
func (o overlap) ofSeveral(grants []*Grant) Breach {
	grants = slices.Clone(grants)
	slices.SortFunc(grants, func(x, y *Grant) int { return o.calls[x.Op].End - o.calls[y.Op].End })
	for _, find := range []func([]*Grant) Breach{o.sameMember, o.displaced, o.admitted} {
		if b := find(grants); b.How != 0 {
			return b
		}
	}
	return Breach{}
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
	last, others := grants[len(grants)-1], grants[:len(grants)-1]
	if last.Last == nil || o.Log.Servers > 1 || len(last.Writes) != 1 {
		return Breach{}
	}
	for _, g := range others {
		if len(g.Writes) != 1 {
			return Breach{}
		}
		w := g.Writes[0]
		if w.NewMember() == "" && !w.Value.Ephemeral || o.undone(w) != nil || w.By.Number > last.Writes[0].By.Number {
			return Breach{}
		}
	}
	return Breach{How: Admitted, Holder: others[0], Rival: last, Others: others}
}
