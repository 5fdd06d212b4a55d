package zookeeper

import (
	"slices"
	"strconv"
)

// change is a checked request, ready to be applied to the tree.
type change struct {
	op           Op
	path, parent string
	data         []byte
	acl          []grant
	owner        int64
	creates      int32 // of the parent, after a create
	version      int32 // new version of the data or the ACL
}

// write carries out a request that takes a transaction, which it does also when it fails.
func (s *state) write(c *peer, r *request, now moment) {
	p := &s.reply
	s.zxid++
	switch {
	case r.Op == opCloseSession:
		s.close(c)
	case r.Malformed:
		p.Err = marshallingError
		if r.Op == opReconfig {
			s.zxid-- // ZooKeeper decodes reconfig before it assigns a zxid
		}
	case r.Op == opReconfig:
		p.Err = reconfigDisabled
	case r.Op == opMulti:
		s.multi(c, r, now)
	default:
		check := preparation{state: s, client: c}
		change, code := check.prepare(r)
		if p.Err = code; code == OK {
			s.apply(&change, p, now)
		}
		// ZooKeeper has no reply for a check that succeeds outside of a multi, and sends none.
		p.Silent = r.Op == opCheck && code == OK
	}
}

// close ends the client's session by its own wish: the reply comes first, then the end of the connection.
func (s *state) close(c *peer) {
	s.zxid-- // end takes the transaction
	s.sessions[c.Session].Attached = false
	s.end(c.Session)
	s.reply.Close = true
}

// multi carries out all of its requests in one transaction, or none. Each is checked against what those before it would
// leave.
func (s *state) multi(c *peer, r *request, now moment) {
	if len(r.Ops) > 0 && r.Ops[0].isRead() {
		s.reply.Err = marshallingError
		return
	}
	check := preparation{state: s, client: c, pending: map[string]*node{}}
	changes := make([]change, len(r.Ops))
	for i := range r.Ops {
		if r.Ops[i].Malformed {
			s.reply.Err = marshallingError
			return
		}
		var code Code
		if changes[i], code = check.prepare(&r.Ops[i]); code != OK {
			s.abort(len(r.Ops), i, code)
			return
		}
	}
	p := &s.reply
	for i := range changes {
		result := reply{Op: changes[i].op}
		s.apply(&changes[i], &result, now)
		if result.Op == opCreateContainer || result.Op == opCreateTTL {
			result.Op = opCreate2 // whose reply they have
		}
		p.Results = append(p.Results, result)
	}
}

// abort answers a multi that failed at one of its requests.
func (s *state) abort(requests, failed int, code Code) {
	for i := range requests {
		result := reply{Op: opError}
		switch {
		case i == failed:
			result.Err = code
		case i > failed:
			result.Err = runtimeInconsistency
		}
		s.reply.Results = append(s.reply.Results, result)
	}
}

// preparation checks requests without any effect on the tree. The requests of a multi see each other's effects through
// pending, which is nil otherwise.
type preparation struct {
	state   *state
	client  *peer
	pending map[string]*node // nil for one that is gone; of the children only their number counts
}

func (p *preparation) find(path string) *node {
	if n, ok := p.pending[path]; ok {
		return n
	}
	return p.state.tree.nodes[path]
}

// note has the requests that follow in a multi see a changed node.
func (p *preparation) note(path string, n *node, change func(n *node)) {
	if p.pending != nil {
		changed := *n
		change(&changed)
		p.pending[path] = &changed
	}
}

func (p *preparation) prepare(r *request) (change, Code) {
	switch r.Op {
	case opCreate, opCreate2, opCreateContainer, opCreateTTL:
		return p.create(r)
	case opDelete:
		return p.delete(r)
	case opSetData:
		return p.setData(r)
	case opSetACL:
		return p.setACL(r)
	case opCheck:
		_, code := p.target(r, permRead)
		return change{op: r.Op, path: r.Path}, code
	}
	return change{}, badArguments // deleteContainer is internal to the server
}

func (p *preparation) create(r *request) (change, Code) {
	m, ok := modeOf(r.Flags)
	if !ok || m.ttl && (r.TTL <= 0 || r.TTL > maxTTL) || !m.ttl && r.TTL >= 0 {
		return change{}, badArguments
	}
	path := r.Path
	parent, ok := parentOf(path)
	if !ok {
		return change{}, badArguments
	}
	acl, code := resolveACL(r.ACL, p.client.ids)
	if code != OK {
		return change{}, code
	}
	above := p.find(parent)
	switch {
	case above == nil:
		return change{}, noNode
	case !allowed(above.acl, permCreate, p.client.ids):
		return change{}, noAuth
	}
	if m.sequential {
		path = sequentialName(path, above.creates)
	}
	switch {
	case !validPath(path):
		return change{}, badArguments
	case p.find(path) != nil:
		return change{}, nodeExists
	case ownedBySession(above.owner):
		return change{}, noChildrenForEphemerals
	}
	return p.created(r, m, change{op: r.Op, path: path, parent: parent, data: r.Data, acl: acl}, above)
}

// created completes a validated create. As in ZooKeeper, the operation code decides the node type: a plain create with
// the container mode makes a persistent node.
func (p *preparation) created(r *request, m mode, c change, parent *node) (change, Code) {
	switch {
	case r.Op == opCreateContainer:
		c.owner = containerOwner
	case r.Op == opCreateTTL && m.ttl:
		c.owner = ttlMask | r.TTL
	case r.Op == opCreateTTL:
		return c, badArguments
	case m.ephemeral:
		c.owner = p.client.Session
	}
	c.creates = parent.creates + 1
	p.note(c.parent, parent, func(n *node) {
		n.creates++
		n.children.size++
	})
	p.note(c.path, &node{acl: c.acl, owner: c.owner}, func(*node) {})
	return c, OK
}

