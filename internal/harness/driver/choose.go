package driver

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// shortSeeds is how many seeds of each scenario run with -short.
const shortSeeds = 5

// choose picks what the flags name.
func (tr *trial) choose(c *campaign.Campaign) (err error) {
	lock := tr.lock
	c.Oversleep, c.Brief = tr.Options.Oversleep, tr.Options.Oversleep
	if name := tr.Options.Scenario; name != "" {
		var chosen []*scenarios.Scenario
		var names []string
		for _, s := range c.Scenarios {
			if names = append(names, s.Name); s.Name == name {
				chosen = append(chosen, s)
			}
		}
		if len(chosen) == 0 && !strings.ContainsAny(name, "./\\") {
			return fmt.Errorf("-picklock.scenario %s: the suite has %s", name, strings.Join(names, ", "))
		} else if len(chosen) == 0 {
			tr.inputs = append(tr.inputs, name)
			s, err := lock.Load(name)
			if err != nil {
				return err
			}
			if err := runner.Check(runner.Setup{Scenario: s, Implementation: lock.Name, Locks: c.Locks, Seed: 1}); err != nil {
				return fmt.Errorf("-picklock.scenario %s does not fit: %w; correct the file, or choose the test with -run",
					name, err)
			}
			chosen = append(chosen, s)
		}
		c.Scenarios = chosen
	}
	if tr.Options.Seed != "" {
		seeds, err := scenarios.ParseSeeds(tr.Options.Seed)
		if err != nil {
			return fmt.Errorf("-picklock.seed: %w", err)
		}
		c.Seeds = seeds
	} else if tr.Options.Seeds != "" {
		n, err := strconv.Atoi(tr.Options.Seeds)
		if err != nil || n < 1 {
			return fmt.Errorf("-picklock.seeds %s: want a number of seeds, such as 1000", tr.Options.Seeds)
		}
		c.Seeds = scenarios.SeedsUpTo(n)
	}
	return nil
}

// duration reads an option that is a time of at least least.
func duration(name, text string, least, otherwise time.Duration) (time.Duration, error) {
	if text == "" {
		return otherwise, nil
	}
	d, err := quantity.ParseDuration(text)
	if err != nil || d < least {
		return 0, fmt.Errorf("-picklock.%s %s: want a time, such as 1m", name, text)
	}
	return d, nil
}
