package backend

import (
	"maps"
	"slices"
	"sync"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// orphans removes the nodes of contenders that have ended. The session would keep such a node, and so block its lock.
//
// A create without a reply can take effect for as long as the session lives. Say a follower pauses with the create
// unread, and with the handshake of a reconnect that the client then abandons. When it wakes, that handshake takes the
// session back, and the leader accepts the create. So a directory stays watched until each create is accounted for.
// A node whose delete was refused comes here too.
type orphans struct {
	backend *Backend

	mutex   sync.Mutex   // never held across a wait
	adopted []*contender // since the last sweep
	planned bool

	// Only sweep uses these.
	ended   []*contender     // the oldest first
	watches map[string]watch // by directory; one that has not fired says that its listing is still true
}

// creates accounts for the nodes that a contender may have made.
type creates struct {
	sent    int      // those that were not refused
	seen    []string // the paths of their nodes
	session *session // no create was sent in a later one
}

func (c *creates) saw(path string) {
	if !slices.Contains(c.seen, path) {
		c.seen = append(c.seen, path)
	}
}

func (c *creates) outstanding() bool { return len(c.seen) < c.sent }

// adopt takes over a contender that nothing else uses any more.
func (o *orphans) adopt(c *contender) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.adopted = append(o.adopted, c)
	if !o.planned {
		o.planLocked()
	}
}

// planLocked waits for a timer and not for the watches, so that a busy directory costs one listing in each period.
func (o *orphans) planLocked() {
	b := o.backend
	o.planned = len(o.adopted)+len(o.ended) > 0 && b.runtime.Context.Err() == nil
	if o.planned {
		b.runtime.Clock.AfterFunc(b.Timing.Period(), o.sweep)
	}
}

// sweep cleans the directories that have changed.
func (o *orphans) sweep() {
	o.collect()
	var dirs []string
	byDir := map[string][]*contender{}
	for _, c := range slices.Backward(o.ended) {
		if byDir[c.dir] == nil {
			dirs = append(dirs, c.dir)
		}
		byDir[c.dir] = append(byDir[c.dir], c)
	}
	maps.DeleteFunc(o.watches, func(dir string, w watch) bool { return byDir[dir] == nil || w.fired() })
	for _, dir := range dirs {
		if _, unchanged := o.watches[dir]; unchanged {
			continue
		}
		if o.backend.runtime.Context.Err() != nil || !recipe.Settled(o.clean(dir, byDir[dir])) {
			break
		}
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.planLocked()
}

// collect adds the adopted contenders, and drops those whose session has ended or that exceed the limit.
func (o *orphans) collect() {
	b := o.backend
	o.mutex.Lock()
	adopted := o.adopted
	o.adopted = nil
	o.mutex.Unlock()
	for _, c := range adopted {
		delete(o.watches, c.dir) // the last listing was not searched for this contender
	}
	current := b.session()
	o.ended = slices.DeleteFunc(append(o.ended, adopted...), func(c *contender) bool {
		return c.creates.session != current || current.id == 0
	})
	if surplus := len(o.ended) - b.limits.orphans; surplus > 0 {
		b.runtime.Warn("too many lock nodes are unaccounted for, forgetting the oldest", "calls", surplus)
		o.ended = slices.Delete(o.ended, 0, surplus)
	}
}

// clean deletes the nodes that the contenders have in a directory, and watches it if more can come.
func (o *orphans) clean(dir string, ended []*contender) error {
	client := o.backend.client
	// A refused delete is repeated first, because the client library would keep a watch for each listing.
	for _, c := range ended {
		if err := c.deleteLeftovers(); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(ended, func(c *contender) bool { return c.creates.outstanding() }) {
		names, w, err := client.watchChildren(dir)
		if err != nil {
			return err
		}
		for _, c := range ended {
			c.leftovers = c.ownNodes(names)
			if err := c.deleteLeftovers(); err != nil {
				return err
			}
		}
		o.watches[dir] = w
	}
	o.ended = slices.DeleteFunc(o.ended, func(c *contender) bool { return c.dir == dir && !c.creates.outstanding() })
	return nil
}
