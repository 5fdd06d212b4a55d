package campaign

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// made is an answer that depends on the task alone, so that a test needs no worlds. Some seeds show things.
func made(t task) answer {
	a := answer{block: block{Row: t.Row, Place: t.Place}}
	for seed := range t.Seeds.All() {
		outcome := &runner.Outcome{Hash: seed*7919 + uint64(t.Row) + 1}
		verdict := checker.Verdict{Property: checker.MutualExclusion, Result: checker.Holds}
		switch {
		case seed%11 == 5:
			verdict.Result, verdict.Limit = checker.Violated, fmt.Sprint("a limit of seed ", seed)
			verdict.Violations = make([]checker.Violation, 1)
			outcome.Mechanisms = []mechanism.Finding{{Mechanism: mechanism.All()[seed%3], Property: checker.MutualExclusion}}
		case seed%13 == 7:
			outcome.Leaks = []string{fmt.Sprint("a goroutine of seed ", seed)}
		case seed%29 == 3:
			outcome.Err = errors.New("it got stuck")
		}
		outcome.Verdicts = []checker.Verdict{{Property: checker.LostWakeUp, Result: checker.Holds}, verdict}
		one := tallyOf(seed, outcome, 0)
		if seed%17 == 9 {
			one.Unstable = remark(seed, "")
		}
		a.join(&one)
		if _, shows := outcome.Find(t.Until...); shows && outcome.Err == nil {
			a.Catch = &Catch{Seed: seed, Place: t.Place + a.Ran, Hash: outcome.Hash}
			break
		}
	}
	return a
}

// drive runs a campaign without worlds. Results come in an order that choose decides, and after stop of them it is
// broken off; it reports whether it came to its end.
func drive(t testing.TB, c *Campaign, choose func(most int) int, stop int) ([]*Row, bool) {
	t.Helper()
	r, err := c.begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var flying []task
	for {
		if next, some := r.next(); some {
			flying = append(flying, next)
			if len(flying) < 4 && choose(1) == 1 {
				continue
			}
		}
		if len(flying) == 0 {
			return r.end(false), true
		}
		if stop == 0 {
			return r.end(true), false
		}
		stop--
		i := choose(len(flying) - 1)
		landed := flying[i]
		flying = append(flying[:i:i], flying[i+1:]...)
		if err := r.absorb(made(landed)); errors.Is(err, errOver) {
			return r.end(false), true
		} else if err != nil {
			t.Fatal(err)
		}
	}
}

// inOrder lets results come in the order of seeds.
func inOrder(int) int { return 0 }

// never is a number of results that no campaign here has.
const never = 1 << 30

var ignoreWhatDiffersInParts = cmpopts.IgnoreFields(Row{}, "Scenario", "Expectation", "Elapsed")

// TestResumeProperty breaks campaigns off at any place, up to five times, and lets them go on: the rows are those of
// one that was not disturbed, with or without a line that was not finished.
func TestResumeProperty(t *testing.T) {
	long.ForRelease(t)
	campaign := func(twice bool) *Campaign {
		c := testCampaign(t, Workers{}, calm, withFault("pause c1 for 100ms on c1 before EVAL"))
		c.Seeds, c.Twice = scenarios.SeedsUpTo(320), twice
		return c
	}
	want, dir := map[bool][]*Row{}, filepath.Join(t.TempDir(), "resumed")
	for _, twice := range []bool{false, true} {
		want[twice], _ = drive(t, campaign(twice), inOrder, never)
	}
	rapid.Check(t, func(rt *rapid.T) {
		twice := rapid.Bool().Draw(rt, "twice")
		c := campaign(twice)
		var err error
		if c.Journal, err = BeginJournal(dir, c, Build{Version: "test"}); err != nil {
			rt.Fatal(err)
		}
		choose := func(most int) int { return rapid.IntRange(0, most).Draw(rt, "choice") }
		for breaks := 0; ; breaks++ {
			stop := never
			if breaks < 5 {
				stop = rapid.IntRange(0, 600).Draw(rt, "stop")
			}
			rows, ended := drive(t, c, choose, stop)
			if err := c.Journal.Close(); err != nil {
				rt.Fatal(err)
			}
			if ended {
				if diff := cmp.Diff(want[twice], rows, ignoreWhatDiffersInParts); diff != "" {
					rt.Fatalf("after its breaks it comes to something else (-undisturbed +resumed):\n%s", diff)
				}
				return
			}
			if rapid.Bool().Draw(rt, "torn") {
				tear(rt, filepath.Join(dir, resultsFile))
			}
			journal, err := ReadJournal(dir)
			if err != nil {
				rt.Fatal(err)
			}
			if c, err = journal.Campaign(); err != nil {
				rt.Fatal(err)
			}
			if err := journal.Resume(); err != nil {
				rt.Fatal(err)
			}
		}
	})
}

