package driver

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// A test's options. Each can also be set in the environment, as PICKLOCK_SEEDS and so on.
var (
	seedsFlag    = setting("seeds", "how many seeds of each scenario to run, such as 1000")
	budgetFlag   = setting("budget", "after the default seeds, run more until this much time has passed, such as 10m")
	shrinkFlag   = setting("shrink", "time limit for shrinking a failure, such as 10s (default 2m)")
	seedFlag     = setting("seed", "the seed to run, as a failure names it, or a range such as 1001-2000")
	scenarioFlag = setting("scenario", "the scenario to run: a name from the suite, or a file")
	strictFlag   = setting("strict", "the warnings that fail the test: all, or names with commas")
	failOnFlag   = setting("failon", "the level from which a defect fails: critical, high, medium or low (default)")
	outFlag      = setting("out", "the directory for failure reports (default picklock-out beside the test)")
	buildFlag    = setting("build", "instrumented (default) or plain, which finds fewer bugs")
	formatFlag   = setting("result-format", "files for the result of the package's locks, such as junit=junit.xml")

	failFastFlag    = setting("failfast", "true stops each lock at its first defect; unlike -failfast, other tests go on")
	ignoreKnownFlag = setting("ignoreknown", "true disregards the Lock's Known, to show the accepted defects")
	oversleepFlag   = setting("oversleep", "false makes waiters poll as often as they would, which is slower")

	recordFlag = switchSetting("record", "write the cases that pass to picklock.cases.yaml; they must then keep passing")
)

// option is a flag that defaults to a variable. The variable is read when the value is needed: go test knows only of
// what is read while the tests run, and would otherwise reuse a pass after the variable has changed.
type option struct {
	variable string
	value    *string // nil until the flag is set
	isSwitch bool
}

func setting(name, about string) *option {
	o := &option{variable: "PICKLOCK_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))}
	flag.Var(o, "picklock."+name, about)
	return o
}

// switchSetting is a setting whose flag needs no value.
func switchSetting(name, about string) *option {
	o := setting(name, about)
	o.isSwitch = true
	return o
}

func (o *option) IsBoolFlag() bool { return o.isSwitch }

func (o *option) String() string {
	if o.value != nil {
		return *o.value
	}
	return os.Getenv(o.variable)
}

func (o *option) Get() any { return o.String() }

func (o *option) Set(value string) error {
	o.value = &value
	return nil
}

// shortSeeds is how many seeds of each scenario run with -short.
const shortSeeds = 5

// choose picks what the flags name.
func choose(c *campaign.Campaign, lock campaign.Description) error {
	var err error
	if c.Oversleep, err = strconv.ParseBool(cmp.Or(oversleepFlag.String(), "true")); err != nil {
		return fmt.Errorf("-picklock.oversleep %s: want true or false", oversleepFlag)
	}
	c.Brief = c.Oversleep
	if name := scenarioFlag.String(); name != "" {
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
	if seedFlag.String() != "" {
		seeds, err := scenarios.ParseSeeds(seedFlag.String())
		if err != nil {
			return fmt.Errorf("-picklock.seed: %w", err)
		}
		c.Seeds = seeds
	} else if seedsFlag.String() != "" {
		n, err := strconv.Atoi(seedsFlag.String())
		if err != nil || n < 1 {
			return fmt.Errorf("-picklock.seeds %s: want a number of seeds, such as 1000", seedsFlag.String())
		}
		c.Seeds = scenarios.SeedsUpTo(n)
	}
	return nil
}

// truth reads an option that is true or false.
func truth(name string, o *option) (bool, error) {
	is, err := strconv.ParseBool(cmp.Or(o.String(), "false"))
	if err != nil {
		return false, fmt.Errorf("-picklock.%s %s: want true or false", name, o)
	}
	return is, nil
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
