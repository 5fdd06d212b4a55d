package launch

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// Options are the values of a test's flags, as the user has written them. Those of switches are parsed.
type Options struct {
	Seeds, Budget, Shrink, Seed, Scenario, Strict, FailOn, Out, Build, Format string
	FailFast, IgnoreKnown, Oversleep, Record                                  bool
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

	failFastFlag    = switchSetting("failfast", "stop each lock at its first defect; unlike -failfast, other tests go on")
	ignoreKnownFlag = switchSetting("ignoreknown", "disregard the Lock's Known, to show the accepted defects")
	oversleepFlag   = switchSetting("oversleep", "false makes waiters poll as often as they would, which is slower")
	recordFlag      = switchSetting("record", "write the cases that pass to picklock.cases.yaml; they must keep passing")
)

// readOptions comes before the build, which can take minutes.
func readOptions() (o Options, err error) {
	truth := func(f *option, otherwise bool) bool {
		is, invalid := f.truth(otherwise)
		err = cmp.Or(err, invalid)
		return is
	}
	o = Options{
		Seeds: seedsFlag.String(), Budget: budgetFlag.String(), Shrink: shrinkFlag.String(), Seed: seedFlag.String(),
		Scenario: scenarioFlag.String(), Strict: strictFlag.String(), FailOn: failOnFlag.String(), Out: outFlag.String(),
		Build: buildFlag.String(), Format: formatFlag.String(), FailFast: truth(failFastFlag, false),
		IgnoreKnown: truth(ignoreKnownFlag, false), Oversleep: truth(oversleepFlag, true), Record: truth(recordFlag, false),
	}
	return o, err
}

// option is a flag that defaults to a variable. The variable is read when the value is needed: go test knows only of
// what is read while the tests run, and would otherwise reuse a pass after the variable has changed.
type option struct {
	flag     string
	variable string
	value    *string // nil until the flag is set
	isSwitch bool
}

func setting(name, about string) *option {
	o := &option{flag: "picklock." + name, variable: "PICKLOCK_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))}
	flag.Var(o, o.flag, about)
	return o
}

// switchSetting is a setting whose flag needs no value.
func switchSetting(name, about string) *option {
	o := setting(name, about)
	o.isSwitch = true
	return o
}

// truth is the value of a switch. A word after the bare flag is neither its value nor, to go test, a package.
func (o *option) truth(otherwise bool) (bool, error) {
	last := len(os.Args) - flag.NArg() - 1
	if flag.NArg() > 0 && last > 0 && strings.TrimLeft(os.Args[last], "-") == o.flag {
		return false, fmt.Errorf("-%s %s: write a value after =, and name packages before this flag", o.flag, flag.Arg(0))
	}
	is, err := strconv.ParseBool(cmp.Or(o.String(), strconv.FormatBool(otherwise)))
	if err != nil {
		return false, fmt.Errorf("-%s %s: want true or false", o.flag, o)
	}
	return is, nil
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
