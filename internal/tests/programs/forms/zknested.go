package forms

import (
	"context"

	"github.com/picklock-dev/picklock"
)

// newZooKeeperNested makes a queue on ZooKeeper whose holder may lock again. The holder alone counts the levels, and
// is only told when the hold is lost.
func newZooKeeperNested(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	mutex, levels := newZooKeeperQueue(m, lacks), 0
	lock, unlock := mutex.Lock, mutex.Unlock
	mutex.Until = nil
	mutex.Lock = func(ctx context.Context) error {
		if levels == 0 {
			err := lock(ctx)
			if err == nil {
				levels = 1
			}
			return err
		}
		select {
		case <-mutex.Lost():
			return errOver
		default:
			levels++
			return nil
		}
	}
	mutex.Unlock = func(ctx context.Context) error {
		if levels = max(levels-1, 0); levels > 0 && !lacks(lastLevelFrees) {
			return nil
		}
		return unlock(ctx)
	}
	return mutex
}
