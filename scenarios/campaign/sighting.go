package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
)

// Sighting is the first seed that came back with a defect that is not accepted for its lock. Which seed that is depends
// on the speed of the workers; the rows name the lowest.
type Sighting struct {
	Defect
	Row *Row
	// RanWhole says that no flood has cut its run short. The row may not have that result yet.
	RanWhole bool
}

type lockDefect struct{ lock, name string }

// announce reports the defects of a block that are new for its lock. A campaign that ends at its first defect reports
// none, since a block that comes back early may not count.
func (r *underway) announce(row *rowRun, block *Tally) {
	if r.Progress == nil || r.Until != nil {
		return
	}
	alone := *row.Row
	alone.Tally = *block
	fails := func(p checker.Property) bool { return p != Leaks && !alone.accepts(p) && !alone.tolerates(p) }
	for _, d := range block.variants() {
		key := lockDefect{row.Implementation, d.Name}
		if r.sighted[key] || row.Accepts(d.Name) || row.Waives(d) || !slices.ContainsFunc(d.Properties, fails) {
			continue
		}
		r.sighted[key] = true
		now := r.progress()
		now.Sighted = &Sighting{d, row.Row, block.CutShort.Seeds == 0}
		r.Progress(now)
	}
}

// Untestable is a seed that has no verdict, since its lock does something that is not simulated or cannot be set up.
type Untestable struct {
	Row    *Row
	Seed   uint64
	Reason string
}

// announceUntestable reports the first such seed of a lock. The campaign goes on, since other seeds may show defects.
func (r *underway) announceUntestable(row *rowRun, block *Tally) {
	remarks := block.Unsupported.First
	if len(remarks) == 0 && block.Starved == 0 && block.Crashes.Seeds == 0 {
		remarks = block.Failures.First
	}
	if r.Progress == nil || len(remarks) == 0 || r.untestable[row.Implementation] {
		return
	}
	r.untestable[row.Implementation] = true
	now := r.progress()
	now.Untestable = &Untestable{row.Row, remarks[0].Seed, remarks[0].Text}
	r.Progress(now)
}
