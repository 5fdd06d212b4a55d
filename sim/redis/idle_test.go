package redis

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// replicaLosesKey returns when a replica removes a key with a TTL of an hour, which it does once the primary has.
func replicaLosesKey(t *testing.T, skip bool, disturb func(*sim.World, *Group)) (gone time.Duration, events uint64) {
	t.Helper()
	result := sim.Run(t, sim.Config{Seed: 1, SkipIdleRounds: skip}, func(w *sim.World) {
		primary, replica := NewMachine(w, Options{Name: "redis"}), NewMachine(w, Options{Name: "replica"})
		defer primary.Release()
		defer replica.Release()
		g := NewGroup(w, primary, replica)
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		p.Go("main", func() { do(p, func(string, ...any) {}, "redis")("SET", "lock", "c1", "EX", 3600) })
		w.RunUntil(time.Second, nil)
		w.At(10*time.Minute, func() { disturb(w, g) })
		w.RunUntil(2*time.Hour, func() bool { return len(replica.server.dbs[0].Keys()) == 0 })
		gone = w.Now()
	})
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	return gone, result.Events
}

func TestSkippedRoundsDelayNoExpiry(t *testing.T) {
	for name, disturb := range map[string]func(*sim.World, *Group){
		"undisturbed": func(*sim.World, *Group) {},
		"clock step":  func(_ *sim.World, g *Group) { g.Primary().Node().StepClock(20 * time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			want, all := replicaLosesKey(t, false, disturb)
			got, few := replicaLosesKey(t, true, disturb)
			if got != want || got < 30*time.Minute || got > 61*time.Minute {
				t.Errorf("the key is gone at %v, and at %v with all rounds", got, want)
			}
			if 5*few > all {
				t.Errorf("%d events, and %d with all rounds", few, all)
			}
		})
	}
}
