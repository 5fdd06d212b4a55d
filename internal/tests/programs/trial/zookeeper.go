package trial

import (
	"context"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/picklock-dev/picklock"
)

func onZooKeeper(build func(m *picklock.Machine) picklock.Mutex) picklock.Lock {
	return picklock.Lock{
		ZooKeeper: true, Lease: 4 * time.Second, Renews: true, Fair: true,
		New: func(m *picklock.Machine) (picklock.Mutex, error) { return build(m), nil },
	}
}

func readOfDeletedNode(broken bool) picklock.Lock {
	return onZooKeeper(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		if broken {
			q.watch = func(node string) (<-chan zk.Event, error) {
				_, _, events, err := m.ZooKeeper().GetW(node)
				return events, err
			}
		}
		return q.mutex()
	})
}

func releaseOnNewObject(broken bool) picklock.Lock {
	return onZooKeeper(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		mutex := q.mutex()
		if broken {
			mutex.Unlock = func(ctx context.Context) error { return newQueue(m).unlock(ctx) }
		}
		return mutex
	})
}

func watchOnDeletedNode(broken bool) picklock.Lock {
	return onZooKeeper(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		q.watch = func(node string) (<-chan zk.Event, error) {
			exists, _, events, err := m.ZooKeeper().ExistsW(node)
			if !exists && !broken {
				return nil, err
			}
			return events, err
		}
		return q.mutex()
	})
}

// Every candidate watches the leader, and assumes that its own node is there.
func candidateWithoutNode(broken bool) picklock.Lock {
	return onZooKeeper(func(m *picklock.Machine) picklock.Mutex {
		q := newQueue(m)
		q.blocker = func(nodes []string, own string) (string, error) {
			if !broken && !slices.Contains(nodes, own) {
				return "", errNodeGone
			}
			if nodes[0] == own {
				return "", nil
			}
			return nodes[0], nil
		}
		return q.mutex()
	})
}
