package generated

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var (
	limitFlag = flag.Duration("limit", time.Hour, "TestGates: skip a program that takes longer")
	wordsFlag = flag.Int("words", 100, "TestGates: leave out a program with more words")
)

// version is a finished run of one version of a program. All versions have one name, so that one baseline fits them.
type version struct {
	rows    []*campaign.Row
	options decide.Options
}

func (b *bench) version(t *testing.T, p point.Point, onlyCases bool, limit time.Duration) version {
	t.Helper()
	s := b.start(t, p)
	t.Cleanup(s.close)
	c := campaign.Campaign{
		Implementations: []string{s.lock.Name}, Locks: s.locks, Workers: s.workers,
		NameDefects: true, Oversleep: true, Brief: true,
		Scenarios: slices.DeleteFunc(s.lock.Suite(), func(s *scenarios.Scenario) bool {
			return onlyCases && s.Cases != scenarios.Enumerated
		}),
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	rows, err := c.Run(ctx)
	if ctx.Err() != nil {
		t.Skipf("%s takes longer than %v", p, limit)
	} else if err != nil {
		t.Fatalf("%s: %v", p, err)
	}
	renamed := entryOf(t, p)
	renamed.Name, s.lock.Name = "program", "program"
	locks := s.locks.WithRemote(renamed, alias{t, p.String()})
	for _, row := range rows {
		row.Implementation, row.Locks = s.lock.Name, locks
	}
	return version{rows, decide.Options{
		Locks: []campaign.Description{s.lock}, Tolerate: []campaign.Kind{campaign.KindUnstable, campaign.KindLeak},
	}}
}

// alias performs each operation on the lock of another name.
type alias struct {
	t    *testing.T
	name string
}

func (a alias) Run(setup runner.Setup) (*runner.Outcome, error) {
	setup.Implementation = a.name
	return runner.Run(a.t, setup)
}

func (a alias) Record(setup runner.Setup) (*runner.Recorded, error) {
	setup.Implementation = a.name
	return runner.Record(a.t, setup)
}

func (a alias) Survey(q runner.SurveyRequest) (runner.Surveyed, error) {
	q.Implementation = a.name
	return runner.Survey(a.t, q)
}

func (a alias) Explore(e runner.Exploration) (*runner.Explored, error) {
	e.Setup.Implementation = a.name
	return runner.Explore(a.t, e)
}

// failures lists the defects by which a version fails a gate.
func (v version) failures(baseline *campaign.Baseline, withRecord bool) (all []string) {
	for _, row := range v.rows {
		row.Rejudge(baseline)
	}
	if withRecord {
		v.options.Records = baseline.Passing
	}
	for _, d := range decide.Rows(v.rows, v.options).Defects {
		if d.Fails() {
			all = append(all, fmt.Sprintf("%s %s in %d (%s %d %s)", d.Status, d.Name, d.Seeds, d.Row.Scenario.Name, d.Seed,
				d.Row.CaseOf(d.Seed)))
		}
	}
	return all
}

// TestGates accepts the defects of programs with one bug, and counts which later edits fail the gate. With -short,
// only the enumerated cases run.
func TestGates(t *testing.T) {
	if *drawFlag == 0 {
		t.Skip("it needs -draw")
	}
	b, gates := newBench(t), 0
	var harmless, worse [2]int                               // how many fail, without and with the record
	for i, e := range point.Edits(*seedFlag, 10**drawFlag) { // some are left out
		if gates == *drawFlag || len(e.Original.List()) > *wordsFlag {
			continue
		}
		t.Run(fmt.Sprint(i+1), func(t *testing.T) {
			original := b.version(t, e.Original, testing.Short(), *limitFlag)
			gate := decide.Accepting(nil, original.rows, original.options, "later")
			if len(gate.Defects) == 0 {
				t.Skipf("%s has no defect to accept", e.Original)
			} else if failures := original.failures(gate, true); failures != nil {
				t.Fatalf("%s fails its own gate: %q", e.Original, failures)
			}
			limit := 3 * *limitFlag
			edited, broken := b.version(t, e.Harmless, testing.Short(), limit), b.version(t, e.Worse, testing.Short(), limit)
			count := func(edit string, p point.Point, v version, red *[2]int) {
				without, with := v.failures(gate, false), v.failures(gate, true)
				red[0], red[1] = red[0]+min(len(without), 1), red[1]+min(len(with), 1)
				t.Logf("%s: %s: %s", edit, p, strings.Join(with, "; "))
			}
			gates++
			t.Log("original:", e.Original)
			count("harmless", e.Harmless, edited, &harmless)
			count("worse", e.Worse, broken, &worse)
		})
	}
	t.Logf("%d gates; green after a harmless edit: %d without the record, %d with it; red after a second bug: %d, %d",
		gates, gates-harmless[0], gates-harmless[1], worse[0], worse[1])
	if worse[1] <= harmless[1] {
		t.Error("the gates do not tell a second bug from a harmless edit")
	}
}
