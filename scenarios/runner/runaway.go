package runner

import (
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
// are counted at the first, and again whenever the number of events has doubled.
const (
	firstCensusPart = 10
	mostStepsFactor = 20
)

// A pile of goroutines makes a run's cost quadratic. It has at least leastPile of them, each with a timer, and grows by
// one part in pileGrowth from one census to the next.
const (
	leastPile  = 50
	pileGrowth = 4
)

// runaway ends a run of user code that would take minutes although its history stays short.
type runaway struct {
	steps, nextCensus int
	piles             map[*client]int // at the latest census
}

// pile is the largest group of a machine's goroutines that are in the same line of their function.
type pile struct {
	size   int
	at     runtime.Frame
	starts *requests.Call // the latest call that has started one
}

// stopRunaway is called after each event.
func (r *run) stopRunaway() {
	w := &r.runaway
	if w.steps++; w.steps < max(w.nextCensus, r.eventLimit/firstCensusPart) || !r.policy.contain ||
		r.scenario.Grants > 0 || r.recorder.closed {
		return
	}
	before, limit := w.piles, r.eventLimit*mostStepsFactor
	w.nextCensus, w.piles = min(2*w.steps, limit), map[*client]int{}
	var largest pile
	for _, c := range r.clients {
		p := c.largestPile()
		if w.piles[c] = p.size; p.size > largest.size {
			largest = p
		}
		if was := before[c]; was >= leastPile && p.size >= was+was/pileGrowth && c.process.Timers() >= was {
			r.tooLong(p.at, fmt.Sprintf("%s has %d goroutines at %s%s, and they keep running and growing in number; "+
				"end each with its attempt or hold", c.node.Name(), p.size, lockcode.Site(p.at), p.origin()))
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

func (r *run) tooLong(at runtime.Frame, why string) {
	err := fmt.Errorf("%w: after %v %s, or raise %s", ErrTooLong, r.world.Now().Round(time.Millisecond), why,
		eventLimitVariable)
	r.fail(&lockcode.Exception{Err: err, Text: err.Error(), At: at})
}

func (c *client) largestPile() (largest pile) {
	piles := map[string]pile{}
	for _, g := range c.process.Goroutines() {
		for _, f := range slices.Backward(g.Stack) {
			if !lockcode.Owns(f) {
				continue
			}
			p := piles[lockcode.Site(f)]
			if call, is := g.Purpose.(*requests.Call); is && (p.starts == nil || call.Index > p.starts.Index) {
				p.starts = call
			}
			piles[lockcode.Site(f)] = pile{p.size + 1, f, p.starts}
			break
		}
	}
	for _, site := range slices.Sorted(maps.Keys(piles)) {
		if piles[site].size > largest.size {
			largest = piles[site]
		}
	}
	return largest
}

func (p pile) origin() string {
	if p.starts == nil || p.starts.Kind != faults.Acquire {
		return ""
	}
	return fmt.Sprintf(", the latest started by an acquire that sent %d requests", p.starts.Requests)
}
