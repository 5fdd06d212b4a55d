package cause

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// grant is a successful acquire, and what it left on the servers.
type grant struct {
	hold         checker.Claim
	process, op  int
	writes       []*Version // in the order in which they were made
	changed      bool       // somebody's request changed data during the call
	last, latest *Entry     // its last request before it returned, and before the violation
}

// grantOf finds the acquire by which a process held at the violation; nil if there is none.
func (a *analysis) grantOf(process int) *grant {
	g := &grant{process: process, op: none}
	for _, hold := range a.holds {
		if at, known := a.tl.Position(hold.Acquire); known && hold.Process == process && hold.Start <= a.at {
			// Of several holds at once it is the one that the violation names.
			if g.op == none || g.hold.End <= a.at || !slices.Contains(a.v.Events, g.hold.Acquire) {
				g.hold, g.op = hold, a.tl.CallOf(at)
			}
		}
	}
	if a.Result(g.op) == nil {
		return nil
	}
	g.op = a.reacquired(g.op, process)
	begin, end := a.Invocation(g.op), a.Result(g.op)
	for _, e := range a.Entries {
		during := e.IsRequest() && begin.Index <= e.After && e.After < end.Index
		g.changed = g.changed || during && len(e.Versions) > 0
		if !a.from(e, process) || e.SentAfter < begin.Index || e.Sent > a.at || e.Op != none && e.Op < g.op {
			continue
		}
		if g.latest = e; !during {
			continue
		}
		g.last = e
		for _, v := range e.Versions {
			g.writes = slices.DeleteFunc(g.writes, func(w *Version) bool { return w.Slot == v.Slot })
			if v.Exists() && !a.Directories[v.Key] {
				g.writes = append(g.writes, v)
			}
		}
	}
	members := slices.DeleteFunc(slices.Clone(g.writes), func(w *Version) bool { return w.newMember() == "" })
	if len(members) > 0 && !a.tl.IsMutex() && len(a.tl.Header.LockKeys) == 0 {
		g.writes = members // a counter beside them does not say who holds
	}
	g.writes = a.lockKeys(g.writes)
	return g
}

// follow replaces a holder's writes by their copies on the servers where a rival wrote, as after a failover.
func (a *analysis) follow(holder, rival *grant) {
	for i, w := range holder.writes {
		for _, r := range rival.writes {
			if r.Key != w.Key || holder.wroteOn(r.Store) {
				continue
			}
			for _, v := range a.versions[r.Slot] {
				if v.Exists() && v.Writer == w.Writer && v.By.Number < r.By.Number && holder.writes[i] == w {
					holder.writes[i] = v
				}
			}
		}
	}
}

// reacquired is the latest re-entry that created the lock's key anew, or else the given acquire.
func (a *analysis) reacquired(op, process int) int {
	creates := func(v *Version) bool { return v.Exists() && v.Created == v && a.isLockKey(v.Key) }
	for _, e := range a.Entries {
		if r := a.Result(e.Op); e.Op > op && e.Process == process && a.succeeded(e.Op) && acquires(r) && r.Time <= a.at &&
			r.Hold == a.Result(op).Hold && !a.Late(e) && slices.ContainsFunc(e.Versions, creates) {
			op = e.Op
		}
	}
	return op
}

// overlap explains why the data of one holder did not keep another out.
func (a *analysis) overlap() Cause {
	var grants []*grant
	for _, process := range a.v.Processes {
		g := a.grantOf(process)
		if g == nil {
			return Cause{}
		}
		grants = append(grants, g)
	}
	c := first(a.falselyExtended, func() Cause { return a.cutShort(grants) })
	switch {
	case c.Kind != nil, len(grants) < 2:
		return c
	case !a.tl.IsMutex():
		c = a.sharedOverlap(grants)
	case len(grants) == 2:
		c = a.mutexOverlap(grants[0], grants[1])
	}
	for _, g := range grants {
		for _, w := range g.writes {
			if c.Kind != nil {
				c.Shown = append(c.Shown, w.By, w.Writer)
			}
		}
	}
	return c
}

func (a *analysis) mutexOverlap(x, y *grant) Cause {
	if len(x.writes) == 0 || len(y.writes) > 0 && y.writes[0].By.Number < x.writes[0].By.Number {
		x, y = y, x
	}
	a.follow(x, y)
	for _, rule := range []func(x, y *grant) Cause{a.unwritten, a.minority, a.removed, a.ignored, a.unreplicated} {
		if c := rule(x, y); c.Kind != nil {
			return c
		}
	}
	return Cause{}
}

