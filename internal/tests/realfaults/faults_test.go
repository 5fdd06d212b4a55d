package realfaults

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// fault is something that happens to real servers.
type fault interface {
	// inject returns once it has seen the fault take effect. The fault lasts until heal is called.
	inject(r *rig) (heal func())
}

// partitionHolder cuts the holder off from all servers.
type partitionHolder struct{}

func (partitionHolder) inject(r *rig) func() {
	r.Partition(r.holder)
	r.awaitBlockedTraffic()
	return r.Heal
}

// partitionServer cuts the first server and the holder off from the rest.
type partitionServer struct {
	rejected bool // the other servers see their connections close, so they notice long before the first one
}

func (f partitionServer) inject(r *rig) func() {
	r.Partition(r.servers[0].Node, r.holder)
	if f.rejected {
		for _, s := range r.servers[1:] {
			r.Reject(s.Node)
		}
	}
	r.awaitBlockedTraffic()
	r.awaitSuccessor()
	return r.Heal
}

// partitionPeers cuts the first member of an ensemble off from the other two. Clients reach all three.
type partitionPeers struct{}

func (partitionPeers) inject(r *rig) func() {
	r.Cut(r.servers[0].Node, r.servers[1].Node, r.servers[2].Node)
	r.await("the server to lose its quorum", func() bool { return !r.servers[0].Serving() })
	return r.Heal
}

// killServer kills the first server.
type killServer struct{}

func (killServer) inject(r *rig) func() {
	r.servers[0].Kill()
	r.awaitSuccessor()
	return r.servers[0].Start
}

// killAheadOfReplica kills a primary whose last writes have not reached its replica.
type killAheadOfReplica struct{}

func (killAheadOfReplica) inject(r *rig) func() {
	r.Cut(r.servers[0].Node, r.replica.Node)
	r.awaitBlockedTraffic()
	time.Sleep(r.lease)
	restart := killServer{}.inject(r)
	r.Heal()
	return restart
}

// pauseServer freezes the first server.
type pauseServer struct{}

func (pauseServer) inject(r *rig) func() {
	r.servers[0].Pause()
	r.await("the server to fall silent", func() bool { return !r.servers[0].Serving() })
	r.awaitSuccessor()
	return r.servers[0].Resume
}

// restartServers kills all servers and starts them again at once.
type restartServers struct {
	// empty makes Redis lose its data. The holder is partitioned too, or chance would decide whether it notices the loss
	// before a rival enters.
	empty bool
}

func (f restartServers) inject(r *rig) func() {
	const witness = "written-before-the-restart"
	for _, s := range r.redises {
		s.Do("SET", witness, "")
	}
	if f.empty {
		r.Partition(r.holder)
	}
	for _, s := range r.servers {
		if s.Kill(); f.empty {
			r.must(os.RemoveAll(filepath.Join(s.Dir, "appendonlydir")))
		}
	}
	for _, s := range r.servers {
		s.Start()
	}
	for _, s := range r.servers {
		s.AwaitServing()
	}
	for _, s := range r.redises {
		if empty := s.Do("EXISTS", witness) == int64(0); empty != f.empty {
			r.t.Fatalf("Redis has lost its data: %v, want %v", empty, f.empty)
		}
	}
	return r.Heal
}

// refuseWrites makes Redis answer NOREPLICAS for a third of a lease, which a hold can survive.
type refuseWrites struct{}

func (refuseWrites) inject(r *rig) func() {
	r.redises[0].Do("CONFIG", "SET", "min-replicas-to-write", 1)
	r.awaitErrorReply("NOREPLICAS")
	time.Sleep(r.lease / 3)
	r.redises[0].Do("CONFIG", "SET", "min-replicas-to-write", 0)
	return func() {}
}

// planFailover has a sentinel promote the replica. The old primary accepts writes until it is demoted.
type planFailover struct{}

func (planFailover) inject(r *rig) func() {
	r.await("the sentinel to begin", func() bool {
		return r.sentinel.Admin.Do(r.t.Context(), "SENTINEL", "FAILOVER", realserver.PrimaryName).Err() == nil
	})
	r.awaitSuccessor()
	return func() {
		r.await("the old primary to be demoted", func() bool { return r.redises[0].Info("role") == "slave" })
	}
}

// pauseOtherShard freezes a shard that has no lock, which takes the whole Cluster down.
type pauseOtherShard struct{}

func (pauseOtherShard) inject(r *rig) func() {
	r.servers[1].Pause()
	r.awaitErrorReply("CLUSTERDOWN")
	return r.servers[1].Resume
}

// migrateSlots moves the slots of the locks to the second shard, and back at the heal.
type migrateSlots struct{}

func (migrateSlots) inject(r *rig) func() {
	first, second := r.redises[0], r.redises[1]
	var slots []int64
	for _, key := range first.Do("KEYS", "*").([]any) {
		if slot := first.Do("CLUSTER", "KEYSLOT", key).(int64); !slices.Contains(slots, slot) {
			slots = append(slots, slot)
		}
	}
	moveSlots(r, slots, first, second)
	r.awaitErrorReply("ASK", "TRYAGAIN")
	return func() { moveSlots(r, slots, second, first) }
}

// moveSlots takes the steps of redis-cli --cluster reshard, with pauses in which clients meet each state.
func moveSlots(r *rig, slots []int64, from, to *realserver.Redis) {
	source, target := from.Do("CLUSTER", "MYID"), to.Do("CLUSTER", "MYID")
	host, port, _ := net.SplitHostPort(to.Direct)
	for _, slot := range slots {
		to.Do("CLUSTER", "SETSLOT", slot, "IMPORTING", source)
		from.Do("CLUSTER", "SETSLOT", slot, "MIGRATING", target)
	}
	time.Sleep(r.lease / 4)
	r.await("the slots to be empty", func() bool {
		empty := true
		for _, slot := range slots {
			if keys := from.Do("CLUSTER", "GETKEYSINSLOT", slot, 10).([]any); len(keys) > 0 {
				from.Do(append([]any{"MIGRATE", host, port, "", 0, time.Minute.Milliseconds(), "KEYS"}, keys...)...)
				empty = false
			}
		}
		return empty
	})
	time.Sleep(r.lease / 4)
	for _, slot := range slots {
		to.Do("CLUSTER", "SETSLOT", slot, "NODE", target)
		from.Do("CLUSTER", "SETSLOT", slot, "NODE", target)
	}
}
