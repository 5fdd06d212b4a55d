package zklock

import (
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/lease"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// site is what all owners on one object of the repaired lock have in common.
type site struct {
	place
	timing   recipe.Timing
	retry    time.Duration
	retryMax time.Duration
	name     string // of a node, without its number
	events   *dispatcher
	off      func(ablation string) bool
	random   io.Reader
	drawing  chan struct{} // one slot; guards random
	parent   childWatcher  // set only for zk/herd
}

func newSite(entry impl.Entry, env impl.Environment, s impl.Settings) (*site, error) {
	p, knobs, err := newPlace(entry, env, s, locker.NeedRuntime)
	if err != nil {
		return nil, err
	}
	drift := knobs.Integer("drift", 0, 999_999)
	t := &site{
		place:    p,
		timing:   recipe.Timing{Lease: s.Lease, Granted: env.SessionTimeout, Drift: drift},
		retry:    knobs.Duration("retry", time.Millisecond, longest),
		retryMax: knobs.Duration("retry-max", time.Millisecond, longest),
		name:     p.prefix[len(p.dir)+1:],
		events:   &dispatcher{source: env.SessionEvents, start: env.Go},
		off:      func(ablation string) bool { return without(s, ablation) },
		random:   env.Random,
		drawing:  make(chan struct{}, 1),
	}
	if err := knobs.Err(); err != nil {
		return nil, err
	}
	if span := s.Lease / 3; span <= t.timing.Allowance(span) {
		return nil, fmt.Errorf("%s: of a lease of %v, %v are kept back for safety and nothing is left; "+
			"take a longer lease", entry.Name, s.Lease, s.Lease-span+t.timing.Allowance(span))
	}
	return t, nil
}

// newID draws what no other node has as its data.
func (t *site) newID() (string, error) {
	t.drawing <- struct{}{}
	defer func() { <-t.drawing }()
	return lease.NewID(t.random)
}

// node is a node of the queue that the own session has made.
type node struct {
	path    string
	id      string // its data
	session int64
	// doubtful says that more than one creation with this id may have been executed.
	doubtful bool
}

// unique reports whether the node's name contains its id. Any other name can be given out again: after the directory
// was recreated, and at the end of the sequence counter.
func (n node) unique() bool { return strings.Contains(n.path, n.id) }

// identify returns zk.ErrNoNode unless the node at n's path is n.
func (t *site) identify(n node) error {
	data, _, err := t.zookeeper.Get(n.path)
	if err == nil && string(data) != n.id {
		return zk.ErrNoNode
	}
	return err
}

// hold is a hold, which is watched over once it is entered.
type hold struct {
	*lease.Hold
	node        node
	token       int64
	renewing    atomic.Bool // guards evidence
	evidence    recipe.Evidence
	unsubscribe func()
}

// contender is what one owner has: its hold, or its place in the queue. With the ablation owner-blind all owners of an
// object have one.
type contender struct {
	*site
	current  atomic.Pointer[hold] // nil while nothing is held
	deleting monitor              // held from identifying a node until its deletion, so that no name is deleted twice
	nudge    chan struct{}        // one slot: a session was begun or found again
	turn     monitor              // held by each call until its last request is answered, also after its caller left

	// The turn guards these.
	uniqueNames bool // new nodes have their id in their name
	level       int
	leaving     *node  // whose last Unlock had an unknown result
	watched     string // the path that watch is set on
	watchedStat *zk.Stat
	watch       <-chan zk.Event
	token       int64 // of the first hold, for an ablation
	stale       *node // for an ablation
}

func newContender(t *site) *contender {
	return &contender{site: t, nudge: make(chan struct{}, 1), turn: newMonitor(), deleting: newMonitor()}
}

// sessionEnded reports whether the connection is known to have left a session.
func (t *site) sessionEnded(session int64) bool {
	return t.events.closed.Load() || session != t.zookeeper.SessionID()
}

// sessionChanged ends a hold whose session has ended, and optionally wakes the waiting attempt.
func (c *contender) sessionChanged(wake bool) {
	if h := c.current.Load(); h != nil && c.sessionEnded(h.node.session) {
		h.Lose()
	}
	if !wake {
		return
	}
	select {
	case c.nudge <- struct{}{}:
	default:
	}
}

// enter makes h the current hold.
func (c *contender) enter(h *hold) {
	if c.token == 0 {
		c.token = h.token
	}
	if c.off(tokenReused) {
		h.token = c.token
	}
	c.level, c.leaving, c.stale = 1, nil, nil
	h.Hold = lease.Begin(c.clock, c.deadline(&h.evidence), c.off(noLossReport))
	h.unsubscribe = c.events.subscribe(c.sessionChanged)
	h.Prove(c.untilRenewal(&h.evidence), func() { c.start(func() { c.renew(h) }) })
	c.current.Store(h)
	c.sessionChanged(false) // it may have changed before there was a hold to lose
}

// drop forgets the hold.
func (c *contender) drop() {
	c.current.Swap(nil).unsubscribe()
	c.level = 0
}

// renew moves the deadline of a hold, or finds that its node is gone.
func (c *contender) renew(h *hold) {
	if !h.renewing.CompareAndSwap(false, true) {
		return // a refused release has restarted the timer during a renewal
	}
	sent := c.clock.Now()
	err := c.confirm(h.node, &h.evidence)
	if now := c.clock.Now(); now.Sub(sent) > c.timing.Tolerance() {
		c.timing.AddStall(&h.evidence, sent, now)
	}
	deadline, next := c.deadline(&h.evidence), c.untilRenewal(&h.evidence)
	h.renewing.Store(false)
	switch err {
	case nil:
		h.Extend(deadline, next)
	case zk.ErrNoNode, zk.ErrSessionExpired:
		h.Lose()
	default:
		h.Extend(time.Time{}, c.period()/4)
	}
}

func (c *contender) lossError() error {
	if c.off(noLossReport) {
		return nil
	}
	return impl.ErrLost
}
