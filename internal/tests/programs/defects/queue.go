package defects

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// queue is the ZooKeeper recipe. Its bugs:
//
//	unlock   a failed Unlock leaves its node
//	abandon  a waiter whose context ends leaves its node
//	create   the node of a failed create is not looked for
//	recheck  a waiter takes the end of its predecessor for its turn
type queue struct {
	bugs
	conn      *zk.Conn
	running   context.Context
	dir, node string
}

func newQueue(on ...string) picklock.Lock {
	known := []picklock.Defect{{
		Name: "overlap/outlived/no-deadline", Seeds: 9, Signatures: "unattributed", Needs: "a fault",
		Reason: "the plain recipe does not tell its holder that the session has ended",
	}}
	return picklock.Lock{ZooKeeper: true, Known: known, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &queue{bugs: on, conn: m.ZooKeeper(), running: running(m), dir: m.Key()}
		return picklock.Mutex{Lock: l.lock, Unlock: l.unlock}, nil
	}}
}

func (l *queue) lock(ctx context.Context) error {
	token := rand.Text()
	node, err := l.create(token)
	if err != nil {
		if !l.has("create") {
			go l.sweep(token)
		}
		return err
	}
	if err := l.wait(ctx, node); err != nil {
		if !l.has("abandon") || !errors.Is(err, ctx.Err()) {
			go l.sweep(token)
		}
		return err
	}
	l.node = node
	return nil
}

func (l *queue) create(token string) (string, error) {
	for {
		path, err := l.conn.Create(l.dir+"/"+token+"-", nil, zk.FlagEphemeral|zk.FlagSequence, zk.WorldACL(zk.PermAll))
		if !errors.Is(err, zk.ErrNoNode) {
			return strings.TrimPrefix(path, l.dir+"/"), err
		}
		if _, err := l.conn.Create(l.dir, nil, 0, zk.WorldACL(zk.PermAll)); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return "", err
		}
	}
}

func (l *queue) wait(ctx context.Context, node string) error {
	number := func(node string) string { return node[strings.LastIndex(node, "-"):] }
	for {
		nodes, _, err := l.conn.Children(l.dir)
		if err != nil {
			return err
		}
		slices.SortFunc(nodes, func(a, b string) int { return strings.Compare(number(a), number(b)) })
		i := slices.Index(nodes, node)
		if i < 0 {
			return zk.ErrSessionExpired
		} else if i == 0 {
			return nil
		}
		_, _, events, err := l.conn.GetW(l.dir + "/" + nodes[i-1])
		if errors.Is(err, zk.ErrNoNode) {
			continue
		} else if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case e := <-events:
			if l.has("recheck") && e.Type == zk.EventNodeDeleted {
				return nil
			}
		}
	}
}

func (l *queue) unlock(context.Context) error {
	err := l.conn.Delete(l.dir+"/"+l.node, -1)
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	if err != nil && !l.has("unlock") {
		go l.sweep(l.node)
	}
	return err
}

// sweep removes the nodes with a prefix, however often it takes.
func (l *queue) sweep(prefix string) {
	for l.remove(prefix) != nil && sleep(l.running, 10*pause) {
	}
}

func (l *queue) remove(prefix string) error {
	if _, err := l.conn.Sync(l.dir); err != nil && !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	nodes, _, err := l.conn.Children(l.dir)
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	for _, node := range nodes {
		if strings.HasPrefix(node, prefix) {
			err = errors.Join(err, l.conn.Delete(l.dir+"/"+node, -1))
		}
	}
	return err
}
