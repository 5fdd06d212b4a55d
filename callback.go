package picklock

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// Callback makes a Mutex of a lock that runs a function while it is held:
//
//	return picklock.Callback(m, func(ctx context.Context, section func(context.Context)) error {
//		return locker.WithLock(ctx, m.Key(), section)
//	}), nil
//
// Pass section the context that the lock gives its callback, or ctx if it gives none. A context that the lock can
// cancel is its loss signal, see [Mutex.Lost]. A nested Lock gets that context's values, so a reentrant lock can find
// its hold.
func Callback(m *Machine, withLock func(ctx context.Context, section func(context.Context)) error) Mutex {
	m.callback = true
	c := &callback{machine: m.env.Context, withLock: withLock}
	return Mutex{Lock: c.lock, Unlock: c.unlock, Lost: c.lost}
}

type callback struct {
	machine  context.Context
	withLock func(context.Context, func(context.Context)) error
	sections []*section // the innermost last
}

// section is one call of withLock.
type section struct {
	given, inside context.Context
	leave         context.CancelFunc
	returned      chan struct{}
	err           error
}

// valuesFrom is a context with the values of another.
type valuesFrom struct {
	context.Context
	values context.Context
}

func (c valuesFrom) Value(key any) any { return c.values.Value(key) }

// acquiring has the deadline of the acquire, which is lifted once the lock is held.
type acquiring struct {
	context.Context
	call context.Context
}

func (c acquiring) Deadline() (time.Time, bool) { return c.call.Deadline() }

func (c *callback) lock(ctx context.Context) error {
	// One context serves acquire and release, so it follows ctx only until the section begins, and its caller
	// throughout.
	base := c.machine
	if n := len(c.sections); n > 0 {
		base = valuesFrom{base, context.WithoutCancel(c.sections[n-1].inside)}
	}
	given, end := impl.WithEnd(base)
	defer context.AfterFunc(ctx, func() { end(errors.Is(ctx.Err(), context.DeadlineExceeded)) })()
	follows := func() bool { return false }
	if caller := declared.Caller(ctx); caller != nil {
		follows = context.AfterFunc(caller, func() { end(errors.Is(caller.Err(), context.DeadlineExceeded)) })
	}
	staying, leave := context.WithCancel(c.machine)
	s := &section{given: given, leave: leave, returned: make(chan struct{}), err: errors.New("the machine has crashed")}
	entered := make(chan context.Context)
	go func() {
		defer close(s.returned)
		defer end(false)
		defer leave()
		defer follows()
		s.err = c.withLock(acquiring{given, ctx}, func(inside context.Context) {
			// ranked: nobody receives once the section has been left
			select {
			case entered <- inside:
				<-staying.Done()
			case <-staying.Done():
			}
		})
	}()
	// ranked: withLock does not return before the section does
	select {
	case s.inside = <-entered:
		s.inside = cmp.Or(s.inside, given)
		c.sections = append(c.sections, s)
		return nil
	case <-s.returned:
		return cmp.Or(s.err, errors.New("the lock returned no error and did not run its callback"))
	}
}

func (c *callback) unlock(context.Context) error {
	last := len(c.sections) - 1
	if last < 0 {
		return nil // a retry: such a lock offers no second release
	}
	s := c.sections[last]
	c.sections = c.sections[:last]
	s.leave()
	<-s.returned
	return s.err
}

func (c *callback) lost() <-chan struct{} {
	if len(c.sections) == 0 || c.sections[0].inside.Done() == c.sections[0].given.Done() {
		return nil
	}
	return c.sections[0].inside.Done()
}
