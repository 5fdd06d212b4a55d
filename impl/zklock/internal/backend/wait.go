package backend

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// wait returns when the predecessor may be gone, or the queue must be counted again. Only a handoff says that the
// contender is first: a predecessor that gives up its place also fires the watch.
func (c *contender) wait(ahead predecessor) (handedOver bool, err error) {
	c.mostAhead = max(c.mostAhead, ahead.nodes)
	waiting := c.ctx
	patience, limited := c.queue.keepPlace(c, ahead.nodes)
	if limited && patience <= 0 {
		return false, nil
	} else if limited {
		var cancel context.CancelFunc
		waiting, cancel = impl.WithTimeout(c.ctx, c.backend.runtime.Clock, patience)
		defer cancel()
	}
	path := c.dir + "/" + ahead.name
	w, found := c.backend.watches.find(path)
	if !found {
		if w, err = c.client.watch(path); err != nil {
			return false, ignoreNoNode(err)
		}
	}
	defer c.backend.watches.keep(path, w)
	// At the counter's end a younger node can have taken the predecessor's name, and waiting for it would deadlock.
	_, ordered := c.backend.position(ahead.name)
	if c.ignoreIfPersistent(ahead.name, w.stat) || !ordered && !c.isOlder(w.stat) {
		return false, nil
	}
	offer := &handoff{from: path, to: c.node.path, done: make(chan struct{})}
	if ahead.adjacent {
		c.offer.Store(offer)
		defer c.offer.Store(nil)
	}
	c.blocker.Store(&locker.ErrTaken)
	// ranked: the caller looks at the context first
	select {
	case <-w.events:
	case <-waiting.Done():
	}
	return offer.await(c.ctx), nil
}

// sleep returns after pause, or when the context ends.
func (c *contender) sleep(pause time.Duration) {
	if pause > 0 {
		_ = impl.Sleep(c.ctx, c.backend.runtime.Clock, pause)
	}
}

// watch is a watch on a node. Its channel gets one event and is then closed, so several contenders can share it.
type watch struct {
	events <-chan zk.Event
	stat   *zk.Stat
}

func (w watch) fired() bool {
	select {
	case <-w.events:
		return true
	default:
		return false
	}
}

// watches has the watches that contenders have left before they fired. The client library cannot remove a watch, so
// calls that time out behind one holder would otherwise pile them up.
type watches struct {
	mutex   sync.Mutex // never held across a wait
	byPath  map[string]watch
	pruneAt int
}

func (s *watches) find(path string) (w watch, found bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	w, found = s.byPath[path]
	return w, found && !w.fired()
}

func (s *watches) keep(path string, w watch) {
	if w.fired() {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.byPath == nil {
		s.byPath = map[string]watch{}
	}
	if len(s.byPath) >= s.pruneAt {
		maps.DeleteFunc(s.byPath, func(_ string, w watch) bool { return w.fired() })
		s.pruneAt = 2*len(s.byPath) + 1
	}
	s.byPath[path] = w
}
