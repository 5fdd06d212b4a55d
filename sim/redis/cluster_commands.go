package redis

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// inCluster makes a handler that a standalone server refuses.
func inCluster(run func(c *conn, k *Cluster, args []string)) handler {
	return func(c *conn, args []string) {
		if s := c.server; s.shard != nil {
			run(c, s.shard.cluster, args)
			return
		}
		c.server.usage.refusedCluster = true
		c.writeError(errNoCluster)
	}
}

// usage is what clients have done with a server in its whole life.
type usage struct{ refusedCluster, accessedData bool }

// WantedCluster reports whether clients asked this standalone server for its cluster and never accessed its data. A
// client that probes for a cluster and then goes on without one does not count.
func (m *Machine) WantedCluster() bool { return m.usage.refusedCluster && !m.usage.accessedData }

func asking(c *conn, _ *Cluster, _ []string) {
	c.asking = true
	c.writeOK()
}

// readMode is READONLY and READWRITE.
func readMode(c *conn, args []string) {
	if c.server.shard == nil && !c.version().since(never, 800) {
		c.writeError(errNoCluster)
		return
	}
	c.readsReplica = strings.EqualFold(args[0], "READONLY")
	c.writeOK()
}

type slotRange struct {
	first, last int
	owner       *shard
}

func (k *Cluster) ranges() (ranges []slotRange) {
	var starts []int
	for i := range k.shards {
		starts = append(starts, (i*slots+len(k.shards)-1)/len(k.shards))
	}
	for _, slot := range slices.Sorted(maps.Keys(k.moved)) {
		starts = append(starts, slot, min(slot+1, slots-1))
	}
	slices.Sort(starts)
	for _, slot := range starts {
		if n := len(ranges); n > 0 && ranges[n-1].owner == k.owner(slot) {
			continue
		} else if n > 0 {
			ranges[n-1].last = slot - 1
		}
		ranges = append(ranges, slotRange{slot, slots - 1, k.owner(slot)})
	}
	return ranges
}

func (s *shard) ranges() []slotRange {
	return slices.DeleteFunc(s.cluster.ranges(), func(r slotRange) bool { return r.owner != s })
}

// nodes returns the primary, then the replicas, as the server of a connection knows them.
func (s *shard) nodes(c *conn) []*Machine {
	primary := s.primaryFor(c.server.machine)
	return append([]*Machine{primary}, without(slices.Clone(s.machines), primary)...)
}

func (m *Machine) nodeID() string { return sha1Hex(m.node.Name()) }

func clusterSlots(c *conn, k *Cluster, _ []string) {
	var reply []any
	for _, r := range k.ranges() {
		row := []any{r.first, r.last}
		for i, m := range r.owner.nodes(c) {
			if i == 0 || !m.node.Crashed() {
				row = append(row, []any{m.address, portOfAll, m.nodeID(), replyMap{}})
			}
		}
		reply = append(reply, row)
	}
	c.writeValue(reply)
}

func clusterShards(c *conn, k *Cluster, _ []string) {
	c.writeLen('*', len(k.shards))
	for _, s := range k.shards {
		var bounds, nodes []any
		for _, r := range s.ranges() {
			bounds = append(bounds, r.first, r.last)
		}
		for i, m := range s.nodes(c) {
			nodes = append(nodes, replyMap{
				"id", m.nodeID(), "port", portOfAll, "ip", m.address, "endpoint", m.address,
				"role", either(i == 0, "master", "replica"), "replication-offset", m.replication.offset,
				"health", either(i > 0 && m.node.Crashed(), "fail", "online"),
			})
		}
		c.writeMap("slots", bounds, "nodes", nodes)
	}
}

func clusterNodes(c *conn, k *Cluster, _ []string) {
	var text []byte
	for epoch, s := range k.shards {
		for i, m := range s.nodes(c) {
			text = fmt.Appendf(text, "%s %s@1%d %s%s 0 0 %d %s", m.nodeID(), m.Address(), portOfAll,
				either(m.server == c.server, "myself,", ""), either(i == 0, "master -", "slave "+s.nodes(c)[0].nodeID()),
				epoch+1, either(m.node.Crashed(), "disconnected", "connected"))
			for _, r := range either(i == 0, s.ranges(), nil) {
				if text = fmt.Appendf(text, " %d", r.first); r.last > r.first {
					text = fmt.Appendf(text, "-%d", r.last)
				}
			}
			text = append(text, '\n')
		}
	}
	c.writeBulk(string(text))
}

func clusterInfo(c *conn, k *Cluster, _ []string) {
	nodes := 0
	for _, s := range k.shards {
		nodes += len(s.machines)
	}
	c.writeBulk(fmt.Sprintf("cluster_state:ok\r\ncluster_slots_assigned:%d\r\ncluster_slots_ok:%[1]d\r\n"+
		"cluster_slots_pfail:0\r\ncluster_slots_fail:0\r\ncluster_known_nodes:%d\r\ncluster_size:%d\r\n",
		slots, nodes, len(k.shards)))
}

func clusterMyID(c *conn, _ *Cluster, _ []string) { c.writeBulk(c.server.machine.nodeID()) }

func clusterKeySlot(c *conn, _ *Cluster, args []string) { c.writeInt(int64(Slot(args[2]))) }
