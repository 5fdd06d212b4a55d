package search

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// ScriptFile is the name of the script in the folder of a run that was shrunk.
const ScriptFile = "shrunk.txt"

// Script is one run as a text to read, to change and to run again: what happens there in prose, the machines, programs
// and faults, the decisions, and what comes of it.
//
//	# c2 and c3 both hold the lock.
//
//	scenario
//	name: dead-record
//	clients: 2
//	program:
//	  c1, c2: [lock, work 1s, unlock]
//	----
//
//	run impl=redis/getset seed=1
//	c1>redis GETSET #1 takes 1.5ms
//	----
//	     2.000ms c1 acquire
//	mutual-exclusion violated: overlap
//
// The lines below the last ---- are what is expected. It is in the format of package datadriven
// (github.com/cockroachdb/datadriven), so a Go test can run a folder of such files.
type Script struct {
	// Prose is what stands before the first command, comments each.
	Prose []string
	runner.Setup
	Expected string
	// Build is as in Replay.
	Build string
	// CutShort is as in Replay.
	CutShort bool
}

// scriptScenario is the command that begins a script.
const scriptScenario = "scenario"

// scriptEnd separates what is run from what is expected.
const scriptEnd = "----"

// String renders the file.
func (s *Script) String() string {
	var b strings.Builder
	for _, line := range s.Prose {
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	fmt.Fprintf(&b, "\nscenario\n%s\n%s\n\n", strings.TrimRight(string(s.Scenario.Text), "\n"), scriptEnd)
	implementation := s.Implementation
	if strings.Contains(implementation, "!") {
		implementation = "(" + implementation + ")"
	}
	fmt.Fprintf(&b, "run impl=%s seed=%d", implementation, s.Seed)
	if s.Transport != runner.Direct {
		fmt.Fprintf(&b, " transport=%s", s.Transport)
	}
	if s.Build != "" {
		b.WriteString(" build=" + s.Build)
	}
	if text := s.Oversleep.String(); text != "" {
		b.WriteString(" oversleep=" + text)
	}
	if s.CutShort {
		b.WriteString(" " + flood + "=" + cutAtShare)
	}
	b.WriteString("\n")
	for _, decision := range s.Decisions {
		b.WriteString(decision.String() + "\n")
	}
	b.WriteString(scriptEnd + "\n" + s.Expected)
	return b.String()
}

// ScriptOf is the script of a run.
func ScriptOf(setup runner.Setup, outcome *runner.Outcome, prose []string) *Script {
	setup.Transport, setup.Oversleep = cmp.Or(setup.Transport, runner.Direct), outcome.Oversleep
	return &Script{prose, setup, Events(outcome), buildOf(setup, outcome), outcome.CutShort != ""}
}

// Play runs the script and returns what comes of it, as Expected has it.
func (s *Script) Play(t *testing.T) (*runner.Outcome, string, error) {
	outcome, err := runner.Finish(t, s.Setup)
	if err != nil {
		return nil, "", err
	}
	return outcome, Events(outcome), nil
}

const nothingViolated = "nothing violated"

// Events renders what happened in a run, one line for each event, and what was violated. Names that would act on a
// terminal or break a line are written so that they do not.
func Events(o *runner.Outcome) string {
	var b strings.Builder
	for _, e := range o.Timeline.Events {
		if line := eventLine(&e); line != "" {
			fmt.Fprintf(&b, "%12s %s\n", milliseconds(e.Time), visible.Line(line))
		}
	}
	violated := 0
	for _, v := range o.Verdicts {
		if v.Result != checker.Violated || v.Skipped {
			continue
		}
		violated++
		var kinds []string
		for _, violation := range v.Violations {
			if !slices.Contains(kinds, violation.Kind) {
				kinds = append(kinds, violation.Kind)
			}
		}
		fmt.Fprintf(&b, "%s violated: %s\n", v.Property, strings.Join(kinds, ", "))
	}
	for _, f := range o.Mechanisms {
		fmt.Fprintf(&b, "%s by %s (%s)\n", f.Property, f.Mechanism.Ref, f.Mechanism.Name)
	}
	if violated == 0 {
		b.WriteString(nothingViolated + "\n")
	}
	return b.String()
}

// milliseconds renders a time with three decimals.
func milliseconds(d time.Duration) string {
	us := d.Round(time.Microsecond).Microseconds()
	return fmt.Sprintf("%d.%03dms", us/1000, us%1000)
}

// eventLine renders what an event says; "" for what is only there for checkers.
func eventLine(e *history.Event) string {
	switch e.F {
	case history.FaultApplied:
		return e.Node + " fault: " + e.Command
	case history.RecordSet:
		record := fmt.Sprintf("record: %s count %d (%s)", e.Record.Owner, e.Record.Count, e.Command)
		return strings.TrimSpace(e.Node + " " + record)
	case history.RecordGone:
		return strings.TrimSpace(fmt.Sprintf("%s record gone (%s)", e.Node, e.Command))
	}
	if e.Process < 0 {
		return ""
	}
	line := e.Node + " " + e.F
	if e.Type != history.Invoke && e.F != history.Crash && e.F != history.Applied {
		line += " " + string(e.Type)
	}
	if e.F == history.Applied && !e.Accepted {
		line += " refused"
	}
	if e.Error != "" {
		line += ": " + e.Error
	}
	return line
}

// IsScript reports whether a text is a script, and not a replay file: its first line that is neither empty nor a
// comment is the command "scenario".
func IsScript(text string) bool { return newLines("", text).statement() == scriptScenario }

// ReadScript reads a script file.
func (f Files) ReadScript(name string) (*Script, error) {
	text, err := readFile(name)
	if err != nil {
		return nil, err
	}
	return f.parseScript(name, text)
}

func (f Files) parseScript(name, text string) (*Script, error) {
	p, s := newLines(name, text), &Script{Setup: runner.Setup{Locks: f.Locks, Transport: runner.Direct}}
	if p.statement() != scriptScenario {
		return nil, p.fail("want \"scenario\", then its lines, then %s", scriptEnd)
	}
	before := p.read
	for _, line := range p.lines[:before] {
		if _, comment, ok := strings.Cut(line, "#"); ok {
			s.Prose = append(s.Prose, strings.TrimPrefix(comment, " "))
		}
	}
	source, err := p.block()
	if err != nil {
		return nil, err
	}
	s.Scenario, err = parseScenarioAfter(name, before, source)
	if err != nil {
		return nil, err
	}
	return s, s.run(p)
}

// run reads the run and what is expected of it.
func (s *Script) run(p *lines) error {
	settings, is := strings.CutPrefix(p.statement(), "run ")
	if !is {
		return p.fail("want \"run impl=NAME seed=N\"")
	}
	for _, word := range strings.Fields(settings) {
		if err := s.set(word); err != nil {
			return p.fail("%v", err)
		}
	}
	s.WholeFlood = !s.CutShort
	if s.Implementation == "" {
		return p.fail("want an implementation, such as impl=redis/getset")
	}
	if err := runner.Check(s.Setup); err != nil {
		return p.fail("%v", err)
	}
	for line := p.statement(); line != scriptEnd; line = p.statement() {
		decision, err := strategy.Parse(line)
		if line == "" {
			return p.fail("no line of %s follows", scriptEnd)
		} else if err != nil {
			return p.fail("%v", err)
		}
		s.Decisions = append(s.Decisions, decision)
	}
	var expected strings.Builder
	for p.more() {
		if line := p.line(); line != "" {
			expected.WriteString(line + "\n")
		}
	}
	s.Expected = expected.String()
	return nil
}

// set reads one word of the run.
func (s *Script) set(word string) (err error) {
	key, value, _ := strings.Cut(word, "=")
	value = strings.TrimSuffix(strings.TrimPrefix(value, "("), ")")
	switch key {
	case "impl":
		entry, err := s.Locks.Lookup(value)
		s.Implementation = entry.Name
		return err
	case "seed":
		if s.Seed, err = strconv.ParseUint(value, 10, 64); err != nil {
			return fmt.Errorf("seed %q: want a number from 0 to %d", value, uint64(1<<64-1))
		}
	case "build":
		s.Build, err = parseBuild(value)
	case "oversleep":
		if s.Oversleep, err = runner.ParseOversleep(value); err != nil {
			return fmt.Errorf("oversleep %q: %w", value, err)
		}
	case flood:
		s.CutShort = true
		if err := checkFlood(value); err != nil {
			return fmt.Errorf("%s %q: %w", flood, value, err)
		}
	case "transport":
		s.Transport, err = runner.ParseTransport(value)
	default:
		if value == "" || retiredSettings[key] != value {
			return fmt.Errorf("%q: want impl=NAME, seed=N or transport=wire", word)
		}
	}
	return err
}
