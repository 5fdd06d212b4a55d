package program

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// With "zknode" the lock is one ephemeral node. It is created and deleted together with a node that is named after the
// token, so that a release cannot hit a successor's. With "zkqueue" the holders have the first sequential nodes.

func (l *lock) path() string  { return "/" + l.key }
func (l *lock) proof() string { return "/owner-" + l.token }

func anyone() []zk.ACL { return zk.WorldACL(zk.PermAll) }

func (l *lock) flags() int32 {
	if l.Has("bug-nottl") {
		return 0
	}
	return zk.FlagEphemeral
}

// submit makes a write. With "futures" another goroutine sends it, and the caller waits for the result.
func (l *lock) submit(write func() error) error {
	if !l.Has("futures") {
		return write()
	}
	result := make(chan error, 1)
	go func() { result <- write() }()
	return <-result
}

func (l *lock) createNode() error {
	_, err := l.session.Multi(
		&zk.CreateRequest{Path: l.path(), Acl: anyone(), Flags: l.flags()},
		&zk.CreateRequest{Path: l.proof(), Acl: anyone(), Flags: l.flags()})
	return err
}

// tryNode leaves no node unless it succeeds.
func (l *lock) tryNode(ctx context.Context, watch bool) (bool, error) {
	err := l.submit(l.createNode)
	switch {
	case errors.Is(err, zk.ErrNodeExists) && watch:
		_, err = l.awaitEnd(ctx, l.path())
		return false, err
	case errors.Is(err, zk.ErrNodeExists):
		return false, nil
	case err != nil:
		l.insist(l.deleteOwn)
	}
	return err == nil, err
}

// tryQueue leaves no node unless it succeeds.
func (l *lock) tryQueue(ctx context.Context, watch bool) (ok bool, err error) {
	forgets := "bug-lostcreate"
	if err = l.submit(l.join); err == nil {
		ok, err = l.awaitTurn(ctx, watch)
		if forgets = "bug-leavenode"; err != nil && ctx.Err() == nil {
			forgets = "bug-lostlisting"
		}
	}
	if !ok && !l.Has(forgets) {
		l.insist(l.deleteOwn)
	}
	return ok, err
}

func (l *lock) join() error {
	conn := l.session
	for {
		created, err := conn.Create(l.path()+"/"+l.token+"-", nil, l.flags()|zk.FlagSequence, anyone())
		if !errors.Is(err, zk.ErrNoNode) {
			l.node = strings.TrimPrefix(created, l.path()+"/")
			return err
		}
		if _, err := conn.Create(l.path(), nil, 0, anyone()); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return err
		}
	}
}

// wait is how a wait for a node has ended.
type wait int

const (
	timedOut wait = iota
	notified
	absent // the node was gone before the watch was set
)

func (l *lock) awaitTurn(ctx context.Context, watch bool) (bool, error) {
	for waited := false; ; waited = true {
		l.leasedAt(time.Now())
		// A semaphore's waiter can follow any of the holders, so it watches the whole queue.
		nodes, changed, err := l.list(watch && l.permits > 1)
		if waited && errors.Is(err, zk.ErrNoServer) { // a waiter keeps its place while the client reconnects
			l.leasedAt(time.Now())
			nodes, changed, err = l.list(l.permits > 1)
		}
		if err != nil {
			return false, err
		} else if !slices.Contains(nodes, l.node) && !l.Has("bug-ownnode") {
			return false, errLost
		}
		ahead := slices.DeleteFunc(nodes, func(node string) bool { return l.compare(node, l.node) >= 0 })
		if len(ahead) < l.permits || !watch {
			return len(ahead) < l.permits, nil
		}
		var end wait
		if changed != nil {
			end, err = l.await(ctx, changed)
		} else {
			end, err = l.awaitEnd(ctx, l.path()+"/"+slices.MaxFunc(ahead, l.compare))
		}
		switch {
		case end == notified && l.Has("bug-wakeup"), end == absent && l.Has("bug-absent"),
			errors.Is(ctx.Err(), context.DeadlineExceeded) && l.Has("bug-timeoutwins"):
			l.leasedAt(time.Now())
			return true, nil
		case end == timedOut:
			return false, err
		}
	}
}

