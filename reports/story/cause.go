package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// cause is a change of the servers' data that explains a violation. The zero value says that none was found.
type cause struct {
	text     string
	source   Source
	entries  []*entry              // that the text refers to
	patterns []mechanism.Mechanism // that it confirms
}

func (d *dataLog) cause() cause {
	switch v := d.t.violation; {
	case v.Kind == checker.KindKeyOrder:
		return d.deadlock()
	case v.Kind == checker.KindBlocked:
		return d.abandoned()
	case v.Kind == checker.KindLostExtended:
		return d.extendedAt(v.To, "after another client had acquired the lock")
	case d.t.overlaps() && !d.exclusive:
		return d.sharedCause()
	case d.t.overlaps() && len(v.Processes) == 2:
		return d.overlapCause(d.grantOf(v.Processes[0]), d.grantOf(v.Processes[1]))
	case v.Kind == checker.KindStuck || v.Kind == checker.KindPending:
		return d.stuckCause()
	}
	return cause{}
}

// blame makes a cause that points at the line of a request.
func (d *dataLog) blame(e *entry, text string, patterns ...mechanism.Mechanism) cause {
	if e == nil {
		return cause{text: text, patterns: patterns}
	}
	return cause{text, d.source(e), []*entry{e}, patterns}
}

// grant is a successful acquire, and what it left on the servers.
type grant struct {
	name          string
	process, call int
	writes        []*version // in the order in which they were made
	changed       bool       // somebody's request changed data during the call
	last, latest  *entry     // its last request before it returned, and before the violation
}

// grantOf finds the acquire by which a process held at the violation; nil if there is none.
func (d *dataLog) grantOf(process int) *grant {
	g := &grant{name: d.t.c.Name(process), process: process, call: none}
	for _, hold := range d.t.c.Holds {
		if at, known := d.t.c.Position(hold.Acquire); known && hold.Process == process && hold.Start <= d.t.violation.From {
			g.call = d.t.c.CallAt[at]
		}
	}
	if d.result(g.call) == nil {
		return nil
	}
	g.call = d.reacquired(g.call, process)
	begin, end := d.invocation(g.call), d.result(g.call)
	for _, e := range d.entries {
		during := e.isRequest() && begin.Index <= e.After && e.After < end.Index
		g.changed = g.changed || during && len(e.versions) > 0
		if !d.from(e, process) || e.SentAfter < begin.Index || e.Sent > d.t.violation.From ||
			e.call != none && e.call < g.call {
			continue
		}
		if g.latest = e; !during {
			continue
		}
		g.last = e
		for _, v := range e.versions {
			g.writes = slices.DeleteFunc(g.writes, func(w *version) bool { return w.slot == v.slot })
			if v.exists() && !d.directories[v.key] {
				g.writes = append(g.writes, v)
			}
		}
	}
	g.writes = d.lockKeys(g.writes)
	return g
}

// reacquired is the latest re-entry that created the lock's key anew, or else the given acquire.
func (d *dataLog) reacquired(call, process int) int {
	creates := func(v *version) bool { return v.exists() && v.created == v && v.key == d.t.c.Key }
	for _, e := range d.entries {
		r := d.result(e.call)
		if e.call > call && e.process == process && r != nil && r.Type == history.OK && chronicle.Acquires(r) &&
			r.Time <= d.t.violation.From && d.method(e) != background &&
			slices.ContainsFunc(e.versions, creates) {
			call = e.call
		}
	}
	return call
}

// lockKeys narrows versions down to those that stand for the lock, as opposed to its counters and queues.
func (d *dataLog) lockKeys(versions []*version) []*version {
	for _, unlikely := range []func(*version) bool{
		func(v *version) bool { return v.key != d.t.c.Key },
		func(v *version) bool { return v.value.Deadline == 0 && !v.value.Ephemeral },
	} {
		if rest := slices.DeleteFunc(slices.Clone(versions), unlikely); len(rest) > 0 {
			return rest
		}
	}
	return versions
}

// overlapCause explains why the data of one holder did not keep the other out.
func (d *dataLog) overlapCause(a, b *grant) cause {
	if a == nil || b == nil {
		return cause{}
	}
	if c := d.falselyExtended(); c.text != "" {
		return c
	}
	if len(a.writes) == 0 || len(b.writes) > 0 && b.writes[0].by.number < a.writes[0].by.number {
		a, b = b, a
	}
	for _, find := range []func(a, b *grant) cause{d.unwritten, d.minority, d.removed, d.ignored, d.unreplicated} {
		if c := find(a, b); c.text != "" {
			for _, w := range slices.Concat(a.writes, b.writes) {
				c.entries = append(c.entries, w.by)
			}
			return c
		}
	}
	return cause{}
}

