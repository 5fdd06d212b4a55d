package redis

import (
	"math"
	"slices"
	"strconv"
)

type consumerGroup struct {
	last    streamID         // delivered last
	hasRead bool             // since it was created or moved
	pending []*delivery      // not acknowledged, sorted by ID
	seen    map[string]int64 // the consumers, with the time of their last request
}

type delivery struct {
	id        streamID
	consumer  string
	at, count int64
}

func (g *consumerGroup) find(id streamID) (int, bool) {
	return slices.BinarySearchFunc(g.pending, id, func(d *delivery, id streamID) int { return d.id.compare(id) })
}

// deliver returns the pending delivery of an entry, adding one if necessary.
func (g *consumerGroup) deliver(id streamID) *delivery {
	i, found := g.find(id)
	if !found {
		g.pending = slices.Insert(g.pending, i, &delivery{id: id, count: 1})
	}
	return g.pending[i]
}

// drop removes pending deliveries and counts them.
func (g *consumerGroup) drop(which func(*delivery) bool) int64 {
	before := len(g.pending)
	g.pending = slices.DeleteFunc(g.pending, which)
	return int64(before - len(g.pending))
}

func (g *consumerGroup) counts() map[string]int {
	counts := map[string]int{}
	for _, p := range g.pending {
		counts[p.consumer]++
	}
	return counts
}

func (r *streamRequest) now() int64 { return r.server.clock.micros / 1000 }

func (r *streamRequest) openGroup(key, name string) (*stream, *consumerGroup) {
	s, _ := r.open(key)
	r.require(s.groups[name] != nil, "NOGROUP No such key '"+key+"' or consumer group '"+name+"'")
	return s, s.groups[name]
}

// groupsChanged replicates a change of a stream's metadata. WATCH and client-side caching do not see those.
func (r *streamRequest) groupsChanged(key, event string) {
	if event != "" {
		r.effect = changed
	}
	r.server.tell(keyOf{r.db, key})
	r.server.tellEvent(keyOf{r.db, key}, event)
}

// see records a request of a consumer, which may be a new one.
func (r *streamRequest) see(key string, g *consumerGroup, consumer string) {
	_, known := g.seen[consumer]
	g.seen[consumer] = r.now()
	r.groupsChanged(key, either(known, "", "xgroup-createconsumer"))
}

const errGroupNeedsKey = "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to " +
	"use the MKSTREAM option to create an empty stream automatically."

func (r *streamRequest) position(s *stream) streamID {
	if r.accept("$") {
		return s.last
	}
	return r.id()
}

func xgroupCreate(r *streamRequest) {
	key, name := r.word(), r.word()
	s, exists := r.open(key)
	last := r.position(s)
	r.require(r.accept("MKSTREAM") || exists, errGroupNeedsKey)
	if r.require(s.groups[name] == nil, "BUSYGROUP Consumer Group name already exists"); !r.valid() {
		return
	}
	if !exists {
		s = r.createStream(key)
		r.modified(key, "")
	}
	s.groups[name] = &consumerGroup{last: last, seen: map[string]int64{}}
	r.groupsChanged(key, "xgroup-create")
	r.writeOK()
}

func xgroupDestroy(r *streamRequest) {
	key, name := r.word(), r.word()
	s, exists := r.open(key)
	if r.require(exists, errGroupNeedsKey); !r.valid() {
		return
	}
	if r.writeFlag(s.groups[name] != nil); s.groups[name] != nil {
		delete(s.groups, name)
		r.groupsChanged(key, "xgroup-destroy")
	}
}

func xgroupSetID(r *streamRequest) {
	s, g := r.openGroup(r.word(), r.word())
	if last := r.position(s); r.valid() {
		g.last, g.hasRead = last, false
		r.groupsChanged(r.args[2], "xgroup-setid")
		r.writeOK()
	}
}

func xgroupCreateConsumer(r *streamRequest) {
	_, g := r.openGroup(r.word(), r.word())
	if consumer := r.word(); r.valid() {
		_, known := g.seen[consumer]
		if r.writeFlag(!known); !known {
			r.see(r.args[2], g, consumer)
		}
	}
}

func xgroupDelConsumer(r *streamRequest) {
	_, g := r.openGroup(r.word(), r.word())
	if consumer := r.word(); r.valid() {
		r.writeInt(g.drop(func(p *delivery) bool { return p.consumer == consumer }))
		if _, known := g.seen[consumer]; known {
			delete(g.seen, consumer)
			r.groupsChanged(r.args[2], "xgroup-delconsumer")
		}
	}
}

