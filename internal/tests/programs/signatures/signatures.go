// Package signatures has three locks with accepted defects, and switches for harmless changes and further bugs. They
// measure how well a test with accepted defects tells the two apart: go test -run TestMeasure -measure .
package signatures

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
)

// Subject is a lock whose defects a team has accepted.
type Subject struct {
	Name string
	// Harmless changes neither add nor fix a bug. Bugs are meant to get the name of an accepted defect.
	Harmless, Bugs []string
	// With returns the lock with one change, or with none for "".
	With func(change string) picklock.Lock
}

// OtherSeeds is the harmless change that leaves the lock alone.
const OtherSeeds = "other-seeds"

var harmlessOnRedis = []string{
	"slower", "jitter", "ping", "read", "counter", "synonym", "try", "option", "lease", OtherSeeds,
}

var harmlessOnZooKeeper = []string{
	"slower", "sync", "read", "data", "prefix", "synonym", "try", "confirm", "lease", OtherSeeds,
}

// Subjects are the three locks. Their types describe the changes.
var Subjects = []Subject{
	{"two-step", harmlessOnRedis, []string{"try-no-ttl", "try-skips-ttl", "waiter-skips-ttl", "clears-ttl"}, twoStep},
	{"get-del", harmlessOnRedis, []string{"no-check", "deletes-on-error", "deletes-absent", "getdel"}, getDel},
	{"queue", harmlessOnZooKeeper, []string{"try-abandons", "error-abandons"}, newQueue},
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}