// falselyExtended finds an overlap that begins with the success of an Extend.
func (d *dataLog) falselyExtended() cause {
	return d.extendedAt(d.t.violation.From, "while another client held the lock")
}

func (d *dataLog) extendedAt(at time.Duration, although string) cause {
	v := d.t.violation
	for _, e := range slices.Backward(d.entries) {
		r := d.result(e.call)
		if r != nil && r.F == history.Extend && r.Type == history.OK && r.Time == at && e.SentAfter < r.Index &&
			slices.Contains(v.Processes, r.Process) {
			return d.blame(e, fmt.Sprintf("%s returned success at %s, %s", d.sender(e), quantity.Seconds(at), although))
		}
	}
	return cause{}
}

func (d *dataLog) unwritten(a, b *grant) cause {
	if len(b.writes) > 0 {
		return cause{}
	}
	// A release may hand the lock over by writing the successor's name, so the other's data must be untouched.
	intact := len(a.writes) > 0 && !slices.ContainsFunc(a.writes, func(w *version) bool {
		now := d.at(w.slot, d.t.violation.From)
		return !now.exists() || now.writer != w.writer
	})
	if b.changed && !intact {
		return cause{}
	}
	return d.blame(b.last, fmt.Sprintf("%s's %s returned success, but had left no new data on the server", b.name,
		d.t.method(d.invocation(b.call))), mechanism.NeverTaken)
}

func (d *dataLog) minority(a, b *grant) cause {
	for _, g := range []*grant{b, a} {
		var servers []string
		for _, w := range g.writes {
			servers = append(servers, w.store)
		}
		slices.Sort(servers)
		if servers = slices.Compact(servers); len(servers) > 0 && 2*len(servers) <= d.Servers {
			return d.blame(g.last, fmt.Sprintf("%s returned success after writing to only %d of %d servers (%s)",
				d.sender(g.last), len(servers), d.Servers, quantity.List(servers)), mechanism.NoMajority)
		}
	}
	return cause{}
}

// removed finds a holder's key that was gone when the other created it, or its ephemeral node that was gone.
func (d *dataLog) removed(a, b *grant) cause {
	var found []cause
	keys := map[string]bool{}
	for _, pair := range [][2]*grant{{a, b}, {b, a}} {
		holder, rival := pair[0], pair[1]
		for _, w := range holder.writes {
			end := w.end()
			if end == nil || end.by.Time > d.t.violation.From {
				continue
			}
			if w.value.Ephemeral && len(holder.writes) == 1 || slices.ContainsFunc(rival.writes, func(r *version) bool {
				return r.slot == w.slot && r.by.number >= end.by.number
			}) {
				found, keys[w.key] = append(found, d.removal(holder, rival, end)), true
			}
		}
	}
	if len(keys) != 1 {
		return cause{}
	}
	c := found[0]
	if len(found) > 1 {
		c.text += "; the key was also gone on " + quantity.Plural(len(found)-1, "other server")
	}
	for _, more := range found[1:] {
		c.entries = append(c.entries, more.entries...)
	}
	return d.withRevival(c, a, b)
}

func (d *dataLog) removal(holder, rival *grant, end *version) (c cause) {
	e, old, at := end.by, end.previous, quantity.Seconds(end.by.Time)
	key := d.place(end.slot)
	held := fmt.Sprintf(", but %s still held the lock at %s", holder.name, quantity.Seconds(d.t.violation.From))
	switch {
	case e.isRequest():
		return d.blame(e, fmt.Sprintf("%s deleted %s at %s, which %s had written", d.sender(e), key, at,
			d.sender(old.writer)), d.deletionPattern(e, holder, rival))
	case e.Kind == evidence.Expired && end.store == "":
		c = d.blame(holder.latest, fmt.Sprintf("%s was deleted when its session expired at %s%s", key, at, held))
	case e.Kind == evidence.Expired && old.by.isRequest():
		for !d.from(old.by, holder.process) && old.previous.exists() && old.previous.by.isRequest() &&
			old.previous.value.Deadline == old.value.Deadline {
			old = old.previous // another client that left the TTL alone is not to blame
		}
		did := "left it with a TTL of"
		if old.previous.exists() && old.previous.value.Deadline > old.value.Deadline {
			did = "shortened its TTL to"
		}
		text := fmt.Sprintf("%s expired at %s%s; %s had %s %s at %s", key, at, held, d.sender(old.by), did,
			quantity.Seconds(old.value.TTL), quantity.Seconds(old.by.Time))
		if c = d.blame(holder.latest, text, mechanism.OutlivedLease); !d.from(old.by, holder.process) {
			c = d.blame(old.by, text, mechanism.LateRenewal)
		}
		c.entries = append(c.entries, old.by)
		if d.result(holder.call).Assumed {
			c.text += "; the lock states no deadline, so one was assumed: set Until if it knows an earlier one"
		}
	default:
		c = d.blame(holder.latest, fmt.Sprintf("%s was gone by %s although no client had deleted it%s", key, at, held),
			mechanism.RecordLost)
	}
	c.entries = append(c.entries, e)
	return c
}

