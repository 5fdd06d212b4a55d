package redis

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// slots is the number of hash slots of a Redis Cluster.
const slots = 16384

// Slot returns the hash slot of a key: the CRC-16/XMODEM of its hash tag, or of the whole key if it has none.
func Slot(key string) int {
	_, rest, _ := strings.Cut(key, "{")
	if tag, _, closed := strings.Cut(rest, "}"); closed && tag != "" {
		key = tag
	}
	var crc uint16
	for i := range len(key) {
		crc ^= uint16(key[i]) << 8
		for range 8 {
			crc = crc<<1 ^ 0x1021*(crc>>15)
		}
	}
	return int(crc % slots)
}

// Cluster is a Redis Cluster whose shards are Groups. There is no gossip: all nodes learn of a change at once.
type Cluster struct {
	shards    []*shard       // in the order of their initial slot ranges
	moved     map[int]*shard // slots that have left their initial range
	importing map[int]*shard // slots that are migrating, with their destinations
	used      []int          // slots that clients have named
	written   int            // the slot of the first write, or -1
}

type shard struct {
	*Group
	cluster *Cluster
}

// NewCluster makes a cluster of empty groups. Each gets an equal range of slots, and the first the one with this slot.
func NewCluster(slot int, groups ...*Group) *Cluster {
	n := len(groups)
	cluster := &Cluster{shards: make([]*shard, n), moved: map[int]*shard{}, importing: map[int]*shard{}, written: -1}
	for i, g := range groups {
		s := &shard{g, cluster}
		cluster.shards[(i+slot*n/slots)%n] = s
		for _, m := range g.machines {
			m.shard = s
		}
	}
	return cluster
}

// FirstWrite returns the slot of the first key that a client has tried to write.
func (k *Cluster) FirstWrite() (slot int, ok bool) { return max(k.written, 0), k.written >= 0 }

// InCluster reports whether the machine is a node of a Redis Cluster.
func (m *Machine) InCluster() bool { return m.shard != nil }

// Address is the host and port that lead to this machine, whatever its role.
func (m *Machine) Address() string { return fmt.Sprintf("%s:%d", m.address, portOfAll) }

func (k *Cluster) owner(slot int) *shard {
	if s := k.moved[slot]; s != nil {
		return s
	}
	return k.firstOwner(slot)
}

// firstOwner is the shard that has a slot before any migration.
func (k *Cluster) firstOwner(slot int) *shard { return k.shards[slot*len(k.shards)/slots] }

func (s *shard) redirection(kind string, slot int) string {
	return fmt.Sprintf("%s %d %s", kind, slot, s.primary.Address())
}

const (
	errNoCluster = "ERR This instance has cluster support disabled"
	errCrossSlot = "CROSSSLOT Keys in request don't hash to the same slot"
	errTryAgain  = "TRYAGAIN Multiple keys request during rehashing of slot"

	errClusterDown = "CLUSTERDOWN The cluster is down"
)

// route returns the error with which a cluster node refuses or redirects a request, or "" if it serves it.
func (c *conn) route(cmd *command, args []string) string {
	here := c.server.shard
	if here == nil || c.port == nil {
		return ""
	}
	keys, writes := keysOf(cmd, args), cmd.is(flagWrite)
	if cmd.name == "exec" && c.transaction != nil {
		for _, q := range c.transaction.queue {
			keys, writes = append(keys, keysOf(q.cmd, q.args)...), writes || q.cmd.is(flagWrite)
		}
	}
	if len(keys) == 0 {
		return ""
	}
	k, slot, missing, isChannel := here.cluster, Slot(keys[0]), 0, cmd.spec.flagged("pubsub")
	for _, key := range keys {
		if Slot(key) != slot {
			return errCrossSlot
		}
		if !isChannel && !c.database().Exists(key) {
			missing++
		}
	}
	if i, found := slices.BinarySearch(k.used, slot); !found {
		k.used = slices.Insert(k.used, i, slot)
	}
	if writes && k.written < 0 {
		k.written = slot
	}
	switch owner, destination := k.owner(slot), k.importing[slot]; {
	case c.server.under(ClusterDown) && !isChannel:
		return c.cannotServe(errClusterDown)
	case c.server.follows():
		if owner == here && (c.readsReplica || isChannel) && !writes {
			return ""
		}
	case owner == here && (destination == nil || missing == 0):
		return ""
	case owner == here:
		return c.cannotServe(either(missing < len(keys), errTryAgain, destination.redirection("ASK", slot)))
	case destination == here && c.asking:
		return c.cannotServe(either(missing > 0 && slices.Min(keys) != slices.Max(keys), errTryAgain, ""))
	}
	return c.cannotServe(k.owner(slot).redirection("MOVED", slot))
}