// tear cuts the last line of a file in two.
func tear(t *rapid.T, name string) {
	info, err := os.Stat(name)
	if err == nil && info.Size() > 5 {
		err = os.Truncate(name, info.Size()-5)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestHuntProperty hunts with answers in any order: the first catch, and what is counted up to it, are those of a
// hunt in the order of seeds.
func TestHuntProperty(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		first := rapid.Uint64Range(0, 1000).Draw(rt, "first")
		hunt := func(choose func(int) int) []*Row {
			c := testCampaign(t, Workers{}, calm)
			c.Seeds = scenarios.Seeds{{First: 17, Last: 17 + first}, {First: 5000, Last: 6000}}
			c.Until = []runner.Wanted{{Mechanism: mechanism.All()[2].Ref}}
			c.Implementations = []string{"redis/setnx-px"}
			rows, _ := drive(t, c, choose, never)
			return rows
		}
		want := hunt(inOrder)
		if want[0].Catch == nil || want[0].Catch.Place != want[0].Ran {
			rt.Fatalf("after %d seeds the catch is %+v", want[0].Ran, want[0].Catch)
		}
		got := hunt(func(most int) int { return rapid.IntRange(0, most).Draw(rt, "choice") })
		if diff := cmp.Diff(want, got, ignoreWhatDiffersInParts); diff != "" {
			rt.Fatalf("in another order it comes to something else (-in order +other):\n%s", diff)
		}
	})
}

// TestFirstViolation checks that the first catch of rows that take turns is the same in any order of answers.
func TestFirstViolation(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		c := testCampaign(t, Workers{}, calm, calm)
		first := rapid.Uint64Range(0, 1000).Draw(rt, "first")
		c.Seeds, c.Until = scenarios.Seeds{{First: first, Last: 2000}}, []runner.Wanted{{}}
		want, _ := drive(t, c, inOrder, never)
		got, _ := drive(t, c, func(most int) int { return rapid.IntRange(0, most).Draw(rt, "choice") }, never)
		if diff := cmp.Diff(FirstCatch(want), FirstCatch(got), ignoreWhatDiffersInParts); diff != "" {
			rt.Fatalf("in another order it catches something else (-in order +other):\n%s", diff)
		}
	})
}

// TestMostFailures checks that rows behind the last one that counts are left out, and that those before it are whole.
func TestMostFailures(t *testing.T) {
	for _, test := range []struct{ most, left int }{{0, 0}, {1, 3}, {2, 2}, {4, 0}, {9, 0}} {
		c := testCampaign(t, Workers{}, calm, withFault("pause c1 for 100ms on c1 before EVAL"))
		c.MostFailures, c.Seeds = test.most, scenarios.SeedsUpTo(20)
		rows, _ := drive(t, c, inOrder, never)
		left := 0
		for i, row := range rows {
			if row.LeftOut {
				left++
			} else if row.Ran != 20 || row.EndedEarly || left > 0 {
				t.Errorf("most %d: row %d has %d seeds", test.most, i, row.Ran)
			}
		}
		if left != test.left {
			t.Errorf("most %d: %d rows are left out, want %d", test.most, left, test.left)
		}
	}
}

