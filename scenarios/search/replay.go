package search

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// Replay is a run that can be run again, and what is to be seen then. Its text is the replay file:
//
//	picklock replay 3
//	program v0.1.0
//	implementation redis/getset
//	transport direct
//	strategy pct
//	seed 17
//	hash 00c0ffee00c0ffee
//	violated mutual-exclusion
//	kind overlap
//	mechanism R1
//	plan
//	  crash c1 on c1 after SETNX or on c1 after EVAL
//	decisions
//	  c1>redis SETNX #1 takes 1.5ms
//	scenario
//	  | name: dead-record
//	  | clients: 3
//	  | ...
//	end
//
// The lines come in this order; those of the strategy, of the kind, of the mechanism and of decisions may be missing. A
// line such as "oversleep after-2" before the seed says that waiters skip attempts, see runner.Oversleep. The line
// "flood cut-at-share" after it says that a flood of requests ended the run, see runner.Setup.WholeFlood.
// A line such as "number 2" before the plan picks one of several violations that fit the lines above it.
//
// The plan says what goes wrong and the decisions how long messages and spans of programs take; the seed decides
// everything else. A decision about something that does not occur has no effect.
//
// With "holds" in the place of "violated" the file tells of a run that must not show the violation, as one does once
// the lock is repaired.
type Replay struct {
	// Program is the version that wrote the file: another version may run differently.
	Program string
	// The Strategy of the Setup is the one that found the run.
	runner.Setup
	// Build is "instrumented" or "plain" for a user-supplied lock; "" if the file does not say.
	Build string
	Hash  uint64
	// CutShort says that a flood of requests ended the run. Without it, none does.
	CutShort bool
	// Wanted is the violation, and Holds says that it must not be seen.
	runner.Wanted
	Holds bool
	// Number is the place of the violation among those of its property, from 1. It is 0 if Wanted says enough.
	Number int
	// Caveats say what the file does not record. They matter only if the run has changed.
	Caveats []string
}

// ReplayFile is the name of the file in the folder of a violation.
const ReplayFile = "replay.txt"

const (
	replayFormat  = "picklock replay "
	replayVersion = "3"

	flood, cutAtShare = "flood", "cut-at-share"
)

// checkFlood checks the value that says how a flood ended a saved run.
func checkFlood(value string) error {
	if value != cutAtShare && value != cutByPace {
		return errors.New("want " + cutAtShare)
	}
	return nil
}

// replayLine is a line "key value" of a replay file: how it is read and written.
type replayLine struct {
	key, example string
	optional     bool
	read         func(r *Replay, value string) error
	write        func(r *Replay) string // "" leaves the line out
}

