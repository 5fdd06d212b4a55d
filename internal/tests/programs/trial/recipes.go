package trial

import (
	"context"
	"errors"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/picklock-dev/picklock"
)

// unordered is onZooKeeper for an original that promises no order.
func unordered(build func(m *picklock.Machine) picklock.Mutex) picklock.Lock {
	lock := onZooKeeper(build)
	lock.Fair = false
	return lock
}

// ifGone gives the queue's watch another result for a predecessor that is gone already.
func (q *queue) ifGone(events <-chan zk.Event, failure error) {
	watch := q.watch
	q.watch = func(node string) (<-chan zk.Event, error) {
		if events, err := watch(node); events != nil || err != nil {
			return events, err
		}
		return events, failure
	}
}

func waitOnNoWatch(broken bool) picklock.Lock {
	return onZooKeeper(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		if broken {
			q.ifGone(make(chan zk.Event), nil)
		}
		return q.mutex()
	})
}

var errReset = errors.New("the candidate starts again with a new node")

func resetWithoutPredecessor(broken bool) picklock.Lock {
	return unordered(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		if broken {
			q.ifGone(nil, errReset)
		}
		mutex := q.mutex()
		mutex.Lock = func(ctx context.Context) error {
			for {
				if err := q.lock(ctx); !errors.Is(err, errReset) {
					return err
				}
			}
		}
		return mutex
	})
}

func releaseWithoutIdentifier(broken bool) picklock.Lock {
	return unordered(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		mutex := q.mutex()
		mutex.Unlock = func(ctx context.Context) error {
			if broken {
				q.id = "unspecified" // names no node
			}
			return q.unlock(ctx)
		}
		return mutex
	})
}

func queuesBehindItself(broken bool) picklock.Lock {
	lock := onZooKeeper(func(m *picklock.Machine) picklock.Mutex {
		q, reentries := newQueue(m), 0
		mutex, held := q.mutex(), false
		mutex.Lock = func(ctx context.Context) error {
			if !held || broken {
				err := q.lock(ctx)
				held = err == nil
				return err
			}
			if q.hold.ctx.Err() != nil {
				return errNodeGone
			}
			reentries++
			return nil
		}
		mutex.Unlock = func(ctx context.Context) error {
			if reentries > 0 {
				reentries--
				return nil
			}
			held = false
			return q.unlock(ctx)
		}
		return mutex
	})
	lock.Reentrant = true
	return lock
}

// The query lists the candidates, and then reads their nodes.
func leaderReadAfterList(broken bool) picklock.Lock {
	lock := unordered(func(m *picklock.Machine) picklock.Mutex {
		mutex := newQueue(m).mutex()
		mutex.IsLocked = func(context.Context) (bool, error) {
			for conn := m.ZooKeeper(); ; {
				_, err := conn.Sync(m.Key())
				var nodes []string
				if err == nil {
					nodes, _, err = conn.Children(m.Key())
				}
				if errors.Is(err, zk.ErrNoNode) {
					return false, nil
				}
				if len(nodes) == 0 {
					return false, err
				}
				for _, node := range nodes {
					if _, _, err = conn.Get(m.Key() + "/" + node); err != nil {
						break
					}
				}
				if broken || !errors.Is(err, zk.ErrNoNode) {
					return err == nil, err
				}
			}
		}
		return mutex
	})
	lock.Queries = true
	return lock
}

// The election runs in the background, and may be won after the caller has stopped it.
func lateCallback(broken bool) picklock.Lock {
	lock := unordered(func(m *picklock.Machine) picklock.Mutex {
		q, revived := newQueue(m), false
		mutex := q.mutex()
		mutex.Lock = func(ctx context.Context) error {
			revived = false
			election, result := *q, make(chan error)
			go func() {
				err := election.lock(ctx)
				select {
				case result <- err:
				case <-ctx.Done():
					if err == nil {
						revived = broken
						_ = election.unlock(ctx) // retries by itself
					}
				}
			}()
			select {
			case err := <-result:
				*q = election
				return err
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		mutex.Unlock = func(ctx context.Context) error { revived = false; return q.unlock(ctx) }
		mutex.IsHeld = func(context.Context) (bool, error) {
			return revived || q.hold != nil && q.hold.ctx.Err() == nil, nil
		}
		return mutex
	})
	lock.Queries = true
	return lock
}

var errBusy = errors.New("another client has the lock")

// After a reconnection the holder checks its node. It never recognizes the value, so it deletes the node and makes it
// again, and each deletion starts another check.
func endlessRevalidation(broken bool) picklock.Lock {
	return unordered(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		recreate := func(ctx context.Context) error {
			if err := q.unlock(ctx); err != nil {
				return err
			}
			watch := q.watch
			defer func() { q.watch = watch }()
			q.watch = func(string) (<-chan zk.Event, error) { return nil, errBusy }
			return q.lock(ctx)
		}
		supervise := func(held context.Context) {
			for disconnected := false; ; {
				select {
				case <-held.Done():
					return
				case <-q.hold.ctx.Done():
					return
				case <-time.After(m.SessionTimeout() / 20):
				}
				connected := m.ZooKeeper().State() == zk.StateHasSession
				for disconnected && connected && broken {
					if held.Err() != nil || recreate(held) != nil {
						return
					}
				}
				disconnected = !connected
			}
		}
		var end context.CancelFunc
		var over chan struct{}
		return picklock.Mutex{
			Lock: func(ctx context.Context) error {
				if err := q.lock(ctx); err != nil {
					return err
				}
				var held context.Context
				held, end = context.WithCancel(q.alive)
				over = make(chan struct{})
				go func(over chan struct{}) { supervise(held); close(over) }(over)
				return nil
			},
			Unlock: func(ctx context.Context) error { end(); <-over; return q.unlock(ctx) },
			Lost:   func() <-chan struct{} { return over },
		}
	})
}