// falselyExtended finds a violation that comes about by the success of an Extend.
func (a *analysis) falselyExtended() Cause {
	r := a.lastEvent(a.at, func(e *history.Event) bool {
		return e.Time < a.at || e.F == history.Extend && e.Type == history.OK && slices.Contains(a.v.Processes, e.Process)
	})
	if r == nil || r.Time < a.at {
		return Cause{}
	}
	return a.blameCall(Extended, a.Op(r))
}

func (a *analysis) unwritten(x, y *grant) Cause {
	if len(y.writes) > 0 {
		return Cause{}
	}
	if c := a.bornExpired(y); c.Kind != nil {
		return c
	}
	// A release may hand the lock over by writing the successor's name, so the other's data must be untouched.
	intact := len(x.writes) > 0 && !slices.ContainsFunc(x.writes, func(w *Version) bool {
		now := a.version(w.Slot, a.at)
		return !now.Exists() || now.Writer != w.Writer
	})
	if y.changed && !intact {
		return Cause{}
	}
	if intact && y.last != nil && y.last.answered(a.at) && len(y.last.Nested) > 0 {
		// Other locks refuse a client that presents the holder's token, and say so by the same commands.
		if c := a.sameOwner(y.last, x.writes[0], x); c.Kind != nil {
			c.Patterns = []string{"L9", "R10"}
			return c
		}
	}
	c := a.blameCall(NoWrite, y.op)
	c.Patterns = []string{"L9"}
	return c
}

func (a *analysis) minority(x, y *grant) Cause {
	for _, g := range []*grant{y, x} {
		var servers []string
		for _, w := range g.writes {
			servers = append(servers, w.Store)
		}
		slices.Sort(servers)
		if servers = slices.Compact(servers); len(servers) > 0 && 2*len(servers) <= a.Log.Servers {
			c := a.blame(Minority, g.last, "M1")
			c.Servers = servers
			return c
		}
	}
	return Cause{}
}

// removed finds a holder's key that was gone when the other created it, or its ephemeral node that was gone.
func (a *analysis) removed(x, y *grant) Cause {
	var found []Cause
	keys := map[string]bool{}
	for _, pair := range [][2]*grant{{x, y}, {y, x}} {
		holder, rival := pair[0], pair[1]
		for _, w := range holder.writes {
			end := w.End()
			if end == nil || end.By.Time > a.at {
				continue
			}
			if v := a.replaced(holder, w); v != nil && rival.wroteAfter(end) { // what came later found the lock broken
				found, keys[w.Key] = append(found, a.takeover(holder, w, v)), true
			} else if w.Value.Ephemeral && len(holder.writes) == 1 || rival.wroteAfter(end) {
				found, keys[w.Key] = append(found, a.removal(holder, rival, end, "")), true
			}
		}
	}
	if len(found) == 0 || len(keys) > 1 && !a.OnZooKeeper() {
		return Cause{}
	}
	c := found[0]
	for _, more := range found[1:] {
		if len(keys) == 1 {
			c.Shown, c.Count = append(c.Shown, more.Entries()...), c.Count+1
		}
	}
	return c
}

// replaced is the version by which another client first changed the data of a holder's key; nil if none did.
func (a *analysis) replaced(holder *grant, own *Version) *Version {
	for v := own.Next; v.Exists() && v.By.Time <= a.at; v = v.Next {
		if v.Writer == v.By && v.By.IsRequest() && !a.from(v.By, holder.process) {
			return v
		}
	}
	return nil
}

func (g *grant) wroteAfter(v *Version) bool {
	return slices.ContainsFunc(g.writes, func(w *Version) bool { return w.Slot == v.Slot && w.By.Number >= v.By.Number })
}

// removal explains the version by which a holder's key, node or member was gone.
func (a *analysis) removal(holder, rival *grant, end *Version, member string) (c Cause) {
	switch e := end.By; {
	case end.Store == "" && e.Time <= a.Result(holder.op).Time && holder.last != nil && e.Time < holder.last.Time:
		c = a.blame(OwnNode, holder.last)
	case e.IsRequest():
		c = a.deletion(holder, rival, end)
	case e.Kind == evidence.Expired && end.Store == "":
		c = a.blame(SessionEnded, holder.latest)
	default:
		if c = a.revival(holder, end); c.Kind != nil {
			return c
		}
		c = a.lapse(holder, end)
	}
	c.Value, c.End, c.Member, c.Holders = cmp.Or(c.Value, end.Previous), end, member, []int{holder.process}
	return c
}

