package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// blamedLine is the line of the clause that a name blames.
//
// A call that should have written or deleted the lock can end at any of its requests, or before the first. Unless the
// last one was for the lock, the line is that of the missing request, so that one bug has one line in every run.
func (d *Data) blamedLine(c *Clause) evidence.Frame {
	switch {
	case c.Fact == WroteNothing && d.onlyPreparedDirectory(d.Op(c.Event)):
		return d.Log.Methods[ledger.Method(d.Invocation(d.Op(c.Event)), d.Log)]
	case c.Fact == WroteNothing:
		last, takes := ledger.Last(d.deciding(d.Op(c.Event))), d.firstWrite(c)
		if takes != nil && (c.Source.File == "" || last != nil && !last.Addresses(takes.Key)) {
			return cmp.Or(d.Source(takes.By), c.Source)
		}
	case c.Fact == Returned && c.Role == ledger.Release && c.Source.File == "":
		if frees := d.firstWrite(c); frees != nil {
			return d.Source(frees.By)
		}
	}
	return c.Source
}

// onlyPreparedDirectory reports whether a fault has kept an acquire on ZooKeeper from sending a request that can win
// the lock, in a run in which no other has won it either.
func (d *Data) onlyPreparedDirectory(op int) bool {
	isEphemeral := func(arg string) bool { return strings.HasPrefix(arg, "ephemeral") }
	canWin := func(e *ledger.Entry) bool {
		verb := ledger.Verb(e.Args)
		return verb != "EXISTS" && verb != "CREATE" || slices.ContainsFunc(e.Args, isEphemeral)
	}
	showsHold := func(e *ledger.Entry) bool {
		return e.IsRequest() && slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool {
			return !v.Exists() || v.Value.Ephemeral
		})
	}
	return d.Log.ZooKeeper && !slices.ContainsFunc(d.Requests(op), canWin) && !slices.ContainsFunc(d.Entries, showsHold)
}

// blockingLine is the code that kept a client from running, which is to blame for all that it then did not send. It
// is zero if there was none.
func blockingLine(clauses []Clause) evidence.Frame {
	if c := has(Starved).find(nil, clauses); c != nil {
		return c.Source
	}
	return evidence.Frame{}
}

// firstWrite is the first creation of a lock key by an acquire, or its first deletion by a release, among the calls of
// the same kind as a clause's. It is nil if the run has none.
func (d *Data) firstWrite(c *Clause) *ledger.Version {
	isLock := func(v *ledger.Version) bool { return v.Exists() && d.MayBeLock(v) && !d.Directories[v.Key] }
	for _, e := range d.Entries {
		if !e.IsRequest() || d.InBackground(e) || d.RoleOf(e) != c.Role || d.Invocation(e.Op).Read != c.Event.Read {
			continue
		}
		i := slices.IndexFunc(e.Versions, func(v *ledger.Version) bool {
			if c.Role == ledger.Release {
				return !v.Exists() && isLock(v.Previous)
			}
			return v == v.Created && isLock(v)
		})
		if i >= 0 {
			return e.Versions[i]
		}
	}
	return nil
}
