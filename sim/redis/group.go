package redis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Group is a primary with its replicas. The name of the machine that was the first primary leads to whoever is it now.
type Group struct {
	world    *sim.World
	name     string
	machines []*Machine
	primary  *Machine
	unaware  *Machine // an old primary whose side of a partition has not learned of the failover
}

// portOfAll is the one on which all machines of a group listen.
const portOfAll = 6379

// NewGroup makes a group of machines that are still empty; the first is the primary. Each gets an address, which leads
// to that machine whatever it is at the time.
func NewGroup(w *sim.World, machines ...*Machine) *Group {
	g := &Group{world: w, name: machines[0].node.Name(), machines: machines, primary: machines[0]}
	for _, m := range machines {
		m.group, m.address = g, fmt.Sprintf("10.0.0.%d", slices.Index(w.Nodes(), m.node)+1)
		w.Lead(m.address, m.node)
		m.replicate(w.Now)
	}
	for _, m := range machines[1:] {
		m.follow(g.primary)
	}
	return g
}

// Primary is the machine that the group's name leads to.
func (g *Group) Primary() *Machine { return g.primary }

// addressOf is the address of a machine, or its name if it is not in the group.
func (g *Group) addressOf(node *sim.Node) string {
	for _, m := range g.machines {
		if m.node == node {
			return m.address
		}
	}
	return node.Name()
}

// Successor is the replica that takes over if the primary fails now: the one with that name, or the one that has heard
// most. It is nil when there is none. unheard is for how long it has heard of no writes.
func (g *Group) Successor(name string) (m *Machine, unheard time.Duration) {
	for _, replica := range g.machines {
		ready := replica.primary == g.primary && replica.replication.joined && !replica.node.Crashed() &&
			!replica.node.Paused() && (name == "" || name == replica.node.Name())
		if ready && (m == nil || replica.replication.offset > m.replication.offset) {
			m = replica
		}
	}
	if m == nil {
		return nil, 0
	}
	return m, g.primary.replication.unheard(m.replication.offset)
}

// FailOver makes a replica the primary. What it has not heard of is lost, unless it is to have everything. The old
// primary goes on for a while for those who are connected; then it hangs up on them and becomes a replica.
func (g *Group) FailOver(to *Machine, everything bool, goesOn time.Duration) {
	old := g.primary
	if everything {
		to.replication.source.synced = false
		to.replication.source.Bytes(old.snapshot())
	}
	to.replication.source.port.Close()
	to.primary, g.primary = nil, to
	to.lead()
	g.world.Lead(g.name, to.node)
	for _, m := range g.machines {
		if m.primary == old {
			m.follow(to)
		}
	}
	for _, m := range g.machines {
		if m != g.unaware {
			g.announce(m, old)
		}
	}
	retire := func() {
		if g.unaware == old {
			g.unaware = nil
			g.announce(old, old)
		}
		if g.primary != old {
			old.follow(g.primary)
		}
	}
	if goesOn > 0 {
		g.world.At(g.world.Now()+goesOn, retire)
	} else {
		retire()
	}
}

// FailOverUnnoticed is FailOver for a primary that is partitioned from the other servers. While it goes on, its
// Sentinel and its view of the cluster still name it as the primary.
func (g *Group) FailOverUnnoticed(to *Machine, everything bool, goesOn time.Duration) {
	g.unaware = g.primary
	g.FailOver(to, everything, goesOn)
}

// primaryFor is the primary as a machine knows it.
func (g *Group) primaryFor(m *Machine) *Machine {
	if m != nil && m == g.unaware {
		return m
	}
	return g.primary
}

// announce has the Sentinel of a machine tell its subscribers of the new primary.
func (g *Group) announce(m, old *Machine) {
	m.topics.find(channels, switched).deliver("message", switched, fmt.Sprintf("%s %s %d %s %d", g.name, old.address,
		portOfAll, g.primary.address, portOfAll))
	m.settle()
}

