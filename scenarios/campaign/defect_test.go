package campaign

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// TestDefectsOfKnownBugs checks that only unexpected failures are run again for a name, with any number of workers.
func TestDefectsOfKnownBugs(t *testing.T) {
	unstated, _, _ := strings.Cut(deadRecord(t), "implementations:")
	var want []Defect
	for _, workers := range []Workers{{}, testWorkers(2, "serve")} {
		c := testCampaign(t, workers, deadRecord(t), unstated)
		c.Implementations, c.NameDefects = []string{"redis/getset"}, true
		rows := runCampaign(t, c)
		if want == nil {
			want = rows[1].Defects
		}
		if diff := cmp.Diff(want, rows[1].Defects); diff != "" || len(want) == 0 || len(rows[0].Defects) > 0 {
			t.Errorf("expected: %v, unexpected: %v\n%s", rows[0].Defects, rows[1].Defects, diff)
		}
		if rows[0].Hash != rows[1].Hash {
			t.Error("naming changes the hash")
		}
	}
}

// TestCrashingWorker is a worker that dies in each seed that its variable divides.
func TestCrashingWorker(*testing.T) {
	var every uint64
	if _, err := fmt.Sscan(os.Getenv("CRASH_EVERY"), &every); err != nil {
		return
	}
	w := NewWorker(os.Stdin, answers.Writer)
	for t := (task{}); w.tasks.Decode(&t) == nil; {
		a := answer{block: block{Row: t.Row, Place: t.Place}}
		for seed := range t.Seeds.All() {
			if fmt.Fprintf(os.Stderr, "%s%d\n", seedMark, seed); seed%every == 0 {
				os.Exit(2)
			}
			a.join(&Tally{Ran: 1, Hash: seed})
		}
		_ = w.results.Encode(a)
	}
	os.Exit(0)
}

func TestCrashCostsOnlyItsSeed(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct{ every, seeds, ran, crashes int }{
		{every: 199, seeds: 1000, ran: 1000, crashes: 5}, // blocks have up to five seeds
		{every: 1, seeds: 1000, ran: mostCrashes, crashes: mostCrashes},
	} {
		c := testCampaign(t, Workers{Command: func(ctx context.Context) *exec.Cmd {
			c := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestCrashingWorker$")
			c.Env = append(os.Environ(), fmt.Sprint("CRASH_EVERY=", test.every))
			return c
		}}, calm)
		c.Implementations, c.Seeds, c.NameDefects = []string{"redis/setnx-px"}, scenarios.SeedsUpTo(test.seeds), true
		row := runCampaign(t, c)[0]
		var want Tally
		for seed := range scenarios.SeedsUpTo(test.ran).All() {
			want.join(&Tally{Ran: 1, Hash: seed * min(seed%uint64(test.every), 1)})
		}
		d := row.Defect("code/failed/process")
		if row.Ran != test.ran || row.Hash != want.Hash || d.Seeds != test.crashes || d.Seed != uint64(test.every) ||
			row.Interrupted != (test.ran < test.seeds) {
			t.Errorf("%+v: ran %d seeds with %+v; interrupted: %v", test, row.Ran, d, row.Interrupted)
		}
	}
}

func TestNamesakesHaveEntriesOfTheirOwn(t *testing.T) {
	unstated, _, _ := strings.Cut(deadRecord(t), "implementations:")
	c := testCampaign(t, Workers{}, unstated, strings.Replace(calm, "name: calm", "name: dead-record", 1))
	c.Implementations, c.Scenarios[0].Source, c.Scenarios[1].Source = []string{"redis/getset"}, "./a.yaml", "b.yaml"
	c.Scenarios[1].Implementations = nil
	rows := runCampaign(t, c)
	shared := &Baseline{Known: []KnownViolation{
		{Scenario: "dead-record", Implementation: "redis/getset", What: "mutual-exclusion", Reason: "old"},
	}}
	for _, row := range rows {
		row.Rejudge(shared)
	}
	written, err := ParseBaseline(nil, "b.yaml", []byte(shared.Updated(rows, "new").String()))
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		if row.Rejudge(written); row.Judgement.Conclusion != AsExpected {
			t.Errorf("%s: %v under\n%s", row.Scenario.Source, row.Judgement, written)
		}
	}
}

func TestBadDefectEntries(t *testing.T) {
	const good = "{implementation: redis/getset, name: busy-waiting, seeds: 1, reason: x}"
	for entry, want := range map[string]string{
		strings.Replace(good, "seeds: 1, ", "", 1):          "b.yaml:1:48: seeds: want",
		strings.Replace(good, "1", "many", 1):               "b.yaml:1:69: seeds: want",
		strings.Replace(good, "1", "-1", 1):                 "b.yaml:1:48: busy-waiting has -1 seeds",
		strings.Replace(good, "x}", "''}", 1):               "b.yaml:1:48: busy-waiting has no reason",
		strings.Replace(good, "busy", "idle/or", 1):         "b.yaml:1:48: no defect or warning is named",
		strings.Replace(good, "getset", "something", 1):     "b.yaml:1:28: implementation: ",
		strings.Replace(good, "}", ", signatures: x}", 1):   "b.yaml:1:48: busy-waiting is a warning",
		strings.Replace(good, "}", ", signatures: [x]}", 1): "b.yaml:1:95: want a word",
		good + ", " + good:                                  "b.yaml:1:121: redis/getset, busy-waiting is listed twice",
	} {
		_, err := ParseBaseline(nil, "b.yaml", []byte("defects: ["+entry+"]\n"))
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", entry, err, want)
		}
	}
}
