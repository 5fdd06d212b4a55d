package limitations

import (
	"context"
	"errors"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// pointer is a persistent node that names the ephemeral node of its holder. The lock is free when that one is gone.
type pointer struct {
	*base

	conn *zk.Conn
	// recreates makes a heartbeat create the node of an expired session again.
	recreates bool
}

func onZooKeeper(m *picklock.Machine, recreates bool) *base {
	l := &pointer{newBase(m), m.ZooKeeper(), recreates}
	l.lease = m.SessionTimeout()
	l.acquire, l.renew, l.release = l.swap, l.heartbeat, l.remove
	return l.base
}

func recreatedNode(m *picklock.Machine, broken bool) picklock.Mutex {
	return onZooKeeper(m, broken).signalling().withLost()
}

func pointerNode(m *picklock.Machine, _ bool) picklock.Mutex { return onZooKeeper(m, false).mutex() }

func (l *pointer) node(token string) string { return l.key + "-" + token }

func (l *pointer) swap(ctx context.Context, h *hold) (bool, error) {
	open := zk.WorldACL(zk.PermAll)
	if _, err := l.conn.Sync("/"); err != nil {
		return false, err
	}
	var point any = &zk.CreateRequest{Path: l.key, Data: []byte(h.token), Acl: open}
	switch owner, stat, err := l.conn.Get(l.key); {
	case err == nil:
		if held, _, err := l.conn.Exists(l.node(string(owner))); held || err != nil {
			return false, err
		}
		point = &zk.SetDataRequest{Path: l.key, Data: []byte(h.token), Version: stat.Version}
	case !errors.Is(err, zk.ErrNoNode):
		return false, err
	}
	_, err := l.conn.Multi(point, &zk.CreateRequest{Path: l.node(h.token), Acl: open, Flags: zk.FlagEphemeral})
	if err == nil || errors.Is(err, zk.ErrBadVersion) || errors.Is(err, zk.ErrNodeExists) {
		return err == nil, nil
	}
	_, _ = l.remove(ctx, h) // the multi may have been executed
	return false, err
}

func (l *pointer) heartbeat(_ context.Context, h *hold) (bool, error) {
	_, err := l.conn.Set(l.node(h.token), nil, -1)
	if errors.Is(err, zk.ErrNoNode) {
		if !l.recreates {
			return false, nil
		}
		_, err = l.conn.Create(l.node(h.token), nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	}
	return err == nil, err
}

// remove goes on in the background after an error, since the node would last as long as the session.
func (l *pointer) remove(_ context.Context, h *hold) (bool, error) {
	gone := func() bool {
		err := l.conn.Delete(l.node(h.token), -1)
		return err == nil || errors.Is(err, zk.ErrNoNode)
	}
	if !gone() {
		go func() {
			for sleep(l.running, l.retry) && !gone() {
			}
		}()
	}
	return true, nil
}
