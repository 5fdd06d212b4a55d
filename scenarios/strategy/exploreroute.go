package strategy

import (
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/sim"
)

// Along is Explorer.Leases for a single run that takes a given route and records its trail. The run is never
// abandoned, and messages before the workload begins are as fast as possible.
func Along(route trail.Route, record *trail.Trail, m Memory) *Schedule {
	r := &routed{route: route, trail: record}
	if route.Walk != 0 {
		r.walk = sim.NewStream(route.Walk, "strategy/walk")
	}
	r.schedule = newSchedule(&leases{search: search{r, m}, came: map[string]int{}})
	return r.schedule
}

type routed struct {
	route    trail.Route
	trail    *trail.Trail
	walk     *sim.Stream
	schedule *Schedule
}

func (r *routed) choose(ways int, state func() uint64) int {
	if ways < 2 || r.schedule.world.Now() < 0 {
		return 0
	}
	taken := min(r.route.Deviations[len(r.trail.Choices)], ways-1) // a nondeterministic lock may have fewer ways now
	if r.walk != nil {
		taken = int(r.walk.Between(0, int64(ways)-1))
	}
	r.trail.Choices = append(r.trail.Choices, trail.Choice{State: state(), Ways: ways, Taken: taken})
	return taken
}

func (r *routed) narrow()         { r.trail.Narrowed = true }
func (r *routed) abandoned() bool { return false }
