package laws

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// A paused holder has sent its last ping up to a third of a session ago, and its session expires up to one tick late.
// Both times are uniform, which gives the share of pauses that end the session.
func TestPausesEndSessionsAsPingsAndTicksImply(t *testing.T) {
	long.ForChange(t)
	const seeds = 150
	for _, c := range []struct {
		session, pause string
		unusualTick    time.Duration
		want           float64
	}{
		{"4s", "4s", 0, 1.0 / 3},
		{"10s", "9s", 0, 0.4},                       // (10/3 - 1 - 2/2) / (10/3)
		{"3s", "3s", 750 * time.Millisecond, 0.625}, // 1 - 0.75/2
	} {
		s, err := scenarios.Parse("paused.yaml", fmt.Appendf(nil, `name: paused
server: zookeeper
lock: {lease: %s}
clients: 2
network: 1ms
program:
  c1: [lock, work 20s, unlock]
  c2: [wait 500ms, lock, work 100ms, unlock]
faults: pause c1 for %s at 4s
`, c.session, c.pause))
		if err != nil {
			t.Fatal(err)
		}
		sweep := campaign.Sweep{
			Entrants: []campaign.Entrant{{Scenario: s, Implementation: "zk/fair"}}, Seeds: scenarios.SeedsUpTo(seeds),
			Variations: [][]scenarios.Variation{{{Quantity: scenarios.VaryClients, Value: "2"}}},
		}
		runs, err := sweep.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		overlaps := 0.0
		for _, run := range runs {
			overlaps += float64(len(run.Summary.Overlaps))
		}
		if share, tick := overlaps/seeds, runs[0].Workload.Tick; math.Abs(share-c.want) > 0.11 || tick != c.unusualTick {
			t.Errorf("%+v: the share is %.2f, and the tick %v", c, share, tick)
		}
	}
}
