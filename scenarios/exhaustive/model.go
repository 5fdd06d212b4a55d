package exhaustive

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// safety lists the properties that a complete search covers. No continuation of a run can undo their violation, so
// they can be checked on abandoned runs.
var safety = []checker.Property{checker.MutualExclusion, checker.ReleaseByOwner, checker.TokenOrder}

// minSession is long enough that no session expires by itself while requests are held back.
const minSession = 20 * strategy.Works

// ordersOnly reports whether the lock is known not to depend on time, so that only the order of requests matters.
func (x *Search) ordersOnly() bool {
	return x.Scenario.Server == scenarios.ZooKeeperMachine && !x.lock.Library
}

func dropsPackets(t faults.Template) bool { return t.Low().Kind == faults.Drop }

// obstacle returns what a complete search would need and this one lacks, or "".
func (x *Search) obstacle() string {
	s := x.Scenario
	ordered := x.ordersOnly()
	switch {
	case x.Wanted.Property != "" && !slices.Contains(safety, x.Wanted.Property):
		return "one of the properties " + names(safety)
	case x.lock.Guarantees.IsJob() || x.lock.Guarantees.IsLoop():
		return "a lock, not a job or a leader loop"
	case x.lock.Library && x.PlainBuild:
		return "the instrumented build"
	case x.lock.Library && len(s.Conditions) > 0:
		return "a scenario without conditions"
	case x.Transport == runner.Wire && !x.lock.Library:
		return "the direct transport"
	case s.Replicas > 0 || len(s.Swarm) > 0 || len(s.Targets) > 0:
		return "a scenario without replicas, swarm or target"
	case slices.ContainsFunc(s.Alone(x.lock.Name).Faults, dropsPackets): // the search would try only one pattern
		return "a scenario without packet loss"
	case ordered && s.Lease < minSession:
		return "a session timeout of at least " + quantity.Literal(minSession)
	case !ordered && (s.Latency.Min%time.Millisecond+s.Latency.Max%time.Millisecond > 0 || s.Latency.Min == 0):
		return "latencies of whole milliseconds, such as 1ms..4ms"
	}
	for _, name := range scenarios.ProgramNames(s.Programs) {
		if s.Programs[name].Rounds != 1 || strings.Contains(name, "/") {
			return "single-threaded clients without repeat, unlike " + name
		}
		for _, step := range s.Programs[name].Steps {
			unfit := step.Verb == scenarios.Work && (step.For.Min < strategy.Works || step.For.Max >= 2*strategy.Works)
			if ordered && (unfit || step.Timed) {
				return fmt.Sprintf(`the steps "lock" and "work %s", not %q`, quantity.Literal(strategy.Works), step)
			}
		}
	}
	return ""
}

// model returns the discretized scenario that is explored, and describes its schedules.
func (x *Search) model(complete bool) (model *scenarios.Scenario, schedules string) {
	model = x.Scenario.Alone(x.Implementation)
	defer model.AsFile()
	if complete {
		model.Heal = model.Until // a slow schedule must not escape its faults
	}
	if complete && x.ordersOnly() {
		model.Tick, model.Latency.Max = 0, scenarios.MaxSpan
		return model, "every order of requests"
	}
	const tick = time.Millisecond
	low := max((model.Latency.Min + tick - 1).Truncate(tick), tick)
	high := max(model.Latency.Max.Truncate(tick), low)
	model.Tick, model.Latency.Min, model.Latency.Max = tick, low, high+tick-1 // a message may arrive anywhere in its tick
	return model, fmt.Sprintf("every order and whole latency from %v to %v", low, high)
}

// plan enumerates the fault plans. Each has at most one of the optional faults.
func plan(model *scenarios.Scenario, e *strategy.Explorer) (plan faults.Plan) {
	chosen := false
	for _, template := range model.Faults {
		if template.Optional() && (chosen || e.Between(0, 1) == 1) {
			continue
		}
		fault, _ := template.Certain().Draw(e)
		plan, chosen = append(plan, fault), chosen || template.Optional()
	}
	return plan
}

func names(properties []checker.Property) string {
	var all []string
	for _, p := range properties {
		all = append(all, string(p))
	}
	return quantity.Choice(all)
}
