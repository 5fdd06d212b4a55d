package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// zkQueue is a lock on ZooKeeper: each contender has a node with a number, the lowest has the lock, and everybody
// else watches the node before his own. A node is gone when the session of its contender is.
type zkQueue struct {
	conn    *zk.Conn
	dir     string
	running context.Context
	lacks   Lacks
	foreign bool // there may be other nodes beside those of the queue
	keeper  *keeper
	token   string // begins the name of the own node
}

func newZooKeeperQueue(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	return zooKeeperQueue(m, lacks, false)
}

// newZooKeeperBeside makes the same lock in a folder that has other nodes as well.
func newZooKeeperBeside(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	return zooKeeperQueue(m, lacks, true)
}

func zooKeeperQueue(m *picklock.Machine, lacks Lacks, foreign bool) picklock.Mutex {
	l := &zkQueue{
		conn: m.ZooKeeper(), dir: "/" + strings.Trim(m.Key(), "/"), running: running(m), lacks: lacks, foreign: foreign,
	}
	l.keeper = sessionKeeper(l.running, m, lacks)
	mutex := picklock.Mutex{
		Lock: l.lock, Unlock: l.unlock, Until: l.keeper.promised, Lost: l.keeper.Lost,
		Taken: func(err error) bool { return errors.Is(err, context.DeadlineExceeded) }, // the wait was in vain
	}
	if lacks(sessionLoss) {
		mutex.Until, mutex.Lost = nil, nil
	}
	return mutex
}

func (l *zkQueue) lock(ctx context.Context) error {
	l.token = rand.Text()
	sure := true
	for last := ""; ctx.Err() == nil; {
		start := time.Now()
		nodes, err := l.nodes(sure)
		own := l.find(nodes)
		if own == "" && l.lacks(ownNode) {
			own = last
		}
		switch {
		case err != nil:
			_ = sleep(ctx, shortPause)
			continue
		case own == "": // it never was there, or its session ended
			if last, err = l.create(); err != nil {
				sure = false
				_ = sleep(ctx, shortPause)
			}
			if err != nil && l.lacks(lostNode) {
				l.token = rand.Text()
			}
			continue
		}
		before := l.before(nodes, own)
		if before == "" || l.watch(ctx, before) && l.lacks(secondLook) {
			l.keeper.keep(start, func(ctx context.Context) (bool, error) {
				return nodeExists(ctx, l.conn, l.dir+"/"+own)
			})
			return nil
		}
	}
	if !l.lacks(leaveQueue) {
		go l.leave(l.token)
	}
	return ctx.Err()
}

// create makes a node at the end of the queue. Whether it is there when that fails, the next look shows.
func (l *zkQueue) create() (string, error) {
	path, err := l.conn.Create(l.dir+"/"+l.token+"-", nil, zk.FlagEphemeral|zk.FlagSequence, zk.WorldACL(zk.PermAll))
	if errors.Is(err, zk.ErrNoNode) {
		_, err = l.conn.Create(l.dir, nil, 0, zk.WorldACL(zk.PermAll))
		if l.foreign {
			_, err = l.conn.Create(l.dir+"/settings-0", nil, 0, zk.WorldACL(zk.PermAll))
		}
	}
	return strings.TrimPrefix(path, l.dir+"/"), err
}

// ofQueue is what the names of the queue's nodes look like.
var ofQueue = regexp.MustCompile(`^[A-Z2-7]+-\d+$`)

// nodes lists the queue. A server may not have heard yet of what another one was asked for: who is not sure what became
// of a request has it catch up.
func (l *zkQueue) nodes(sure bool) ([]string, error) {
	if !sure && !l.lacks(syncFirst) {
		if _, err := l.conn.Sync(l.dir); err != nil {
			return nil, err
		}
	}
	nodes, _, err := l.conn.Children(l.dir)
	if errors.Is(err, zk.ErrNoNode) {
		return nil, nil
	}
	if l.foreign && !l.lacks(lockNodesOnly) {
		nodes = slices.DeleteFunc(nodes, func(node string) bool { return !ofQueue.MatchString(node) })
	}
	return nodes, err
}

// order is the part of a node's name that goes by the order of arrival.
func (l *zkQueue) order(node string) string {
	if l.lacks(orderByNumber) {
		return node
	}
	return node[strings.LastIndex(node, "-")+1:]
}

func (l *zkQueue) find(nodes []string) string {
	i := slices.IndexFunc(nodes, func(node string) bool { return strings.HasPrefix(node, l.token+"-") })
	if i < 0 {
		return ""
	}
	return nodes[i]
}

// before returns the node whose end the own one waits for; "" for the first.
func (l *zkQueue) before(nodes []string, own string) string {
	before := ""
	for _, node := range nodes {
		if l.order(node) < l.order(own) && (before == "" || l.order(node) > l.order(before)) {
			before = node
		}
	}
	if before != "" && l.lacks(rightNode) { // the neighbour in the server's answer, which has no order
		i := slices.Index(nodes, own)
		return nodes[(i+len(nodes)-1)%len(nodes)]
	}
	return before
}

// watch waits until something happens to a node, or to the session, and reports whether it had to.
func (l *zkQueue) watch(ctx context.Context, node string) bool {
	there, event, err := l.watchIfThere(l.dir + "/" + node)
	if err != nil || !there && !l.lacks(watchedNodeExists) {
		_ = sleep(ctx, shortPause)
		return false
	}
	select {
	case <-ctx.Done():
		return false
	case <-l.lookAnyway():
		return false
	case e := <-event:
		if e.Type == zk.EventNotWatching && l.lacks(sessionWakes) {
			<-ctx.Done()
		}
		return ctx.Err() == nil
	}
}

// watchIfThere sets no watch on a node that is gone. ExistsW would, and that watch would last as long as the session.
func (l *zkQueue) watchIfThere(path string) (bool, <-chan zk.Event, error) {
	_, _, event, err := l.conn.GetW(path)
	if errors.Is(err, zk.ErrNoNode) {
		return false, nil, nil
	}
	return true, event, err
}

// lookAnyway is for an event that never comes. ZooKeeper loses none, but who waits for ever trusts all that is
// between.
func (l *zkQueue) lookAnyway() <-chan time.Time {
	if l.lacks(fallback) || l.lacks(sessionWakes) {
		return nil
	}
	return time.After(l.keeper.lease)
}

func (l *zkQueue) unlock(context.Context) error {
	l.keeper.stop()
	err := l.remove(l.token)
	if err != nil {
		go l.leave(l.token)
	}
	return err
}

// leave removes a token from the queue, however often it takes: while the session lives nobody else does.
func (l *zkQueue) leave(token string) {
	for pause := undoPause; l.remove(token) != nil && sleep(l.running, pause) == nil; pause = min(2*pause, time.Minute) {
		if l.lacks(cleanUpAgain) {
			return
		}
	}
}

func (l *zkQueue) remove(token string) error {
	nodes, err := l.nodes(false)
	for _, node := range nodes {
		if strings.HasPrefix(node, token+"-") {
			err = errors.Join(err, l.conn.Delete(l.dir+"/"+node, -1))
		}
	}
	return err
}
