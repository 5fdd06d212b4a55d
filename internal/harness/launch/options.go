package launch

import (
	"flag"
	"os"
	"strings"
)

// Options are the values of a test's flags, as the user has written them.
type Options struct {
	Seeds, Budget, Shrink, Seed, Scenario, Strict, FailOn, Out, Build, Format string
	FailFast, IgnoreKnown, Oversleep, Record                                  string
}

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

func readOptions() Options {
	return Options{
		Seeds: seedsFlag.String(), Budget: budgetFlag.String(), Shrink: shrinkFlag.String(), Seed: seedFlag.String(),
		Scenario: scenarioFlag.String(), Strict: strictFlag.String(), FailOn: failOnFlag.String(), Out: outFlag.String(),
		Build: buildFlag.String(), Format: formatFlag.String(), FailFast: failFastFlag.String(),
		IgnoreKnown: ignoreKnownFlag.String(), Oversleep: oversleepFlag.String(), Record: recordFlag.String(),
	}
}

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
