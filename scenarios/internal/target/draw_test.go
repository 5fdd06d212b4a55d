package target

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
	for _, table := range []Table{
		{Servers: []string{"redis"}, Lease: time.Millisecond},
		{Servers: []string{"redis"}, Lease: 24 * time.Hour, Production: true},
		{Servers: []string{"redis1", "redis2", "redis3"}, Lease: time.Second, Replicas: true},
		{Servers: []string{"zookeeper"}, Lease: 24 * time.Hour, ZooKeeper: true, Replicas: true},
	} {
		table.Roles = Roles()
		for seed := range uint64(3 * table.Cells()) {
			plan := table.Draw(seed, sim.NewStream(seed, "test"))
			if err := faults.Validate(plan, append([]string{client}, table.Servers...)); err != nil {
				t.Fatalf("%+v, seed %d: %v", table, seed, err)
			}
			if role := plan[0].When[0].Call; seed >= 1 && seed <= uint64(table.Cells()) {
				drawn[role] = append(drawn[role], plan[0].Kind)
			}
		}
	}
	for _, role := range Roles() {
		for _, kind := range faults.Kinds() {
			if slices.Contains(drawn[role], kind) == (untargeted[kind] != "") {
				t.Errorf("%s against %s: want either a row in the table or an entry in untargeted", kind, role)
			}
		}
	}
}
