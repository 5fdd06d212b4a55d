package forms

import (
	"context"
	"sync"

	"github.com/picklock-dev/picklock"
)

// process is what the threads of a machine share.
type process struct {
	turn  chan struct{} // is full while one of them asks for the lock or has it
	token string
}

// processes has those that run, by machine.
var processes sync.Map

func processOf(m *picklock.Machine) *process {
	p, there := processes.LoadOrStore(m.Name(), &process{turn: make(chan struct{}, 1)})
	if !there {
		m.Cleanup(func() { processes.CompareAndDelete(m.Name(), p) })
	}
	return p.(*process)
}

// newRegistry makes a lock whose threads first settle among themselves who asks the server.
func newRegistry(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c, p, mine := newClient(m, lacks), processOf(m), false
	mutex := c.mutex(c.setString, c.deleteString)
	lock := mutex.Lock
	leave := func() {
		if mine {
			mine = false
			<-p.turn
		}
	}
	mutex.TryLock = nil
	mutex.Lock = func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case p.turn <- struct{}{}:
			mine = true
		}
		err := lock(ctx)
		if err != nil {
			leave()
		}
		return err
	}
	mutex.Unlock = func(ctx context.Context) error {
		there, err := c.deleteString(ctx, c.token)
		if !there && err == nil && lacks(localRelease) {
			return errOver
		}
		leave()
		if err != nil {
			c.undo(c.token, c.deleteString)
		}
		return err
	}
	return mutex
}

// newShared makes one lock for all threads of a machine.
func newShared(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c, p := newClient(m, lacks), processOf(m)
	mutex := c.mutex(func(ctx context.Context, token string) (bool, error) {
		won, err := c.setString(ctx, token)
		if won {
			p.token = token
		}
		return won, err
	}, c.deleteString)
	release := mutex.Unlock
	mutex.Unlock = func(ctx context.Context) error {
		if lacks(tokenForEachThread) {
			c.token = p.token
		}
		return release(ctx)
	}
	return mutex
}
