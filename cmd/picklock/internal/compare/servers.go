package compare

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// server is Redis or ZooKeeper, with its locks and the flaws that none of them is to blame for.
type server struct {
	name  string
	rows  []table.Row
	flaws []*flaw
}

// servers leaves out one that has no flaw.
func (t *comparison) servers() (all []server) {
	for _, kind := range [][2]string{{scenarios.RedisMachine, "Redis"}, {scenarios.ZooKeeperMachine, "ZooKeeper"}} {
		rows := slices.DeleteFunc(slices.Clone(t.Rows), func(r table.Row) bool { return r.Lock.Entry.Backend != kind[0] })
		flaws := slices.DeleteFunc(t.flaws(rows...), func(f *flaw) bool { return !f.ofServer() })
		if len(flaws) > 0 {
			all = append(all, server{kind[1], rows, flaws})
		}
	}
	return all
}

func (s server) lead() string { return "What " + s.name + " does to the locks" }

// scopeOf lists the faults that showed a flaw, and its locks unless those are all of the server's.
func (s server) scopeOf(f *flaw) string {
	var faults, with, without []string
	for _, seen := range f.sightings {
		faults = append(faults, seen.fault)
	}
	for _, r := range s.rows {
		if name := r.Lock.String(); slices.Contains(f.locks, name) {
			with = append(with, name)
		} else {
			without = append(without, name)
		}
	}
	scope := strings.Join(faults, ", ")
	switch {
	case without == nil:
		return scope
	case 2*len(without) < len(with):
		return scope + "; not seen in " + quantity.List(without)
	}
	return scope + "; only " + quantity.List(with)
}