func (d *dataLog) deletionPattern(e *entry, holder, rival *grant) mechanism.Mechanism {
	switch {
	case e.call == none:
		return mechanism.Mechanism{}
	case e.call == rival.call:
		return mechanism.TakenWhileHeld
	case d.invocation(e.call).F != history.Release:
		return mechanism.LateCleanUp
	case e.process == holder.process && e.call > holder.call:
		return mechanism.InnerRelease
	}
	return mechanism.LateRelease
}

// withRevival adds that a former holder wrote to its successor's key.
func (d *dataLog) withRevival(c cause, a, b *grant) cause {
	for _, w := range b.writes {
		for v := w.next; v.exists() && v.by.Time <= d.t.violation.From; v = v.next {
			if d.from(v.by, a.process) {
				revival := d.blame(v.by, fmt.Sprintf("%s %s %s at %s, after %s had lost the key and %s had written it",
					d.sender(v.by), v.action().past, d.place(v.slot), quantity.Seconds(v.by.Time), a.name, b.name),
					mechanism.LateRenewal)
				revival.entries = append(revival.entries, c.entries...)
				return revival
			}
		}
	}
	return c
}

// ignored finds a holder's key or node that was still there when the other acquired the lock.
func (d *dataLog) ignored(a, b *grant) cause {
	for _, w := range a.writes {
		if w.key != a.writes[0].key || !d.mayBeLock(w) {
			return cause{} // which of them is the lock is not known
		}
	}
	for _, w := range a.writes {
		for _, r := range b.writes {
			switch {
			case r.created == w.created && r.by.number > w.by.number:
				first := w.next // the first change that was not the holder's own
				for first != r && d.from(first.by, a.process) {
					first = first.next
				}
				if !first.by.isRequest() || !d.from(first.by, b.process) && first.action() != overwrites {
					return cause{}
				}
				return d.blame(first.by, fmt.Sprintf("%s %s %s at %s, while it had the value that %s had written",
					d.sender(first.by), first.action().past, d.place(w.slot), quantity.Seconds(first.by.Time),
					d.who(first.previous.writer)), mechanism.TakenWhileHeld)
			case w.store == "" && r.slot != w.slot && d.at(w.slot, d.result(b.call).Time).exists():
				return d.blame(b.last, fmt.Sprintf("%s returned success while %s's older node %s still existed",
					d.sender(b.last), a.name, d.place(w.slot)))
			}
		}
	}
	return cause{}
}

// mayBeLock rules out counters: keys with another name than the lock's that never expire or get deleted.
func (d *dataLog) mayBeLock(v *version) bool {
	return v.key == d.t.c.Key || v.value.Deadline != 0 || v.value.Ephemeral || v.end() != nil
}

// unreplicated finds a key that two holders wrote on a primary and on its successor.
func (d *dataLog) unreplicated(a, b *grant) cause {
	if len(a.writes) != 1 || len(b.writes) != 1 {
		return cause{}
	}
	w, r := a.writes[0], b.writes[0]
	if w.key != r.key || w.store == r.store || slices.ContainsFunc(d.versions[r.slot], func(v *version) bool {
		return v.exists() && v.by.number < r.by.number && v.writer == w.writer
	}) || d.at(r.slot, r.by.Time).previous.exists() {
		return cause{}
	}
	return d.blame(cmp.Or(a.last, w.by), fmt.Sprintf("%s wrote %s, but %s did not have the key when %s wrote it there",
		d.sender(w.by), d.place(w.slot), r.store, b.name), mechanism.ReplicaBehind, mechanism.TwoPrimaries)
}
