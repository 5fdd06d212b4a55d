package search

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

const replayText = `picklock replay 3
# A comment.
program v0.1.0
implementation redis/getset
transport direct
strategy pct
seed 17
hash 00c0ffee00c0ffee
violated mutual-exclusion
kind overlap
mechanism R1
plan
  crash c1 on c1 after SETNX or on c1 after EVAL
  clock c2 step +1.5s at 3s
decisions
  c1>redis SETNX #1 takes 1.5ms
  c2 wait #1 takes 163ms
scenario
  | name: mine
  | # build plain
  |
  | clients: 2
  | program:
  |   others: [lock, unlock]
end
`

// rewritten is replayText as picklock writes it.
var rewritten = strings.Replace(replayText, "# A comment.\n", "", 1)

func TestParseReplay(t *testing.T) {
	r, err := builtIn.parseReplay("replay.txt", replayText)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.String(); got != rewritten {
		t.Errorf("it is written back as\n%s", got)
	}
	if r.Seed != 17 || r.Hash != 0x00c0ffee00c0ffee || r.Mechanism != "R1" || len(r.Plan) != 2 ||
		r.Strategy != "pct" || r.Kind != "overlap" || len(r.Decisions) != 2 || r.Holds || r.Scenario.Clients != 2 {
		t.Errorf("it is read as %+v", r)
	}
	if blank, err := builtIn.parseReplay("replay.txt", replayText+"\n\r\n\n"); err != nil || blank.String() != rewritten {
		t.Errorf("with blank lines at its end it is read as %v, %v", blank, err)
	}
	if windows, err := builtIn.parseReplay("replay.txt", strings.ReplaceAll(replayText, "\n", "\r\n")); err != nil ||
		windows.String() != rewritten {
		t.Errorf("with the line ends of Windows it is read as %v, %v", windows, err)
	}
}