func xack(r *streamRequest) {
	s, _ := r.open(r.args[1])
	switch g, ids := s.groups[r.word()], r.ids(); {
	case !r.valid():
	case g == nil:
		r.writeInt(0)
	default:
		n := g.drop(func(p *delivery) bool { return slices.Contains(ids, p.id) })
		r.writeInt(n)
		r.effect = either(n > 0, changed, unchanged)
		r.groupsChanged(r.args[1], "")
	}
}

func xpending(r *streamRequest) {
	_, g := r.openGroup(r.args[1], r.word())
	if len(r.rest) == 0 && r.valid() {
		r.writePendingSummary(g)
		return
	}
	idle := int64(0)
	if r.accept("IDLE") {
		idle = r.integer()
	}
	low, high, count := r.bound(false), r.bound(true), r.integer()
	consumers := atMost(r.rest, 1)
	if r.rest = r.rest[len(consumers):]; !r.valid() {
		return
	}
	var found []any
	for _, p := range g.pending {
		age := max(r.now()-p.at, 0)
		if p.id.compare(low) >= 0 && p.id.compare(high) <= 0 && age >= idle &&
			(len(consumers) == 0 || consumers[0] == p.consumer) {
			found = append(found, []any{p.id, p.consumer, age, p.count})
		}
	}
	r.writeValue(atMost(found, count))
}

func (c *conn) writePendingSummary(g *consumerGroup) {
	n, counts := len(g.pending), g.counts()
	if n == 0 {
		c.writeEither("*4\r\n:0\r\n_\r\n_\r\n_\r\n", "*4\r\n:0\r\n$-1\r\n$-1\r\n*-1\r\n")
		return
	}
	var consumers []any
	for _, name := range sortedKeys(counts) {
		consumers = append(consumers, []any{name, strconv.Itoa(counts[name])})
	}
	c.writeValue([]any{n, g.pending[0].id, g.pending[n-1].id, consumers})
}

// claim is an XCLAIM or XAUTOCLAIM with its results.
type claim struct {
	*streamRequest
	stream            *stream
	group             *consumerGroup
	consumer          string
	idle, at, retries int64
	force, justID     bool
	claimed, deleted  []any
}

func newClaim(r *streamRequest) *claim {
	s, g := r.openGroup(r.args[1], r.word())
	return &claim{streamRequest: r, stream: s, group: g, consumer: r.word(), idle: r.integer(), at: r.now(), retries: -1}
}

func (c *claim) try(id streamID) {
	i, exists := c.stream.find(id)
	j, pending := c.group.find(id)
	switch {
	case pending && !exists:
		c.group.pending, c.deleted = slices.Delete(c.group.pending, j, j+1), append(c.deleted, id)
	case pending && max(c.now()-c.group.pending[j].at, 0) >= c.idle, !pending && exists && c.force:
		p := c.group.deliver(id)
		p.consumer, p.at, c.effect = c.consumer, c.at, changed
		p.count = either(c.retries >= 0, c.retries, p.count+either[int64](c.justID, 0, 1))
		c.claimed = append(c.claimed, either[any](c.justID, id, c.stream.entries[i]))
	}
}

func (c *claim) finish(reply []any) {
	if c.groupsChanged(c.args[1], ""); c.claimed != nil || c.version().since(702, 702) {
		c.see(c.args[1], c.group, c.consumer)
	}
	c.writeValue(reply)
}

func xclaim(r *streamRequest) {
	c, ids := newClaim(r), r.ids()
	for len(r.rest) > 0 {
		switch {
		case r.accept("IDLE"):
			c.at = r.now() - r.integer()
		case r.accept("TIME"):
			c.at = r.integer()
		case r.accept("RETRYCOUNT"):
			c.retries = r.integer()
		case r.accept("FORCE"):
			c.force = true
		default:
			c.justID = r.accept("JUSTID")
			r.require(c.justID, errSyntax)
		}
	}
	if c.at < 0 || c.at > r.now() {
		c.at = r.now()
	}
	if r.valid() {
		for _, id := range ids {
			c.try(id)
		}
		c.finish(c.claimed)
	}
}

func xautoclaim(r *streamRequest) {
	c, start, count := newClaim(r), r.bound(false), int64(100)
	if c.justID = r.accept("JUSTID"); r.accept("COUNT") {
		count = r.integer()
		r.require(count > 0 && count < math.MaxInt64/16, "ERR COUNT must be > 0")
	}
	if c.justID = r.accept("JUSTID") || c.justID; !r.valid() {
		return
	}
	first, _ := c.group.find(start)
	var next streamID
	for attempts, p := range slices.Clone(c.group.pending[first:]) {
		if int64(attempts) == 10*count || int64(len(c.claimed)+len(c.deleted)) == count {
			next = p.id
			break
		}
		c.try(p.id)
	}
	c.finish([]any{next, c.claimed, c.deleted})
}
