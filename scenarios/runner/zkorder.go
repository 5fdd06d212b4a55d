package runner

import (
	"sync"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// orderedZooKeeper is a connection to ZooKeeper whose callers take turns. The library wakes many goroutines at once:
// all that watch one node, or all whose requests it refuses after a disconnect. Their next requests would otherwise
// race with each other, and with the library's own.
type orderedZooKeeper struct {
	*zk.Conn
	*replyTimeout
	process *sim.Process
	makers  *sync.Map // see queue
}

// Library is the connection of the library, for a lock that is part of it.
func (o orderedZooKeeper) Library() *zk.Conn { return o.Conn }

// inTurn makes a request. A caller whose request failed waits for another turn, since others may have failed with it.
func (o orderedZooKeeper) inTurn(request func() error) error {
	o.process.Turn()
	err := request()
	switch err {
	case zk.ErrNoServer, zk.ErrConnectionClosed, zk.ErrClosing, zk.ErrSessionExpired:
		o.process.Turn()
	}
	return err
}

func (o orderedZooKeeper) Create(path string, data []byte, flags int32, acl []zk.ACL) (created string, err error) {
	if call, ok := sim.Purpose().(*requests.Call); ok && len(data) > 0 {
		o.makers.Store(string(data), call.Thread)
	}
	err = o.inTurn(func() error {
		created, err = o.Conn.Create(path, data, flags, acl)
		return err
	})
	return created, err
}

func (o orderedZooKeeper) CreateContainer(
	path string, data []byte, flags int32, acl []zk.ACL,
) (created string, err error) {
	err = o.inTurn(func() error {
		created, err = o.Conn.CreateContainer(path, data, flags, acl)
		return err
	})
	return created, err
}

func (o orderedZooKeeper) Delete(path string, version int32) error {
	return o.inTurn(func() error { return o.Conn.Delete(path, version) })
}

func (o orderedZooKeeper) Multi(ops ...any) (results []zk.MultiResponse, err error) {
	err = o.inTurn(func() error {
		results, err = o.Conn.Multi(ops...)
		return err
	})
	return results, err
}

func (o orderedZooKeeper) Exists(path string) (exists bool, stat *zk.Stat, err error) {
	err = o.inTurn(func() error {
		exists, stat, err = o.Conn.Exists(path)
		return err
	})
	return exists, stat, err
}

func (o orderedZooKeeper) ExistsW(path string) (exists bool, stat *zk.Stat, watch <-chan zk.Event, err error) {
	err = o.inTurn(func() error {
		exists, stat, watch, err = o.Conn.ExistsW(path)
		return err
	})
	return exists, stat, watch, err
}

func (o orderedZooKeeper) Get(path string) (data []byte, stat *zk.Stat, err error) {
	err = o.inTurn(func() error {
		data, stat, err = o.Conn.Get(path)
		return err
	})
	return data, stat, err
}

func (o orderedZooKeeper) GetW(path string) (data []byte, stat *zk.Stat, watch <-chan zk.Event, err error) {
	err = o.inTurn(func() error {
		data, stat, watch, err = o.Conn.GetW(path)
		return err
	})
	return data, stat, watch, err
}

func (o orderedZooKeeper) Children(path string) (names []string, stat *zk.Stat, err error) {
	err = o.inTurn(func() error {
		names, stat, err = o.Conn.Children(path)
		return err
	})
	return names, stat, err
}

func (o orderedZooKeeper) ChildrenW(path string) (names []string, stat *zk.Stat, watch <-chan zk.Event, err error) {
	err = o.inTurn(func() error {
		names, stat, watch, err = o.Conn.ChildrenW(path)
		return err
	})
	return names, stat, watch, err
}

func (o orderedZooKeeper) Sync(path string) (synced string, err error) {
	err = o.inTurn(func() error {
		synced, err = o.Conn.Sync(path)
		return err
	})
	return synced, err
}
