package artifact

import (
	"cmp"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/facts/subject"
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

// Of makes all views of the violation that was chosen: its story, its defect, its fix and Porcupine's page.
// A choice without one says which property held.
func Of(setup runner.Setup, outcome *runner.Outcome, choice runner.Choice) reports.Run {
	replay := search.ReplayOf(setup, outcome, choice)
	replay.Program, replay.Holds = Version(), choice.Violation.Kind == ""
	run := reports.Run{
		Timeline: outcome.Timeline, Verdicts: outcome.Verdicts, Findings: outcome.Mechanisms,
		Trace: outcome.Trace.WriteJSONL, Replay: replay.String(), Hash: outcome.Hash, Evidence: outcome.Evidence,
		Strategy: replay.Strategy,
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
	run.Visualization = porcupinePage(outcome, choice, measured)
	if measured != nil {
		measured.describe(&run)
		choice = measured.Origin
	}
	if choice.Defect.Name == "" {
		choice = outcome.Name(choice)
	}
	run.Defect, run.Fix = choice.Defect.Name, Fix(outcome, choice, choice.Defect.Name)
	return run
}

// Text is the counterexample of a run for a terminal with so many columns, with its defect and its fix.
func Text(run reports.Run, columns int) string {
	return withVerdicts(*run.Story, run.Timeline.History).Wrapped(columns) + story.Advice(run.Defect, run.Fix, columns)
}

// Fix is the advice for a violation with a name. If the facts of the run give none, it goes by the declarations.
func Fix(outcome *runner.Outcome, choice runner.Choice, name string) string {
	if outcome.Evidence == nil {
		return ""
	}
	h := &outcome.Timeline.Header
	declared := cause.Declared(h.Implementation, subject.Of(h), outcome.Evidence.ZooKeeper).Fix(name)
	if accepted.IsWarning(name) {
		return declared
	}
	data := cause.Join(outcome.Timeline, h.Lock, outcome.Evidence)
	v := cause.Violated{Property: choice.Property, Violation: choice.Violation}
	return cmp.Or(cause.Observed(data.Facts(v, data.Explain(v.Violation))).Fix(name), declared)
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