// replayLines are those between the first line and the plan, in their order.
var replayLines = []replayLine{
	{"program", "v0.1.0", false, func(r *Replay, value string) error {
		r.Program = value
		return nil
	}, func(r *Replay) string { return r.Program }},
	{"implementation", "redis/getset", false, func(r *Replay, value string) error {
		r.Implementation = value
		_, err := r.Locks.Lookup(value)
		return err
	}, func(r *Replay) string { return r.Implementation }},
	{"transport", "direct", false, func(r *Replay, value string) error {
		if r.Transport = runner.Transport(value); r.Transport != runner.Direct && r.Transport != runner.Wire {
			return errors.New("want direct or wire")
		}
		return nil
	}, func(r *Replay) string { return string(r.Transport) }},
	{"build", "instrumented", true, func(r *Replay, value string) (err error) {
		r.Build, err = parseBuild(value)
		return err
	}, func(r *Replay) string { return r.Build }},
	{"strategy", "pct", true, func(r *Replay, value string) error {
		if r.Strategy = value; slices.Contains(strategy.Names(), value) || value == "exhaustive" {
			return nil
		}
		return fmt.Errorf("want one of %s", strings.Join(strategy.Names(), ", "))
	}, func(r *Replay) string { return r.Strategy }},
	{"oversleep", "after-2", true, func(r *Replay, value string) (err error) {
		r.Oversleep, err = runner.ParseOversleep(value)
		return err
	}, func(r *Replay) string { return r.Oversleep.String() }},
	{flood, cutAtShare, true, func(r *Replay, value string) error {
		r.CutShort = true
		return checkFlood(value)
	}, func(r *Replay) string {
		if r.CutShort {
			return cutAtShare
		}
		return ""
	}},
	{"seed", "17", false, func(r *Replay, value string) (err error) {
		if r.Seed, err = strconv.ParseUint(value, 10, 64); err != nil {
			return fmt.Errorf("want a number from 0 to %d", uint64(1<<64-1))
		}
		return nil
	}, func(r *Replay) string { return strconv.FormatUint(r.Seed, 10) }},
	{"hash", "00c0ffee00c0ffee", false, func(r *Replay, value string) (err error) {
		if r.Hash, err = strconv.ParseUint(value, 16, 64); err != nil || len(value) != 16 {
			return errors.New("want 16 digits of 0-9 and a-f")
		}
		return nil
	}, func(r *Replay) string { return fmt.Sprintf("%016x", r.Hash) }},
	{"holds", "mutual-exclusion", true, func(r *Replay, value string) error {
		r.Holds = true
		return r.judged(value)
	}, func(r *Replay) string {
		if r.Holds {
			return string(r.Property)
		}
		return ""
	}},
	{"violated", "mutual-exclusion", false, (*Replay).judged, func(r *Replay) string {
		if r.Holds {
			return ""
		}
		return string(r.Property)
	}},
	{"kind", findings.KindOverlap, true, func(r *Replay, value string) error {
		if r.Kind = value; !scenarios.IsName(value) {
			return fmt.Errorf("want a kind of violation, such as %s", findings.KindOverlap)
		}
		return nil
	}, func(r *Replay) string { return r.Kind }},
	{"mechanism", "R1", true, func(r *Replay, value string) error {
		if known, ok := mechanism.Named(value); !ok || known.Ref != value {
			return errors.New("want a number such as R1")
		}
		r.Mechanism = value
		return nil
	}, func(r *Replay) string { return r.Mechanism }},
	{"number", "2", true, func(r *Replay, value string) (err error) {
		r.Number, err = strconv.Atoi(value)
		if err != nil || r.Number < 1 {
			return errors.New("want a number from 1")
		}
		return nil
	}, func(r *Replay) string {
		if r.Number > 0 {
			return strconv.Itoa(r.Number)
		}
		return ""
	}},
}

// judged reads the property that the file tells of.
func (r *Replay) judged(value string) error {
	if r.Property = checker.Property(value); !isProperty(r.Property) {
		return fmt.Errorf("want one of %v", checker.Properties())
	}
	return nil
}

func isProperty(p checker.Property) bool {
	return checker.IsProperty(p) || measure.IsResult(p) || upgrade.RetiredProperty(string(p))
}

// planIndent stands before each fault and each decision.
const planIndent = "  "

// scenarioMargin stands before each line of the scenario, so that none is taken for a line of the replay file.
const scenarioMargin = "|"

// String renders the replay file.
func (r *Replay) String() string {
	var b strings.Builder
	b.WriteString(replayFormat + replayVersion + "\n")
	for _, line := range replayLines {
		if value := line.write(r); value != "" {
			b.WriteString(line.key + " " + value + "\n")
		}
	}
	b.WriteString("plan\n")
	for _, fault := range r.Plan {
		b.WriteString(planIndent + fault.String() + "\n")
	}
	if r.Decisions != nil {
		b.WriteString("decisions\n")
	}
	for _, decision := range r.Decisions {
		b.WriteString(planIndent + decision.String() + "\n")
	}
	b.WriteString("scenario\n")
	for line := range strings.Lines(textfile.Clean(string(textOf(r.Scenario)))) {
		b.WriteString(strings.TrimRight(planIndent+scenarioMargin+" "+line, " \n") + "\n")
	}
	b.WriteString("end\n")
	return b.String()
}

// textOf also serves a scenario that was made in Go, and so has no file.
func textOf(s *scenarios.Scenario) []byte {
	if s.Text == nil {
		return s.YAML()
	}
	return s.Text
}

