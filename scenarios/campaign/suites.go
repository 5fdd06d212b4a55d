package campaign

import (
	"bytes"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// SetSuites makes the campaign run each of these locks, jobs and loops in its own suite.
func (c *Campaign) SetSuites(locks []Description) {
	c.Scenarios, c.Only = nil, map[*scenarios.Scenario][]string{}
	for _, lock := range locks {
		for _, s := range lock.Suite() {
			same := func(other *scenarios.Scenario) bool { return bytes.Equal(s.Text, other.Text) }
			if i := slices.IndexFunc(c.Scenarios, same); i >= 0 {
				s = c.Scenarios[i]
			} else {
				c.Scenarios = append(c.Scenarios, s)
			}
			c.Only[s] = append(c.Only[s], lock.Name)
		}
	}
	maps.DeleteFunc(c.Only, func(_ *scenarios.Scenario, names []string) bool { return len(names) == len(locks) })
}
