package zookeeper

import (
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/sim"
)

// fate is what became of a session in a freeze.
type fate struct{ toldExpired, nodeStays, elected bool }

// freeze stops all servers from 2 s on for longer than the session of 4 s. It looks for the node before a
// revived session can have run out again.
func freeze(t *testing.T, seed uint64, syncTicks int) (f fate) {
	t.Helper()
	const from, to = 2 * time.Second, 8 * time.Second
	ensembleWorld(t, seed, func(w *sim.World, e *Ensemble, _ func(string, ...any)) {
		e.SetSyncLimit(syncTicks)
		for _, m := range e.members {
			w.At(from, m.node.Pause)
			w.At(to, m.node.Resume)
		}
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		p.Go("main", func() {
			c, events := dialEnsemble(p, 4*time.Second, "zk1")
			defer c.Close()
			_, err := c.Create("/held", nil, zk.FlagEphemeral, openLibraryACL)
			if err != nil {
				t.Error(err)
			}
			for end := p.Clock().Now().Add(4 * to); p.Clock().Now().Before(end); {
				p.Clock().Sleep(50 * time.Millisecond)
				for len(events) > 0 {
					f.toldExpired = (<-events).State == zk.StateExpired || f.toldExpired
				}
			}
			_, err = c.Create("/afterwards", nil, 0, openLibraryACL)
			if err != nil {
				t.Error(err)
			}
		})
		w.At(to+3*time.Second, func() {
			_, f.nodeStays = e.Latest().Data("/held")
			f.elected = e.Elected() > 0
		})
	})
	return f
}

func TestFrozenEnsemble(t *testing.T) {
	const shortLimit, longLimit = 5, 20 // ticks of half a second
	kept, expired := fate{nodeStays: true, elected: true}, fate{toldExpired: true, elected: true}
	revived := fate{toldExpired: true, nodeStays: true, elected: true}
	seen := map[fate]int{}
	for seed := range uint64(30) {
		seen[freeze(t, seed, shortLimit)]++
	}
	if seen[kept] == 0 || seen[expired] == 0 || seen[revived] == 0 {
		t.Errorf("want sessions that are kept, expired and revived: %+v", seen)
	}
	if got := freeze(t, 1, longLimit); got != (fate{toldExpired: true}) {
		t.Errorf("within the sync limit: %+v", got)
	}
}
