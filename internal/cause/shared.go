package cause

import (
	"slices"
)

// sharedOverlap explains an overlap on a lock that may have several holders. They may share a key, so a holder is known
// by the member that it added to it.
func (a *analysis) sharedOverlap(grants []*grant) Cause {
	slices.SortFunc(grants, func(x, y *grant) int { return a.calls[x.op].End - a.calls[y.op].End })
	for _, rule := range []func([]*grant) Cause{a.sameMember, a.displaced, a.admitted} {
		if c := rule(grants); c.Kind != nil {
			c.Patterns = nil // they are those of a mutex
			return c
		}
	}
	return Cause{}
}

// undone is the first version that lacks what v wrote, up to the violation; nil if there is none.
func (a *analysis) undone(v *Version) *Version {
	member := v.newMember()
	for next := v.Next; next != nil && next.By.Time <= a.at; next = next.Next {
		if !next.Exists() || member != "" && !next.has(member) ||
			member == "" && next.Writer != v.Writer && !SameClient(next.By, v.By) {
			return next
		}
	}
	return nil
}

// sameMember finds two holders that a set counts as one.
func (a *analysis) sameMember(grants []*grant) Cause {
	for i, x := range grants {
		for _, y := range grants[i+1:] {
			for _, w := range x.writes {
				if member := w.newMember(); member != "" && y.last != nil && y.last.addsAgain(w.Key, member) {
					c := a.blame(TokenShared, y.last)
					c.Value, c.Member = w, member
					return c
				}
			}
		}
	}
	return Cause{}
}

// addsAgain reports whether a request added a member to a set that had it already.
func (e *Entry) addsAgain(key, member string) bool {
	for _, c := range e.Commands() {
		if v := Verb(c.Args); (v == "ZADD" || v == "SADD") && c.Reply == "0" && c.Args[1] == key &&
			c.Args[len(c.Args)-1] == member {
			return true
		}
	}
	return false
}

// displaced finds a holder's key, node or member that was gone before another holder wrote to the same place.
func (a *analysis) displaced(grants []*grant) Cause {
	for _, holder := range grants {
		for _, w := range holder.writes {
			end := a.undone(w)
			if end == nil {
				continue
			}
			i := slices.IndexFunc(grants, func(rival *grant) bool {
				return rival != holder && (w.Value.Ephemeral && len(holder.writes) == 1 || rival.wroteAfter(end))
			})
			switch member := w.newMember(); {
			case i < 0:
			case end.By.IsRequest() && member != "":
				c := a.removal(holder, grants[i], end, member)
				c.Value = w
				return c
			case !end.Exists():
				return a.removal(holder, grants[i], end, "")
			case end.By.IsRequest() && end.Overwrote() && a.Invocation(holder.op).Keys != "":
				return a.overwrite(end)
			}
		}
	}
	return Cause{}
}

// expelled finds that another client removed a holder's member during its hold.
func (a *analysis) expelled(holder *grant) Cause {
	for _, w := range holder.writes {
		if end := a.undone(w); end != nil && w.newMember() != "" && end.By.IsRequest() && !SameClient(end.By, w.By) &&
			end.By.Time <= holder.hold.End {
			c := a.removal(holder, &grant{op: none}, end, w.newMember())
			c.Value, c.Patterns = w, nil
			return c
		}
	}
	return Cause{}
}

// admitted finds an acquire that succeeded although the members or nodes of all other holders were in place.
func (a *analysis) admitted(grants []*grant) Cause {
	last := grants[len(grants)-1]
	if last.last == nil || a.Log.Servers > 1 {
		return Cause{}
	}
	c := a.blame(OverLimit, last.last)
	for _, g := range grants[:len(grants)-1] {
		if len(g.writes) != 1 || len(last.writes) != 1 {
			return Cause{}
		}
		w := g.writes[0]
		if w.newMember() == "" && !w.Value.Ephemeral || a.undone(w) != nil || w.By.Number > last.writes[0].By.Number {
			return Cause{}
		}
		c.Holders = append(c.Holders, g.process)
	}
	return c
}
