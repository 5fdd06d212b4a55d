package zookeeper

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