func TestParseReplayErrors(t *testing.T) {
	for _, test := range []struct{ name, old, new, want string }{
		{
			"empty", replayText, "", `1: not a replay file: want "picklock replay 3" as its first line`,
		},
		{
			"other file", "picklock replay 3", "name: x",
			`1: not a replay file: want "picklock replay 3" as its first line`,
		},
		{
			"newer", "replay 3\n", "replay 4\n",
			`1: it has format "4" and this program reads formats 2 and 3: use the version of picklock that wrote it`,
		},
		{
			"older", "replay 3\n", "replay 1\n",
			`1: it has format "1" and this program reads formats 2 and 3: use the version of picklock that wrote it`,
		},
		{
			"missing line", "program v0.1.0\n", "",
			`3: "implementation redis/getset": want "program v0.1.0"`,
		},
		{
			"wrong order", "seed 17\nhash 00c0ffee00c0ffee", "hash 00c0ffee00c0ffee\nseed 17",
			`7: "hash 00c0ffee00c0ffee": want "seed 17"`,
		},
		{"no value", "seed 17", "seed", `7: "seed": want "seed 17"`},
		{"seed", "seed 17", "seed 5-1", `7: seed "5-1": want a number from 0 to 18446744073709551615`},
		{"scenario", "clients: 2", "clients: two", `22:10: clients "two"`},
		{"margin", "| clients", "clients", `22: "clients: 2": want "|" before each line of the scenario`},
		{"no scenario", "scenario\n", "end\n", `18: want "scenario" and its text before "end"`},
		{
			"implementation", "redis/getset", "redis/getsat",
			`4: implementation "redis/getsat": no lock named "redis/getsat"; did you mean "redis/getset"?`,
		},
		{"transport", "transport direct", "transport pigeon", `5: transport "pigeon": want direct or wire`},
		{"hash", "00c0ffee00c0ffee", "c0ffee", `8: hash "c0ffee": want 16 digits of 0-9 and a-f`},
		{"mechanism", "mechanism R1", "mechanism R99", `11: mechanism "R99": want a number such as R1`},
		{
			"no plan", "plan\n", "",
			`12: "crash c1 on c1 after SETNX or on c1 after EVAL": want "plan" or "mechanism R1"`,
		},
		{"fault", "clock c2 step +1.5s", "clock c2 step soon", `14:17: fault: `},
		{
			"strategy", "strategy pct", "strategy luck",
			`6: strategy "luck": want one of uniform`,
		},
		{"kind", "kind overlap", "kind Over lap", `10: kind "Over lap": want a kind of violation, such as overlap`},
		{
			"decision", "takes 163ms", "takes ages", `17: decision "c2 wait #1 takes ages": "ages" is not a duration`,
		},
		{
			"decisions twice", "  c2 wait", "decisions\n  c2 wait",
			`17: decision "decisions": want`,
		},
		{"cut off", "end\n", "", `25: the file is truncated: want "end" as its last line`},
		{"more", "end\n", "end\nend\n", `26: "end": nothing may follow "end"`},
		{"more after blank lines", "end\n", "end\n\n\nend\n", `28: "end": nothing may follow "end"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			if !strings.Contains(replayText, test.old) {
				t.Fatalf("the file does not hold %q", test.old)
			}
			_, err := builtIn.parseReplay("r.txt", strings.Replace(replayText, test.old, test.new, 1))
			if err == nil || !strings.HasPrefix(err.Error(), "r.txt:"+test.want) {
				t.Errorf("the error is %v, want r.txt:%s", err, test.want)
			}
			if err != nil && strings.Contains(err.Error(), "\n") {
				t.Errorf("the error has several lines: %v", err)
			}
		})
	}
	_, err := builtIn.parseReplay("r.txt", strings.Replace(replayText, "violated mutual-exclusion", "violated peace", 1))
	if err == nil || !strings.HasPrefix(err.Error(), `r.txt:9: violated "peace": want one of [mutual-exclusion`) {
		t.Errorf("an unknown property: the error is %v", err)
	}
}

// TestReplayRoundTrip checks that whatever can be written is read back as it was.
func TestReplayRoundTrip(t *testing.T) {
	var lines []fault
	for _, text := range []string{
		"crash c1 on c1 after SETNX or on c1 after EVAL", "clock redis step -5s at 3s", "clock c2 offset +1.73s",
		"pause holder for 12s on holder before DEL #3", "lose reply of c1>redis silent on c1 before SETNX #2",
		"slow c1-redis by 400ms for 10s at 5s", "restart redis empty at 20s", "down timeserver for 4s at 8s",
	} {
		parsed, err := faults.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, parsed)
	}
	var refs []string
	for _, m := range mechanism.All() {
		refs = append(refs, m.Ref)
	}
	library := scenarios.Library()
	sameText := cmp.Comparer(func(a, b *scenarios.Scenario) bool { return string(a.Text) == string(b.Text) })
	rapid.Check(t, func(t *rapid.T) {
		r := &Replay{
			CutShort: rapid.Bool().Draw(t, "cut short"),
			Program:  rapid.StringMatching(`[!-~]( ?[!-~]){0,10}`).Draw(t, "program"),
			Setup: runner.Setup{
				Scenario:       rapid.SampledFrom(library).Draw(t, "scenario"),
				Implementation: rapid.SampledFrom([]string{"redis/getset", "redis/getset-repaired!loser-writes"}).Draw(t, "impl"),
				Transport:      rapid.SampledFrom([]runner.Transport{runner.Direct, runner.Wire}).Draw(t, "transport"),
				Seed:           rapid.Uint64().Draw(t, "seed"),
				Strategy:       rapid.SampledFrom([]string{"", "uniform", "pct"}).Draw(t, "strategy"),
				Plan:           faults.Plan(rapid.SliceOfN(rapid.SampledFrom(lines), 0, 4).Draw(t, "plan")),
				FixedPlan:      true,
			},
			Hash: rapid.Uint64().Draw(t, "hash"),
			Wanted: runner.Wanted{
				Property:  rapid.SampledFrom(checker.Properties()).Draw(t, "violated"),
				Mechanism: rapid.SampledFrom(append([]string{""}, refs...)).Draw(t, "mechanism"),
				Kind:      rapid.SampledFrom([]string{"", "overlap", "stuck"}).Draw(t, "kind"),
			},
			Holds: rapid.Bool().Draw(t, "holds"),
		}
		for i := range rapid.IntRange(0, 3).Draw(t, "decisions") {
			r.Decisions = append(r.Decisions, strategy.Decision{
				From: "c1", To: rapid.SampledFrom([]string{"", "redis"}).Draw(t, "to"), What: strategy.Wait, Nth: i + 1,
				Takes: time.Duration(rapid.Int64Range(0, int64(time.Hour)).Draw(t, "takes")),
			})
		}
		again, err := builtIn.parseReplay("replay.txt", r.String())
		if err != nil {
			t.Fatalf("%v\n%s", err, r)
		}
		if (again.Decisions == nil) != (r.Decisions == nil) {
			t.Fatal("a run without a schedule is read as one with, or the other way round")
		}
		if diff := cmp.Diff(r, again, cmpopts.EquateEmpty(), sameText, cmp.Comparer(func(a, b faults.Fault) bool {
			return a.String() == b.String()
		})); diff != "" {
			t.Fatalf("it is read back as another one (-want +got):\n%s", diff)
		}
	})
}

type fault = faults.Fault

// FuzzParseReplay checks that no text makes the parser panic, that errors have one line and a place, and that what is
// read is written back to the same text, up to the line ends.
func FuzzParseReplay(f *testing.F) {
	f.Add(replayText)
	f.Add(strings.ReplaceAll(replayText, "\n", "\r\n"))
	f.Add(strings.Replace(replayText, "mechanism R1\n", "", 1))
	f.Add("picklock replay 3\nprogram")
	f.Add(format2Text)
	f.Add(strings.Replace(strings.Replace(replayText, "strategy pct\n", "", 1), "violated", "holds", 1))
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := builtIn.parseReplay("r.txt", text)
		if err != nil {
			if message := err.Error(); strings.Contains(message, "\n") || !strings.HasPrefix(message, "r.txt:") {
				t.Fatalf("the error is %q", message)
			}
			return
		}
		again, err := builtIn.parseReplay("r.txt", r.String())
		if err != nil || again.String() != r.String() {
			t.Fatalf("it is read as\n%s\nand that as\n%v, %v", r, again, err)
		}
	})
}

// TestPlay checks that a violation shows again in the very same run, from the file alone.
func TestPlay(t *testing.T) {
	s := mustLoad(t, "dead-record")
	for _, transport := range []runner.Transport{runner.Direct, runner.Wire} {
		var found *runner.Outcome
		var choice runner.Choice
		setup := runner.Setup{Scenario: s, Implementation: "redis/getset", Transport: transport}
		for shows := false; !shows; {
			if setup.Seed++; setup.Seed > 50 {
				t.Fatalf("over %s: R1 is not found in 50 seeds", transport)
			}
			var err error
			if found, err = runner.Run(new(testing.T), setup); err != nil {
				t.Fatal(err)
			}
			choice, shows = found.Find(runner.Wanted{Mechanism: "R1"})
		}
		replay := ReplayOf(setup, found, choice)
		replay.Program = "test"
		file := filepath.Join(t.TempDir(), ReplayFile)
		writeTestFile(t, file, replay.String())
		read, again, err := builtIn.ReadReplay(filepath.Dir(file))
		if err != nil {
			t.Fatal(err)
		}
		played, err := read.Play(new(testing.T), again)
		if err != nil {
			t.Fatal(err)
		}
		if !played.Same || !played.Shows || played.Choice.Finding == nil || played.Choice.Finding.Mechanism.Ref != "R1" {
			t.Errorf("over %s: same %v, shows %v, choice %+v", transport, played.Same, played.Shows, played.Choice)
		}
		again.Seed++ // another run
		if played, err = read.Play(new(testing.T), again); err != nil || played.Same {
			t.Errorf("over %s: another seed is taken for the same run (%v)", transport, err)
		}
	}
}

// format2Text has all the lines that only format 2 has.
const format2Text = `picklock replay 2
program v0.1.0
scenario dead-record
implementation redis/getset
transport direct
oversleep after-2-anywhere-paced
idle-rounds skipped
reply-timeout reached
flood cut-short
seed 17
hash 00c0ffee00c0ffee
violated mutual-exclusion
plan
end
`

func TestFormat2GetsTheScenarioThatItNames(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, ReplayFile)
	r, err := builtIn.parseReplay(file, format2Text)
	if err != nil || r.Scenario.Name != "dead-record" || !r.CutShort || r.Oversleep.After != 2 || len(r.Caveats) != 1 {
		t.Errorf("with a built-in scenario it is read as %+v, %v", r, err)
	}
	beside := strings.Replace(format2Text, "dead-record", scenarios.ScenarioFile, 1)
	_, err = builtIn.parseReplay(file, beside)
	if err == nil || !strings.Contains(err.Error(), scenarios.ScenarioFile) {
		t.Errorf("without the file beside it the error is %v", err)
	}
	const mine = "{name: mine, clients: 1, program: {c1: [lock, unlock]}}"
	writeTestFile(t, filepath.Join(dir, scenarios.ScenarioFile), mine)
	r, err = builtIn.parseReplay(file, beside)
	if err != nil || r.Scenario.Name != "mine" || len(r.Caveats) != 0 {
		t.Errorf("with the file beside it, it is read as %+v, %v", r, err)
	}
	_, err = builtIn.parseReplay(file, strings.Replace(format2Text, "dead-record", "../x.yaml", 1))
	if err == nil || !strings.Contains(err.Error(), "want the name of a scenario") {
		t.Errorf("with a path the error is %v", err)
	}
}

// The saved scenario has the name of a built-in one and another text, as after a correction of the latter.
func TestReplayDoesNotDependOnTheBuiltInScenario(t *testing.T) {
	s := *mustLoad(t, "dead-record")
	s.Lease, s.Text = 2*s.Lease, nil
	setup := runner.Setup{Scenario: &s, Implementation: "redis/getset", Seed: 1}
	outcome, err := runner.Run(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	replay := ReplayOf(setup, outcome, runner.Choice{Property: checker.MutualExclusion})
	replay.Program = "test"
	file := filepath.Join(t.TempDir(), ReplayFile)
	writeTestFile(t, file, replay.String())
	read, again, err := builtIn.ReadReplay(file)
	if err != nil {
		t.Fatal(err)
	}
	played, err := read.Play(t, again)
	if err != nil || !played.Same || again.Scenario.Lease != s.Lease {
		t.Errorf("the replay is another run, with a lease of %v (%v)", again.Scenario.Lease, err)
	}
}

func TestReplayLoadErrors(t *testing.T) {
	file := filepath.Join(t.TempDir(), ReplayFile)
	writeTestFile(t, file, strings.Replace(replayText, "clock c2", "clock c9", 1))
	_, _, err := builtIn.ReadReplay(file)
	if err == nil || !strings.Contains(err.Error(), `"c9"`) {
		t.Errorf("a plan for a machine that is not there: the error is %v", err)
	}
	empty := t.TempDir()
	if _, _, err := builtIn.ReadReplay(empty); err == nil || !strings.Contains(err.Error(), ReplayFile) {
		t.Errorf("an empty folder: the error is %v", err)
	}
	if _, _, err := builtIn.ReadReplay(filepath.Join(empty, "nothing")); err == nil {
		t.Error("a file that is not there is read")
	}
}

// TestChoose checks what is picked when several things are wrong.
func TestChoose(t *testing.T) {
	overlap := checker.Violation{Kind: findings.KindOverlap}
	stale := checker.Violation{Kind: findings.KindStaleWrite}
	outcome := &runner.Outcome{
		Verdicts: []checker.Verdict{
			{Property: checker.MutualExclusion, Result: checker.Violated, Violations: []checker.Violation{overlap}},
			{Property: checker.Linearizability, Result: checker.Holds},
			{Property: checker.Resource, Result: checker.Violated, Violations: []checker.Violation{stale}},
		},
		Mechanisms: []mechanism.Finding{
			{Mechanism: mechanism.LoserEnters, Property: checker.MutualExclusion, Violation: overlap},
			{Mechanism: mechanism.NilGetSet, Property: checker.Liveness},
		},
	}
	for _, test := range []struct {
		property  checker.Property
		mechanism string
		want      string // property and mechanism; "" = nothing
	}{
		{"", "", "mutual-exclusion R1"},
		{"", "R2", "liveness R2"},
		{"", "nil-getset", "liveness R2"},
		{"resource", "", "resource"},
		{"linearizability", "", ""},
		{"resource", "R1", ""},
		{"", "R3", ""},
	} {
		got, ok := outcome.Find(runner.Wanted{Property: test.property, Mechanism: test.mechanism})
		words := []string{string(got.Property)}
		if got.Finding != nil {
			words = append(words, got.Finding.Mechanism.Ref)
		}
		if text := strings.Join(words, " "); ok != (test.want != "") || text != test.want {
			t.Errorf("Choose(%q, %q) = %q, %v, want %q", test.property, test.mechanism, text, ok, test.want)
		}
	}
}

// TestDiverge checks that equal runs are not told apart.
func TestDiverge(t *testing.T) {
	setup := runner.Setup{Scenario: mustLoad(t, "dead-record"), Implementation: "redis/getset", Seed: 1}
	one, other, difference, err := Diverge(new(testing.T), setup, 3)
	if err != nil || difference != "" {
		t.Fatalf("one seed ran in two ways: %s, %v", difference, err)
	}
	if len(one.Trace.Entries) == 0 || !slices.Equal(one.Trace.Entries, other.Trace.Entries) {
		t.Errorf("the traces have %d and %d entries", len(one.Trace.Entries), len(other.Trace.Entries))
	}
}

func writeTestFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
