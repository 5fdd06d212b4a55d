package redis

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// streams holds the contents of stream keys. The store's own streams reuse deleted IDs and ignore the idle time of
// XCLAIM, which a lock would depend on. So the store keeps only the key, with a handle as its one entry.
type streams struct {
	byHandle  map[string]*stream
	created   int
	collectAt int // the size of byHandle at which deleted streams are dropped
}

type stream struct {
	entries       []entry
	last, deleted streamID // the highest ever added and deleted
	added         int64
	groups        map[string]*consumerGroup
}

type entry struct {
	id     streamID
	values []string
}

type streamID struct{ millis, sequence uint64 }

var lastStreamID = streamID{math.MaxUint64, math.MaxUint64}

func (id streamID) String() string { return fmt.Sprintf("%d-%d", id.millis, id.sequence) }

func (id streamID) compare(other streamID) int {
	return cmp.Or(cmp.Compare(id.millis, other.millis), cmp.Compare(id.sequence, other.sequence))
}

func (id streamID) next() streamID {
	return either(id.sequence == math.MaxUint64, streamID{id.millis + 1, 0}, streamID{id.millis, id.sequence + 1})
}

// find returns the position of the first entry whose ID is at least id.
func (s *stream) find(id streamID) (int, bool) {
	return slices.BinarySearchFunc(s.entries, id, func(e entry, id streamID) int { return e.id.compare(id) })
}

func (s *stream) after(id streamID) []entry {
	i, found := s.find(id)
	return s.entries[either(found, i+1, i):]
}

// streamAt returns the stream of a key, or nil.
func (s *server) streamAt(k keyOf) *stream {
	if handle, _ := s.db(k.db).Stream(k.key); len(handle) > 0 {
		return s.streams.byHandle[handle[0].ID]
	}
	return nil
}

func (c *conn) createStream(key string) *stream {
	all := &c.server.streams
	if len(all.byHandle) >= all.collectAt {
		alive := map[string]*stream{}
		for _, k := range c.server.allKeys() {
			if handle, _ := c.server.db(k.db).Stream(k.key); len(handle) > 0 {
				alive[handle[0].ID] = all.byHandle[handle[0].ID]
			}
		}
		all.byHandle, all.collectAt = alive, 2*len(alive)+16
	}
	all.created++
	handle, _ := c.database().XAdd(key, strconv.Itoa(all.created), nil)
	all.byHandle[handle] = &stream{groups: map[string]*consumerGroup{}}
	return all.byHandle[handle]
}

// streamRequest is the request of a stream command.
type streamRequest struct{ *request }

// onStream is parsed for a stream command.
func onStream(from int, run func(*streamRequest)) handler {
	return parsed(from, func(r *request) { run(&streamRequest{r}) })
}

func (r *streamRequest) id() streamID { return r.parseID(r.word(), 0) }

// ids reads IDs up to the first option.
func (r *streamRequest) ids() (ids []streamID) {
	for len(r.rest) > 0 && (ids == nil || r.rest[0] < "A") {
		ids = append(ids, r.id())
	}
	return ids
}

func (r *streamRequest) parseID(text string, sequence uint64) streamID {
	before, after, complete := strings.Cut(text, "-")
	millis, err := strconv.ParseUint(before, 10, 64)
	if complete && err == nil {
		sequence, err = strconv.ParseUint(after, 10, 64)
	}
	r.require(err == nil, "ERR Invalid stream ID specified as stream command argument")
	return streamID{millis, sequence}
}

// bound reads an end of a range and makes it inclusive.
func (r *streamRequest) bound(upper bool) streamID {
	switch {
	case r.accept("-"):
		return streamID{}
	case r.accept("+"):
		return lastStreamID
	}
	text, exclusive := strings.CutPrefix(r.word(), "(")
	id := r.parseID(text, either[uint64](upper, math.MaxUint64, 0))
	if !exclusive {
		return id
	}
	r.require(id != either(upper, streamID{}, lastStreamID), "ERR invalid ID for the interval")
	return either(upper, streamID{id.millis - either[uint64](id.sequence == 0, 1, 0), id.sequence - 1}, id.next())
}

// open returns the stream of a key, or an empty one that is not stored.
func (r *streamRequest) open(key string) (s *stream, exists bool) {
	if s = r.server.streamAt(keyOf{r.db, key}); s != nil {
		return s, true
	}
	r.require(!r.database().Exists(key), errWrongType)
	return &stream{}, false
}

// nodeSize is the number of entries in a node of Redis. Approximate trimming removes whole nodes.
const nodeSize = 100

