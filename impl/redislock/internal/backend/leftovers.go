package backend

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// leftovers are the claims that may still have a key or a place, although their callers have let go of them. Redis
// cannot tell those from a rival's. A claim is listed just before its failed call or its Release returns, and for as
// long as anything pins it. An ordinary hold is never listed, since its key is gone when Release returns.
//
// The Locker's ID in a key is not enough to call it a leftover, because the clones of a process share that ID.
type leftovers struct {
	clock clockwork.Clock

	mutex  sync.Mutex                   // never held across a wait
	byName map[string]map[string]*claim // nil after close
	// releases counts the holds whose Release has returned.
	releases   uint64
	remembered []failedCleanup // the oldest first
}

// leftover is the state of a claim that leftovers guards.
type leftover struct {
	letGo bool
	// pins counts its cleanups, its release, its abandoned requests that have not returned, and its failed cleanups.
	pins int
	// releaseNumber is the value of leftovers.releases once its Release has returned, and 0 for a failed call.
	releaseNumber uint64
	// firstRelease is set during its holder's first attempt to release, and closed at the end of that attempt.
	firstRelease chan struct{}
}

// failedCleanup pins a claim until its key must have expired.
type failedCleanup struct {
	claim *claim
	until time.Time
}

// maxRemembered bounds the memory that failed cleanups keep during an outage.
const maxRemembered = 1000

var errLeftovers = errors.New("earlier calls of this Locker are still being removed from the queue; try again")

func (l *leftovers) update(c *claim, change func(*leftover)) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	change(&c.leftover)
	l.relistLocked(c)
}

// relistLocked adds a claim to byName or removes it, according to its state.
func (l *leftovers) relistLocked(c *claim) {
	if !c.leftover.letGo || l.byName == nil {
		return
	}
	claims := l.byName[c.name]
	if c.leftover.pins > 0 {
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

// addFailed lists a claim whose call has failed, and pins it for its cleanup.
func (l *leftovers) addFailed(c *claim) {
	l.update(c, func(s *leftover) {
		s.letGo = true
		s.pins++
	})
}

// addReleased lists a claim whose Release returns, if anything still pins it.
func (l *leftovers) addReleased(c *claim) {
	l.update(c, func(s *leftover) {
		if !s.letGo {
			l.releases++
			s.letGo, s.releaseNumber = true, l.releases
		}
	})
}

// remember pins a claim for a lease after its cleanup has failed.
func (l *leftovers) remember(c *claim) {
	l.update(c, func(s *leftover) {
		if l.byName != nil {
			s.pins++
			l.remembered = append(l.remembered, failedCleanup{c, l.clock.Now().Add(c.Lease)})
			l.forgetLocked()
		}
	})
}

// forgetLocked drops the failed cleanups that have expired, and the oldest beyond maxRemembered.
func (l *leftovers) forgetLocked() {
	for len(l.remembered) > 0 {
		oldest := l.remembered[0]
		if len(l.remembered) <= maxRemembered && l.clock.Until(oldest.until) > 0 {
			return
		}
		l.remembered[0] = failedCleanup{} // the array must not keep the claim alive
		l.remembered = l.remembered[1:]
		oldest.claim.leftover.pins--
		l.relistLocked(oldest.claim)
	}
}

// close drops all claims, and lists no further ones.
func (l *leftovers) close() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.byName, l.remembered = nil, nil
}

// beginRelease pins a claim for its holder's release.
func (l *leftovers) beginRelease(c *claim) {
	l.update(c, func(s *leftover) {
		s.pins++
		s.firstRelease = make(chan struct{})
	})
}

// endFirstRelease ends the holder's first attempt to release.
func (l *leftovers) endFirstRelease(c *claim) {
	l.update(c, func(s *leftover) {
		if s.firstRelease != nil {
			close(s.firstRelease)
			s.firstRelease = nil
		}
	})
}

// awaitRelease keeps a cleanup from overtaking the holder's first attempt, which would take the missing key for a loss.
func (l *leftovers) awaitRelease(ctx context.Context, c *claim) (ended bool) {
	var attempt chan struct{}
	l.update(c, func(s *leftover) { attempt = s.firstRelease })
	return attempt == nil || c.runtime.Await(ctx, attempt, c.Lease+c.timeout)
}

// count returns the number of leftovers of a name, and the present value of l.releases.
func (l *leftovers) count(name string) (claims int, releases uint64) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.forgetLocked()
	return len(l.byName[name]), l.releases
}

// find returns the leftover with an ID, or nil. releases is what count returned when the TryAcquire began. A hold whose
// Release returned after that was a real rival of the call, so it does not count as a leftover.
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