// deletion names the role of a request that deleted a holder's data.
func (a *analysis) deletion(holder, rival *grant, end *Version) Cause {
	e, role, pattern := end.By, a.role(end.By), "L2"
	before := a.before(e)
	switch {
	case role == Background:
		role, pattern = CleanUp, ""
	case role == Release && e.Process == holder.process && e.Op > holder.op:
		c := a.blame(deletedBy[InnerRelease], e, "L4")
		if before != nil && len(before.Versions) > 0 && Verb(before.Args) == Verb(e.Args) {
			c.Other, c.Patterns = before, append(c.Patterns, "R9")
		}
		return c
	case role == Release:
		pattern = "L1"
	case role == Renewal:
		pattern = "L3"
	case role == CleanUp:
	case before != nil && (len(before.Versions) > 0 || !before.answered(e.Sent)), before == nil && a.failed(e.Op):
		role = CleanUp
	default:
		role = Acquire
	}
	if e.Op == rival.op && e.Op != none {
		pattern = "L6"
	}
	c := a.sameOwner(e, end.Previous, holder)
	if role == Acquire && c.Kind == nil {
		c = a.takenByClock(holder, end)
	}
	if c.Kind == nil {
		c = a.blame(deletedBy[role], e)
	}
	if pattern != "" {
		c.Patterns = append([]string{pattern}, c.Patterns...)
	}
	if read := a.decidingRead(e, end.Key); read != nil {
		c.Shown = append(c.Shown, read)
	}
	return c
}

// sameOwner finds a request that presented the token of a hold which it did not belong to.
func (a *analysis) sameOwner(e *Entry, v *Version, holder *grant) (c Cause) {
	switch {
	case !a.carries(e, v), !a.from(v.Writer, holder.process):
		return Cause{}
	case a.from(e, holder.process):
		c = a.blame(TokenReused, e)
	default:
		c = a.blame(TokenShared, e, "R10")
	}
	c.Value = v
	return c
}

// revival finds a holder that had lost its key and then wrote to that of a successor.
func (a *analysis) revival(holder *grant, end *Version) Cause {
	for v := end.Next; v != nil && v.By.Time <= a.at; v = v.Next {
		if v.Exists() && v.Previous.Exists() && a.from(v.By, holder.process) && v.Previous.Writer.IsRequest() &&
			!a.from(v.Previous.Writer, holder.process) && a.tl.IsMutex() {
			c := a.overwrite(v)
			c.Shown, c.Patterns = append(c.Shown, end.By), []string{"L3"}
			return c
		}
	}
	return Cause{}
}

// overwrite blames the request that changed another client's key.
func (a *analysis) overwrite(v *Version) Cause {
	role := a.role(v.By)
	if role == Background {
		role = Renewal
	}
	c := a.blame(cmp.Or(overwrittenBy[role], overwrittenBy[Release]), v.By)
	c.Value, c.End = v.Previous, v
	if read := a.decidingRead(v.By, v.Key); read != nil {
		c.Shown = append(c.Shown, read)
	}
	return c
}

// ignored finds a holder's key or node that was still there when the other acquired the lock.
func (a *analysis) ignored(x, y *grant) Cause {
	for _, w := range x.writes {
		if w.Key != x.writes[0].Key && w.Store != "" || !a.mayBeLock(w) {
			return Cause{} // which of them is the lock is not known
		}
	}
	for _, w := range x.writes {
		for _, r := range y.writes {
			switch {
			case r.Created == w.Created && r.By.Number > w.By.Number:
				return a.taken(x, y, w, r)
			case w.Store == "" && r.Slot != w.Slot && a.version(w.Slot, a.Result(y.op).Time).Exists():
				return a.outOfTurn(x, y, w)
			}
		}
	}
	return Cause{}
}

// taken explains the first change of a holder's key, between two writes, that was not the holder's own.
func (a *analysis) taken(holder, rival *grant, own, theirs *Version) Cause {
	v := own.Next
	for v != theirs && (a.from(v.By, holder.process) || v.Writer != v.By && !a.from(v.By, rival.process)) {
		v = v.Next
	}
	if !v.By.IsRequest() {
		return Cause{}
	}
	if holder.hold.Start > max(v.By.Time, a.Result(holder.op).Time) { // its hold had ended, and began again
		if c := a.revival(holder, v); c.Kind != nil {
			return c
		}
	}
	return a.takeover(holder, own, v)
}

