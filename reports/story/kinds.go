package story

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// sharedCause explains an overlap on a lock that may have several holders. They may share a key, so a holder is known
// by the member that it added to it.
func (d *dataLog) sharedCause() cause {
	var grants []*grant
	for _, process := range d.t.violation.Processes {
		g := d.grantOf(process)
		if g == nil {
			return cause{}
		}
		grants = append(grants, g)
	}
	if c := d.falselyExtended(); c.text != "" || len(grants) < 2 {
		return c
	}
	slices.SortFunc(grants, func(a, b *grant) int { return d.t.calls[a.call].end - d.t.calls[b.call].end })
	for _, find := range []func([]*grant) cause{d.sameMember, d.displaced, d.admitted} {
		if c := find(grants); c.text != "" {
			for _, g := range grants {
				for _, w := range g.writes {
					c.entries = append(c.entries, w.by)
				}
			}
			return c
		}
	}
	return cause{}
}

// added lists the key and member of each command that adds a single member to a collection.
func (e *entry) added() (added [][2]string) {
	for _, c := range e.commands() {
		switch fmt.Sprint(verb(c.Args), len(c.Args)) {
		case "ZADD4", "ZADD5", "SADD3", "RPUSH3", "LPUSH3":
			added = append(added, [2]string{c.Args[1], c.Args[len(c.Args)-1]})
		case "HSET4", "HSETNX4", "HINCRBY4":
			added = append(added, [2]string{c.Args[1], c.Args[2]})
		}
	}
	return added
}

// has reports whether a collection has a member.
func (v *version) has(member string) bool {
	if !v.exists() || len(v.value.Data) < 2 {
		return false
	}
	items := " " + v.value.Data[1:len(v.value.Data)-1] + " "
	return strings.Contains(items, " "+member+" ") || strings.Contains(items, " "+member+"=")
}

// newMember is the last member that a version's request added to it; "" if there is none.
func (v *version) newMember() (member string) {
	for _, a := range v.by.added() {
		if a[0] == v.key && v.has(a[1]) && !v.previous.has(a[1]) {
			member = a[1]
		}
	}
	return member
}

// undone is the first version that lacks what v wrote, up to the violation; nil if there is none.
func (d *dataLog) undone(v *version) *version {
	member := v.newMember()
	for next := v.next; next != nil && next.by.Time <= d.t.violation.From; next = next.next {
		if !next.exists() || member != "" && !next.has(member) ||
			member == "" && next.writer != v.writer && !sameClient(next.by, v.by) {
			return next
		}
	}
	return nil
}

// sameMember finds two holders that a set counts as one.
func (d *dataLog) sameMember(grants []*grant) cause {
	for i, a := range grants {
		for _, b := range grants[i+1:] {
			if a.last == nil || b.last == nil {
				continue
			}
			for _, c := range b.last.commands() {
				if v := verb(c.Args); v != "ZADD" && v != "SADD" || c.Reply != "0" {
					continue
				}
				if key, member := c.Args[1], c.Args[len(c.Args)-1]; slices.Contains(a.last.added(), [2]string{key, member}) {
					found := d.blame(b.last, fmt.Sprintf("%s added no member to %s: it wrote %s, as %s had", d.sender(b.last),
						d.short(key), d.value(member), d.sender(a.last)))
					found.entries = append(found.entries, a.last)
					return found
				}
			}
		}
	}
	return cause{}
}

// displaced finds a holder's key, node or member that was gone before another holder wrote to the same place.
func (d *dataLog) displaced(grants []*grant) cause {
	for _, holder := range grants {
		for _, w := range holder.writes {
			end := d.undone(w)
			if end == nil {
				continue
			}
			i := slices.IndexFunc(grants, func(rival *grant) bool {
				return rival != holder && (w.value.Ephemeral && len(holder.writes) == 1 ||
					slices.ContainsFunc(rival.writes, func(r *version) bool {
						return r.slot == w.slot && r.by.number >= end.by.number
					}))
			})
			switch at := quantity.Seconds(end.by.Time); {
			case i < 0:
			case end.by.isRequest() && w.newMember() != "":
				return d.blame(end.by, fmt.Sprintf("%s removed %s from %s at %s, which %s had added", d.sender(end.by),
					d.value(w.newMember()), d.place(w.slot), at, d.sender(w.by)))
			case !end.exists():
				c := d.removal(holder, grants[i], end)
				c.patterns = nil // they are those of a mutex
				return c
			case end.by.isRequest() && end.action() == overwrites && d.invocation(holder.call).Keys != "":
				return d.blame(end.by, fmt.Sprintf("%s overwrote %s at %s, which %s had written", d.sender(end.by),
					d.place(w.slot), at, d.sender(w.by)))
			}
		}
	}
	return cause{}
}

// admitted finds an acquire that succeeded although the members or nodes of all other holders were in place.
func (d *dataLog) admitted(grants []*grant) cause {
	last := grants[len(grants)-1]
	if last.last == nil || d.Servers > 1 {
		return cause{}
	}
	var names []string
	for _, g := range grants[:len(grants)-1] {
		if len(g.writes) != 1 || len(last.writes) != 1 {
			return cause{}
		}
		w := g.writes[0]
		if w.newMember() == "" && !w.value.Ephemeral || d.undone(w) != nil || w.by.number > last.writes[0].by.number {
			return cause{}
		}
		names = append(names, g.name)
	}
	return d.blame(last.last, fmt.Sprintf("%s returned success while the server still had what %s had written",
		d.sender(last.last), quantity.List(names)))
}

// deadlock finds two waiting calls, each of which has written a key that the other keeps asking for.
func (d *dataLog) deadlock() cause {
	state := d.state(d.t.stateTime())
	attempt := func(own, wanted *version) *entry {
		if !d.waits(own.writer) || own.writer.process == wanted.writer.process {
			return nil
		}
		for _, e := range d.entries[max(own.writer.number, wanted.writer.number):] {
			if e.call == own.writer.call && e.Time <= d.t.stateTime() && e.mentions(wanted.key) {
				return e
			}
		}
		return nil
	}
	for i, a := range state {
		for _, b := range state[i+1:] {
			if x, y := attempt(a, b), attempt(b, a); x != nil && y != nil && a.key != b.key {
				c := d.blame(x, fmt.Sprintf("%s had %s and waited for %s, while %s had %[3]s and waited for %[2]s",
					d.sender(x), d.place(a.slot), d.place(b.slot), d.sender(y)))
				c.entries = append(c.entries, y, a.writer, b.writer)
				return c
			}
		}
	}
	return cause{}
}

// abandoned finds a key or node that a failed acquire had left, and that a waiter then saw.
func (d *dataLog) abandoned() cause {
	at := d.t.stateTime()
	for _, v := range d.state(at) {
		r := d.result(v.writer.call)
		if r == nil || !chronicle.Acquires(r) || r.Type == history.OK || r.Time > at || v.writer != v.created.by ||
			!d.mayBeLock(v) {
			continue
		}
		if slices.ContainsFunc(d.entries[v.writer.number:], func(e *entry) bool {
			return e.Time > r.Time && d.waits(e) &&
				(e.mentions(v.key) || v.store == "" && strings.Contains(e.Reply, path.Base(v.key)))
		}) {
			return d.blame(v.writer, fmt.Sprintf("%s still existed at %s; %s wrote it at %s, and that call failed",
				d.place(v.slot), quantity.Seconds(at), d.sender(v.writer), quantity.Seconds(v.writer.Time)))
		}
	}
	return cause{}
}
