package backend

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/lease"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// contender keeps one place in the server's queue, from the creation of a node to its deletion. It has a goroutine
// until it wins or withdraws, because the client library's requests cannot be cancelled.
type contender struct {
	backend *Backend
	client  *meteredClient
	queue   *queue
	dir     string
	id      string // begins the name of each node that it creates
	try     *call  // the call that does not wait; nil for a contender of the waiters
	ctx     context.Context
	cancel  context.CancelFunc

	blocker atomic.Pointer[error]   // see obstacle
	offer   atomic.Pointer[handoff] // set while it waits

	started   time.Time
	mostAhead int   // the number of nodes that it has queued behind
	timedOut  *call // the call whose timeout has cancelled it, outside an overload

	node            node
	creates         creates
	leftovers       []string // the paths of nodes that are still to be deleted
	doubtful        bool     // a create without a reply may have made another node
	madeDirectories int      // since its last node
	released        bool     // a release was sent
}

// node is a contender's node. The zero value is none.
type node struct {
	path      string
	session   *session // nil until it is known
	token     int64    // 0 until it is known
	directory int64    // the czxid of the directory in which it was listed
	ignored   []string // children of that directory that no session owns
}

var errSlow = errors.New("ZooKeeper's replies take a quarter of the session timeout or longer; use a longer timeout")

func newContender(q *queue, try *call) (*contender, error) {
	id, err := lease.NewID(q.backend.Random)
	return &contender{backend: q.backend, client: q.backend.client, queue: q, dir: q.dir, id: id, try: try}, err
}

// pathBytes is what the contender's node adds to the transaction that ends the session.
func (c *contender) pathBytes() int {
	const lengthField, separators, number = 4, 2, 11
	return lengthField + len(c.dir) + separators + len(c.id) + len(c.backend.Prefix) + number
}

// obstacle is why the contender has not won yet: locker.ErrTaken, the error of its latest request, or nil.
func (c *contender) obstacle() error {
	if err := c.blocker.Load(); err != nil {
		return *err
	}
	return nil
}

func (c *contender) start() {
	c.started = c.backend.runtime.Clock.Now()
	c.ctx, c.cancel = context.WithCancel(c.backend.runtime.Context)
	c.backend.runtime.Go(c.run)
}

func (c *contender) run() {
	defer c.cancel()
	err := c.compete()
	// A refused try deletes its node first, or the caller's next try could be refused because of it.
	removed := err == locker.ErrTaken && c.removeNodes() == nil && !c.creates.outstanding()
	switch receiver := c.queue.claim(c, err == nil); {
	case receiver == nil:
	case err == nil:
		receiver.answer(c.backend.keep(c), nil)
		return
	default:
		receiver.answer(nil, err)
	}
	if !removed {
		c.withdraw()
	}
	c.queue.withdrawn(c)
	if c.missedTurn() {
		c.queue.noteMissedTurn(c.timedOut)
	}
}

// compete returns nil when the contender has won. It retries after every error that is not known to be final.
func (c *contender) compete() error {
	b := c.backend
	for failures := 0; c.ctx.Err() == nil; {
		won, err := c.advance()
		switch {
		case won:
			return nil
		case c.ctx.Err() != nil:
		case err == nil:
			failures = 0
			c.blocker.Store(nil)
		case c.try != nil || recipe.Refused(err) || b.closed.Load():
			return err
		default:
			if failures++; failures == 1 {
				b.runtime.Retrying(c.dir[1:], err)
			}
			c.blocker.Store(&err)
			c.sleep(b.backoff(failures))
		}
	}
	return c.ctx.Err()
}

