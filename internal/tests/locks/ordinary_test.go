package locks_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestOrdinaryUse runs both Lockers on drawn workloads without a fault and below their capacity.
func TestOrdinaryUse(t *testing.T) {
	long.ForChange(t)
	seeds := uint64(20)
	if long.IsRelease() {
		seeds = 300
	}
	for _, lock := range []string{"redis/locker", "zk/locker"} {
		t.Run(lock, func(t *testing.T) {
			outcomes := map[callOutcome]int{}
			for seed := uint64(1); seed <= seeds; seed++ {
				load := drawOrdinaryWorkload(seed)
				load.run(t, lock)
				for _, err := range []error{load.checkOrder(), load.checkTimeouts()} {
					if err != nil {
						t.Errorf("seed %d, round trip %v: %v", seed, load.roundTrip, err)
					}
				}
				for _, call := range load.calls {
					outcomes[call.outcome]++
				}
			}
			t.Log(outcomes)
			if outcomes[granted] == 0 || outcomes[timedOut] == 0 || outcomes[cancelled] == 0 {
				t.Error("the workloads lack one of the outcomes")
			}
		})
	}
}

// TestZooKeeperOverloadAndRecovery follows calls at four times the capacity with ordinary ones.
func TestZooKeeperOverloadAndRecovery(t *testing.T) {
	long.ForChange(t)
	for _, seed := range []uint64{3, 13} {
		ordinary := drawOrdinaryWorkload(seed)
		turn := 2 * ordinary.roundTrip
		timeout := 20 * turn
		load := workload{seed: seed, lockers: 12, roundTrip: ordinary.roundTrip}
		random := rand.New(rand.NewPCG(seed, 1))
		for start := time.Duration(0); start < 8*timeout; start += turn / 4 {
			load.calls = append(load.calls, &lockCall{locker: random.IntN(load.lockers), start: start, timeout: timeout})
		}
		for _, call := range ordinary.calls {
			call.start += 11 * timeout
		}
		load.calls = append(load.calls, ordinary.calls...)
		load.run(t, "zk/locker")
		grants, capacity := 0, int(5*timeout/turn)
		for _, call := range load.calls {
			if call.outcome == granted && call.end >= 3*timeout && call.end < 8*timeout {
				grants++
			}
		}
		if grants < capacity*8/10 {
			t.Errorf("seed %d: %d of %d possible grants", seed, grants, capacity)
		}
		if err := errors.Join(ordinary.checkOrder(), ordinary.checkTimeouts()); err != nil {
			t.Errorf("seed %d, after the overload: %v", seed, err)
		}
	}
}

// drawOrdinaryWorkload draws bursts of calls, some of them behind a long hold. The lock has time to serve each burst
// before the next, and no Locker has more than the 16 waiting calls for which the ZooKeeper Locker promises order.
func drawOrdinaryWorkload(seed uint64) *workload {
	random := rand.New(rand.NewPCG(seed, 0))
	between := func(low, high time.Duration) time.Duration {
		return low + time.Duration(random.Int64N(int64(high-low)+1))
	}
	load := &workload{seed: seed, lockers: 1 + random.IntN(8), roundTrip: between(time.Millisecond, 10*time.Millisecond)}
	start := time.Duration(0)
	for range 3 {
		calls := load.lockers * (2 + random.IntN(14))
		work := load.roundTrip * time.Duration(random.IntN(3)*random.IntN(4))
		needed := time.Duration(calls) * (work + 2*load.roundTrip)
		if random.IntN(2) == 0 {
			long := between(needed/2, 3*needed)
			load.calls = append(load.calls, &lockCall{start: start, work: long})
			needed += long
		}
		spread := needed * time.Duration(random.IntN(3)) / 2
		ample, impatientTenths := between(needed*11/10, needed*3/2), random.IntN(6)
		for i := range calls {
			call := &lockCall{locker: i % load.lockers, start: start + between(0, spread), work: work}
			switch kind := random.IntN(10); {
			case kind < impatientTenths:
				call.timeout = between(load.roundTrip, needed/2)
			case kind < 8:
				call.timeout = ample
			case kind == 8:
				call.cancelAfter = between(1, needed)
			}
			load.calls = append(load.calls, call)
		}
		start += spread + between(needed*5/4, 2*needed)
	}
	return load
}

// checkOrder fails if a call was granted while a clearly earlier one went on waiting.
func (w *workload) checkOrder() error {
	// A call may have to connect or create the directory before it queues, and on Redis it leaves the queue early.
	margin := 6 * w.roundTrip
	for _, later := range w.calls {
		for _, earlier := range w.calls {
			waiting := earlier.end > later.end+margin || earlier.outcome == granted && earlier.end > later.end
			if later.outcome == granted && earlier.start+margin < later.start && waiting {
				return fmt.Errorf("%v has overtaken %v", later, earlier)
			}
		}
	}
	return nil
}

// checkTimeouts fails if a call has timed out after a long wait for a lock that nobody held.
func (w *workload) checkTimeouts() error {
	for _, call := range w.calls {
		freeSince := call.start
		for _, holder := range w.calls {
			if holder.outcome == granted && holder.end <= call.end {
				freeSince = max(freeSince, holder.end+holder.work)
			}
		}
		if call.outcome == timedOut && call.end-freeSince > 10*w.roundTrip {
			return fmt.Errorf("the lock was free for the last %v of %v", call.end-freeSince, call)
		}
	}
	return nil
}
