// Package adapters has the Go rows of docs/guides/libraries.md. The same code runs in the simulation and on real servers.
package adapters

import (
	"context"
	"net"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// Machine is the part of picklock.Machine that a real process can provide too.
type Machine interface {
	Key() string
	Lease() time.Duration
	Servers() []string
	Redises(...func(*redis.Options)) []*redis.Client
	Dial(ctx context.Context, network, address string) (net.Conn, error)
	Cleanup(func())
}

// Hold is all that a library gives its holder. Only Release is required.
type Hold struct {
	Release func(context.Context) error
	Until   func() time.Time
	Lost    <-chan struct{}
	Token   int64
}

// Acquire waits for the lock.
type Acquire func(context.Context) (Hold, error)

// Adapter is one way to use a library.
type Adapter struct {
	Connect func(Machine) (Acquire, error)
	Lease   time.Duration
	Servers int
	// ZooKeeper and Renews are as in picklock.Lock. The others say which fields a Hold has.
	ZooKeeper, Renews, Until, Lost, Token bool
}

// Leases. A library without a default gets that of the Lockers.
const (
	usualLease   = 10 * time.Second
	redsyncLease = 8 * time.Second
	rueidisLease = 5 * time.Second
)

// ByName has each adapter under the name of its test in package compare.
var ByName = map[string]Adapter{
	"TestRedsync":        {Connect: redsyncPlain, Lease: redsyncLease},
	"TestRedsyncRenewed": {Connect: redsyncRenewed, Lease: redsyncLease, Renews: true, Until: true, Lost: true},
	"TestRedsyncThree":   {Connect: redsyncRenewed, Lease: redsyncLease, Renews: true, Until: true, Lost: true, Servers: 3},

	"TestBsmRedislock":        {Connect: bsmPlain, Lease: usualLease},
	"TestBsmRedislockRenewed": {Connect: bsmRenewed, Lease: usualLease, Renews: true, Until: true, Lost: true},

	"TestRueidislock": {Connect: rueidisPlain, Lease: rueidisLease, Renews: true, Lost: true},

	"TestGoZooKeeper":          {Connect: zkPlain, Lease: usualLease, ZooKeeper: true},
	"TestGoZooKeeperListening": {Connect: zkListening, Lease: usualLease, ZooKeeper: true, Renews: true, Lost: true},

	"TestRedisLocker": {Connect: redisLocker, Lease: usualLease, Renews: true, Until: true, Lost: true, Token: true},
	"TestZooKeeperLocker": {
		Connect: zkLocker, Lease: usualLease, ZooKeeper: true, Renews: true, Until: true, Lost: true, Token: true,
	},
}

// renewed is a hold whose application calls extend three times in a lease. The work stops at the deadline, or if
// extend fails.
func renewed(
	m Machine, until time.Time, extend func(context.Context) (time.Time, error), release func(context.Context) error,
) Hold {
	var deadline atomic.Pointer[time.Time]
	deadline.Store(&until)
	held, end := context.WithCancel(context.Background())
	m.Cleanup(end)
	go func() {
		defer end()
		for {
			select {
			case <-held.Done():
				return
			case <-time.After(m.Lease() / 3):
			}
			next, err := extend(held)
			if err != nil {
				return
			}
			deadline.Store(&next)
		}
	}()
	return Hold{
		Until: func() time.Time { return *deadline.Load() },
		Lost:  held.Done(),
		Release: func(ctx context.Context) error {
			end()
			return release(ctx)
		},
	}
}
