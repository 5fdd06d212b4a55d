package signatures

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

// queue is the ZooKeeper recipe. A failed Unlock leaves its node, and so does a waiter whose context ends. Its harmless
// changes:
//
//	slower   the cleanup of a failed Lock retries every 800 ms instead of every 500 ms
//	sync     a waiter syncs before it lists the queue
//	read     Lock first asks whether the directory exists
//	data     a node has its owner as data
//	prefix   a node has a longer name
//	synonym  a waiter watches with exists instead of getData
//	try      it gains a TryLock that shares the code of Lock
//	confirm  the winner reads its own node
//	lease    the session timeout is 6 s instead of 4 s
//
// Its further bugs:
//
//	try-abandons    a TryLock that is refused leaves its node
//	error-abandons  a waiter also leaves its node after an error of the server
type queue struct {
	change    string
	conn      *zk.Conn
	running   context.Context
	dir, node string
}

var errBusy = errors.New("the lock is held")

func newQueue(change string) picklock.Lock {
	lease := 4 * time.Second
	if change == "lease" {
		lease = 6 * time.Second
	}
	return picklock.Lock{ZooKeeper: true, Lease: lease, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		running, stop := context.WithCancel(context.Background())
		m.Cleanup(stop)
		l := &queue{change: change, conn: m.ZooKeeper(), running: running, dir: m.Key()}
		mutex := picklock.Mutex{Unlock: l.unlock, Lock: func(ctx context.Context) error { return l.lock(ctx, true) }}
		if change == "try" || change == "try-abandons" {
			mutex.TryLock = func(ctx context.Context) (bool, error) {
				if err := l.lock(ctx, false); !errors.Is(err, errBusy) {
					return err == nil, err
				}
				return false, nil
			}
		}
		return mutex, nil
	}}
}

func (l *queue) lock(ctx context.Context, waits bool) error {
	token := rand.Text()
	if l.change == "prefix" {
		token = "lock_" + token
	}
	node, err := l.enqueue(token)
	if err != nil {
		go l.withdraw(token)
		return err
	}
	switch err = l.await(ctx, node, waits); {
	case err == nil:
		l.node = node
	case errors.Is(err, errBusy):
		if l.change != "try-abandons" && l.conn.Delete(l.dir+"/"+node, -1) != nil {
			go l.withdraw(token)
		}
	case !errors.Is(err, ctx.Err()) && l.change != "error-abandons":
		go l.withdraw(token)
	}
	return err
}

func (l *queue) enqueue(token string) (string, error) {
	var data []byte
	switch l.change {
	case "data":
		data = []byte(token)
	case "read":
		if _, _, err := l.conn.Exists(l.dir); err != nil {
			return "", err
		}
	}
	open := zk.WorldACL(zk.PermAll)
	path, err := l.conn.Create(l.dir+"/"+token+"-", data, zk.FlagEphemeral|zk.FlagSequence, open)
	if errors.Is(err, zk.ErrNoNode) {
		if _, err = l.conn.Create(l.dir, nil, 0, open); err == nil || errors.Is(err, zk.ErrNodeExists) {
			return l.enqueue(token)
		}
	}
	return strings.TrimPrefix(path, l.dir+"/"), err
}

func (l *queue) await(ctx context.Context, node string, waits bool) error {
	for {
		ahead, err := l.predecessor(node)
		switch {
		case err == nil && ahead == "" && l.change == "confirm":
			_, _, err = l.conn.Get(l.dir + "/" + node)
			return err
		case err != nil || ahead == "":
			return err
		case !waits:
			return errBusy
		}
		exists, events := true, (<-chan zk.Event)(nil)
		if l.change == "synonym" {
			exists, _, events, err = l.conn.ExistsW(l.dir + "/" + ahead)
		} else {
			_, _, events, err = l.conn.GetW(l.dir + "/" + ahead)
		}
		if errors.Is(err, zk.ErrNoNode) || err == nil && !exists {
			continue
		} else if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-events:
		}
	}
}

// predecessor returns "" for the first node.
func (l *queue) predecessor(node string) (string, error) {
	if l.change == "sync" {
		if _, err := l.conn.Sync(l.dir); err != nil {
			return "", err
		}
	}
	nodes, _, err := l.conn.Children(l.dir)
	if err != nil {
		return "", err
	}
	slices.SortFunc(nodes, func(a, b string) int {
		return strings.Compare(a[strings.LastIndex(a, "-"):], b[strings.LastIndex(b, "-"):])
	})
	switch i := slices.Index(nodes, node); i {
	case -1:
		return "", zk.ErrSessionExpired
	case 0:
		return "", nil
	default:
		return nodes[i-1], nil
	}
}

func (l *queue) unlock(context.Context) error {
	if err := l.conn.Delete(l.dir+"/"+l.node, -1); !errors.Is(err, zk.ErrNoNode) {
		return err
	}
	return nil
}

// withdraw deletes the node of a failed Lock, and retries until the server has answered.
func (l *queue) withdraw(token string) {
	pause := 500 * time.Millisecond
	if l.change == "slower" {
		pause = 800 * time.Millisecond
	}
	for {
		var nodes []string
		_, err := l.conn.Sync(l.dir)
		if err == nil {
			nodes, _, err = l.conn.Children(l.dir)
		}
		if i := slices.IndexFunc(nodes, func(node string) bool { return strings.HasPrefix(node, token) }); i >= 0 {
			err = l.conn.Delete(l.dir+"/"+nodes[i], -1)
		}
		if err == nil || errors.Is(err, zk.ErrNoNode) || sleep(l.running, pause) != nil {
			return
		}
	}
}
