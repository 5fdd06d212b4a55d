package backend

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// nodeData is the contender's ID, and after a space its process. Earlier releases wrote only the ID.
func nodeData(id, holder string) []byte {
	if holder == "" {
		return []byte(id)
	}
	return []byte(id + " " + holder)
}

func holderOf(data []byte) string {
	const idLength = 32
	if id, holder, _ := strings.Cut(string(data), " "); len(id) == idLength {
		return holder
	}
	return ""
}

// Inspect reports who holds a name and how many wait. It writes nothing.
func (b *Backend) Inspect(ctx context.Context, name string) (impl.Status, error) {
	dir, err := b.directory(name)
	if err != nil {
		return impl.Status{}, err
	}
	status, err := locker.Call(ctx, b.runtime, b.Timing.Timeout(), func() (impl.Status, error) {
		return b.readStatus(dir)
	}, nil)
	if err != nil {
		return impl.Status{}, withAdvice(err)
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if q := b.queues[dir]; q != nil {
		status.Waiters += q.waiters.Len() - len(q.contenders)
	}
	return status, nil
}

// readStatus finds the oldest ephemeral node. Of the nodes whose numbers give their order, it reads only the first.
func (b *Backend) readStatus(dir string) (status impl.Status, err error) {
	names, err := b.client.latestChildren(dir)
	if err != nil {
		return status, ignoreNoNode(err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !sequential(name) })
	slices.SortFunc(names, func(x, y string) int {
		first, _ := b.position(x)
		second, _ := b.position(y)
		return cmp.Compare(first, second)
	})
	var oldest int64
	nodes, foundOrdered := 0, false
	for _, name := range names {
		_, ordered := b.position(name)
		if ordered && foundOrdered {
			nodes++
			continue
		}
		data, stat, err := b.client.get(dir + "/" + name)
		if err == zk.ErrNoNode || err == nil && stat.EphemeralOwner == 0 {
			continue
		} else if err != nil {
			return impl.Status{}, err
		}
		if nodes, foundOrdered = nodes+1, foundOrdered || ordered; !status.Held || stat.Czxid < oldest {
			status.Held, status.Holder, oldest = true, holderOf(data), stat.Czxid
		}
	}
	status.Waiters = max(nodes-1, 0)
	return status, nil
}
