package releases

import (
	"context"
	"testing"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"

	"github.com/picklock-dev/picklock"
)

func TestRueidis(t *testing.T) {
	testRueidis(t, rueidislock.LockerOption{})
}

// TestRueidisNoLoop is for long holds. By default each renewal notifies its own client, which then renews again.
func TestRueidisNoLoop(t *testing.T) {
	testRueidis(t, rueidislock.LockerOption{NoLoopTracking: true})
}

func testRueidis(t *testing.T, options rueidislock.LockerOption) {
	open := func(m *picklock.Machine) (picklock.Mutex, error) { return newRueidis(m, options) }
	picklock.Test(t, picklock.Lock{Lease: time.Second, Renews: true, New: open})
}

// newRueidis relies on the instrumented build for its connections.
func newRueidis(m *picklock.Machine, options rueidislock.LockerOption) (picklock.Mutex, error) {
	options.ClientOption = rueidis.ClientOption{InitAddress: m.Servers()}
	options.KeyMajority, options.KeyValidity = 1, m.Lease()
	locker, err := rueidislock.NewLocker(options)
	if err != nil {
		return picklock.Mutex{}, err
	}
	m.Cleanup(locker.Close)
	var hold struct {
		context.Context
		release context.CancelFunc
	}
	lock := func(call context.Context) (err error) {
		// The library ends a hold with the context of its acquire, so only a waiting call may cancel that.
		waiting, cancel := context.WithCancel(context.WithoutCancel(call))
		stop := context.AfterFunc(call, cancel)
		hold.Context, hold.release, err = locker.WithContext(waiting, m.Key())
		stop()
		return err
	}
	unlock := func(context.Context) error { hold.release(); return nil }
	return picklock.Mutex{Lock: lock, Unlock: unlock, Lost: func() <-chan struct{} { return hold.Done() }}, nil
}
