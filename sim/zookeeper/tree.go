package zookeeper

import "math"

// Stat describes a node as its readers see it.
type Stat struct {
	Czxid          int64 // transaction that created the node
	Mzxid          int64 // transaction that changed its data last
	Ctime          int64 // milliseconds since the epoch by the server's wall clock
	Mtime          int64
	Version        int32 // changes of the data
	Cversion       int32 // changes of the children
	Aversion       int32 // changes of the ACL
	EphemeralOwner int64 // session of an ephemeral node, else 0
	DataLength     int32
	NumChildren    int32
	Pzxid          int64 // transaction that changed the children last
}

// Marks in the place of an owner.
const (
	containerOwner int64 = math.MinInt64
	ttlMask        int64 = -1 << 56 // the top byte
	maxTTL         int64 = 1<<40 - 1
)

// ownedBySession reports whether an owner is a session.
func ownedBySession(owner int64) bool {
	return owner != 0 && owner != containerOwner && owner&ttlMask != ttlMask
}

func isTTL(owner int64) bool { return owner&ttlMask == ttlMask }

// node is one node of the tree.
type node struct {
	Stat     // but for what the fields below say
	data     []byte
	acl      []grant
	owner    int64 // a session, a mark, or 0
	creates  int32 // children that were ever created: the number behind sequential names
	children hashSet
}

// stat is the node's Stat. That a node is a container or has a time to live is the server's own knowledge.
func (n *node) stat() Stat {
	s, children := n.Stat, int32(n.children.size)
	s.DataLength, s.NumChildren = int32(len(n.data)), children
	s.Cversion = n.creates*2 - children // every child that is gone was created and deleted once, every other was created
	if ownedBySession(n.owner) {
		s.EphemeralOwner = n.owner
	}
	return s
}

// tree is the nodes by path. The root is there twice, as "/" and as "", the parent of "/name".
type tree struct {
	removals int // of nodes, so far

	nodes map[string]*node
	// fading are the paths of container and TTL nodes.
	fading map[string]struct{}
}

func newTree() tree {
	root := &node{data: []byte{}, acl: openACL}
	system := &node{data: []byte{}, acl: openACL}
	root.children.add("zookeeper", childBuckets)
	system.children.add("quota", childBuckets)
	system.children.add("config", childBuckets)
	return tree{
		nodes: map[string]*node{
			"": root, rootPath: root, systemPath: system, quotaPath: {data: []byte{}, acl: openACL},
			configPath: {data: []byte{}, acl: readACL, Stat: Stat{Aversion: -1}},
		},
		fading: map[string]struct{}{},
	}
}

// create puts in a node whose parent is there.
func (t *tree) create(parent, path string, n *node) {
	t.nodes[path] = n
	t.nodes[parent].children.add(path[len(parent)+1:], childBuckets)
	if n.owner == containerOwner || isTTL(n.owner) {
		t.fading[path] = struct{}{}
	}
}

// remove takes out a node that is there.
func (t *tree) remove(parent, path string, zxid int64) {
	p := t.nodes[parent]
	p.children.remove(path[len(parent)+1:])
	p.Pzxid = max(p.Pzxid, zxid)
	delete(t.nodes, path)
	t.removals++
	delete(t.fading, path)
}
