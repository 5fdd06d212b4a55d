package runner

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// The limits on the simulator's events in a run of user code, relative to the limit on history events. The goroutines
// are counted at the first, and again whenever the number of events has doubled. Only the clients' events count.
const (
	firstCensusPart = 10
	mostStepsFactor = 20
	// guestStepCost is about how much longer an event takes in Python, Node or Java.
	guestStepCost = 10
)

func (c *testCase) stepLimit() int {
	if c.entry.Guest {
		return c.eventLimit * mostStepsFactor / guestStepCost
	}
	return c.eventLimit * mostStepsFactor
}

// A lock that starts a renewer for each attempt makes a run's cost quadratic. One acquire has then started at least
// leastPile goroutines, each with a timer. They either outlast all calls and holds, or grow by one part in pileGrowth
// from one census to the next.
const (
	leastPile  = 8
	pileGrowth = 4
)

// runaway ends a run of user code that would take minutes although its history stays short.
type runaway struct {
	allSteps          int // with sim.World.OwnEvents
	steps, nextCensus int
	piles             map[*client]pile // at the latest census
	// restsFrom is the step since which no call or hold is under way; 0 = one may be.
	restsFrom int
}

// pile is the goroutines of one call that are in the same line of their function.
type pile struct {
	call *requests.Call // may be nil
	at   runtime.Frame
	size int
}

// stopRunaway is called after each event.
func (r *run) stopRunaway() {
	w := &r.runaway
	w.allSteps++
	w.steps = w.allSteps - r.world.OwnEvents()
	if w.steps < max(w.nextCensus, r.eventLimit/firstCensusPart) || !r.policy.contain || !r.rules.limitsSteps {
		return
	}
	before, limit := w.piles, r.stepLimit()
	w.nextCensus, w.piles = min(2*w.steps, limit), map[*client]pile{}
	var largest pile
	for _, c := range r.clients {
		p := c.largestPile()
		if w.piles[c] = p; p.size > largest.size {
			largest = p
		}
		if w.runsAway(before[c], p) && c.process.Timers() >= p.size/2 {
			r.tooLong(p.at, fmt.Sprintf("one acquire on %s has started %d goroutines that keep running at %s; start none "+
				"for a refused attempt", c.node.Name(), p.size, lockcode.Site(p.at)))
		}
	}
	if w.steps >= limit {
		where := ""
		if largest.size > 0 {
			where = ", and the code is at " + lockcode.Site(largest.at)
		}
		r.tooLong(largest.at, fmt.Sprintf("there were %d messages and timers%s; poll less often", w.steps, where))
	}
}

func (w *runaway) runsAway(before, now pile) bool {
	if now.call == nil || now.call.Kind != faults.Acquire || min(before.size, now.size) < leastPile {
		return false
	}
	rested := w.restsFrom > 0 && w.restsFrom <= w.steps/2
	// Goroutines that only sleep double with the events. These cause the events, and so grow more slowly.
	more, margin := now.size-before.size, before.size/pileGrowth
	grows := now.call == before.call && margin <= more && more < before.size-margin
	return rested || grows
}

// rest lets a long time pass without calls or holds.
func (d *director) rest() {
	d.runaway.restsFrom = d.runaway.steps
	d.pass(longRest)
	d.runaway.restsFrom = 0
}

func (r *run) tooLong(at runtime.Frame, why string) {
	err := fmt.Errorf("%w: after %v %s, or raise %s", ErrTooLong, r.world.Now().Round(time.Millisecond), why,
		eventLimitVariable)
	r.fail(&lockcode.Exception{Err: err, Text: err.Error(), At: at})
}

func (c *client) largestPile() pile {
	type origin struct {
		call *requests.Call
		site string
	}
	piles := map[origin]pile{{}: {}}
	for _, g := range c.process.Goroutines() {
		call, _ := g.Purpose.(*requests.Call)
		for _, f := range slices.Backward(g.Stack) {
			if lockcode.Owns(f) {
				from := origin{call, lockcode.Site(f)}
				piles[from] = pile{call, f, piles[from].size + 1}
				break
			}
		}
	}
	index := func(p pile) int64 { return cmp.Or(p.call, &requests.Call{}).Index }
	return slices.MaxFunc(slices.Collect(maps.Values(piles)), func(a, b pile) int { // order-free: a maximum
		return cmp.Or(a.size-b.size, cmp.Compare(index(b), index(a)), cmp.Compare(a.at.PC, b.at.PC))
	})
}
