package ledger

import (
	"path"
	"slices"
	"time"
)

// Grant is a successful acquire, and what it left on the servers.
type Grant struct {
	Process, Op int
	// Start and End bound the time in which the holder relied on it.
	Start, End time.Duration
	// Writes are the lock keys or nodes as the acquire left them, in the order in which they were written.
	Writes []*Version
	// Last is the acquire's last request, and Latest the holder's last one up to the instant in question.
	Last, Latest *Entry

	changed bool // somebody's request changed data during the call
}

// Grant describes the hold that a successful acquire began, as of an instant.
func (l *Ledger) Grant(op int, start, end, at time.Duration) *Grant {
	g := &Grant{Process: l.Invocation(op).Process, Start: start, End: end}
	g.Op = l.reacquired(op, at)
	begin, result := l.Invocation(g.Op), l.Result(g.Op)
	for _, e := range l.Entries {
		during := e.IsRequest() && begin.Index <= e.After && e.After < result.Index
		g.changed = g.changed || during && len(e.Versions) > 0
		if !l.From(e, g.Process) || e.SentAfter < begin.Index || e.Sent > at || e.Op != None && e.Op < g.Op {
			continue
		}
		incidental := g.Last != nil && l.Incidental(e)
		if !incidental {
			g.Latest = e
		}
		if !during {
			continue
		} else if !incidental {
			g.Last = e
		}
		for _, v := range e.Versions {
			g.Writes = slices.DeleteFunc(g.Writes, func(w *Version) bool { return w.Slot == v.Slot })
			if v.Exists() && !l.Directories[v.Key] {
				g.Writes = append(g.Writes, v)
			}
		}
	}
	if len(g.Writes) == 0 {
		g.Writes = l.keptNodes(g)
	}
	members := Filter(g.Writes, func(w *Version) bool { return w.NewMember() != "" })
	if len(members) > 0 && !l.Mutex && !l.Index.LockKnown() {
		g.Writes = members // a counter beside them does not say who holds
	}
	g.Writes = l.LockKeys(g.Writes)
	return g
}

// reacquired is the latest re-entry that created the lock's key anew, or else the given acquire.
func (l *Ledger) reacquired(op int, at time.Duration) int {
	creates := func(v *Version) bool { return v.Exists() && v.Created == v && l.IsLockKey(v.Key) }
	first := l.Result(op)
	for _, e := range l.Entries {
		if r := l.Result(e.Op); e.Op > op && e.Process == first.Process && l.Succeeded(e.Op) && Acquires(r) &&
			r.Time <= at && r.Hold == first.Hold && !l.Late(e) && slices.ContainsFunc(e.Versions, creates) {
			op = e.Op
		}
	}
	return op
}

// keptNodes are the nodes that an earlier call of the same thread had created, and that the acquire found in a listing.
// Some locks keep their place in the queue from one attempt to the next.
func (l *Ledger) keptNodes(g *Grant) []*Version {
	return Filter(l.State(l.Result(g.Op).Time), func(v *Version) bool {
		return v.Value.Ephemeral && v.Writer.Process == g.Process &&
			slices.ContainsFunc(l.Requests(g.Op), func(e *Entry) bool { return e.Shows(v) })
	})
}

// Shows reports whether the reply to a listing has a node.
func (e *Entry) Shows(node *Version) bool {
	return e.Lists() && slices.Contains(e.Items, path.Base(node.Key))
}

// Servers lists those on which the acquire left a lock key.
func (g *Grant) Servers() (servers []string) {
	for _, w := range g.Writes {
		servers = append(servers, w.Store)
	}
	slices.Sort(servers)
	return slices.Compact(servers)
}

func (g *Grant) wroteOn(store string) bool { return slices.Contains(g.Servers(), store) }

func (g *Grant) wroteAfter(v *Version) bool {
	return slices.ContainsFunc(g.Writes, func(w *Version) bool { return w.Slot == v.Slot && w.By.Number >= v.By.Number })
}

// hasOnlyNode reports whether one ephemeral node stands for the grant.
func (g *Grant) hasOnlyNode() bool { return len(g.Writes) == 1 && g.Writes[0].Value.Ephemeral }
