package picklock

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// A test's options. Each can also be set in the environment, as PICKLOCK_SEEDS and so on.
var (
	seedsFlag    = setting("seeds", "how many seeds of each scenario to run, such as 1000")
	budgetFlag   = setting("budget", "after the default seeds, run more until this much time has passed, such as 10m")
	shrinkFlag   = setting("shrink", "time limit for shrinking a failure, such as 10s (default 2m)")
	seedFlag     = setting("seed", "the seed to run, as a failure names it, or a range such as 1001-2000")
	scenarioFlag = setting("scenario", "the scenario to run: a name from the suite, or a file")
	outFlag      = setting("out", "the directory for failure reports (default picklock-out beside the test)")
	buildFlag    = setting("build", "instrumented or plain (default instrumented, or plain where that cannot be built)")
)

func setting(name, about string) *string {
	return flag.String("picklock."+name, os.Getenv("PICKLOCK_"+strings.ToUpper(name)), about)
}

// shortSeeds is how many seeds of each scenario run with -short.
const shortSeeds = 5

// choose picks what the flags name.
func choose(c *campaign.Campaign) error {
	if name := *scenarioFlag; name != "" {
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
			s, err := scenarios.Load(name)
			if err != nil {
				return err
			}
			chosen = append(chosen, s)
		}
		c.Scenarios = chosen
	}
	if *seedFlag != "" {
		seeds, err := scenarios.ParseSeeds(*seedFlag)
		if err != nil {
			return fmt.Errorf("-picklock.seed: %w", err)
		}
		c.Seeds = seeds
	} else if *seedsFlag != "" {
		n, err := strconv.Atoi(*seedsFlag)
		if err != nil || n < 1 {
			return fmt.Errorf("-picklock.seeds %s: want a number of seeds, such as 1000", *seedsFlag)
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
