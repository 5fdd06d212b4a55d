package backend

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

var errNodeDeleted = errors.New("its node was deleted")

// hold is a node that has won its lock.
type hold struct {
	grant   *locker.Grant
	path    string
	session *session
}

// keep returns the grant of a contender that has won, and renews it until it ends.
func (b *Backend) keep(c *contender) *locker.Grant {
	s := c.node.session
	h := &hold{b.runtime.NewGrant(c.node.token, s.deadline(), c.release), c.node.path, s}
	b.renewals.Add(h.grant, h, min(s.timeLeft()-b.reserve(), s.untilRenewal()))
	h.checkSession() // it may have ended before there was a hold to lose
	return h.grant
}

// reserve is the time that a hold has left when its renewal is due, at the least.
func (b *Backend) reserve() time.Duration {
	return b.Timing.Usable(b.Timing.Timeout()/3) - b.Timing.Period()
}

func (h *hold) checkSession() {
	if h.session != h.session.backend.session() {
		h.grant.Lose(zk.ErrSessionExpired)
	}
}

// renew extends all holds with one write, which also checks that their nodes still exist.
func (b *Backend) renew(holds []*hold) (pause time.Duration) {
	sent := b.runtime.Clock.Now()
	batch, next := b.nextBatch(holds)
	results, err := b.checkNodes(batch)
	failed := slices.IndexFunc(results, func(r zk.MultiResponse) bool { return r.Error != nil })
	switch {
	case err == nil:
		b.nextCheck, pause = next, b.runtime.Until(sent.Add(b.Timing.Period()))
	case err == zk.ErrSessionExpired:
		for _, h := range holds {
			h.grant.Lose(err)
		}
	case failed >= 0 && recipe.Refused(err):
		// The transaction has stopped at one node, which may also be one that was just released. The others go on.
		batch[failed].grant.Lose(cmp.Or(batch[failed].session.loss(err), err))
	default:
		for _, h := range holds {
			h.grant.RenewalFailed(err)
		}
		return b.Timing.Period() / 10
	}
	for _, h := range holds {
		h.grant.Extend(h.session.deadline())
	}
	return pause
}

// nextBatch returns the holds whose nodes a renewal checks, and where the one after it starts. They take turns if one
// request cannot name all.
func (b *Backend) nextBatch(holds []*hold) (batch []*hold, next int) {
	first, size := b.nextCheck, 0
	if first >= len(holds) {
		first = 0
	}
	for i := first; i < len(holds); i++ {
		if size += len(holds[i].path); size > b.limits.renewalBytes {
			return holds[first:i], i
		}
	}
	return holds[first:], 0
}

func (b *Backend) checkNodes(batch []*hold) (results []zk.MultiResponse, err error) {
	checks := make([]any, len(batch))
	for i, h := range batch {
		checks[i] = check(h.path)
	}
	if b.transport != nil {
		// Half of the time that is left goes to this server, and half to the next one. A slow server gets longer.
		s := b.session()
		defer b.transport.expectReply(max(s.timeLeft()/2, 2*s.latency(), b.Timing.Period()))()
	}
	err = b.client.writeNow(func(c Client) error {
		results, err = c.Multi(checks...)
		return err
	})
	return results, err
}
