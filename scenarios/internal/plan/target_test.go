package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/sim"
)

// untargeted are the kinds without a row, each with the reason.
var untargeted = map[faults.Kind]string{
	faults.PresetCounter: "needs the lock's layout on the server",
	faults.AddPath:       "needs the lock's layout on the server",
	faults.RemovePath:    "needs the lock's layout on the server",
	faults.RollBack:      "no lock on one server survives it",
	faults.ClockUnit:     "is a bug of a program, not an event",
	faults.DelayExpiry:   "concerns no request",
	faults.MigrateSlots:  "needs a cluster, and has a scenario of its own",
	faults.Stall:         "targets a source line",
}

func TestOnePassCoversEveryKindAndRole(t *testing.T) {
	drawn := map[faults.Call][]faults.Kind{}
	roles := []faults.Call{
		faults.Acquire, faults.Reentry, faults.InnerRelease, faults.OuterRelease, faults.Renewal, faults.CleanUp,
	}
	const simulated = faults.WithSimulatedClients | faults.WithSimulatedServer
	const redis, zooKeeper = simulated | faults.WithRedis, simulated | faults.WithZooKeeper
	for _, table := range []targets{
		{servers: []string{"redis"}, lease: time.Millisecond, topology: redis},
		{servers: []string{"redis"}, lease: 24 * time.Hour, topology: redis, production: true},
		{servers: []string{"redis1", "redis2", "redis3"}, lease: time.Second, topology: redis | faults.WithReplicas},
		{servers: []string{"zookeeper"}, lease: 24 * time.Hour, topology: zooKeeper | faults.WithReplicas},
	} {
		table.roles = roles
		cells := uint64(len(table.rows()) * len(roles))
		for seed := range 3 * cells {
			plan := table.draw(seed, sim.NewStream(seed, "test"))
			if err := faults.Validate(plan, append([]string{client}, table.servers...)); err != nil {
				t.Fatalf("%+v, seed %d: %v", table, seed, err)
			}
			if role := plan[0].When[0].Call; seed >= 1 && seed <= cells {
				drawn[role] = append(drawn[role], plan[0].Kind)
			}
		}
	}
	for _, role := range roles {
		for _, kind := range faults.Kinds() {
			// A later kind cannot get a row: see TestReleasedSeedsKeepTheirFaults.
			if kind <= faults.MigrateSlots && slices.Contains(drawn[role], kind) == (untargeted[kind] != "") {
				t.Errorf("%s against %s: want either a row in the table or an entry in untargeted", kind, role)
			}
		}
	}
}
