package driver

import (
	"runtime/debug"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// command is the command line that runs this test again, with further flags.
func (tr *trial) command(flags ...string) string {
	words := slices.Concat([]string{"go", "test"}, tr.BuildFlags,
		[]string{"-run", campaign.TestPattern(tr.lock.Test), testedPackage()}, flags)
	if !tr.Options.Oversleep {
		words = append(words, "-picklock.oversleep=false")
	}
	if tr.plain {
		words = append(words, "-picklock.build="+testbuild.Plain)
	}
	return visible.Shell(words...)
}

// testedPackage is the import path, which works in any directory of the module. A test of single files has none.
func testedPackage() string {
	info, found := debug.ReadBuildInfo()
	if !found || !strings.HasSuffix(info.Path, ".test") || strings.HasPrefix(info.Path, "command-line-arguments") {
		return "."
	}
	return strings.TrimSuffix(info.Path, ".test")
}

// seedCommand runs some seeds of a row again. warnings are those that must fail the test, and ignoreKnown is for a
// defect that the lock's entries could accept.
func (tr *trial) seedCommand(row *campaign.Row, seeds string, warnings []string, ignoreKnown bool) string {
	line := tr.command("-picklock.scenario="+row.Scenario.Word(), "-picklock.seed="+seeds)
	if len(warnings) > 0 {
		line += " -picklock.strict=" + strings.Join(warnings, ",")
	}
	if ignoreKnown {
		line += " -picklock.ignoreknown=true"
	}
	return line
}

// rerun is the command of a problem in the machine-readable formats.
func (tr *trial) rerun(row *campaign.Row, reason campaign.Reason) string {
	var warnings []string
	if reason.Kind == campaign.KindWarning {
		warnings = reason.Defects
	}
	return tr.seedCommand(row, reason.Seeds.String(), warnings, len(row.Accepted) > 0 || tr.Options.IgnoreKnown)
}

// footer ends a failure with what may have distorted it, and with the command that runs its seed again.
func (tr *trial) footer(command string) string {
	return strings.Join(append(tr.Build.Notes(), "run it again: "+command), "\n")
}
