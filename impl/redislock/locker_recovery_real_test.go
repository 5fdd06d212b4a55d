package redislock

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// TestGraceKeepsOneHolderOnRealServers shows that each of these faults admits a second holder without the wait.
func TestRecoveryWaitKeepsOneHolderOnRealServers(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	for _, name := range []string{
		"empty restart", "old snapshot", "eviction of the key", "eviction of everything", "lagging replica",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if takeovers[name](&takeover{t, realserver.NewNetwork(t), []Option{WithLease(takeoverLease), withRecoveryWait}}) {
				t.Error("two holders")
			}
		})
	}
}

// failoverSetup starts servers that replace their primary by themselves. That primary has the name "job".
type failoverSetup func(*realserver.Network) (primary, replica *realserver.Redis, client redis.UniversalOptions)

var failoverSetups = map[string]failoverSetup{
	"Sentinel": func(n *realserver.Network) (_, _ *realserver.Redis, _ redis.UniversalOptions) {
		s := n.Sentinel(2 * time.Second)
		return s.Primary, s.Replica, redis.UniversalOptions{Addrs: s.Addrs, MasterName: realserver.PrimaryName}
	},
	"Cluster": func(n *realserver.Network) (_, _ *realserver.Redis, _ redis.UniversalOptions) {
		c := n.Cluster(2*time.Second, realserver.Slots-2)
		return c.Primaries[0], c.Replica, redis.UniversalOptions{Addrs: c.Addrs}
	},
}

func TestRecoveryWaitAfterAnAutomaticFailover(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	const lease = 20 * time.Second // outlasts the failover
	for name, setup := range failoverSetups {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := realserver.NewNetwork(t)
			primary, replica, options := setup(network)
			process := func(machine *realserver.Node, more ...Option) *Locker {
				options := options
				options.Dialer = machine.Dial
				return newLocker(t, connect(t, options), append(more, WithLease(lease))...)
			}
			network.Cut(primary.Node, replica.Node)
			machine := network.Node()
			hold := mustAcquire(t, process(machine), "job")
			defer func() { _ = hold.Release(within(t, 0)) }()
			network.Partition(machine)
			primary.Kill()

			// A Locker without the wait shows when the replica serves, and that it lacks the key.
			succeed(t, process(network.Node()).Do(within(t, time.Minute), "job", noWork))
			if hold.Context().Err() != nil {
				t.Fatal("the failover has outlasted the hold, so the test shows nothing")
			}
			rival := process(network.Node(), withRecoveryWait)
			if _, err := rival.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrGracePeriod) {
				t.Errorf("a try after the failover: %v", err)
			}
			next := mustAcquire(t, rival, "job")
			if hold.Context().Err() == nil || next.Token() <= hold.Token() {
				t.Errorf("the first hold has the state %v; token %d follows %d", hold.Context().Err(), next.Token(), hold.Token())
			}
			succeed(t, next.Release(t.Context()))
			for i := range 10 { // new processes, with names in other slots
				other, err := process(network.Node(), withRecoveryWait).TryAcquire(t.Context(), fmt.Sprint("order:", i))
				succeed(t, err)
				succeed(t, other.Release(t.Context()))
			}
		})
	}
}
