package zklock

import (
	"fmt"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
)

// childWatcher is the one method that zk/herd needs beyond impl.ZooKeeper. *zk.Conn has it.
type childWatcher interface {
	ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error)
}

// herdEntry is [Repaired] with one difference: a waiter watches the parent node instead of its predecessor. Every
// arrival and every release then wakes all waiters, and each lists the children again. Because nothing else differs, a
// comparison of the two measures the herd effect alone.
func herdEntry() impl.Entry {
	entry := repairedEntry()
	entry.Name = "zk/herd"
	entry.About = "zk/fair-repaired with a watch on the parent node, so that every release wakes all waiters"
	entry.Ablations = nil
	entry.New = newHerd
	return entry
}

func newHerd(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
	entry := herdEntry()
	site, err := newSite(entry, env, settings)
	if err != nil {
		return nil, err
	}
	var ok bool
	if site.parent, ok = env.ZooKeeper.(childWatcher); !ok {
		return nil, fmt.Errorf("%s: Environment.ZooKeeper is a %T, which has no method ChildrenW; use a *zk.Conn",
			entry.Name, env.ZooKeeper)
	}
	site.enableReplyTimeout()
	return &Repaired{newContender(site), settings.Owner}, nil
}

// list returns the children of the lock's node. A waiter of zk/herd also watches them, unless its last watch is still
// set: the client library keeps every watch until it fires.
func (a *attempt) list() ([]string, *zk.Stat, error) {
	if a.parent == nil || a.once || a.watch != nil && len(a.watch) == 0 {
		return a.zookeeper.Children(a.dir)
	}
	names, stat, watch, err := a.parent.ChildrenW(a.dir)
	a.watch = watch
	return names, stat, err
}

// waitForChildren returns when the children may have changed since list. It first reads a new predecessor once, which
// may be a persistent node or an earlier node of this attempt: neither would ever leave.
func (a *attempt) waitForChildren(predecessor string) error {
	if path := a.dir + "/" + predecessor; path != a.inspected {
		data, stat, err := a.zookeeper.Get(path)
		switch {
		case err == zk.ErrNoNode:
			return nil
		case err != nil:
			return err
		case a.isPermanent(predecessor, stat):
			return nil
		case a.doubtful && string(data) == a.id:
			return a.moveTo(path)
		}
		a.inspected = path
	}
	a.block(a.watch)
	return nil
}
