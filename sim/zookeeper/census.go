package zookeeper

import (
	"maps"
	"slices"
)

// Census counts the server's watches and nodes. Persistent leaves out the nodes that it will remove by itself.
func (m *Machine) Census() (watching, ephemeral, persistent int) {
	for _, table := range []watches{m.data, m.children} {
		for _, list := range table { // order-free: a sum
			watching += len(list)
		}
	}
	for path, n := range m.tree.nodes { // order-free: a sum
		if _, fading := m.tree.fading[path]; ownedBySession(n.owner) {
			ephemeral++
		} else if !fading {
			persistent++
		}
	}
	return watching, ephemeral, persistent
}

// AwaitedCreations lists the events that clients would get if the missing nodes which they watch were created.
func (m *Machine) AwaitedCreations() (events []Event) {
	for _, path := range slices.Sorted(maps.Keys(m.data)) {
		for _, w := range m.data[path] {
			if m.tree.nodes[path] == nil {
				events = append(events, Event{Conn: w.client.Conn, Type: nodeCreated, Path: path})
			}
		}
	}
	return events
}
