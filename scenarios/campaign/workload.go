package campaign

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// workloadOf sums up what the clients of a scenario do with a lock.
func workloadOf(s *scenarios.Scenario, lock impl.Entry) *measure.Workload {
	w := &measure.Workload{Loop: lock.Guarantees.IsLoop()}
	note := func(to *[]string, step scenarios.Step) {
		text := quantity.Literal(step.For.Min)
		if step.For.Max != step.For.Min {
			text += ".." + quantity.Literal(step.For.Max)
		}
		if !slices.Contains(*to, text) {
			*to = append(*to, text)
		}
	}
	for _, name := range scenarios.ProgramNames(s.Programs) {
		program := s.Programs[name]
		sectionEnd, isStarting := 0, !w.Loop && program.Rounds == 1
		for i, step := range program.Steps {
			isStarting = isStarting && step.Verb == scenarios.Wait
			switch sectionEnd = max(sectionEnd, step.SkipTo); {
			case step.Verb == scenarios.Work || step.Verb == scenarios.Lead || step.Verb == scenarios.Run:
				note(&w.Work, step)
			case isStarting:
				note(&w.Delay, step)
			case step.Verb == scenarios.Wait && i >= sectionEnd:
				note(&w.Think, step)
			case step.Verb == scenarios.Lock && step.For.Max > 0:
				note(&w.Timeouts, step)
			case step.Verb == scenarios.Write:
				w.Writes = true
			}
		}
	}
	expectation, _ := s.Expects(lock.Name)
	w.Options, w.Pause = optionsOf(s, lock, expectation), pauseOption(lock)
	w.Faults = faultsOf(s, expectation)
	w.NoResend, w.Tick = trial.LacksResends(s, lock), runner.UnusualTick(s)
	return w
}

// optionsOf gives the value of each option in a run, since locks can also differ in their defaults.
func optionsOf(s *scenarios.Scenario, lock impl.Entry, e scenarios.Expectation) map[string]string {
	options := map[string]string{}
	for _, knob := range lock.Knobs {
		options[knob.Name] = knob.Default
	}
	if lock.Servers {
		options[string(scenarios.VaryServers)] = strconv.Itoa(max(s.Servers, 1))
	}
	maps.Copy(options, e.Knobs)
	return options
}

// pauseOption names the option for the first pause of a lock whose waiters poll; "" for any other lock.
func pauseOption(lock impl.Entry) string {
	has := func(name string) bool {
		return slices.ContainsFunc(lock.Knobs, func(k impl.Knob) bool { return k.Name == name })
	}
	switch {
	case !has("jitter"), strings.HasPrefix(lock.Name, "redis/pubsub"): // it polls only if its subscription fails
		return ""
	case has("interval"):
		return "interval"
	}
	return "retry"
}

// faultsOf lists the faults that a scenario states, and says from what its seeds draw others.
func faultsOf(s *scenarios.Scenario, e scenarios.Expectation) (all []string) {
	for _, fault := range s.FaultsFor(e) {
		all = append(all, fault.String())
	}
	var kinds []string
	for _, kind := range s.Swarm {
		kinds = append(kinds, kind.String())
	}
	if len(kinds) > 0 {
		all = append(all, "drawn from "+quantity.List(kinds))
	}
	for _, role := range s.Targets {
		all = append(all, fmt.Sprint("the fault table at c1's ", role))
	}
	for _, condition := range s.Conditions {
		all = append(all, "the condition "+condition)
	}
	return all
}
