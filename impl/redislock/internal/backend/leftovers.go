package backend

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// leftovers are the claims that may still have a key or a place, although their callers have let go of them. Redis
// cannot tell those from a rival's. A claim is listed before its caller returns, and for as long as anything pins it.
//
// The Locker's ID in a key is not enough to call it a leftover, because the clones of a process share that ID.
// The methods of a nil value do nothing.
type leftovers struct {
	mutex  sync.Mutex // never held across a wait
	byName map[string]map[string]*claim
	// releases counts the holds whose release has begun.
	releases uint64
}

// leftover is the state of a claim that leftovers guards.
type leftover struct {
	letGo bool
	// pins counts its cleanups, its release, and its abandoned requests that have not returned.
	pins int
	// releaseNumber is 0 unless a caller has held it. Then firstRelease is closed when the first attempt has ended.
	releaseNumber uint64
	firstRelease  chan struct{}
}

var errLeftovers = errors.New("earlier calls of this Locker are still being removed from the queue; try again")

func (l *leftovers) update(c *claim, change func(*leftover)) {
	if l == nil {
		return
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	change(&c.leftover)
	claims := l.byName[c.name]
	if c.leftover.letGo && c.leftover.pins > 0 {
		if claims == nil {
			claims = map[string]*claim{}
			l.byName[c.name] = claims
		}
		claims[c.id] = c
		return
	}
	delete(claims, c.id)
	if len(claims) == 0 {
		delete(l.byName, c.name)
	}
}

func (l *leftovers) pin(c *claim)   { l.update(c, func(s *leftover) { s.pins++ }) }
func (l *leftovers) unpin(c *claim) { l.update(c, func(s *leftover) { s.pins-- }) }

// add lists and pins a claim whose caller has let go of it. held says that a release by its holder follows.
func (l *leftovers) add(c *claim, held bool) {
	l.update(c, func(s *leftover) {
		s.letGo = true
		s.pins++
		if held {
			l.releases++
			s.releaseNumber, s.firstRelease = l.releases, make(chan struct{})
		}
	})
}

// released ends the holder's first attempt to release.
func (l *leftovers) released(c *claim) {
	l.update(c, func(s *leftover) {
		if s.firstRelease != nil {
			close(s.firstRelease)
			s.firstRelease = nil
		}
	})
}

// awaitRelease keeps a cleanup from overtaking that attempt, which would then take the missing key for a loss.
func (l *leftovers) awaitRelease(ctx context.Context, c *claim) (ended bool) {
	var attempt chan struct{}
	l.update(c, func(s *leftover) { attempt = s.firstRelease })
	return attempt == nil || c.runtime.Await(ctx, attempt, c.Lease+c.timeout)
}

// count returns how many a name has, and how many releases have begun so far.
func (l *leftovers) count(name string) (claims int, releases uint64) {
	if l == nil {
		return 0, 0
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return len(l.byName[name]), l.releases
}

// find returns the leftover with an ID, or nil. It skips a claim that was still held after so many releases had begun.
func (l *leftovers) find(name, id string, releases uint64) *claim {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	c := l.byName[name][id]
	if c == nil || c.leftover.releaseNumber > releases {
		return nil
	}
	return c
}

// attemptPastLeftovers is an attempt that does not wait. If a leftover is in the way, it removes that and asks again.
func (c *claim) attemptPastLeftovers(ctx context.Context) (*locker.Grant, error) {
	const spareRounds = 4 // for the calls that fail meanwhile
	// Each of the earlier leftovers can cause one refusal, and be gone before it is looked for.
	earlier, releases := c.leftovers.count(c.name)
	previous := ""
	for range earlier + spareRounds {
		grant, _, err := c.attempt(ctx, false)
		if err != locker.ErrTaken {
			return grant, err
		}
		if now, _ := c.leftovers.count(c.name); earlier+now == 0 {
			return nil, locker.ErrTaken
		}
		id, err := c.idInTheWay(ctx)
		if err != nil {
			return nil, err
		}
		// An ID of this Locker that is in the way twice, and is not listed, belongs to a live call.
		mayBeGone := earlier > 0 && (id == "" || id != previous && strings.HasPrefix(id, c.Backend.id))
		earlier, previous = max(earlier-1, 0), id
		if blocking := c.leftovers.find(c.name, id, releases); blocking != nil {
			err = blocking.remove(ctx)
		} else if !mayBeGone {
			err = locker.ErrTaken
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, errLeftovers
}

// idInTheWay returns the ID in the lock key, or else that of the first waiter, or "".
func (c *claim) idInTheWay(ctx context.Context) (string, error) {
	keys := Keys(c.key)
	reply, err := call(ctx, c.Backend, func(ctx context.Context) (any, error) {
		return c.scripts.holder.Run(ctx, c.redis, keys[:2])
	}, nil)
	value, _ := reply.(string)
	id, _, _ := strings.Cut(value, " ")
	return id, err
}

// remove frees what a leftover has, on behalf of a caller that it blocks.
func (c *claim) remove(ctx context.Context) error {
	if !c.leftovers.awaitRelease(ctx, c) {
		return cmp.Or(ctx.Err(), errLeftovers)
	}
	_, err := call(ctx, c.Backend, c.release, nil)
	return err
}