// trimming reads MAXLEN or MINID, if present, and returns a function that trims and counts the removed entries.
func (r *streamRequest) trimming() func(*stream) int64 {
	byLength := r.accept("MAXLEN")
	if !byLength && !r.accept("MINID") {
		return nil
	}
	approximate, length, least, limit := !r.accept("=") && r.accept("~"), int64(0), streamID{}, int64(100*nodeSize)
	if byLength {
		length = r.integer()
		r.require(length >= 0, "ERR The MAXLEN argument must be >= 0.")
	} else {
		least = r.id()
	}
	if r.accept("LIMIT") {
		limit = cmp.Or(r.integer(), math.MaxInt64)
		r.require(limit > 0, "ERR The LIMIT argument must be >= 0.")
		r.require(approximate, "ERR syntax error, LIMIT cannot be used without the special ~ option")
	}
	return func(s *stream) int64 {
		below, _ := s.find(least)
		size := int64(len(s.entries))
		n := either(byLength, max(size-length, 0), int64(below))
		if approximate && min(n, limit) < size {
			n = min(n, limit) / nodeSize * nodeSize
		}
		if s.entries = s.entries[n:]; n > 0 {
			r.modified(r.args[1], "xtrim")
		}
		return n
	}
}

func xadd(r *streamRequest) {
	mustExist, trim := r.accept("NOMKSTREAM"), r.trimming()
	mustExist = r.accept("NOMKSTREAM") || mustExist
	id, automatic, partial := streamID{millis: uint64(max(r.server.clock.millis, 0))}, r.accept("*"), false
	if !automatic {
		var text string
		text, partial = strings.CutSuffix(r.word(), "-*")
		id = r.parseID(text, 0)
	}
	values := slices.Clone(r.rest)
	r.require(len(values) > 0 && len(values)%2 == 0, errArity("xadd"))
	r.require(automatic || partial || id != streamID{}, "ERR The ID specified in XADD must be greater than 0-0")
	s, exists := r.open(r.args[1])
	if automatic && id.millis <= s.last.millis || partial && id.millis == s.last.millis {
		id = s.last.next()
	}
	r.require(id.compare(s.last) > 0, "ERR The ID specified in XADD is equal or smaller than the target stream top item")
	switch {
	case r.refusal != "":
		return
	case !exists && mustExist:
		r.writeNull()
		return
	case !exists:
		s = r.createStream(r.args[1])
	}
	s.entries, s.last, s.added = append(s.entries, entry{id, values}), id, s.added+1
	if r.modified(r.args[1], "xadd"); trim != nil {
		trim(s)
	}
	r.writeBulk(id.String())
}

func xtrim(r *streamRequest) {
	trim := r.trimming()
	if s, _ := r.open(r.args[1]); r.valid() {
		r.writeInt(trim(s))
	}
}

func xlen(r *streamRequest) {
	if s, _ := r.open(r.args[1]); r.valid() {
		r.writeInt(int64(len(s.entries)))
	}
}

func xdel(r *streamRequest) {
	s, _ := r.open(r.args[1])
	ids, before := r.ids(), len(s.entries)
	if !r.valid() {
		return
	}
	for _, id := range ids {
		if i, found := s.find(id); found {
			s.entries, s.deleted = slices.Delete(s.entries, i, i+1), either(id.compare(s.deleted) > 0, id, s.deleted)
			r.modified(r.args[1], "xdel")
		}
	}
	r.writeInt(int64(before - len(s.entries)))
}

func xsetid(r *streamRequest) {
	id := r.id()
	s, exists := r.open(r.args[1])
	r.require(exists, errNoSuchKey)
	r.require(len(s.after(id)) == 0 && id.compare(s.deleted) >= 0,
		"ERR The ID specified in XSETID is smaller than the target stream top item")
	if r.valid() {
		s.last = id
		r.groupsChanged(r.args[1], "xsetid")
		r.writeOK()
	}
}

const errNoSuchKey = "ERR no such key"

// xrange is XRANGE and XREVRANGE.
func xrange(r *streamRequest) {
	reverse := strings.EqualFold(r.args[0], "XREVRANGE")
	low, high, count := r.bound(reverse), r.bound(!reverse), int64(math.MaxInt64)
	if reverse {
		low, high = high, low
	}
	for r.accept("COUNT") {
		count = max(r.integer(), 0)
	}
	s, exists := r.open(r.args[1])
	first, _ := s.find(low)
	found := s.entries[first:max(first, len(s.entries)-len(s.after(high)))]
	switch n := len(atMost(found, count)); {
	case !r.valid():
	case exists && count == 0:
		r.writeNullArray()
	case reverse:
		found = slices.Clone(found[len(found)-n:])
		slices.Reverse(found)
		r.writeEntries(found)
	default:
		r.writeEntries(found[:n])
	}
}

func (c *conn) writeEntries(entries []entry) {
	c.writeLen('*', len(entries))
	for _, e := range entries {
		c.writeEntry(e)
	}
}

func (c *conn) writeEntry(e entry) {
	c.writeLen('*', 2)
	if c.writeBulk(e.id.String()); e.values == nil { // pending, but deleted
		c.writeNullArray()
	} else {
		c.writeRequest(e.values...)
	}
}

func atMost[T any](all []T, n int64) []T { return all[:min(int64(len(all)), max(n, 0))] }

func sortedKeys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }
