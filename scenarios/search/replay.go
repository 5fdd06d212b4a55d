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
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// Replay is a run that can be run again, and what is to be seen then. Its text is the replay file:
//
//	picklock replay 2
//	program v0.1.0
//	scenario dead-record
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
//	end
//
// The lines come in this order; those of the strategy, of the kind, of the mechanism and of decisions may be missing. A
// line such as "oversleep after-2" before the seed says that waiters skip attempts, see runner.Oversleep. The line
// "idle-rounds skipped" after it says the same of idle machines, see runner.Setup.AllIdleRounds. For the line
// "reply-timeout reached" after that, see runner.Setup.NoReplyTimeout, and for "flood cut-at-share"
// see runner.Setup.WholeFlood. "flood cut-short" is the same with runner.Setup.FloodByPace.
//
// A scenario is one that comes with the program, or the file scenario.yaml beside the replay file. The plan says what
// goes wrong and the decisions how long messages and spans of programs take; the seed decides everything else. A
// decision about something that does not occur has no effect.
//
// With "holds" in the place of "violated" the file tells of a run that must not show the violation, as one does once
// the lock is repaired.
type Replay struct {
	// Program is the version that wrote the file: another version may run differently.
	Program string
	// Named is the scenario's name, or ScenarioFile. The scenario of the Setup is found by it.
	Named string
	// The Strategy of the Setup is the one that found the run.
	runner.Setup
	// Build is "instrumented" or "plain" for a user-supplied lock; "" if the file does not say.
	Build string
	Hash  uint64
	// SkippedRounds is runner.Outcome.SkippedIdleRounds. Without it the run is replayed with all rounds.
	SkippedRounds bool
	// ReplyTimedOut is that of runner.Outcome. Without it the run is replayed with NoReplyTimeout, unless Holds is set.
	ReplyTimedOut bool
	// CutShort says that a flood of requests ended the run. Without it, none does.
	CutShort bool
	// Wanted is the violation, and Holds says that it must not be seen.
	runner.Wanted
	Holds bool
}

// ReplayFile is the name of the file in the folder of a violation.
const ReplayFile = "replay.txt"

const (
	replayFormat  = "picklock replay "
	replayVersion = "2"

	// A file without this setting is run with all rounds, as releases up to 51a622b8 ran it.
	idleRounds, skipped = "idle-rounds", "skipped"

	replyTimeout, reached = "reply-timeout", "reached"

	flood, cutAtShare, cutByPace = "flood", "cut-at-share", "cut-short"
)

// readFlood reads how a flood ended a saved run.
func readFlood(value string, setup *runner.Setup) error {
	if value != cutAtShare && value != cutByPace {
		return errors.New("want " + cutAtShare + " or " + cutByPace)
	}
	setup.FloodByPace = value == cutByPace
	return nil
}

func floodOf(setup *runner.Setup) string {
	if setup.FloodByPace {
		return cutByPace
	}
	return cutAtShare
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
	{"scenario", "dead-record", false, func(r *Replay, value string) error {
		if r.Named = value; value != scenarios.ScenarioFile && !scenarios.IsName(value) {
			return fmt.Errorf("want the name of a scenario, or %s for the file beside this one", scenarios.ScenarioFile)
		}
		return nil
	}, func(r *Replay) string { return r.Named }},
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
	{idleRounds, skipped, true, func(r *Replay, value string) error {
		if r.SkippedRounds = value == skipped; !r.SkippedRounds {
			return errors.New("want " + skipped)
		}
		return nil
	}, func(r *Replay) string {
		if r.SkippedRounds {
			return skipped
		}
		return ""
	}},
	{replyTimeout, reached, true, func(r *Replay, value string) error {
		r.ReplyTimedOut = value == reached
		if !r.ReplyTimedOut {
			return errors.New("want " + reached)
		}
		return nil
	}, func(r *Replay) string {
		if r.ReplyTimedOut {
			return reached
		}
		return ""
	}},
	{flood, cutAtShare, true, func(r *Replay, value string) error {
		r.CutShort = true
		return readFlood(value, &r.Setup)
	}, func(r *Replay) string {
		if r.CutShort {
			return floodOf(&r.Setup)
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
	{"kind", checker.KindOverlap, true, func(r *Replay, value string) error {
		if r.Kind = value; !scenarios.IsName(value) {
			return fmt.Errorf("want a kind of violation, such as %s", checker.KindOverlap)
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
}

// judged reads the property that the file tells of.
func (r *Replay) judged(value string) error {
	if r.Property = checker.Property(value); !isProperty(r.Property) {
		return fmt.Errorf("want one of %v", checker.Properties())
	}
	return nil
}

func isProperty(p checker.Property) bool {
	return p.Known() || measure.IsResult(p) || upgrade.RetiredProperty(string(p))
}

// planIndent stands before each fault and each decision.
const planIndent = "  "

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
	b.WriteString("end\n")
	return b.String()
}

func (f Files) parseReplay(name, text string) (*Replay, error) {
	p, r := newLines(name, text), &Replay{Setup: runner.Setup{Locks: f.Locks, Plan: faults.Plan{}, FixedPlan: true}}
	version, is := strings.CutPrefix(upgrade.Format(p.statement()), replayFormat)
	if !is {
		return nil, p.fail("not a replay file: want %q as its first line", replayFormat+replayVersion)
	}
	if version != replayVersion {
		return nil, p.fail("it has format %s and this program reads format %s: use the version of picklock that wrote it, "+
			"or hunt again", quoteShort(version), replayVersion)
	}
	line := p.statement()
	for _, expected := range replayLines {
		key, value, _ := strings.Cut(line, " ")
		switch {
		case key != expected.key && (expected.optional || r.Holds && expected.key == "violated"):
			continue
		case key != expected.key || value == "" || !utf8.ValidString(value):
			return nil, p.fail("%s: want %q", quoteShort(line), expected.key+" "+expected.example)
		}
		if err := expected.read(r, value); err != nil {
			return nil, p.fail("%s %q: %v", key, value, err)
		}
		line = p.statement()
	}
	if line != "plan" {
		return nil, p.fail("%s: want \"plan\" or \"mechanism R1\"", quoteShort(line))
	}
	if err := r.plan(p); err != nil {
		return nil, err
	}
	if line := p.statement(); line != "" {
		return nil, p.fail("%s: nothing may follow \"end\"", quoteShort(line))
	}
	return r, nil
}

// plan reads the faults, the decisions and the end.
func (r *Replay) plan(p *lines) error {
	for line := p.statement(); line != "end"; line = p.statement() {
		switch {
		case line == "":
			return p.fail("the file is truncated: want \"end\" as its last line")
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
	// Choice is the violation that the file tells of. Shows says that it is there, by the same mechanism if there is one.
	Choice runner.Choice
	Shows  bool
}

// load finds the scenario and makes sure that the plan fits it. folder is where the replay file lies.
func (r *Replay) load(folder string) (runner.Setup, error) {
	word := r.Named
	if word == scenarios.ScenarioFile {
		word = filepath.Join(folder, word)
	}
	setup := r.Setup
	setup.Strategy = "" // the decisions say what it did
	setup.AllIdleRounds = !r.SkippedRounds
	setup.NoReplyTimeout, setup.WholeFlood = !r.ReplyTimedOut && !r.Holds, !r.CutShort
	var err error
	if setup.Scenario, err = scenarios.Load(word); err != nil {
		return setup, err
	}
	return setup, runner.Check(setup)
}

// Play runs it again, in the setup that ReadReplay made, or another one like that.
func (r *Replay) Play(t *testing.T, setup runner.Setup) (*Played, error) {
	outcome, err := r.finish(t, setup)
	if err != nil {
		return nil, err
	}
	outcome = r.asRecordedWithoutReplyTimeout(t, setup, outcome)
	played := &Played{Outcome: outcome, Same: outcome.Hash == r.Hash}
	played.Choice, played.Shows = outcome.Find(r.Wanted)
	if wanted := r.Wanted; !played.Shows && played.Same && !r.Holds && mayBeWithdrawn(r.Mechanism, setup) {
		wanted.Mechanism = ""
		played.Choice, played.Shows = outcome.Find(wanted)
	}
	return played, nil
}

// finish runs a setup. A recorded plan has the source line of each stall that struck, so one with a number did
// not. It can strike now if this release preempts the lock in more places. Then the run without it is the recorded
// one, provided that its hash says so.
func (r *Replay) finish(t *testing.T, setup runner.Setup) (*runner.Outcome, error) {
	isNumbered := func(f faults.Fault) bool { return f.Kind == faults.Stall && f.Path == "" }
	outcome, err := runner.Finish(t, setup)
	if err != nil || outcome.Hash == r.Hash || !slices.ContainsFunc(setup.Plan, isNumbered) {
		return outcome, err
	}
	const unreachedSite = 1_000_000 // the fault stays, since its trigger is an event of the run
	setup.Plan = slices.Clone(setup.Plan)
	for i, f := range setup.Plan {
		if isNumbered(f) {
			setup.Plan[i].Count = unreachedSite
		}
	}
	if recorded, err := runner.Finish(t, setup); err == nil && recorded.Hash == r.Hash {
		return recorded, nil
	}
	return outcome, nil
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
	if setup, err = r.load(filepath.Dir(name)); err != nil {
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
	r := &Replay{Named: setup.Scenario.Name, Setup: setup, Hash: outcome.Hash, Wanted: choice.Wanted()}
	if setup.Scenario.Source != "" {
		r.Named = scenarios.ScenarioFile
	}
	r.Transport, r.Build = cmp.Or(r.Transport, runner.Direct), buildOf(setup, outcome)
	r.Strategy = strategy.ForSeed(r.Strategy, r.Seed)
	r.Plan, r.FixedPlan, r.Decisions, r.Oversleep = outcome.Plan, true, outcome.Decisions, outcome.Oversleep
	r.SkippedRounds = outcome.SkippedIdleRounds
	r.ReplyTimedOut, r.CutShort = outcome.ReplyTimedOut, outcome.CutShort != ""
	return r
}
