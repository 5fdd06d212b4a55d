// Package stuck has ZooKeeper locks that show what a failing suite costs beside a passing one.
package stuck

import (
	"context"
	"errors"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

var acl = zk.WorldACL(zk.PermAll)

func check(t *testing.T, build func(*picklock.Machine) picklock.Mutex, known ...picklock.Defect) {
	lock := picklock.Lock{ZooKeeper: true, Lease: 4 * time.Second, Known: known}
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) { return build(m), nil }
	picklock.Test(t, lock)
}

// TestPolling fails: almost any lost message leaves its node, and the waiters then poll to the end of the run.
func TestPolling(t *testing.T) {
	check(t, func(m *picklock.Machine) (mutex picklock.Mutex) {
		mutex.Lock = func(context.Context) error {
			_, err := m.ZooKeeper().Create(m.Key(), nil, zk.FlagEphemeral, acl)
			return err
		}
		mutex.Unlock = func(context.Context) error { return m.ZooKeeper().Delete(m.Key(), -1) }
		mutex.Taken = func(err error) bool { return errors.Is(err, zk.ErrNodeExists) }
		return mutex
	})
}

// TestSpinning fails: its release repeats the deletion of a node that is gone, for ever and without a pause.
func TestSpinning(t *testing.T) {
	check(t, func(m *picklock.Machine) (mutex picklock.Mutex) {
		var node string
		mutex.Lock = func(ctx context.Context) (err error) {
			node, err = enqueue(ctx, m.ZooKeeper(), m.Key())
			return err
		}
		mutex.Unlock = func(ctx context.Context) error {
			for m.ZooKeeper().Delete(node, -1) != nil && ctx.Err() == nil {
			}
			return nil
		}
		return mutex
	})
}

// TestChurning fails: a waiter joins and leaves the queue without a pause, also behind a node that it has lost.
func TestChurning(t *testing.T) {
	check(t, func(m *picklock.Machine) (mutex picklock.Mutex) {
		conn, node := m.ZooKeeper(), ""
		mutex.Lock = func(ctx context.Context) error {
			for _, _ = conn.Create(m.Key(), nil, 0, acl); ctx.Err() == nil; _ = conn.Delete(node, -1) {
				node, _ = conn.Create(m.Key()+"/", nil, zk.FlagEphemeralSequential, acl)
				if queue, _, _ := conn.Children(m.Key()); len(queue) > 0 && slices.Min(queue) == path.Base(node) {
					return nil
				}
			}
			return ctx.Err()
		}
		mutex.Unlock = func(context.Context) error { return conn.Delete(node, -1) }
		return mutex
	})
}

// TestPassing opens a session for each acquire, and ends it after an error.
func TestPassing(t *testing.T) {
	check(t, func(m *picklock.Machine) (mutex picklock.Mutex) {
		end := func() {}
		m.Cleanup(func() { end() })
		mutex.Lock = func(ctx context.Context) error {
			conn, _, err := zk.Connect(m.Servers(), m.Lease(), zk.WithLogInfo(false))
			if err != nil {
				return err
			}
			end = conn.Close
			if _, err = enqueue(ctx, conn, m.Key()); err != nil {
				end()
			}
			return err
		}
		mutex.Unlock = func(context.Context) error { end(); return nil }
		return mutex
	}, picklock.Defect{Name: "overlap/outlived/no-deadline", Seeds: 10, Reason: "it does not tell its holder of a loss"})
}

// enqueue returns when its new node is the first of a directory.
func enqueue(ctx context.Context, conn *zk.Conn, dir string) (string, error) {
	_, _ = conn.Create(dir, nil, 0, acl) // the next create reports a failure
	node, err := conn.Create(dir+"/", nil, zk.FlagEphemeralSequential, acl)
	if err != nil {
		return "", err
	}
	for ctx.Err() == nil {
		queue, _, err := conn.Children(dir)
		slices.Sort(queue)
		place, queued := slices.BinarySearch(queue, path.Base(node))
		if !queued {
			return "", errors.Join(err, zk.ErrNoNode)
		} else if place == 0 {
			return node, nil
		}
		if _, _, changed, err := conn.GetW(path.Join(dir, queue[place-1])); err == nil {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
	return "", ctx.Err()
}
