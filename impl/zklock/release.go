package zklock

import (
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// release deletes the node of a hold that was still good when its owner gave it up.
func (c *contender) release(o *operation, h *hold) {
	n := h.node
	err := c.delete(n, h.Deadline())
	switch {
	case err == zk.ErrNoNode || err == zk.ErrSessionExpired:
		c.keepStale(n)
		c.drop()
		err = c.lossError()
	case recipe.Refused(err):
		h.TakeBack(c.period())
		o.answer(false, err)
		return
	case err != nil:
		c.keepStale(n)
		c.drop()
		if c.off(releaseOnce) {
			o.answer(true, nil)
			return
		}
		c.leaving = &n
		o.answer(false, err)
		c.remove(n, time.Time{})
		return
	default:
		c.drop()
	}
	if !o.answer(err == nil, err) {
		c.leaving = &n // who has left before the answer will ask again
	}
	if n.doubtful {
		c.sweep(n)
	}
}

// releaseAgain repeats a release whose result was unknown. The hold was good when the first was sent, and the section
// ended there, so any answer will do.
func (c *contender) releaseAgain(o *operation, n node) {
	if err := c.delete(n, time.Time{}); !recipe.Settled(err) {
		o.answer(false, err)
		return
	}
	if o.answer(true, nil) {
		c.leaving = nil
	}
}

// keepStale remembers a node that may be gone, for the ablation that takes it to be there.
func (c *contender) keepStale(n node) {
	if c.off(ownNodeUnverified) {
		c.stale = &n
	}
}

// delete deletes a node, and returns zk.ErrNoNode if it is gone. The node is known to exist until the given time.
//
// ZooKeeper deletes by name, and the name may belong to another client's node by now. A node that may be gone is
// therefore identified first. That includes any node while the client is disconnected, because the client library
// would keep the request and send it in its next session.
func (c *contender) delete(n node, until time.Time) error {
	if n.unique() || c.off(deleteByName) {
		return c.zookeeper.Delete(n.path, -1)
	}
	c.deleting <- struct{}{}
	defer c.deleting.leave()
	if c.clock.Until(until) <= 0 || !c.attached(n.session) {
		if _, err := c.zookeeper.Sync(c.dir); err != nil {
			return err
		}
		if err := c.identify(n); err != nil {
			return err
		}
	}
	return c.zookeeper.Delete(n.path, -1)
}

// attached reports whether the client is known to be connected with the given session.
func (t *site) attached(session int64) bool {
	client, ok := t.zookeeper.(interface{ State() zk.State })
	return ok && client.State() == zk.StateHasSession && t.zookeeper.SessionID() == session
}

// remove is delete with retries in the background.
func (c *contender) remove(n node, until time.Time) {
	c.insist(n.session, func() bool {
		err := c.delete(n, until)
		until = time.Time{} // a delete without a reply may have been executed
		return recipe.Settled(err)
	})
	if n.doubtful {
		c.sweep(n)
	}
}

// sweep deletes what was made with the id of a node, if need be in the background.
func (c *contender) sweep(n node) {
	c.insist(n.session, func() bool {
		c.deleting <- struct{}{}
		defer c.deleting.leave()
		paths, err := c.find(n.id)
		if err != nil {
			return recipe.Settled(err)
		}
		for _, path := range paths {
			if !recipe.Settled(c.zookeeper.Delete(path, -1)) {
				return false
			}
		}
		return true
	})
}

// find returns the paths of the nodes whose data is id, the oldest first. The server that is asked may not be the one
// that made them, and may not have heard of them yet.
func (c *contender) find(id string) ([]string, error) {
	if !c.off(staleSearch) {
		if _, err := c.zookeeper.Sync(c.dir); err != nil {
			return nil, err
		}
	}
	names, _, err := c.zookeeper.Children(c.dir)
	if err != nil {
		return nil, err
	}
	var found []string
	for _, p := range c.places(names) {
		if recipe.WithoutID(p.name, c.name) != p.name && !strings.HasPrefix(p.name, id) {
			continue
		}
		data, _, err := c.zookeeper.Get(c.dir + "/" + p.name)
		switch {
		case err == zk.ErrNoNode || err == zk.ErrNoAuth:
		case err != nil:
			return nil, err
		case string(data) == id:
			found = append(found, c.dir+"/"+p.name)
		}
	}
	return found, nil
}

// insist does something until it is done: first here, then in the background, for as long as the session lives that it
// is about. With the session its nodes end.
func (c *contender) insist(session int64, do func() (done bool)) {
	if do() {
		return
	}
	c.start(func() {
		defer c.events.subscribe(c.sessionChanged)()
		for pause := c.retry; ; pause = min(2*pause, c.retryMax) {
			c.clock.Sleep(pause)
			if c.events.closed.Load() || c.succeeded(session) || do() {
				return
			}
		}
	})
}

// succeeded reports whether another session has come after the given one. 0 stands for none.
func (c *contender) succeeded(session int64) bool {
	now := c.zookeeper.SessionID()
	return session != 0 && now != 0 && now != session
}