// TestEvenly checks that rows take turns when the campaign may end early.
func TestEvenly(t *testing.T) {
	enough := make(chan struct{})
	c := testCampaign(t, Workers{}, calm)
	c.Enough, c.Seeds = enough, scenarios.SeedsUpTo(30)
	c.Progress = func(p Progress) {
		if p.Done == 20 && p.Finished == nil {
			close(enough)
		}
	}
	rows, _ := drive(t, c, inOrder, never)
	if a, b := rows[0].Ran, rows[1].Ran; a != 10 || b != 10 {
		t.Errorf("the rows have %d and %d seeds, want 10 each", a, b)
	}
}

// TestReadJournalErrors has one clear line for each thing that can be wrong.
func TestReadJournalErrors(t *testing.T) {
	for _, test := range []struct{ name, campaign, results, want string }{
		{"nothing", "", "", "it holds no campaign"},
		{"empty", "\n", "", "campaign.json: it is empty; start a new campaign"},
		{"no JSON", "{", "", "campaign.json: unexpected EOF; start a new campaign"},
		{"another schema", `{"schema":"picklock-campaign/9"}`, "", `its schema is "picklock-campaign/9" and this`},
		{"an unknown key", `{"schema":"picklock-campaign/4","x":1}`, "", `unknown field "x"`},
		{"no results", `{"schema":"picklock-campaign/4"}`, "", "results.jsonl: no such file or directory"},
		{"a bad line", `{"schema":"picklock-campaign/4"}`, "{\"ran\":1}\n{\"row\":}\n", "results.jsonl:2: "},
		{"after blank lines", `{"schema":"picklock-campaign/4"}`, "{\"ran\":1}\n\n \r\n{\"row\":}\n", "results.jsonl:4: "},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{journalFile: test.campaign, resultsFile: test.results} {
				if text == "" {
					continue
				}
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			_, err := ReadJournal(dir)
			if err == nil || !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("the error is %v, want %q", err, test.want)
			}
			if errors.Is(err, ErrNoJournal) != (test.name == "nothing") {
				t.Errorf("it says wrongly whether there is a campaign: %v", err)
			}
		})
	}
}

// TestJournalCannotBeKept checks that a campaign ends when its results cannot be written.
func TestJournalCannotBeKept(t *testing.T) {
	c := testCampaign(t, testWorkers(1, "serve"), calm)
	var err error
	if c.Journal, err = BeginJournal(t.TempDir(), c, Build{}); err != nil {
		t.Fatal(err)
	}
	c.Journal.Close()
	if _, err := c.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "the campaign cannot be saved") {
		t.Errorf("the error is %v", err)
	}
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := BeginJournal(filepath.Join(file, "x"), c, Build{}); err == nil {
		t.Error("a journal begins below a file")
	}
}

// FuzzJournal checks that no file breaks the reader, nor a campaign that goes on from it.
func FuzzJournal(f *testing.F) {
	dir := f.TempDir()
	c := testCampaign(&testing.T{}, Workers{}, calm)
	j, err := BeginJournal(dir, c, Build{Version: "test"})
	if err != nil {
		f.Fatal(err)
	}
	j.Close()
	text, err := os.ReadFile(filepath.Join(dir, journalFile))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text, []byte(`{"row":0,"place":0,"ran":1,"hash":5,"properties":[{"name":"lost-wakeup","holds":1}]}`+"\n"))
	f.Add(text, []byte(`{"row":1,"place":3,"ran":2,"failures":{"seeds":1,"first":[{"seed":4,"text":"x"}]}}`+"\n{"))
	f.Add([]byte("{}"), []byte("\n"))
	f.Fuzz(func(t *testing.T, campaign, results []byte) {
		dir := t.TempDir()
		if os.WriteFile(filepath.Join(dir, journalFile), campaign, 0o644) != nil ||
			os.WriteFile(filepath.Join(dir, resultsFile), results, 0o644) != nil {
			t.Fatal("the files cannot be written")
		}
		j, err := ReadJournal(dir)
		if err != nil {
			return
		}
		if c, err := j.Campaign(); err == nil && c.Seeds.Len() < 1000 {
			if r, err := c.begin(t.Context()); err == nil {
				r.end(true)
			}
		}
	})
}
