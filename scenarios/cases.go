package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/document"
)

// Cases says where the seeds of a scenario without a workload of its own take theirs from.
type Cases string

// The ways to draw cases.
const (
	// Crossed combines the suite's workloads and faults with conditions, so that every pair occurs.
	Crossed Cases = "crossed"
	// Extreme gives a workload of the suite one quantity at its extreme.
	Extreme Cases = "extreme"
	// Generated draws random programs, faults and conditions.
	Generated Cases = "generated"
	// Enumerated has one case for each step of the program and each disturbance, see Scenario.Survey.
	Enumerated Cases = "enumerated"
)

// besideCases are the keys that a scenario with Cases can have. Each seed draws the others.
var besideCases = []string{
	"name", "about", "needs", "cases", "server", "servers", "replicas", "lock", "seeds", "strategy", "implementations",
	"survey", "black-box", "as-deployed", "unexcused", "timing",
}

// unlessDrawn makes the keys that a seed draws an error in a scenario with Cases.
func unlessDrawn(all []key) []key {
	for i, k := range all {
		if slices.Contains(besideCases, k.name) {
			continue
		}
		all[i].read = func(s *Scenario, value document.Value) error {
			if s.Cases == "" {
				return k.read(s, value)
			} else if value != (document.Value{}) {
				return fmt.Errorf("%s: with \"cases: %s\" each seed draws it; remove one of the two keys", k.name, s.Cases)
			}
			return nil
		}
		all[i].write = func(s *Scenario) string {
			if s.Cases != "" {
				return ""
			}
			return k.write(s)
		}
	}
	return all
}

// conditionsKey leaves the names to the plan stage, which knows the lock that they must apply to.
var conditionsKey = scalar("conditions", func(s *Scenario, text string) error {
	for _, name := range commaList(strings.ToLower(text)) {
		if !IsName(name) || slices.Contains(s.Conditions, name) {
			return fmt.Errorf("conditions %q: want different names with commas, such as \"same-pid, slow-network\"", text)
		}
		s.Conditions = append(s.Conditions, name)
	}
	return nil
}, func(s *Scenario) string { return strings.Join(s.Conditions, ", ") })

// surveyKey leaves its text to the plan stage.
var surveyKey = scalar("survey", func(s *Scenario, text string) error {
	if s.Survey = text; text != "" && s.Cases != Enumerated {
		return fmt.Errorf("survey: it is for \"cases: %s\"; remove it", Enumerated)
	}
	return nil
}, func(s *Scenario) string {
	if s.Survey == "" {
		return ""
	}
	return document.Quote(s.Survey)
})
