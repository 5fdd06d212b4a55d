package redis

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/sim"
)

// distinctIDs replaces each replication ID by the index of its first appearance.
func distinctIDs(ids []string) (firsts []int) {
	for _, id := range ids {
		firsts = append(firsts, slices.Index(ids, id))
	}
	return firsts
}

// wantedIDs are those of: a primary, its replica, that replica after its promotion, its master_replid2, the old primary
// as its replica, the new primary after a restart, and the same once a replica has connected.
var wantedIDs = []int{0, 0, 2, 0, 2, 5, 6}

func simulatedIDs(t *testing.T) []string {
	return group(t, sim.Config{Seed: 1}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		old, next := g.machines[0], g.machines[1]
		noteField := func(m *Machine, field string) {
			p.Do(0, func() { note("%v", m.infoValues()[field]) })
			p.Clock().Sleep(time.Millisecond)
		}
		noteField(old, "master_replid")
		noteField(next, "master_replid")
		p.Do(0, func() { g.FailOver(next, false, 0) })
		p.Clock().Sleep(time.Second)
		noteField(next, "master_replid")
		noteField(next, "master_replid2")
		noteField(old, "master_replid")
		p.Do(0, func() {
			next.Restart(true)
			note("%v", next.infoValues()["master_replid"])
			old.follow(next)
		})
		p.Clock().Sleep(time.Second)
		noteField(next, "master_replid")
	})
}

func TestReplicationID(t *testing.T) {
	ids := simulatedIDs(t)
	if got := distinctIDs(ids); !slices.Equal(got, wantedIDs) {
		t.Errorf("got %v, want %v", got, wantedIDs)
	}
	if again := simulatedIDs(t); !slices.Equal(ids, again) { // its servers come from the pool
		t.Errorf("the first run has %v, and the second %v", ids, again)
	}
}

func TestRealReplicationID(t *testing.T) {
	long.ForChange(t)
	for _, p := range programs(t) {
		network := realserver.NewNetwork(t)
		old, next := network.RedisProgram(p.path), network.RedisProgram(p.path)
		follow := func(replica, primary *realserver.Redis) {
			host, port, _ := net.SplitHostPort(primary.Addr)
			replica.Do("REPLICAOF", host, port)
			realserver.Await(t, "the replica", func() bool { return replica.Info("master_link_status") == "up" })
		}
		follow(next, old)
		ids := []string{old.Info("master_replid"), next.Info("master_replid")}
		next.Do("REPLICAOF", "NO", "ONE")
		follow(old, next)
		ids = append(ids, next.Info("master_replid"), next.Info("master_replid2"), old.Info("master_replid"))
		old.Do("REPLICAOF", "NO", "ONE")
		next.Kill()
		_ = os.Remove(filepath.Join(next.Dir, "dump.rdb")) // a replica may have saved what it got
		next.Start()
		next.AwaitServing()
		ids = append(ids, next.Info("master_replid"))
		follow(old, next)
		ids = append(ids, next.Info("master_replid"))
		if got := distinctIDs(ids); !slices.Equal(got, wantedIDs) {
			t.Errorf("%s: got %v, want %v", p.version, got, wantedIDs)
		}
	}
}
