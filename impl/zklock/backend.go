package zklock

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// backend runs the queue protocol of [Repaired] for a [Locker]. Each call is a contender of its own, and nothing is
// kept for a name. Node names are unique, which makes it safe to let the server remove empty directories.
type backend struct {
	runtime    *locker.Runtime
	template   *site
	disconnect func()
}

// maxNameBytes keeps requests far below the size at which ZooKeeper drops the connection that all locks share.
const maxNameBytes = 4096

var errNodeDeleted = errors.New("its node was deleted")

func lockerEntry() impl.Entry {
	entry := repairedEntry()
	entry.Name = "zk/locker"
	entry.About = "zklock.Locker, the ZooKeeper lock for production: fair, reentrant, renewed and fenced"
	entry.Guarantees.CleansUp = true
	entry.Ablations = locker.Ablations()
	for _, ablation := range repairedAblations {
		if slices.Contains(protocolAblations, ablation.Name) {
			entry.Ablations = append(entry.Ablations, ablation)
		}
	}
	entry.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		b, err := newBackend(env, settings)
		if err != nil {
			return nil, err
		}
		return locker.New("zklock", b.runtime, b).MutantHandle(settings.Name, settings.Ablations), nil
	}
	return entry
}

func newBackend(env impl.Environment, settings impl.Settings) (*backend, error) {
	template, err := newSite(lockerEntry(), env, settings)
	if err != nil {
		return nil, err
	}
	template.containers, _ = env.ZooKeeper.(containerCreator)
	return &backend{locker.NewRuntime(env, locker.Options{}), template, func() {}}, nil
}

func (b *backend) Close() error {
	b.disconnect()
	return nil
}

func (b *backend) Acquire(ctx context.Context, name string, wait bool) (*locker.Grant, error) {
	if len(name) > maxNameBytes {
		return nil, fmt.Errorf("the name has %d bytes; the limit is %d", len(name), maxNameBytes)
	}
	site := *b.template
	site.locate(name, site.name)
	a := &attempt{contender: newContender(&site), operation: newOperation(ctx), once: !wait, patient: true}
	a.uniqueNames = !a.off(deleteByName)
	var grant *locker.Grant
	b.runtime.Go(func() {
		defer a.events.subscribe(a.sessionChanged)()
		switch h, err := a.win(); {
		case err == nil && a.claim():
			grant = b.keep(a.contender, h)
			a.deliver(true, nil)
		case err == errRefused:
			// The node goes first, or the caller's next try could be refused because of it.
			if !a.off(triedNodeStays) {
				a.withdraw()
			}
			a.answer(false, err)
		default:
			a.answer(false, err)
			a.withdraw()
		}
	})
	_, err := a.operation.wait()
	if err == nil {
		return grant, nil
	}
	if obstacle := a.obstacle.Load(); obstacle != nil && err == ctx.Err() {
		err = *obstacle
	}
	return nil, withAdvice(err)
}

func withAdvice(err error) error {
	switch err {
	case errRefused:
		return ErrTaken
	case zk.ErrNoAuth:
		return fmt.Errorf("%w; check the credentials of WithAuth against the ACL of this path", err)
	case zk.ErrInvalidACL:
		return fmt.Errorf("%w; check WithACL, whose scheme \"auth\" also needs WithAuth", err)
	case zk.ErrInvalidPath, zk.ErrBadArguments:
		return fmt.Errorf("%w; use a ZooKeeper path such as locks/orders, and url.PathEscape for arbitrary text", err)
	}
	return err
}

// keep returns the grant for a hold, and renews it until it ends.
func (b *backend) keep(c *contender, h *hold) *locker.Grant {
	grant := b.runtime.NewGrant(h.token, c.deadline(&h.evidence), b.releaser(c, h.node))
	checkSession := func(bool) {
		if c.sessionEnded(h.node.session) {
			grant.Lose(zk.ErrSessionExpired)
		}
	}
	unsubscribe := c.events.subscribe(checkSession)
	checkSession(false)
	b.runtime.Go(func() {
		defer unsubscribe()
		for pause := c.untilRenewal(&h.evidence); impl.Sleep(grant.Context(), c.clock, pause) == nil; {
			switch err := c.confirm(h.node, &h.evidence); {
			case err == nil:
				grant.Extend(c.deadline(&h.evidence))
				pause = c.untilRenewal(&h.evidence)
			case c.loss(h.node, err) != nil:
				grant.Lose(c.loss(h.node, err))
			default:
				grant.RenewalFailed(err)
				pause = c.period() / 4
			}
		}
	})
	return grant
}

// loss returns why a node is gone, or nil if the result of a request for it does not show that.
func (t *site) loss(n node, result error) error {
	switch {
	case result == zk.ErrSessionExpired, result == zk.ErrNoNode && t.sessionEnded(n.session):
		return zk.ErrSessionExpired
	case result == zk.ErrNoNode:
		return errNodeDeleted
	}
	return nil
}

// releaser returns the function that deletes the node of a grant.
func (b *backend) releaser(c *contender, n node) locker.Free {
	repeated := false
	return func(ctx context.Context) (retry bool, err error) {
		_, err = locker.Call(ctx, b.runtime, c.timeout(), func() (struct{}, error) {
			err := c.zookeeper.Delete(n.path, -1)
			if settled(err) && n.doubtful {
				c.start(func() { c.sweep(n) })
			}
			return struct{}{}, err
		}, nil)
		switch loss := c.loss(n, err); {
		case loss != nil && repeated: // an earlier attempt may have deleted it
			return false, nil
		case loss != nil:
			return false, locker.Lost(loss)
		}
		repeated = true
		return !settled(err), withAdvice(err)
	}
}
