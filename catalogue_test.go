package picklock_test

import (
	"flag"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// TestCatalogue holds the correct locks of this module to the suite, as any other lock: to a few seeds of it, unless
// -picklock.seeds asks for more.
func TestCatalogue(t *testing.T) {
	long.Only(t)
	if seeds := flag.Lookup("picklock.seeds").Value; seeds.String() == "" {
		if err := seeds.Set("5"); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = seeds.Set("") })
	}
	for _, test := range []struct {
		name    string
		servers int
	}{
		{"redis/setnx-px", 1},
		{"redis/getset-repaired", 1},
		{"redis/pubsub", 1},
		{"redis/redlock", 3},
		{"zk/fair-repaired", 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			if !long.Tests() && test.servers > 1 {
				t.Skip("it has three servers to ask; PICKLOCK_LONG=1 has it run")
			}
			entry, err := runner.Catalogue().Lookup(test.name)
			if err != nil {
				t.Fatal(err)
			}
			p := entry.Guarantees
			picklock.Test(t, picklock.Lock{
				Lease: 500 * time.Millisecond, Servers: test.servers, ZooKeeper: entry.Backend == "zookeeper",
				Reentrant: p.Reentrant, Fair: p.Fair, CleansUp: true,
				New: func(m *picklock.Machine) (picklock.Mutex, error) {
					lock, err := entry.New(m.Environment(), impl.Settings{
						Name: m.Key(), Lease: m.Lease(), Owner: m.Owner(),
					})
					mutex := picklock.Of(lock)
					if test.servers == 1 {
						mutex.Token = nil // a replica that takes over gives one again, see R14 in impl/redislock/FAULTS.md
					}
					return mutex, err
				},
			})
		})
	}
}