func (f Files) parseReplay(name, text string) (*Replay, error) {
	p, r := newLines(name, text), &Replay{Setup: runner.Setup{Locks: f.Locks, Plan: faults.Plan{}, FixedPlan: true}}
	version, is := strings.CutPrefix(upgrade.Format(p.statement()), replayFormat)
	var old format2
	var err error
	switch {
	case !is:
		err = p.fail("not a replay file: want %q as its first line", replayFormat+replayVersion)
	case version == replayVersion:
		err = r.read(p, replayLines, "scenario", func() error { return r.scenario(p) })
	case version == "2":
		err = r.read(p, old.lines(), "end", func() error { return old.load(r, name) })
	default:
		err = p.fail("it has format %s and this program reads formats 2 and %s: use the version of picklock that wrote it, "+
			"or hunt again", quoteShort(version), replayVersion)
	}
	if err != nil {
		return nil, err
	}
	r.upgradeTableRun(version)
	return r, nil
}

// read reads all but the first line. The plan ends with the line afterPlan.
func (r *Replay) read(p *lines, header []replayLine, afterPlan string, readScenario func() error) error {
	line := p.statement()
	for _, expected := range header {
		key, value, _ := strings.Cut(line, " ")
		switch {
		case key != expected.key && (expected.optional || r.Holds && expected.key == "violated"):
			continue
		case key != expected.key || value == "" || !utf8.ValidString(value):
			return p.fail("%s: want %q", quoteShort(line), expected.key+" "+expected.example)
		}
		err := expected.read(r, value)
		if err != nil {
			return p.fail("%s %q: %v", key, value, err)
		}
		line = p.statement()
	}
	if line != "plan" {
		return p.fail("%s: want \"plan\" or \"mechanism R1\"", quoteShort(line))
	}
	err := r.plan(p, afterPlan)
	if err != nil {
		return err
	}
	err = readScenario()
	if err != nil {
		return err
	}
	line = p.statement()
	if line != "" {
		return p.fail("%s: nothing may follow \"end\"", quoteShort(line))
	}
	return nil
}

const truncated = "the file is truncated: want \"end\" as its last line"

// scenario reads the text of the scenario, and the end.
func (r *Replay) scenario(p *lines) (err error) {
	first := p.read
	var text strings.Builder
	for statement := p.statement(); statement != "end"; statement = p.statement() {
		if statement == "" {
			return p.fail(truncated)
		}
		line, hasMargin := strings.CutPrefix(strings.TrimSpace(p.lines[p.read-1]), scenarioMargin)
		if !hasMargin {
			return p.fail("%s: want %q before each line of the scenario", quoteShort(statement), scenarioMargin)
		}
		text.WriteString(strings.TrimPrefix(line, " ") + "\n")
	}
	r.Scenario, err = parseScenarioAfter(p.name, first, text.String())
	return err
}

// parseScenarioAfter parses a scenario that follows some lines of a file, so that an error names a line of that file.
func parseScenarioAfter(name string, lines int, text string) (*scenarios.Scenario, error) {
	s, err := scenarios.Parse(name, []byte(strings.Repeat("\n", lines)+text))
	if err != nil {
		return nil, err
	}
	s.Text, s.Source = []byte(text), filepath.Join(filepath.Dir(name), scenarios.ScenarioFile)
	return s, nil
}

// plan reads the faults and the decisions, up to a line.
func (r *Replay) plan(p *lines, last string) error {
	for line := p.statement(); line != last; line = p.statement() {
		switch {
		case line == "":
			return p.fail(truncated)
		case line == "end":
			return p.fail("want %q and its text before \"end\"", last)
		case line == "decisions" && r.Decisions == nil:
			r.Decisions = []strategy.Decision{}
		case r.Decisions != nil:
			decision, err := strategy.Parse(line)
			if err != nil {
				return p.fail("%v", err)
			}
			r.Decisions = append(r.Decisions, decision)
		default:
			fault, err := faults.Parse(p.lines[p.read-1])
			var syntax *faults.SyntaxError
			if errors.As(err, &syntax) {
				return fmt.Errorf("%s:%d:%d: fault: %s", p.name, p.read, syntax.Column, syntax.Message)
			}
			if err != nil {
				return p.fail("fault: %v", err)
			}
			r.Plan = append(r.Plan, fault)
		}
	}
	return nil
}

