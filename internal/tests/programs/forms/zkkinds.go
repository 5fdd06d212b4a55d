package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock"
)

// zkShared is a zkQueue whose nodes are named MODE,KEY,...,TOKEN-NUMBER. A client holds the lock once fewer rivals
// stand before it than there are permits.
type zkShared struct {
	*zkQueue
	keys    []string
	permits int
}

func zooKeeperShared(m *picklock.Machine, lacks Lacks) (*zkShared, picklock.Mutex) {
	l := &zkShared{
		zkQueue: &zkQueue{conn: m.ZooKeeper(), dir: "/job", running: running(m), lacks: lacks}, permits: m.Permits(),
	}
	for _, key := range m.Keys() {
		l.keys = append(l.keys, url.QueryEscape(strings.TrimPrefix(key, "/"))) // a key may have a comma
	}
	l.keeper = sessionKeeper(l.running, m, lacks)
	return l, picklock.Mutex{
		Lock: func(ctx context.Context) error { return l.enter(ctx, "write") }, Unlock: l.unlock,
		Until: l.keeper.promised, Lost: l.keeper.Lost,
		Taken: func(err error) bool { return errors.Is(err, context.DeadlineExceeded) },
	}
}

func newZooKeeperShared(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	_, mutex := zooKeeperShared(m, lacks)
	return mutex
}

func newZooKeeperReadWrite(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l, mutex := zooKeeperShared(m, lacks)
	mutex.RLock, mutex.RUnlock = func(ctx context.Context) error { return l.enter(ctx, "read") }, l.unlock
	return mutex
}

func (l *zkShared) enter(ctx context.Context, mode string) error {
	l.token = mode + "," + strings.Join(l.keys, ",") + "," + rand.Text()
	for ctx.Err() == nil {
		start := time.Now()
		nodes, _, changed, err := l.conn.ChildrenW(l.dir)
		own := l.find(nodes)
		switch {
		case err != nil || own == "":
			l.join(ctx)
		case l.rivals(nodes, own, mode) < l.permits:
			l.keeper.keep(start, func(ctx context.Context) (bool, error) { return nodeExists(ctx, l.conn, l.dir+"/"+own) })
			return nil
		default:
			select {
			case <-ctx.Done():
			case <-changed:
			}
		}
	}
	go l.leave(l.token)
	return ctx.Err()
}

// join creates the client's node, unless an attempt whose reply was lost has done so.
func (l *zkShared) join(ctx context.Context) {
	nodes, err := l.nodes(false)
	if err == nil && l.find(nodes) == "" {
		_, err = l.create()
	}
	if err != nil {
		_ = sleep(ctx, shortPause)
	}
}

func (l *zkShared) rivals(nodes []string, own, mode string) (n int) {
	for _, node := range nodes {
		words := strings.Split(node, ",")
		shares := slices.ContainsFunc(words, func(key string) bool { return slices.Contains(l.keys, key) })
		if l.order(node) < l.order(own) && l.find([]string{node}) == "" && shares && (mode == "write" || words[0] == "write") {
			n++
		}
	}
	return n
}
