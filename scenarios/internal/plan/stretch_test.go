package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
)

func isExtreme(name string) bool {
	return slices.ContainsFunc(extremeConditions, func(c condition) bool { return c.name == name })
}

// Each default seed has one extreme that the shrinker can lift, and every lock meets them all.
func TestDefaultSeedsReachEveryExtreme(t *testing.T) {
	for kind, l := range subjects() {
		extremes, met := l.scenario("extremes"), map[string]bool{}
		if extremes.Seeds != len(shares()) {
			t.Fatalf("extremes has %d seeds, and a pass has %d", extremes.Seeds, len(shares()))
		}
		for seed := range scenarios.SeedsUpTo(extremes.Seeds).All() {
			s, plan := concrete(t, extremes, l, seed)
			present := slices.DeleteFunc(Present(s, plan), func(name string) bool { return !isExtreme(name) })
			if len(present) != 1 {
				t.Fatalf("%s, seed %d has the extremes %v:\n%s%s", kind, seed, present, s.Text, plan)
			}
			met[present[0]] = true
			if lifted, rest := Lift(present[0], s, plan, l.lease); conditionNamed(present[0]).present(lifted, rest) {
				t.Errorf("%s, seed %d: %s is left in\n%s%s", kind, seed, present[0], lifted.YAML(), rest)
			}
			if err := faults.Validate(plan, s.Machines()); err != nil {
				t.Errorf("%s, seed %d: %v", kind, seed, err)
			}
		}
		if len(met) != len(extremeConditions) {
			t.Errorf("%s meets only %v", kind, met)
		}
	}
}

func TestStretchedWorkloadsAreInTheSuite(t *testing.T) {
	for _, x := range stretches {
		for _, name := range x.workloads {
			if subjects()["every"].scenario(name) == nil && subjects()["ensemble"].scenario(name) == nil {
				t.Errorf("the suite has no %s", name)
			}
		}
	}
}

// A fault that the heal cuts short would not be as extreme as its condition says.
func TestOutagesEndBeforeTheHeal(t *testing.T) {
	l, longest := subjects()["ensemble"], time.Duration(0)
	for seed := range scenarios.SeedsUpTo(len(shares())).All() {
		s, plan := concrete(t, l.scenario("extremes"), l, seed)
		down := slices.DeleteFunc(plan, func(f faults.Fault) bool { return f.Kind != faults.Down })
		if len(down) == 0 {
			continue
		}
		if longest = max(longest, down[0].For); len(down) != len(s.Ensemble()) || down[0].For+s.Lease > s.Heal {
			t.Errorf("seed %d heals at %v:\n%s", seed, s.Heal, down)
		}
	}
	if longest < 10*time.Minute {
		t.Errorf("the longest outage lasts %v", longest)
	}
}
