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
	picklock.Test(t, picklock.Lock{Lease: time.Second, Renews: true, New: newRueidis})
}

// newRueidis relies on the instrumented build for its connections.
func newRueidis(m *picklock.Machine) (picklock.Mutex, error) {
	client := rueidis.ClientOption{InitAddress: m.Servers()}
	options := rueidislock.LockerOption{ClientOption: client, KeyMajority: 1, KeyValidity: m.Lease()}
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
