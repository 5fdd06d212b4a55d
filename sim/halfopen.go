package sim

import "slices"

// HasHalfOpenConnection reports whether the machine keeps a connection on which nothing can arrive any more.
func (n *Node) HasHalfOpenConnection() bool {
	return slices.ContainsFunc(n.ends, func(e *end) bool { return e.broken || e.peer.gone || e.peer.node.crashed })
}