// Played is a replay that was run.
type Played struct {
	*runner.Outcome
	// Same says that it was the very same run: its hash is that of the file.
	Same bool
	// Choice is the violation that the file tells of, and Shows says that it is there.
	Choice runner.Choice
	Shows  bool
	// OtherPattern says that the violation no longer has the bug pattern that the file names.
	OtherPattern bool
}

// Play runs it again, in the setup that ReadReplay made, or another one like that.
func (r *Replay) Play(t *testing.T, setup runner.Setup) (*Played, error) {
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		return nil, err
	}
	return r.judge(outcome), nil
}

// judge looks for the file's violation. A bug pattern only explains it, and can be corrected. But a file that says
// "holds" with a pattern rules out that pattern alone.
func (r *Replay) judge(outcome *runner.Outcome) *Played {
	played := &Played{Outcome: outcome, Same: outcome.Hash == r.Hash}
	played.Choice, played.Shows = outcome.Find(r.sought()...)
	if all := outcome.Violations(r.Property); played.Same && 0 < r.Number && r.Number <= len(all) {
		played.Choice = outcome.Choose(r.Property, all[r.Number-1])
	}
	if !played.Shows && !r.Holds && r.Mechanism != "" {
		played.Choice, played.Shows = outcome.Find(runner.Wanted{Property: r.Property, Kind: r.Kind})
		played.OtherPattern = played.Shows
	}
	return played
}

// sought is the file's violation. Without a property, it is any of the table's results.
func (r *Replay) sought() (all []runner.Wanted) {
	if r.Property != "" {
		return []runner.Wanted{r.Wanted}
	}
	for _, p := range verdict.Properties {
		all = append(all, runner.Wanted{Property: p})
	}
	return all
}

// ReadReplay reads a replay file, or the one in a folder, and makes the setup of its run.
func (f Files) ReadReplay(name string) (r *Replay, setup runner.Setup, err error) {
	info, err := os.Stat(name)
	if err == nil && info.IsDir() {
		name = filepath.Join(name, ReplayFile)
		_, err = os.Stat(name)
	}
	if err != nil {
		return nil, setup, fmt.Errorf("replay %s: %w; name a replay file, or a directory with %s", name,
			errors.Unwrap(err), ReplayFile)
	}
	text, err := readFile(name)
	if err != nil {
		return nil, setup, err
	}
	if r, err = f.parseReplay(name, text); err != nil {
		return nil, setup, err
	}
	setup = r.Setup
	setup.Strategy = "" // the decisions say what it did
	setup.WholeFlood = !r.CutShort
	err = runner.Check(setup)
	if err != nil {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return r, setup, err
}

// Diverge runs a setup again and again, up to so many times, until two runs differ, and returns both and where they
// part. It returns "" when they were all the same.
func Diverge(t *testing.T, setup runner.Setup, times int) (one, other *runner.Outcome, difference string, err error) {
	setup.Trace = sim.Full
	if one, err = runner.Run(t, setup); err != nil {
		return nil, nil, "", err
	}
	for range times {
		if other, err = runner.Run(t, setup); err != nil {
			return nil, nil, "", err
		}
		if difference = sim.FirstDifference(&one.Trace, &other.Trace); difference != "" {
			return one, other, difference, nil
		}
	}
	return one, other, "", nil
}

// ReplayOf is the replay of a run that broke a guarantee.
func ReplayOf(setup runner.Setup, outcome *runner.Outcome, choice runner.Choice) *Replay {
	r := &Replay{Setup: setup, Hash: outcome.Hash, Wanted: choice.Wanted(), CutShort: outcome.CutShort != ""}
	r.Scenario = setup.Concrete()
	r.Transport, r.Build = cmp.Or(r.Transport, runner.Direct), buildOf(setup, outcome)
	r.Strategy = strategy.ForSeed(r.Strategy, r.Seed)
	r.Plan, r.FixedPlan, r.Decisions, r.Oversleep = outcome.Plan, true, outcome.Decisions, outcome.Oversleep
	first, _ := outcome.Find(runner.Wanted{Property: r.Property, Kind: r.Kind, Mechanism: r.Mechanism})
	if !first.Violation.Is(choice.Violation) {
		r.Number = 1 + slices.IndexFunc(outcome.Violations(r.Property), choice.Violation.Is)
	}
	return r
}