// follow makes the machine a replica of another.
func (m *Machine) follow(primary *Machine) {
	if m.follows() {
		m.replication.source.port.Close()
	}
	m.primary, m.replication.joined = primary, false
	m.join()
}

// join connects a replica to its primary. When the connection ends, it tries again at once, and then every second.
func (m *Machine) join() {
	if m.primary == nil {
		return
	}
	l := &source{address: m.primary.address, port: silent{}}
	l.closed = func() {
		again := func() {
			if m.replication.source == l {
				m.join()
			}
		}
		if l.synced {
			m.node.After(0, again)
		} else {
			m.rejoins.Next(longestIdle, again)
		}
	}
	m.server.follow(l)
	if !m.node.Crashed() {
		conn := m.node.Connect(m.primary.node, l)
		l.port = conn
		conn.Write(requestOf("PSYNC", "?", "-1"))
	}
}

// silent is the port of a replica whose machine is down.
type silent struct{}

func (silent) Write([]byte)      {}
func (silent) Reply(any, []byte) {}
func (silent) Push(any, []byte)  {}
func (silent) Close()            {}

// Restart ends the process and starts it again, see [sim.Service]. A replica connects anew.
func (m *Machine) Restart(empty bool) {
	m.server.Restart(empty)
	m.join()
	if m.group == nil || !m.node.CrashedSilently() {
		return
	}
	// A real replica acknowledges once a second. That matters only here, where the reset tells it of the restart.
	for _, replica := range m.group.machines {
		if replica.primary == m && !replica.node.Crashed() {
			replica.node.After(time.Second, replica.replication.source.acknowledge)
		}
	}
}

// switched is the channel on which Sentinel tells of a new primary.
const switched = "+switch-master"

// sentinel is SENTINEL, as of a Redis Sentinel that runs beside the server. It knows the primary by the name of the
// group, or of the machine that is in none.
func sentinel(c *conn, args []string) {
	m := c.server.machine
	if m == nil || len(args) < 2 {
		c.writeError(unknownCommand(args))
		return
	}
	if indexOf(strings.Fields("get-master-addr-by-name master masters replicas slaves sentinels"), args[1]) < 0 {
		c.refuseUnsupported(fmt.Sprintf("SENTINEL %.40q", args[1]))
		return
	}
	what, arity := strings.ToLower(args[1]), 3
	if what == "masters" {
		arity = 2
	}
	if len(args) != arity {
		c.writeError(errArity("sentinel|" + args[1]))
		return
	}
	c.toSentinel = true
	name, primary, replicas := m.node.Name(), m, []*Machine(nil)
	if g := m.group; g != nil {
		name, primary = g.name, g.primaryFor(m)
		replicas = slices.DeleteFunc(slices.Clone(g.machines), func(m *Machine) bool { return m.primary != primary })
	}
	switch {
	case what == "masters":
		c.writeLen('*', 1)
		c.describe(primary, name, "master", "num-other-sentinels", "0") // redis-py reads this field
	case name != args[2] && what == "get-master-addr-by-name":
		c.writeNullArray()
	case name != args[2]:
		c.writeError("ERR No such master with that name")
	case what == "get-master-addr-by-name":
		c.writeLen('*', 2)
		c.writeBulk(primary.address, strconv.Itoa(portOfAll))
	case what == "master":
		c.describe(primary, name, "master")
	case what == "replicas" || what == "slaves":
		c.writeLen('*', len(replicas))
		for _, m := range replicas {
			c.describe(m, fmt.Sprintf("%s:%d", m.address, portOfAll), "slave")
		}
	case what == "sentinels":
		c.writeLen('*', 0) // there is no other that has to be known
	}
}

// describe tells of a machine what clients of Sentinel ask for.
func (c *conn) describe(m *Machine, name, flags string, more ...string) {
	if m.node.Crashed() {
		flags += ",s_down,disconnected"
	}
	c.writeLen('%', 4+len(more)/2)
	c.writeBulk("name", name, "ip", m.address, "port", strconv.Itoa(portOfAll), "flags", flags)
	c.writeBulk(more...)
}
