// Package defects has four locks with 17 bugs that can be switched on in any combination. They measure how well
// picklock tells defects apart; see the README.
package defects

import (
	"context"
	"slices"
	"time"

	"github.com/picklock-dev/picklock"
)

// Subject is a lock that is correct until some of its bugs are switched on.
type Subject struct {
	Name string
	Bugs []string
	// With returns the lock with these bugs.
	With func(bugs ...string) picklock.Lock
}

// Subjects are the four locks.
var Subjects = []Subject{
	{"plain", []string{"owner", "cleanup", "split", "late", "clock"}, newPlain},
	{"reentrant", []string{"subscribe", "forever", "refresh", "count"}, newReentrant},
	{"renewing", []string{"giveup", "noalarm", "blind", "nostop"}, newRenewing},
	{"queue", []string{"unlock", "abandon", "create", "recheck"}, newQueue},
}

// bugs are those that are switched on.
type bugs []string

func (b bugs) has(name string) bool { return slices.Contains(b, name) }

// pause is the time between two attempts.
const pause = 50 * time.Millisecond

// running ends with the machine.
func running(m *picklock.Machine) context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	m.Cleanup(cancel)
	return ctx
}

// sleep reports whether ctx is still live afterwards.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
	return ctx.Err() == nil
}

// safely is the part of a lease that a holder relies on.
func safely(lease time.Duration) time.Duration { return lease * 97 / 100 }

const deleteOwn = `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0`