func (l *lock) list(watch bool) (nodes []string, changed <-chan zk.Event, err error) {
	if watch {
		nodes, _, changed, err = l.session.ChildrenW(l.path())
	} else {
		nodes, _, err = l.session.Children(l.path())
	}
	return nodes, changed, err
}

// compare orders two nodes by their arrival.
func (l *lock) compare(a, b string) int {
	if l.Has("bug-nameorder") {
		return strings.Compare(a, b)
	}
	const digits = 10
	return strings.Compare(a[len(a)-digits:], b[len(b)-digits:])
}

func (l *lock) awaitEnd(ctx context.Context, path string) (wait, error) {
	event, err := l.watchNode(path)
	switch gone := errors.Is(err, zk.ErrNoNode); {
	case gone && !l.Has("bug-missedwatch"):
		return absent, nil
	case err != nil && !gone:
		return timedOut, err
	}
	return l.await(ctx, event)
}

// watchNode fails for a node that is gone. With "existswatch" that leaves a watch behind, which blocks nobody.
func (l *lock) watchNode(path string) (<-chan zk.Event, error) {
	if !l.Has("existswatch") {
		_, _, event, err := l.session.GetW(path)
		return event, err
	}
	exists, _, event, err := l.session.ExistsW(path)
	if err == nil && !exists {
		return nil, zk.ErrNoNode
	}
	return event, err
}

// await waits for a watch. An application gives up after half a lease.
func (l *lock) await(ctx context.Context, event <-chan zk.Event) (wait, error) {
	var limit <-chan time.Time
	if !l.IsLibrary() {
		limit = time.After(l.lease / 2)
	}
	for {
		select {
		case e := <-event:
			if e.Type != zk.EventNotWatching || !l.Has("bug-deafwaiter") {
				return notified, nil
			}
			event = nil
		case <-ctx.Done():
			return timedOut, ctx.Err()
		case <-limit:
			return timedOut, nil
		}
	}
}

func (l *lock) hasNode() (bool, error) {
	own := l.proof()
	if l.Has("zkqueue") {
		own = l.path() + "/" + l.node
	}
	exists, _, err := l.session.Exists(own)
	return exists && err == nil, err
}

func (l *lock) releaseNode() {
	switch {
	case l.Has("bug-deleteonce"):
		_ = l.submit(l.deleteOwn)
	case l.Has("bug-plaindel"):
		l.insist(func() error { return l.session.Delete(l.path(), -1) })
		l.insist(func() error { return l.session.Delete(l.proof(), -1) })
	default:
		l.insist(l.deleteOwn)
	}
}

func (l *lock) deleteOwn() error {
	conn := l.session
	if l.Has("zknode") {
		_, err := conn.Multi(&zk.DeleteRequest{Path: l.proof(), Version: -1}, &zk.DeleteRequest{Path: l.path(), Version: -1})
		return err
	}
	if l.node == "" {
		if err := l.findNode(); err != nil {
			return err
		}
	}
	return conn.Delete(l.path()+"/"+l.node, -1)
}

// findNode looks for the node of a create that got no reply.
func (l *lock) findNode() error {
	if !l.Has("bug-nosync") {
		if _, err := l.session.Sync(l.path()); err != nil {
			return err
		}
	}
	nodes, _, err := l.list(false)
	if err != nil {
		return err
	}
	for _, node := range nodes {
		if strings.HasPrefix(node, l.token) {
			l.node = node
			return nil
		}
	}
	return zk.ErrNoNode
}

// insist repeats a deletion until the node is gone, since it would stay for as long as the session.
func (l *lock) insist(remove func() error) {
	for {
		if err := l.submit(remove); err == nil || errors.Is(err, zk.ErrNoNode) || !sleep(l.life, l.process.lease/10) {
			return
		}
	}
}