// sequentialName appends the number of children that the parent has had, in ten digits. After 2147483647 follows
// -2147483648, which has eleven characters.
func sequentialName(prefix string, number int32) string {
	if number < 0 {
		digits := strconv.Itoa(int(-int64(number)))
		return prefix + "-" + "000000000"[:max(9-len(digits), 0)] + digits
	}
	digits := strconv.Itoa(int(number))
	return prefix + "0000000000"[:10-len(digits)] + digits
}

func (p *preparation) delete(r *request) (change, Code) {
	parent, ok := parentOf(r.Path)
	if !ok || isSpecial(r.Path) {
		return change{}, badArguments
	}
	above, n := p.find(parent), p.find(r.Path)
	switch {
	case above == nil:
		return change{}, noNode
	case !allowed(above.acl, permDelete, p.client.ids):
		return change{}, noAuth
	case n == nil:
		return change{}, noNode
	case r.Version != -1 && r.Version != n.Version:
		return change{}, badVersion
	case n.children.size > 0:
		return change{}, notEmpty
	}
	if p.pending != nil {
		p.pending[r.Path] = nil
	}
	p.note(parent, above, func(n *node) { n.children.size-- })
	return change{op: r.Op, path: r.Path, parent: parent}, OK
}

func (p *preparation) setData(r *request) (change, Code) {
	n, code := p.target(r, permWrite)
	if code != OK {
		return change{}, code
	}
	p.note(r.Path, n, func(n *node) { n.Version++ })
	return change{op: r.Op, path: r.Path, data: r.Data, version: n.Version + 1}, OK
}

func (p *preparation) setACL(r *request) (change, Code) {
	if !validPath(r.Path) {
		return change{}, badArguments
	}
	acl, code := resolveACL(r.ACL, p.client.ids)
	if code != OK {
		return change{}, code
	}
	n, code := p.target(r, permAdmin)
	if code != OK {
		return change{}, code
	}
	return change{op: r.Op, path: r.Path, acl: acl, version: n.Aversion + 1}, OK
}

// target looks up the node of a request and checks the permission and the expected version.
func (p *preparation) target(r *request, perm int32) (*node, Code) {
	if !validPath(r.Path) {
		return nil, badArguments
	}
	n := p.find(r.Path)
	switch {
	case n == nil:
		return nil, noNode
	case !allowed(n.acl, perm, p.client.ids):
		return nil, noAuth
	}
	version := n.Version
	if r.Op == opSetACL {
		version = n.Aversion
	}
	if r.Version != -1 && r.Version != version {
		return nil, badVersion
	}
	return n, OK
}

// apply makes a change to the tree, tells those who watch for it, and fills in the reply.
func (s *state) apply(change *change, p *reply, now moment) {
	p.Path = change.path
	switch {
	case change.op.creates():
		p.Stat = s.createNode(change, now)
		return
	case change.op == opDelete:
		s.removeNode(change.parent, change.path)
		return
	case change.op == opCheck:
		return
	}
	n := s.tree.nodes[change.path]
	if change.op == opSetData {
		n.data, n.Version, n.Mzxid, n.Mtime = change.data, change.version, s.zxid, now.Wall
		s.fire(change.path, nodeDataChanged, s.data.trigger(change.path, nodeDataChanged), n.acl)
	} else {
		n.acl, n.Aversion = change.acl, change.version
	}
	p.Stat = n.stat()
}

func (s *state) createNode(change *change, now moment) Stat {
	n := &node{
		data: change.data, acl: change.acl, owner: change.owner,
		Stat: Stat{Czxid: s.zxid, Mzxid: s.zxid, Pzxid: s.zxid, Ctime: now.Wall, Mtime: now.Wall},
	}
	if len(s.tree.fading) == 0 {
		s.swept = s.lastSweep(now)
	}
	s.tree.create(change.parent, change.path, n)
	above := s.tree.nodes[change.parent]
	if !s.sticks || change.creates > above.creates {
		above.creates, above.Pzxid = change.creates, s.zxid
	}
	if ownedBySession(n.owner) {
		s.sessions[n.owner].ephemerals.add(change.path, defaultBuckets)
	}
	s.fire(change.path, nodeCreated, s.data.trigger(change.path, nodeCreated), n.acl)
	s.childrenChanged(change.parent)
	return n.stat()
}

// removeNode takes out a node in the current transaction. Who watches both its data and its children is told once.
func (s *state) removeNode(parent, path string) {
	n := s.tree.nodes[path]
	s.tree.remove(parent, path, s.zxid)
	if session := s.sessions[n.owner]; session != nil {
		session.ephemerals.remove(path)
	}
	told := s.data.trigger(path, nodeDeleted)
	s.fire(path, nodeDeleted, told, n.acl)
	both := s.children.trigger(path, nodeDeleted)
	isTold := func(c *peer) bool { return slices.Contains(told, c) }
	s.fire(path, nodeDeleted, slices.DeleteFunc(both, isTold), n.acl)
	s.childrenChanged(parent)
}

func (s *state) childrenChanged(parent string) {
	path := watchable(parent)
	s.fire(path, nodeChildrenChanged, s.children.trigger(path, nodeChildrenChanged), s.tree.nodes[path].acl)
}