// robbed explains a holder's trouble by the first request that deleted its key, or changed it for another client.
func (a *analysis) robbed() Cause {
	holder := a.grantOf(a.v.Processes[0])
	if holder != nil && !a.tl.IsMutex() {
		return a.expelled(holder)
	} else if holder == nil || len(holder.writes) != 1 {
		return Cause{}
	}
	own := holder.writes[0]
	for v := own.Next; v != nil && v.By.Time <= a.at && v.By.Time <= holder.hold.End && v.By.IsRequest(); v = v.Next {
		if !v.Exists() {
			return a.removal(holder, &grant{op: none}, v, "")
		} else if v.Writer == v.By && !a.from(v.By, holder.process) {
			return a.takeover(holder, own, v)
		}
	}
	return Cause{}
}

// takeover explains a version by which another client changed what a holder's acquire had written.
func (a *analysis) takeover(holder *grant, own, v *Version) Cause {
	c := a.sameOwner(v.By, v.Previous, holder)
	if c.Kind == nil {
		c = a.takenByClock(holder, v)
	}
	if c.Kind == nil {
		c = a.overwrite(v)
	}
	c.Value, c.End, c.Holders = v.Previous, v, []int{holder.process}
	pattern := "L6"
	if c.Kind == overwrittenBy[Renewal] {
		pattern = "L3"
	}
	c.Patterns = append([]string{pattern}, c.Patterns...)
	if c.Kind == overwrittenBy[Acquire] && v.By.runs(v.Key, "GETSET") {
		race := "R3"
		if own.By.runs(v.Key, "GETSET") {
			race = "R1"
		}
		c.Kind, c.Patterns = GetSetRace, []string{race, "L6"}
		if read := a.decidingRead(own.By, v.Key); read != nil {
			c.Shown = append(c.Shown, read)
		}
	}
	return c
}

// outOfTurn explains an acquire on ZooKeeper that succeeded behind an older node.
func (a *analysis) outOfTurn(holder, rival *grant, older *Version) Cause {
	kind := WakeUp
	if e := rival.last; e != nil && strings.HasPrefix(e.Args[0], "getChildren") && e.answered(a.at) &&
		strings.Contains(e.Reply, path.Base(older.Key)) || e != nil && len(e.Versions) > 0 {
		kind = Order
	}
	c := a.blame(kind, rival.last)
	c.Value, c.Holders = older, []int{holder.process}
	return c
}

// unreplicated finds a key that two holders wrote on a primary and on its successor.
func (a *analysis) unreplicated(x, y *grant) Cause {
	for _, w := range x.writes {
		for _, r := range y.writes {
			if w.Key != r.Key || x.wroteOn(r.Store) || y.wroteOn(w.Store) || r.Previous.Exists() ||
				slices.ContainsFunc(a.versions[r.Slot], func(v *Version) bool {
					return v.Exists() && v.By.Number < r.By.Number && v.Writer == w.Writer
				}) {
				continue
			}
			if failover, patterns := a.failover(w.By.Time, r.By.Time); failover != nil {
				c := a.blame(LostInFailover, cmp.Or(x.last, w.By), patterns...)
				c.Value, c.Other, c.Fault, c.Holders = w, r.By, failover, []int{x.process}
				return c
			}
		}
	}
	return Cause{}
}

func (g *grant) wroteOn(store string) bool {
	return slices.ContainsFunc(g.writes, func(w *Version) bool { return w.Store == store })
}

// failover is the latest one by which a write may be missing at a later instant, with its bug patterns.
func (d *Data) failover(written, until time.Duration) (*history.Event, []string) {
	f := d.lastEvent(until, func(e *history.Event) bool {
		is, _, _ := Failover(e)
		return is
	})
	switch {
	case f == nil:
		return nil, nil
	case !d.Log.WritesOnly:
		return f, []string{"R14", "R35"} // the history's order of events tells them apart
	case f.Time >= written:
		return f, []string{"R14"}
	}
	if _, _, goesOn := Failover(f); !goesOn {
		return nil, nil
	}
	return f, []string{"R35"}
}
