package artifact

import (
	"runtime/debug"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

const module = "github.com/picklock-dev/picklock"

// Version is that of picklock in this program, "devel" when the Go tool has not put one into it.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "devel"
	}
	version := info.Main.Version
	for _, dependency := range info.Deps {
		if dependency.Path == module {
			if version = dependency.Version; dependency.Replace != nil {
				version = dependency.Replace.Version
			}
		}
	}
	if version == "" || version == "(devel)" {
		return "devel"
	}
	return version
}

// Of is a run with the story of the violation that was chosen. A choice without one says which property held.
func Of(setup runner.Setup, outcome *runner.Outcome, choice runner.Choice) reports.Run {
	replay := search.ReplayOf(setup, outcome, choice)
	replay.Program, replay.Holds = Version(), choice.Violation.Kind == ""
	run := reports.Run{
		Timeline: outcome.Timeline, Verdicts: outcome.Verdicts, Judging: outcome.Judging, Findings: outcome.Mechanisms,
		Trace: outcome.Trace.WriteJSONL, Replay: replay.String(), Hash: outcome.Hash, Evidence: outcome.Evidence,
	}
	if setup.Scenario.Source != "" {
		run.Scenario = replay.Scenario.Text
	}
	if lines := outputLines(outcome.Output); len(lines) > 0 {
		run.Output = strings.Join(lines, "\n") + "\n"
	}
	if replay.Holds {
		return run
	}
	measured := Measure(outcome, choice)
	run.Story = new(storyOf(outcome, choice, measured))
	if measured != nil {
		measured.describe(&run)
		return run
	}
	run.Defect = defectName(outcome, choice)
	run.Fix = Fix(outcome, choice, run.Defect)
	return run
}

// Fix is the advice for a violation with a name. It is "" if the run has no evidence.
func Fix(outcome *runner.Outcome, choice runner.Choice, name string) string {
	if outcome.Evidence == nil {
		return ""
	}
	data := cause.Join(outcome.Timeline, outcome.Timeline.Header.Lock, outcome.Evidence)
	v := cause.Violated{Property: choice.Property, Violation: choice.Violation}
	return cause.Observed(data.Facts(v, data.Explain(v.Violation))).Fix(name)
}

// defectName is the name of a violation's defect. One that was chosen by its property, as in a replay, gets the run's
// name for that property if it is the violation that gives the name.
func defectName(outcome *runner.Outcome, choice runner.Choice) string {
	if choice.Defect.Name == "" && outcome.Evidence != nil {
		named, _ := outcome.Defect(func(p checker.Property) bool { return p == choice.Property })
		if named.Violation.Kind == choice.Violation.Kind && slices.Equal(named.Violation.Events, choice.Violation.Events) {
			return named.Defect.Name
		}
	}
	return choice.Defect.Name
}

// Shrunk is a run that was shrunk, with a script to read, to change and to run again.
func Shrunk(shrunk *search.Shrunk) reports.Run {
	run := Of(shrunk.Setup, shrunk.Outcome, shrunk.Choice)
	replay := search.ReplayOf(shrunk.Setup, shrunk.Outcome, shrunk.Choice)
	replay.Program, replay.Scenario, replay.Decisions = Version(), shrunk.Setup.Scenario, shrunk.Setup.Decisions
	run.Replay, run.Scenario = replay.String(), shrunk.Setup.Scenario.Text
	again := "Run it again with: picklock replay " + search.ScriptFile
	if entry, err := shrunk.Setup.Locks.Lookup(shrunk.Setup.Implementation); err == nil && entry.Library {
		again += " --in PACKAGE (the package of " + entry.Name + ")"
	}
	prose := append(prose(run.Story), "", again,
		"After editing, record the new result with --rewrite.")
	run.Script = search.ScriptOf(shrunk.Setup, shrunk.Outcome, prose).String()
	return run
}

// prose is a story without its steps, which a script shows itself.
func prose(story *story.Story) []string {
	short := *story
	short.Steps, short.Omitted, short.Sections = nil, 0, nil
	lines := strings.Split(strings.TrimSpace(short.String()), "\n")
	return slices.CompactFunc(lines, func(a, b string) bool { return a == "" && b == "" })
}
