package backend

import (
	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
)

// Client is the part of *zk.Conn that a Backend uses.
type Client interface {
	impl.ZooKeeper
	ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error)
	CreateContainer(path string, data []byte, flags int32, acl []zk.ACL) (string, error)
	Multi(ops ...any) ([]zk.MultiResponse, error)
}

// meteredClient sends all requests of a Backend. It bounds how many are in flight, and tells the session about
// committed writes and syncs. Nothing else moves a deadline.
type meteredClient struct {
	backend *Backend
	slots   chan struct{}
}

// read sends a request that needs no quorum.
func (m *meteredClient) read(request func(Client)) {
	m.slots <- struct{}{}
	defer func() { <-m.slots }()
	request(m.backend.Client)
}

const idleSyncPath = "/"

// sync makes a round trip to the leader. It needs no permission, and the servers log nothing.
func (m *meteredClient) sync() {
	b := m.backend
	m.read(func(c Client) {
		s, sent := b.session(), b.runtime.Clock.Now()
		_, err := c.Sync(idleSyncPath)
		if err == nil && b.session() == s {
			s.synced(sent)
		}
	})
}

// write sends a request that a quorum must commit.
func (m *meteredClient) write(request func(Client) error) error {
	m.slots <- struct{}{}
	defer func() { <-m.slots }()
	return m.writeNow(request)
}

// writeNow is write without waiting for a slot.
func (m *meteredClient) writeNow(request func(Client) error) error {
	b := m.backend
	s, sent := b.session(), b.runtime.Clock.Now()
	used := b.transport.connection()
	err := request(b.Client)
	if err == zk.ErrSessionMoved && used != nil {
		// Only a new handshake takes the session back, and ZooKeeper 3.5 keeps the connection after a transaction.
		_ = used.Close()
	}
	// The client library may keep a request, and send it in its next session.
	if err == nil && b.session() == s {
		s.committed(sent, used)
		b.noteLatency(b.runtime.Clock.Since(sent))
	}
	return err
}

func (m *meteredClient) createNode(prefix string, data []byte) (path string, err error) {
	err = m.write(func(c Client) error {
		path, err = c.Create(prefix, data, zk.FlagEphemeralSequential, m.backend.ACL)
		return err
	})
	return path, err
}

func (m *meteredClient) createDirectory(path string) error {
	return m.write(func(c Client) error {
		_, err := c.CreateContainer(path, nil, zk.FlagContainer, m.backend.ACL)
		return err
	})
}

func (m *meteredClient) delete(path string) error {
	return m.write(func(c Client) error { return c.Delete(path, -1) })
}

// commit runs a transaction.
func (m *meteredClient) commit(ops ...any) error {
	return m.write(func(c Client) error {
		_, err := c.Multi(ops...)
		return err
	})
}

// check is an operation that changes nothing, fires no watch, and fails if the node does not exist.
func check(path string) any { return &zk.CheckVersionRequest{Path: path, Version: -1} }

func (m *meteredClient) children(dir string) (names []string, stat *zk.Stat, err error) {
	m.read(func(c Client) { names, stat, err = c.Children(dir) })
	return names, stat, err
}

// latestChildren lists a directory after the server has caught up with the leader.
func (m *meteredClient) latestChildren(dir string) (names []string, err error) {
	if m.read(func(c Client) { _, err = c.Sync(dir) }); err == nil {
		names, _, err = m.children(dir)
	}
	return names, err
}

// stat returns zk.ErrNoNode for a node that does not exist.
func (m *meteredClient) stat(path string) (stat *zk.Stat, err error) {
	var exists bool
	if m.read(func(c Client) { exists, stat, err = c.Exists(path) }); err == nil && !exists {
		return nil, zk.ErrNoNode
	}
	return stat, err
}

func (m *meteredClient) get(path string) (data []byte, stat *zk.Stat, err error) {
	m.read(func(c Client) { data, stat, err = c.Get(path) })
	return data, stat, err
}

func (m *meteredClient) watch(path string) (w watch, err error) {
	m.read(func(c Client) { _, w.stat, w.events, err = c.GetW(path) })
	return w, err
}

// watchChildren lists a directory, which need not exist. The watch fires when the listing is no longer true.
func (m *meteredClient) watchChildren(dir string) (names []string, w watch, err error) {
	for exists := true; exists && err == nil; {
		m.read(func(c Client) { names, _, w.events, err = c.ChildrenW(dir) })
		if err != zk.ErrNoNode {
			return names, w, err
		}
		m.read(func(c Client) { exists, _, w.events, err = c.ExistsW(dir) })
	}
	return nil, w, err
}
