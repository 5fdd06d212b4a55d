package redis

import (
	"math"
	"slices"
	"strings"
	"time"
)

// streamRead is a parsed XREAD or XREADGROUP.
type streamRead struct {
	*streamRequest
	grouped, noAck, blocks bool
	group, consumer        string
	count, timeout         int64
	cursors                []cursor
}

type cursor struct {
	key         string
	after       streamID
	undelivered bool // ">": what the group has not delivered yet
}

func (r *streamRead) parse() {
	for r.refusal == "" && !r.accept("STREAMS") {
		switch {
		case r.accept("COUNT"):
			r.count = r.integer()
		case r.accept("BLOCK"):
			r.blocks, r.timeout = true, r.integer()
			r.require(r.timeout >= 0, "ERR timeout is negative")
			r.require(!r.scripted || r.version().has(702, 702),
				"ERR "+r.args[0]+" command is not allowed with BLOCK option from scripts")
		case r.grouped && r.accept("GROUP"):
			r.group, r.consumer = r.word(), r.word()
		default:
			r.noAck = r.grouped && r.accept("NOACK")
			r.require(r.noAck, errSyntax)
		}
	}
	r.count = either(r.count > 0, r.count, math.MaxInt64)
	r.require(len(r.rest) > 0 && len(r.rest)%2 == 0, "ERR Unbalanced list of streams: each key needs an ID")
	keys := r.rest[:len(r.rest)/2]
	r.rest = r.rest[len(keys):]
	for _, key := range keys {
		s, _ := r.open(key)
		c := cursor{key: key, after: s.last}
		switch {
		case r.grouped:
			r.openGroup(key, r.group)
			if c.undelivered = r.accept(">"); !c.undelivered {
				c.after = r.id()
			}
		case r.accept("$"):
		case r.version().has(704, 800) && r.accept("+"):
			if c.after = (streamID{}); len(s.entries) > 1 {
				c.after = s.entries[len(s.entries)-2].id
			}
		default:
			c.after = r.id()
		}
		r.cursors = append(r.cursors, c)
	}
}

// ready reports whether a cursor has a reply. For a group that is gone, the reply is an error.
func (r *streamRead) ready(c cursor) bool {
	s := r.server.streamAt(keyOf{r.db, c.key})
	switch {
	case !r.grouped:
		return s != nil && len(s.after(c.after)) > 0
	case s == nil || s.groups[r.group] == nil:
		return true
	}
	return !c.undelivered || len(s.after(s.groups[r.group].last)) > 0
}

// take returns the entries for a cursor and records their delivery.
func (r *streamRead) take(c cursor) (entries []entry) {
	s, _ := r.open(c.key)
	if !r.grouped {
		return atMost(s.after(c.after), r.count)
	}
	g := s.groups[r.group]
	r.see(c.key, g, r.consumer)
	if c.undelivered {
		entries = atMost(s.after(g.last), r.count)
		for _, e := range entries {
			if g.last, g.hasRead, r.effect = e.id, true, changed; !r.noAck {
				*g.deliver(e.id) = delivery{e.id, r.consumer, r.now(), 1}
			}
		}
		return entries
	}
	for _, p := range g.pending {
		if p.consumer != r.consumer || p.id.compare(c.after) <= 0 || int64(len(entries)) == r.count {
			continue
		}
		e := entry{id: p.id}
		if i, found := s.find(p.id); found {
			e, p.at, p.count = s.entries[i], r.now(), p.count+1
		}
		entries = append(entries, e)
	}
	return entries
}

// answer replies for the cursors that are ready, and reports whether there was one.
func (r *streamRead) answer() bool {
	var keys []string
	var results [][]entry
	for _, c := range r.cursors {
		if r.ready(c) {
			keys, results = append(keys, c.key), append(results, r.take(c))
		} else if r.grouped && r.version().since(702, 702) {
			_, g := r.openGroup(c.key, r.group)
			r.see(c.key, g, r.consumer)
		}
	}
	if keys == nil {
		return false
	}
	r.writeLen(either[byte](r.resp3, '%', '*'), len(keys))
	for i, key := range keys {
		r.writeEither("", "*2\r\n")
		r.writeBulk(key)
		r.writeEntries(results[i])
	}
	return true
}

// xread is XREAD and XREADGROUP.
func xread(request *streamRequest) {
	r := &streamRead{streamRequest: request, grouped: strings.EqualFold(request.args[0], "XREADGROUP")}
	if r.parse(); !r.valid() || r.answer() {
		return
	}
	if !r.blocks || !r.mayWait() {
		r.writeNullArray()
		return
	}
	w := &waiter{args: r.args, onTimeout: (*conn).writeNullArray}
	for _, c := range r.cursors {
		w.keys = append(w.keys, keyOf{r.db, c.key})
	}
	w.ready = func(key string) bool {
		return slices.ContainsFunc(r.cursors, func(c cursor) bool { return c.key == key && r.ready(c) })
	}
	w.serve = func(*conn, string) {
		for _, c := range r.cursors {
			if r.grouped {
				r.openGroup(c.key, r.group)
			}
		}
		if r.valid() {
			r.answer()
		} else {
			r.writeError(r.refusal)
		}
	}
	r.wait(w, time.Duration(min(r.timeout, maxMillis))*time.Millisecond)
}

func xinfoStream(r *streamRequest) {
	s, exists := r.open(r.word())
	if r.require(exists, errNoSuchKey); !r.valid() {
		return
	}
	var first, last any
	n, firstID := len(s.entries), streamID{}
	if n > 0 {
		first, last, firstID = s.entries[0], s.entries[n-1], s.entries[0].id
	}
	nodes := (n + nodeSize - 1) / nodeSize
	r.writeMap("length", n, "radix-tree-keys", nodes, "radix-tree-nodes", nodes+1, "last-generated-id", s.last,
		"max-deleted-entry-id", s.deleted, "entries-added", s.added, "recorded-first-entry-id", firstID,
		"groups", len(s.groups), "first-entry", first, "last-entry", last)
}

func xinfoGroups(r *streamRequest) {
	s, exists := r.open(r.word())
	if r.require(exists, errNoSuchKey); !r.valid() {
		return
	}
	r.writeLen('*', len(s.groups))
	for _, name := range sortedKeys(s.groups) {
		g := s.groups[name]
		lag := int64(len(s.after(g.last)))
		r.writeMap("name", name, "consumers", len(g.seen), "pending", len(g.pending), "last-delivered-id", g.last,
			"entries-read", either[any](g.hasRead, s.added-lag, nil), "lag", lag)
	}
}

func xinfoConsumers(r *streamRequest) {
	_, g := r.openGroup(r.word(), r.word())
	if !r.valid() {
		return
	}
	r.writeLen('*', len(g.seen))
	for _, name := range sortedKeys(g.seen) {
		idle := max(r.now()-g.seen[name], 0)
		fields := []any{"name", name, "pending", g.counts()[name], "idle", idle, "inactive", idle}
		r.writeMap(fields[:either(r.version().since(702, 702), 8, 6)]...)
	}
}
