package zookeeper

import (
	"slices"
	"strings"
)

// watchMode is the lifetime and scope of a watch.
type watchMode uint8

const (
	oneShot watchMode = iota
	persistent
	recursive // persistent, and for everything below its path
)

// watch is one connection's watch on a path.
type watch struct {
	client *peer
	mode   watchMode
}

// watches is a table of watches. A server has two: for data and existence, and for children. A connection has at most
// one watch on a path in each; setting another replaces its mode, as in ZooKeeper.
//
// Those who watch the same path are told in the order in which they came; ZooKeeper guarantees none.
type watches map[string][]watch

func (t watches) add(path string, c *peer, mode watchMode) {
	if i := t.find(path, c.Conn); i >= 0 {
		t[path][i].mode = mode
		return
	}
	t[path] = append(t[path], watch{c, mode})
}

func (t watches) find(path string, conn uint64) int {
	return slices.IndexFunc(t[path], func(w watch) bool { return w.client.Conn == conn })
}

// remove ends the watch of a connection on a path and reports whether there was one.
func (t watches) remove(path string, conn uint64) bool {
	i := t.find(path, conn)
	if i >= 0 {
		t.set(path, slices.Delete(t[path], i, i+1))
	}
	return i >= 0
}

// removeConn ends all watches of a connection.
func (t watches) removeConn(conn uint64) {
	for path := range t { // order-free: it leaves no trace
		t.remove(path, conn)
	}
}

func (t watches) set(path string, list []watch) {
	if len(list) == 0 {
		delete(t, path)
	} else {
		t[path] = list
	}
}

// trigger returns the clients to notify of an event, and removes the one-shot watches that fired.
func (t watches) trigger(path string, event EventType) (told []*peer) {
	if len(t) == 0 {
		return nil
	}
	if list := t[path]; len(list) > 0 {
		kept := list[:0]
		for _, w := range list {
			if w.mode != recursive || event != nodeChildrenChanged {
				told = append(told, w.client)
			}
			if w.mode != oneShot {
				kept = append(kept, w)
			}
		}
		t.set(path, kept)
	}
	for path != rootPath && event != nodeChildrenChanged {
		path = watchable(path[:strings.LastIndexByte(path, '/')])
		for _, w := range t[path] {
			if w.mode == recursive && !slices.Contains(told, w.client) {
				told = append(told, w.client)
			}
		}
	}
	return told
}
