package exhaustive

import (
	"context"
	"fmt"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// defaultRuns limits the search of a user-supplied lock, unless it is given a bound.
const defaultRuns = 20_000

// widening searches a user-supplied lock, which runs in another process. It tries all schedules without a deviation,
// then those with one, and so on. So a state is first reached with its fewest deviations and expanded only once, and
// a search that is stopped has still covered a bound.
type widening struct {
	*Search

	setup      runner.Setup
	result     *Result
	properties []string
	plans      []faults.Plan
	merges     bool
	visited    map[uint64]bool
	leads      map[uint64]uint64 // the state that follows a state and an alternative; 0 = the run ends
	walked     map[uint64]bool

	narrowed, unfinished bool
}

// branch is a schedule: that of its parent, with one more deviation. Without a parent it is a plan's fastest schedule.
type branch struct {
	parent        *branch
	plan, at, way int
	state         uint64 // in which the parent met that choice
}

func (b *branch) route() trail.Route {
	route := trail.Route{Deviations: map[int]int{}}
	for ; b.parent != nil; b = b.parent {
		route.Deviations[b.at] = b.way
	}
	return route
}

func (x *Search) widen(ctx context.Context, setup runner.Setup, r *Result, obstacle string) error {
	w := &widening{
		Search: x, setup: setup, result: r, merges: obstacle == "" && !x.unmerged,
		visited: map[uint64]bool{}, leads: map[uint64]uint64{}, walked: map[uint64]bool{},
	}
	for _, p := range x.properties() {
		w.properties = append(w.properties, string(p))
	}
	level := w.roots()
	for ; len(level) > 0 && w.allows(r.Deviations+1, len(level)); r.Deviations++ {
		next, finished, err := w.runLevel(ctx, level)
		if !finished {
			return err
		}
		level = next
	}
	if r.NextRuns = len(level); r.Found != nil {
		return nil
	}
	r.conclude(ending{
		obstacle: obstacle, bound: r.Deviations, cut: len(level) > 0, narrowed: w.narrowed, unfinished: w.unfinished,
	}, setup.Scenario)
	return x.crossCheck(ctx, r, w.walk)
}

// roots enumerates the fault plans.
func (w *widening) roots() (level []*branch) {
	e := strategy.NewExplorer()
	for e.Next() {
		if len(level) == maxPlans {
			w.result.Doubt = fmt.Sprintf("the faults have over %d placements; narrow their ranges", maxPlans)
			break
		}
		level = append(level, &branch{plan: len(w.plans), at: -1})
		w.plans = append(w.plans, plan(w.setup.Scenario, e))
	}
	w.narrowed = e.Narrowed
	return level
}

func (w *widening) allows(deviations, runs int) bool {
	if w.Bound != nil {
		return deviations <= *w.Bound
	}
	return deviations == 0 || w.result.Runs+runs <= defaultRuns
}

// runLevel runs the schedules with one number of deviations, and returns those with one more.
func (w *widening) runLevel(ctx context.Context, level []*branch) (next []*branch, finished bool, _ error) {
	r := w.result
	for i, b := range level {
		if ctx.Err() != nil || max(r.States, len(next)) > maxStates {
			r.Doubt = stopped
		}
		if r.Doubt != "" {
			return nil, false, nil
		}
		r.Runs++
		choices, err := w.follow(b.plan, b.route())
		if err != nil {
			return nil, false, fmt.Errorf("run %d of the exhaustive search: %w", r.Runs, err)
		}
		if b.parent != nil && (b.at >= len(choices) || choices[b.at].State != b.state) {
			r.Doubt, r.Deviations = "the same schedule gave another run: the lock is not deterministic, or keeps state "+
				"from one run to the next", -1
			return nil, false, nil
		}
		if next = w.expand(next, b, choices); r.Doubt != "" || r.Found != nil && !w.All {
			return nil, false, nil
		}
		w.report(Progress{Deviations: r.Deviations + 1, Done: i + 1, Schedules: len(level)}, r)
	}
	return next, true, nil
}

// follow makes one run. The states of its choices include the plan.
func (w *widening) follow(plan int, route trail.Route) ([]trail.Choice, error) {
	setup := w.setup
	route.Properties = w.properties
	setup.Plan = w.plans[plan]
	explored, err := w.explore(runner.Exploration{Setup: setup, Route: &route}, w.result)
	if err != nil {
		return nil, err
	}
	t := explored.Trail
	w.narrowed, w.unfinished = w.narrowed || t.Narrowed, w.unfinished || t.Unfinished
	for i := range t.Choices {
		t.Choices[i].State = sim.Mix(t.Choices[i].State, uint64(plan), 0)
	}
	return t.Choices, nil
}

// expand appends the alternatives that a run passed after its last deviation, up to the first known state.
func (w *widening) expand(next []*branch, b *branch, choices []trail.Choice) []*branch {
	if w.merges && !w.consistent(choices) {
		w.result.Doubt, w.result.Deviations = "equal states had different futures: the lock's machines share memory, or "+
			"it is not deterministic", -1
	}
	for at := b.at + 1; at < len(choices) && !w.visited[choices[at].State]; at++ {
		if w.result.States++; w.merges {
			w.visited[choices[at].State] = true
		}
		for way := 1; way < choices[at].Ways; way++ {
			next = append(next, &branch{parent: b, plan: b.plan, at: at, way: way, state: choices[at].State})
		}
	}
	return next
}

// consistent records where each step of a run led, and reports whether it has always led there. Runs go on beyond a
// known state, so each merge is tested.
func (w *widening) consistent(choices []trail.Choice) bool {
	for i, c := range choices {
		step, to := sim.Mix(c.State, uint64(c.Taken), 0), uint64(0)
		if i+1 < len(choices) {
			to = choices[i+1].State
		}
		if before, known := w.leads[step]; known && before != to {
			return false
		}
		w.leads[step] = to
	}
	return true
}

// walk makes a random run, and reports whether the search has been in all its states.
func (w *widening) walk(seed uint64) (known bool, _ error) {
	choices, err := w.follow(int(seed%uint64(len(w.plans))), trail.Route{Walk: seed})
	known = w.consistent(choices)
	for _, c := range choices {
		w.walked[c.State], known = true, known && w.visited[c.State]
	}
	w.result.Walked = len(w.walked)
	return known, err
}

// AtMost words a bound on deviations.
func AtMost(deviations int) string { return "at most " + quantity.Plural(deviations, "deviation") }
