package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// The bugs of watchedQueue.
const (
	ignoresMissingNode = "does not notice that its node has gone"
	persistentNode     = "its node is persistent"
)

// watchedQueue is the queue lock of ZooKeeper's recipes. Its holder watches its own node, and signals a loss when that
// is gone or the connection breaks.
type watchedQueue struct {
	conn    *zk.Conn
	dir     string
	lease   time.Duration
	running context.Context
	bug     string

	token string
	lost  chan struct{}
	stop  context.CancelFunc
}

func newWatchedQueue(m *picklock.Machine, bug string) *watchedQueue {
	return &watchedQueue{conn: m.ZooKeeper(), dir: "/job", lease: m.SessionTimeout(), running: processContext(m), bug: bug}
}

func watchedQueueLock(bug string) picklock.Lock {
	lock := picklock.Lock{ZooKeeper: true, Renews: true, Lease: 4 * time.Second}
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		l := newWatchedQueue(m, bug)
		return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Lost: func() <-chan struct{} { return l.lost }}, nil
	}
	return lock
}

func (l *watchedQueue) lock(ctx context.Context) error {
	l.token = rand.Text()
	for ctx.Err() == nil {
		if won, err := l.attempt(ctx); won {
			return nil
		} else if err != nil {
			l.catchUp(ctx)
		}
	}
	go l.leave(l.token)
	return ctx.Err()
}

// catchUp waits until the server knows what has become of a failed request. It may be another one of an ensemble.
func (l *watchedQueue) catchUp(ctx context.Context) bool {
	for sleepUnlessDone(ctx, retryInterval) {
		if _, err := l.conn.Sync(l.dir); err == nil {
			return true
		}
	}
	return false
}

// attempt joins the queue, waits for the predecessor, or wins.
func (l *watchedQueue) attempt(ctx context.Context) (won bool, err error) {
	nodes, own, err := l.queue(l.token)
	switch {
	case errors.Is(err, zk.ErrNoNode):
		_, err = l.conn.Create(l.dir, nil, 0, zk.WorldACL(zk.PermAll))
	case err != nil:
	case own < 0:
		flags := int32(zk.FlagEphemeralSequential)
		if l.bug == persistentNode {
			flags = zk.FlagSequence
		}
		_, err = l.conn.Create(l.dir+"/"+l.token+"-", nil, flags, zk.WorldACL(zk.PermAll))
	case own == 0:
		return l.watch(ctx, l.dir+"/"+nodes[0]), nil
	default:
		var gone <-chan zk.Event
		if _, _, gone, err = l.conn.GetW(l.dir + "/" + nodes[own-1]); err == nil {
			select {
			case <-gone:
			case <-ctx.Done():
			}
		}
	}
	return false, err
}

// watch begins the hold, unless the node has gone since it was listed.
func (l *watchedQueue) watch(ctx context.Context, node string) bool {
	sent := time.Now()
	exists, _, gone, err := l.conn.ExistsW(node)
	for err != nil && sleepUnlessDone(ctx, retryInterval) {
		sent = time.Now()
		exists, _, gone, err = l.conn.ExistsW(node)
	}
	if err != nil || time.Since(sent) > l.lease/4 || !exists && l.bug != ignoresMissingNode {
		return false
	}
	held, stop := context.WithCancel(l.running)
	lost := make(chan struct{})
	l.lost, l.stop = lost, stop
	go func() {
		defer close(lost)
		for l.conn.State() == zk.StateHasSession {
			select {
			case <-gone:
				return
			case <-held.Done():
				return
			case <-time.After(l.lease / 8):
			}
		}
	}()
	return true
}

// queue lists the nodes in their order, and the place of a token's or -1.
func (l *watchedQueue) queue(token string) (nodes []string, own int, err error) {
	nodes, _, err = l.conn.Children(l.dir)
	number := func(node string) string { return node[strings.LastIndex(node, "-"):] }
	slices.SortFunc(nodes, func(a, b string) int { return strings.Compare(number(a), number(b)) })
	return nodes, slices.IndexFunc(nodes, func(node string) bool { return strings.HasPrefix(node, token) }), err
}

func (l *watchedQueue) unlock(context.Context) error {
	l.stop()
	l.leave(l.token)
	return nil
}

// leave tries until the token's node is gone, since it would stay for as long as the session.
func (l *watchedQueue) leave(token string) {
	_, unsure := l.conn.Sync(l.dir)
	for trying := unsure == nil || l.catchUp(l.running); trying; trying = l.catchUp(l.running) {
		nodes, own, err := l.queue(token)
		if err == nil && own >= 0 {
			err = l.conn.Delete(l.dir+"/"+nodes[own], -1)
		}
		if err == nil || errors.Is(err, zk.ErrNoNode) {
			return
		}
	}
}