// route is conn.route for a command that a script calls, which cannot be redirected.
func (in *interpreter) route(cmd *command, args []string) string {
	if in.server.shard == nil {
		return ""
	}
	keys, unavailable := keysOf(cmd, args), in.caller.unavailable
	if in.caller.route(cmd, args) != "" {
		if k := in.server.shard.cluster; k.firstOwner(Slot(keys[0])) != in.home() {
			in.caller.unavailable = unavailable // a healthy cluster refuses this too
		}
		return "ERR Script attempted to access a non local key in a cluster node"
	}
	if len(keys) == 0 || !in.script.declared || in.script.has("allow-cross-slot-keys") {
		return ""
	}
	if declared := in.server.keys; len(declared) > 0 && Slot(declared[0]) != Slot(keys[0]) {
		return "ERR Script attempted to access keys that do not hash to the same slot"
	}
	return ""
}

// home is the shard on which the script runs in a cluster whose slots have not moved.
func (in *interpreter) home() *shard {
	if s := in.server; len(s.keys) > 0 {
		return s.shard.cluster.firstOwner(Slot(s.keys[0]))
	}
	return in.server.shard
}

// busLatency is how long a published message takes to reach the other shards.
const busLatency = 500 * time.Microsecond

// forward sends a PUBLISH to the other shards. Their replicas get it from their primaries.
func (s *shard) forward(channel, message string) {
	for _, other := range s.cluster.shards {
		if m := other.primary; other != s && !m.node.Crashed() {
			m.node.After(busLatency, func() {
				m.post(channel, message)
				m.gather("PUBLISH", channel, message)
				m.settle()
			})
		}
	}
}

// migration moves slots from one shard to another.
type migration struct {
	from, to *shard
	slots    []int
}

// MigrateSlots moves the slots of this machine's shard that clients have used to the next shard. Half of their keys
// move after half of the time, and the others at its end. It reports whether there was such a slot.
func (m *Machine) MigrateSlots(d time.Duration) bool {
	if m.shard == nil {
		return false
	}
	g := m.shard.beginMigration(m.shard.cluster.used)
	if g.slots == nil {
		return false
	}
	g.after(d/2, func() {
		keys := g.keys()
		g.move(keys[:(len(keys)+1)/2])
		g.after(d-d/2, g.finish)
	})
	return true
}

func (s *shard) beginMigration(slots []int) *migration {
	k := s.cluster
	g := &migration{from: s, to: k.shards[(slices.Index(k.shards, s)+1)%len(k.shards)]}
	for _, slot := range slots {
		if k.owner(slot) == s && k.importing[slot] == nil && g.to != s {
			k.importing[slot], g.slots = g.to, append(g.slots, slot)
		}
	}
	return g
}

// after takes a step after a time, or later when both primaries are running.
func (g *migration) after(d time.Duration, step func()) {
	w := g.from.world
	w.At(w.Now()+d, func() {
		if a, b := g.from.primary.node, g.to.primary.node; a.Crashed() || a.Paused() || b.Crashed() || b.Paused() {
			g.after(100*time.Millisecond, step)
		} else {
			step()
		}
	})
}

func (g *migration) covers(key string) bool { return slices.Contains(g.slots, Slot(key)) }

func (g *migration) keys() []string {
	g.from.primary.tick()
	return slices.DeleteFunc(g.from.primary.Keys(), func(key string) bool { return !g.covers(key) })
}

// move is MIGRATE: each key keeps its remaining time to live, whatever the two clocks show.
func (g *migration) move(keys []string) {
	from, to := g.from.primary, g.to.primary
	to.tick()
	for _, key := range keys {
		c := from.newConn(0, nil)
		c.writeState(keyOf{0, key}, to.clock.millis-from.clock.millis)
		to.restore(c.out)
		c.apply([]string{"DEL", key})
	}
	from.settle()
	to.settle()
}

// finish hands the slots over, and redirects the clients that are blocked on them or subscribed to them.
func (g *migration) finish() {
	g.move(g.keys())
	for _, slot := range g.slots {
		g.to.cluster.moved[slot] = g.to
		delete(g.to.cluster.importing, slot)
	}
	for _, m := range g.from.machines {
		for _, c := range slices.Clone(m.conns) {
			if w := c.waiting; w != nil && len(w.keys) > 0 && g.covers(w.keys[0].key) {
				m.finish(w, func(c *conn) { c.writeError(c.cannotServe(g.to.redirection("MOVED", Slot(w.keys[0].key)))) })
			}
			for _, channel := range slices.Clone(c.subscriptions[shards]) {
				if g.covers(channel) {
					m.topics.drop(shards, channel, c)
					c.announce(func() { c.confirm(shards, "sunsubscribe", channel) })
				}
			}
		}
		m.settle()
	}
}