// advance takes one step: into the queue, through one wait, or to the lock.
func (c *contender) advance() (won bool, err error) {
	if c.node.path == "" {
		return false, c.join()
	}
	names, err := c.list()
	if err != nil || names == nil {
		return false, err
	}
	if err := c.identify(); err != nil || c.node.path == "" {
		return false, err
	}
	ahead, err := c.backend.ahead(c, names)
	switch {
	case err != nil:
		return false, err
	case ahead.name == "":
		return c.secure()
	case c.try != nil:
		return false, c.refuse(ahead)
	}
	if handedOver, err := c.wait(ahead); !handedOver {
		return false, err
	}
	return c.secure()
}

// list returns the children of the directory, or nil if the contender must take another step first.
func (c *contender) list() ([]string, error) {
	names, stat, err := c.client.children(c.dir)
	if err != nil && err != zk.ErrNoNode {
		return nil, err
	}
	own := c.name()
	if err != nil || !slices.Contains(names, own) || c.node.directory != 0 && c.node.directory != stat.Czxid {
		c.node = node{} // its session has expired, or somebody has deleted it
		return nil, nil
	}
	c.node.directory = stat.Czxid
	for _, name := range names {
		if c.doubtful && name != own && strings.HasPrefix(name, c.id) {
			c.creates.saw(c.dir + "/" + name)
			// An earlier create has taken effect after all. Nobody would ever release that node.
			return nil, ignoreNoNode(c.client.delete(c.dir + "/" + name))
		}
	}
	if c.node.token == 0 && c.isYoungest(names) {
		// The directory's latest change is no older than the own node, and older than the node of any later holder.
		c.node.token = stat.Pzxid
	}
	return names, nil
}

// identify makes sure that the node's token is known, and that the node belongs to the current session.
func (c *contender) identify() error {
	if c.node.token == 0 || c.node.session == nil {
		stat, err := c.client.stat(c.node.path)
		if err != nil {
			return c.rejoinIfGone(err)
		}
		if c.node.token = stat.Czxid; c.node.session == nil {
			if s := c.backend.session(); s.id == stat.EphemeralOwner {
				c.node.session = s
			}
		}
	}
	if c.node.session == c.backend.session() {
		return nil
	}
	// The node of a session that the transport has given up can still exist.
	err := ignoreNoNode(c.client.delete(c.node.path))
	if err == nil {
		c.node = node{}
	}
	return err
}

// proofWrites is enough to use up old evidence and to span T/4 after it. If these writes leave too little time, the
// server is slow, and further ones would not help.
const proofWrites = 8

// secure reports whether a node that is first in the queue can become a hold. Its session must be certain to last
// until renewals take over. Usually the write that created the node has proved that.
func (c *contender) secure() (won bool, err error) {
	s := c.node.session
	for writes := 0; writes < proofWrites && !s.canHold(); writes++ {
		if writes > 0 { // the first may confirm a new connection, which needs no wait
			c.sleep(min(s.untilReported(), c.backend.Timing.Period()-s.latency()))
		}
		if c.ctx.Err() != nil || s != c.backend.session() {
			return false, nil
		}
		if err := c.client.commit(check(c.node.path)); err != nil {
			return false, c.rejoinIfGone(err)
		}
	}
	if s == c.backend.session() && s.timeLeft() == 0 {
		return false, errSlow
	}
	return s == c.backend.session(), nil
}

// refuse ends a try, unless the node in front is no contender after all.
func (c *contender) refuse(ahead predecessor) error {
	stat, err := c.client.stat(c.dir + "/" + ahead.name)
	if err != nil || c.ignoreIfPersistent(ahead.name, stat) {
		return ignoreNoNode(err)
	}
	return locker.ErrTaken
}

func (c *contender) name() string { return c.node.path[len(c.dir)+1:] }

// rejoinIfGone handles the error of a request for the own node.
func (c *contender) rejoinIfGone(err error) error {
	if err == zk.ErrNoNode {
		c.node = node{}
	}
	return ignoreNoNode(err)
}

func ignoreNoNode(err error) error {
	if err == zk.ErrNoNode {
		return nil
	}
	return err
}
