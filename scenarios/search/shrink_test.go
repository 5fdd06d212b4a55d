package search

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// firstShrink runs seeds until one shows a property broken by a mechanism, and makes the shrinking of that.
func firstShrink(t *testing.T, scenario, implementation string, wanted runner.Wanted, with string) *Shrink {
	t.Helper()
	for seed := uint64(1); seed <= 300; seed++ {
		setup := runner.Setup{Scenario: mustLoad(t, scenario), Implementation: implementation, Seed: seed, Strategy: with}
		outcome := mustRun(t, setup)
		choice, shows := outcome.Find(wanted)
		if !shows {
			continue
		}
		setup.Plan, setup.FixedPlan, setup.Decisions = outcome.Plan, true, outcome.Decisions
		return &Shrink{Setup: setup, Wanted: choice.Wanted()}
	}
	t.Fatalf("%s with %s: %+v is not found", scenario, implementation, wanted)
	return nil
}

func mustShrink(t *testing.T, s *Shrink) *Shrunk {
	t.Helper()
	shrunk, err := s.Run(t)
	if err != nil {
		t.Fatalf("%s with %s: %v", s.Setup.Scenario.Name, s.Setup.Implementation, err)
	}
	return shrunk
}

// TestShrink shrinks runs of different kinds and checks that the result is small, that it is a file by itself, and that
// it still shows the same.
func TestShrink(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for _, test := range []struct {
		scenario, implementation string
		wanted                   runner.Wanted
		strategy                 string
		most                     Size
	}{
		{"dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, "", Size{Clients: 3, Operations: 6}},
		{"dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, strategy.PCT, Size{3, 6, 1, 4}},
		{"paused-holder", "redis/getset", runner.Wanted{Mechanism: "R13"}, "", Size{2, 5, 1, 0}},
		{"lost-reply", "redis/getset", runner.Wanted{Mechanism: "R9"}, "", Size{2, 8, 1, 1}},
		{"paused-holder", "redis/getset", runner.Wanted{Property: checker.Resource}, "", Size{2, 6, 1, 0}},
		{"zk-partition", "zk/fair", runner.Wanted{Mechanism: "Z8"}, "", Size{2, 4, 1, 0}},
		{"zk-threads", "zk/fair", runner.Wanted{Mechanism: "Z9"}, "", Size{1, 5, 0, 0}},
	} {
		shrink := firstShrink(t, test.scenario, test.implementation, test.wanted, test.strategy)
		shrunk := mustShrink(t, shrink)
		name := test.scenario + " with " + test.implementation + " " + test.strategy
		after := shrunk.After
		if after.Clients > test.most.Clients || after.Operations > test.most.Operations || after.Faults > test.most.Faults ||
			after.Decisions > test.most.Decisions || !shrunk.Complete {
			t.Errorf("%s: %v is left of %v, want at most %v", name, after, shrunk.Before, test.most)
		}
		if choice := shrunk.Choice; choice.Property != shrink.Property || choice.Violation.Kind != shrink.Kind ||
			shrink.Mechanism != "" && choice.Finding.Mechanism.Ref != shrink.Mechanism {
			t.Errorf("%s: it shows %+v", name, choice)
		}
		asFile(t, name, shrunk)
	}
}

// A script that kept the target would draw a second fault beside the one that it lists.
func TestShrunkScriptHasNoTarget(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	file := t.TempDir() + "/targeted.yaml"
	writeTestFile(t, file, "{name: targeted, lock: {lease: 200ms}, target: acquire, clients: 3, heal: 1s, until: 2s,\n"+
		"program: {others: [wait 1ms..9ms, lock, work 20ms, unlock, repeat 4]}}\n")
	shrunk := mustShrink(t, firstShrink(t, file, "redis/getset", runner.Wanted{Property: checker.MutualExclusion}, ""))
	if asFile(t, "targeted", shrunk); len(shrunk.Setup.Scenario.Targets) > 0 {
		t.Errorf("it still targets %v", shrunk.Setup.Scenario.Targets)
	}
}

// asFile runs a shrunk run from its files alone.
func asFile(t *testing.T, name string, shrunk *Shrunk) {
	t.Helper()
	folder := t.TempDir()
	replay := ReplayOf(shrunk.Setup, shrunk.Outcome, shrunk.Choice)
	replay.Program, replay.Decisions = "test", shrunk.Setup.Decisions
	writeTestFile(t, folder+"/"+ReplayFile, replay.String())
	writeTestFile(t, folder+"/"+scenarios.ScenarioFile, string(shrunk.Setup.Scenario.Text))
	read, setup, err := builtIn.ReadReplay(folder)
	if err != nil {
		t.Fatal(err)
	}
	played, err := read.Play(t, setup)
	if err != nil || !played.Same || !played.Shows {
		t.Errorf("%s: from its files it is another run, or does not show it: %v", name, err)
	}
	script := ScriptOf(shrunk.Setup, shrunk.Outcome, []string{name})
	again, err := builtIn.parseScript(folder+"/"+ScriptFile, script.String())
	if err != nil {
		t.Fatalf("%s: %v\n%s", name, err, script)
	}
	outcome, events, err := again.Play(t)
	if err != nil || outcome.Hash != shrunk.Outcome.Hash || events != script.Expected ||
		again.String() != script.String() {
		t.Errorf("%s: as a script it is another run: %v", name, err)
	}
}

// TestShrunkScenarioIsLikeAnyOther checks that the scenario of a shrunk run states what it shows, so that a campaign
// passes it.
func TestShrunkScenarioIsLikeAnyOther(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	shrunk := mustShrink(t, firstShrink(t, "dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, ""))
	s, err := scenarios.Parse("scenario.yaml", shrunk.Setup.Scenario.Text)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := (&campaign.Campaign{Scenarios: []*scenarios.Scenario{s}}).Run(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if len(rows) != 1 || rows[0].Judgement.Conclusion != campaign.AsExpected || len(rows[0].Expectation.Find) != 1 {
		t.Errorf("%+v: %+v", rows[0].Expectation, rows[0].Judgement)
	}
}

// TestShrunkHasNothingToSpare leaves out by hand what is left, one thing at a time: none of it can go.
func TestShrunkHasNothingToSpare(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	shrink := firstShrink(t, "late-getset", "redis/getset", runner.Wanted{Mechanism: "R2"}, "")
	shrunk := mustShrink(t, shrink)
	shows := func(c *candidate) bool {
		outcome, err := runner.Run(t, c.Setup)
		if err != nil || outcome.Err != nil {
			return false
		}
		_, shows := outcome.Find(shrink.Wanted)
		return shows
	}
	whole := newCandidate(shrunk.Setup)
	if !shows(whole) || len(whole.Plan) == 0 {
		t.Fatalf("it does not show it, or has no fault: %v", whole.Plan)
	}
	for i := range whole.Plan {
		c := whole.clone()
		c.Plan = slices.Delete(c.Plan, i, i+1)
		if shows(c) {
			t.Errorf("the fault %v can go", whole.Plan[i])
		}
	}
	for name, p := range whole.Scenario.Programs {
		c := whole.clone()
		c.Scenario.Programs[name] = idleProgram
		if !idle(p) && shows(c) {
			t.Errorf("the program of %s can go", name)
		}
		for i, step := range p.Steps {
			if step.Verb == scenarios.Lock || step.Verb == scenarios.Try || step.Verb == scenarios.Unlock || len(p.Steps) == 1 {
				continue
			}
			c := whole.clone()
			c.Scenario.Programs[name] = relinked(scenarios.Program{
				Steps: slices.Delete(slices.Clone(p.Steps), i, i+1), Rounds: p.Rounds,
			})
			if shows(c) {
				t.Errorf("step %d of %s, %v, can go", i+1, name, step)
			}
		}
	}
}

// TestShrinkKeepsTheCause shrinks violations that no mechanism explains, but that follow from one that the run shows
// besides: no other may take its place.
func TestShrinkKeepsTheCause(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for _, test := range []struct {
		scenario, implementation string
		property                 checker.Property
	}{
		{"late-getset", "redis/getset", checker.Resource},
		{"time-server-restart", "redis/getset", checker.Resource},
		{"empty-restart", "redis/getset", checker.Linearizability},
	} {
		shrink := firstShrink(t, test.scenario, test.implementation, runner.Wanted{Property: test.property}, "")
		before := mustRun(t, shrink.Setup)
		for _, f := range mustShrink(t, shrink).Outcome.Mechanisms {
			_, there := before.Find(runner.Wanted{Mechanism: f.Mechanism.Ref})
			if !there && f.Mechanism != mechanism.DeadRecordStays {
				t.Errorf("%s with %s: %s came in by %s", test.scenario, test.implementation, test.property, f.Mechanism.Ref)
			}
		}
	}
}

// TestShrinkIsRepeatable checks that a number of runs as budget gives the same result each time, and is kept.
func TestShrinkIsRepeatable(t *testing.T) {
	for _, runs := range []int{10, 60, 0} {
		var texts []string
		for range 2 {
			shrink := firstShrink(t, "paused-holder", "redis/getset", runner.Wanted{Mechanism: "R13"}, "")
			shrink.Runs = runs
			shrunk := mustShrink(t, shrink)
			replay := ReplayOf(shrunk.Setup, shrunk.Outcome, shrunk.Choice)
			texts = append(texts, replay.String()+string(shrunk.Setup.Scenario.Text))
			if shrunk.Complete != (runs == 0) {
				t.Errorf("after %d runs of %d, complete is %v", shrunk.Runs, runs, shrunk.Complete)
			}
		}
		if texts[0] != texts[1] {
			t.Errorf("with %d runs:\n%s\nand then\n%s", runs, texts[0], texts[1])
		}
	}
}

func TestEventBudgetEndsShrinkingAtTheSameRun(t *testing.T) {
	within := func(events uint64) *Shrunk {
		shrink := firstShrink(t, "paused-holder", "redis/getset", runner.Wanted{Mechanism: "R13"}, "")
		shrink.Events = events
		return mustShrink(t, shrink)
	}
	a, b, more := within(5000), within(5000), within(15000)
	if a.Runs != b.Runs || a.Outcome.Hash != b.Outcome.Hash || more.Runs <= a.Runs {
		t.Errorf("%d and %d runs with one budget, %d with three times as much", a.Runs, b.Runs, more.Runs)
	}
	if a.Complete || a.Interrupted || !strings.Contains(a.Caveat(), "budget") {
		t.Errorf("complete %v, interrupted %v: %s", a.Complete, a.Interrupted, a.Caveat())
	}
}

func TestShrinkEnds(t *testing.T) {
	shrink := firstShrink(t, "dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, "")
	enough := make(chan struct{})
	close(enough)
	shrink.Enough = enough
	told := 0
	shrink.Progress = func(ShrinkProgress) { told++ }
	if shrunk := mustShrink(t, shrink); shrunk.Complete || !shrunk.Interrupted || shrunk.Before != shrunk.After {
		t.Errorf("without any time it comes from %v to %v", shrunk.Before, shrunk.After)
	}
	shrink = firstShrink(t, "dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, "")
	shrink.Mechanism = mechanism.NilGetSet.Ref
	if _, err := shrink.Run(t); !errors.Is(err, ErrNotRepeated) {
		t.Errorf("of a violation that is not there the error is %v", err)
	}
	shrink.Setup.FixedPlan = false
	if _, err := shrink.Run(t); err == nil || !strings.Contains(err.Error(), "replay file") {
		t.Errorf("without a plan the error is %v", err)
	}
}

func TestMinimize(t *testing.T) {
	for _, needed := range []string{"", "0", "7", "0 7", "3 4", "1 2 5", "0 1 2 3 4 5 6 7"} {
		all := []string{"0", "1", "2", "3", "4", "5", "6", "7"}
		tries := 0
		minimize(len(all), func(kept []int) bool {
			tries++
			some := pick(all, kept)
			for _, word := range strings.Fields(needed) {
				if !slices.Contains(some, word) {
					return false
				}
			}
			all = some
			return true
		})
		if got := strings.Join(all, " "); got != needed || tries > 40 {
			t.Errorf("of %q it leaves %q after %d tries", needed, got, tries)
		}
	}
}

func TestSimplerNumbers(t *testing.T) {
	for _, test := range []struct {
		value int64
		want  []int64
	}{
		{7, []int64{1, 2, 5}},
		{1, nil},
		{-30, []int64{-1, -2, -5, -10, -20}},
		{1234, []int64{1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 1200, 1300, 1230, 1240}},
	} {
		n := number{value: test.value}
		if got := n.simpler(); !slices.Equal(got, test.want) {
			t.Errorf("simpler than %d is %v, want %v", test.value, got, test.want)
		}
	}
	n := number{value: int64(163 * time.Millisecond), duration: true}
	if got := n.simpler(); got[0] != int64(time.Millisecond) {
		t.Errorf("simpler than 163 ms is first %v", time.Duration(got[0]))
	}
}

// TestNumbersOfCalls makes the place of a request within its call smaller, and the number of the call.
func TestNumbersOfCalls(t *testing.T) {
	fault, err := faults.Parse("lose reply to request #7 of acquire #3 of c1")
	if err != nil {
		t.Fatal(err)
	}
	c := &candidate{Setup: runner.Setup{Scenario: &scenarios.Scenario{}, Plan: faults.Plan{fault}}}
	var got []string
	for _, n := range c.numbers() {
		d := c.clone()
		n.set(d, n.simpler()[0])
		got = append(got, d.Plan[0].String())
	}
	want := []string{"lose reply to acquire #3 of c1", "lose reply to request #7 of acquire of c1"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if text := c.Plan.String(); text != "lose reply to request #7 of acquire #3 of c1\n" {
		t.Errorf("the plan itself became %s", text)
	}
}

func TestRoundest(t *testing.T) {
	for _, test := range []struct{ from, to, want time.Duration }{
		{500 * time.Microsecond, 2 * time.Millisecond, time.Millisecond},
		{3 * time.Millisecond, 7 * time.Millisecond, 3 * time.Millisecond},
		{1234, 1239, 1234},
		{1199 * time.Millisecond, 1301 * time.Millisecond, 1200 * time.Millisecond},
		{5, 5, 5},
		{0, 0, 0},
	} {
		if got := roundest(test.from, test.to); got != test.want {
			t.Errorf("the roundest from %v to %v is %v, want %v", test.from, test.to, got, test.want)
		}
	}
}

// TestRename checks that a machine takes its programs, knobs, faults and decisions along.
func TestRename(t *testing.T) {
	s, err := scenarios.Parse("x.yaml", []byte(`name: x
server: zookeeper
clients: 3
program:
  c1: [wait 1ms]
  c3, c3/2: [lock, unlock]
  c2: [lock, work 1s, unlock]
differ:
  c3: {node: a-}
faults: |
  pause c3 for 1s on c3 after CREATE
  cut c3-zookeeper for 1s at 1s
`))
	if err != nil {
		t.Fatal(err)
	}
	c := newCandidate(runner.Setup{Scenario: s, Implementation: "zk/fair", Seed: 1, FixedPlan: true})
	for _, template := range s.Faults {
		c.Plan = append(c.Plan, template.Low())
	}
	for _, text := range []string{
		"c3>zookeeper CREATE #1 takes 1ms", "zookeeper>c3 CREATE #1 takes 1ms", "c3/2 wait #1 takes 1s",
		"c1 wait #1 takes 1s",
	} {
		d, err := strategy.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		c.Decisions = append(c.Decisions, d)
	}
	before := c.key()
	got := c.without("c1").rename("c3", "c1")
	if c.key() != before {
		t.Error("the candidate that was there has changed")
	}
	var lines []string
	for _, name := range scenarios.ProgramNames(got.Scenario.Programs) {
		lines = append(lines, name+": "+got.Scenario.Programs[name].String())
	}
	lines = append(lines, strings.Split(strings.TrimSpace(got.Plan.String()), "\n")...)
	for _, d := range got.Decisions {
		lines = append(lines, d.String())
	}
	want := `c1: lock, unlock
c1/2: lock, unlock
c2: lock, work 1s, unlock
pause c1 for 1s on c1 after CREATE
cut c1-zookeeper for 1s at 1s
c1>zookeeper CREATE #1 takes 1ms
zookeeper>c1 CREATE #1 takes 1ms
c1/2 wait #1 takes 1s`
	if text := strings.Join(lines, "\n"); text != want || got.Scenario.Differ["c1"]["node"] != "a-" ||
		got.Scenario.Clients != 2 {
		t.Errorf("it is\n%s\nwith %v\nwant\n%s", text, got.Scenario.Differ, want)
	}
}

// TestSettledRunsNeedNoSeed checks that a shrunk run whose times are all fixed is nearly the same with any seed.
func TestSettledRunsNeedNoSeed(t *testing.T) {
	shrunk := mustShrink(t, firstShrink(t, "dead-record", "redis/getset", runner.Wanted{Mechanism: "R1"}, ""))
	c := newCandidate(shrunk.Setup)
	if !c.settled() || c.Scenario.Latency != sim.Fixed(time.Millisecond) {
		t.Fatalf("it is left to its seed:\n%s", c.Scenario.YAML())
	}
	for seed := uint64(1); seed <= 20; seed++ {
		c.Seed = seed
		outcome := mustRun(t, c.Setup)
		if _, shows := outcome.Find(runner.Wanted{Mechanism: "R1"}); !shows {
			t.Errorf("with seed %d it does not show", seed)
		}
	}
}

// broken is a lock that fails at once.
type broken struct{}

var errBroken = errors.New("it is broken")

func (broken) Lock(context.Context) error                              { return errBroken }
func (broken) TryLock(context.Context) (bool, error)                   { return false, errBroken }
func (broken) TryLockFor(context.Context, time.Duration) (bool, error) { return false, errBroken }
func (broken) Unlock(context.Context) error                            { return errBroken }

func TestShrinkKeepsPauses(t *testing.T) {
	entry := impl.Entry{
		Name: "broken", Backend: "zookeeper",
		New: func(impl.Environment, impl.Settings) (impl.Lock, error) { return broken{}, nil },
	}
	runner.Register(entry)
	s, err := scenarios.Parse("broken.yaml", []byte(`
name: broken
about: A client gets nothing but errors.
server: zookeeper
clients: 1
lock: {lease: 1s}
program:
  c1: [wait 50ms..100ms, lock for 1s, unlock, repeat]
heal: 0s
until: 1s
grace: 1s
`))
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{Scenario: s, Implementation: entry.Name, Seed: 1, FixedPlan: true}
	shrunk, err := (&Shrink{Setup: setup, Wanted: runner.Wanted{Property: checker.Recovery}}).Run(t)
	if err != nil {
		t.Fatal(err)
	}
	if shrunk.After.Operations > mostGrowth*shrunk.Before.Operations {
		t.Errorf("%v became %v", shrunk.Before, shrunk.After)
	}
}

// relinked finds anew where refused acquires go on. The steps must be balanced.
func relinked(p scenarios.Program) scenarios.Program {
	p.Steps = slices.Clone(p.Steps)
	_ = p.Link()
	return p
}
