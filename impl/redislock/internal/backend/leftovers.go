package backend

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// leftovers are the claims whose callers have gone, and whose keys or places are still being removed in the
// background. Redis cannot tell them from a rival's. The methods of a nil value do nothing.
type leftovers struct {
	mutex  sync.Mutex // never held across a wait
	byName map[string][]*claim
}

var errLeftovers = errors.New("earlier calls of this Locker are still being removed from the queue; try again")

func (l *leftovers) add(c *claim) {
	if l == nil {
		return
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !slices.Contains(l.byName[c.name], c) {
		l.byName[c.name] = append(l.byName[c.name], c)
	}
}

func (l *leftovers) remove(c *claim) {
	if l == nil {
		return
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.byName[c.name] = slices.DeleteFunc(l.byName[c.name], func(other *claim) bool { return other == c })
	if len(l.byName[c.name]) == 0 {
		delete(l.byName, c.name)
	}
}

func (l *leftovers) of(name string) []*claim {
	if l == nil {
		return nil
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Clone(l.byName[name])
}

// attemptPastLeftovers is an attempt that does not wait. If a leftover may have caused a refusal, it removes that and
// asks again.
func (c *claim) attemptPastLeftovers(ctx context.Context) (*locker.Grant, error) {
	const spareRounds = 4 // for the calls that end meanwhile
	suspects := c.leftovers.of(c.name)
	for range len(suspects) + spareRounds {
		grant, _, err := c.attempt(ctx, false)
		if err != locker.ErrTaken {
			return grant, err
		}
		// The refusal can have come just before a cleanup that has ended since.
		leftover, err := c.leftoverInTheWay(ctx, append(c.leftovers.of(c.name), suspects...))
		if err != nil {
			return nil, err
		}
		if leftover == nil {
			return nil, locker.ErrTaken
		}
		if _, err := call(ctx, c.Backend, leftover.release, nil); err != nil {
			return nil, err
		}
		c.leftovers.remove(leftover)
		suspects = c.leftovers.of(c.name)
	}
	return nil, errLeftovers
}

// leftoverInTheWay returns the suspect that has the lock key, or nil if somebody else has it. Without a key, any
// suspect may have the first place in the queue.
func (c *claim) leftoverInTheWay(ctx context.Context, suspects []*claim) (*claim, error) {
	if len(suspects) == 0 {
		return nil, nil
	}
	reply, err := call(ctx, c.Backend, func(ctx context.Context) (any, error) {
		return c.scripts.holder.Run(ctx, c.redis, []string{c.key})
	}, nil)
	if err != nil {
		return nil, err
	}
	value, _ := reply.(string)
	for _, suspect := range suspects {
		if value == "" || strings.HasPrefix(value, suspect.id+" ") {
			return suspect, nil
		}
	}
	return nil, nil
}
