package releases

import (
	"context"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

func TestZK(t *testing.T) {
	picklock.Test(t, picklock.Lock{ZooKeeper: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		recipe := zk.NewLock(m.ZooKeeper(), m.Key(), zk.WorldACL(zk.PermAll))
		ignoringContext := func(f func() error) func(context.Context) error {
			return func(context.Context) error { return f() }
		}
		return picklock.Mutex{Lock: ignoringContext(recipe.Lock), Unlock: ignoringContext(recipe.Unlock)}, nil
	}})
}
