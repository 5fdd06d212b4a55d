package zookeeper

import (
	"slices"
	"strings"
)

// read executes a request that takes no transaction.
func (s *state) read(c *peer, r *request) {
	p := &s.reply
	switch r.Op {
	case opExists:
		p.Err = s.exists(c, r, p)
	case opGetData, opGetChildren, opGetChildren2, opGetACL, opGetAllChildrenNumber:
		p.Err = s.readNode(c, r, p)
	case opMultiRead:
		s.multiRead(c, r)
	case opSync:
		p.Path = r.Path
	case opSetWatches, opSetWatches2:
		s.setWatches(c, r)
	case opAddWatch:
		p.Err = s.addWatch(c, r)
	case opCheckWatches, opRemoveWatches:
		p.Err = s.findWatch(c, r)
	case opGetEphemerals:
		s.ephemerals(c, r)
	case opWhoAmI:
		p.ids = append([]identity(nil), c.ids...)
	}
}

// exists needs no permission, and sets its watch even if the node is missing.
func (s *state) exists(c *peer, r *request, p *reply) Code {
	if strings.IndexByte(r.Path, 0) >= 0 {
		return badArguments
	}
	if r.Watch {
		s.data.add(r.Path, c, oneShot)
	}
	n := s.tree.nodes[r.Path]
	if n == nil {
		return noNode
	}
	p.Stat = n.stat()
	return OK
}

// readNode executes the reads that need the READ permission on one node.
func (s *state) readNode(c *peer, r *request, p *reply) Code {
	n := s.tree.nodes[r.Path]
	if n == nil {
		return noNode
	}
	perm := permRead
	if r.Op == opGetACL {
		perm |= permAdmin
	}
	if !allowed(n.acl, perm, c.ids) {
		return noAuth
	}
	p.Stat = n.stat()
	switch r.Op {
	case opGetData:
		p.Data = n.data
		if r.Watch {
			s.data.add(r.Path, c, oneShot)
		}
	case opGetChildren, opGetChildren2:
		p.Children = n.children.list(p.Children)
		if r.Watch {
			s.children.add(r.Path, c, oneShot)
		}
	case opGetACL:
		p.ACL = n.acl
		if !allowed(n.acl, permAdmin, c.ids) {
			p.ACL = masked(n.acl)
		}
	case opGetAllChildrenNumber:
		p.Number = s.countBelow(r.Path)
	}
	return OK
}

// countBelow counts the descendants of a node.
func (s *state) countBelow(path string) int32 {
	if path == rootPath {
		return int32(len(s.tree.nodes) - 2)
	}
	n := int32(0)
	for other := range s.tree.nodes { // order-free: a count
		if strings.HasPrefix(other, path) && strings.HasPrefix(other[len(path):], "/") {
			n++
		}
	}
	return n
}

func (s *state) multiRead(c *peer, r *request) {
	p := &s.reply
	if len(r.Ops) > 0 && !r.Ops[0].isRead() {
		p.Err, p.emptyList = marshallingError, true
		return
	}
	for i := range r.Ops {
		result := reply{Op: r.Ops[i].Op}
		if result.Err = s.readNode(c, &r.Ops[i], &result); result.Err != OK {
			result.Op = opError
		}
		p.Results = append(p.Results, result)
	}
}

// setWatches restores the watches of a reconnecting client, and fires those whose node has changed in the meantime.
func (s *state) setWatches(c *peer, r *request) {
	for _, path := range r.Watches[dataList] {
		n := s.tree.nodes[path]
		s.renew(c, s.data, path, n != nil && n.Mzxid <= r.Zxid, changeOf(n, nodeDataChanged))
	}
	for _, path := range r.Watches[existList] {
		s.renew(c, s.data, path, s.tree.nodes[path] == nil, nodeCreated)
	}
	for _, path := range r.Watches[childList] {
		n := s.tree.nodes[path]
		s.renew(c, s.children, path, n != nil && n.Pzxid <= r.Zxid, changeOf(n, nodeChildrenChanged))
	}
	for _, path := range r.Watches[persistentList] {
		s.watchAll(path, c, persistent)
	}
	for _, path := range r.Watches[recursiveList] {
		s.watchAll(path, c, recursive)
	}
}

// watchAll sets a persistent watch on a node's data and children.
func (s *state) watchAll(path string, c *peer, mode watchMode) {
	s.data.add(path, c, mode)
	s.children.add(path, c, mode)
}

// renew restores a one-shot watch if its node is unchanged, and fires it otherwise.
func (s *state) renew(c *peer, t watches, path string, unchanged bool, event EventType) {
	if unchanged {
		t.add(path, c, oneShot)
		return
	}
	s.events = append(s.events, Event{c.Conn, event, path})
}

// changeOf returns the event for a node that has changed or was deleted.
func changeOf(n *node, change EventType) EventType {
	if n == nil {
		return nodeDeleted
	}
	return change
}

// Modes of addWatch, and types of checkWatches and removeWatches, as numbered on the wire.
const (
	addPersistent = 0
	addRecursive  = 1

	typeChildren = 1
	typeData     = 2
	typeAny      = 3
)

func (s *state) addWatch(c *peer, r *request) Code {
	switch r.Mode {
	case addPersistent:
		s.watchAll(r.Path, c, persistent)
	case addRecursive:
		s.watchAll(r.Path, c, recursive)
	default:
		return marshallingError
	}
	return OK
}

// findWatch executes checkWatches and removeWatches. As in ZooKeeper 3.8.0, checkWatches matches any client's watch.
func (s *state) findWatch(c *peer, r *request) Code {
	var tables []watches
	switch r.Mode {
	case typeChildren:
		tables = []watches{s.children}
	case typeData:
		tables = []watches{s.data}
	case typeAny:
		tables = []watches{s.children, s.data}
	default:
		return marshallingError
	}
	if r.Op == opCheckWatches && r.Path != "" && !strings.Contains(r.Path, "/") {
		return marshallingError // ZooKeeper throws on a path without a parent
	}
	found := false
	for _, t := range tables {
		if r.Op == opRemoveWatches {
			found = t.remove(r.Path, c.Conn) || found
		} else {
			found = len(t[r.Path]) > 0 || found
		}
	}
	if !found {
		return noWatcher
	}
	return OK
}

// ephemerals lists the ephemeral nodes of the session below a prefix.
func (s *state) ephemerals(c *peer, r *request) {
	paths := s.sessions[c.Session].ephemerals.listClone(nil)
	if prefix := strings.TrimSpace(r.Path); prefix != "" && prefix != rootPath {
		paths = slices.DeleteFunc(paths, func(path string) bool { return !strings.HasPrefix(path, r.Path) })
	}
	s.reply.Children = append(s.reply.Children, paths...)
}
