package gate

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// frontEnd is a store and a console that lists what a gate asks of it.
type frontEnd struct {
	t     *testing.T
	out   string
	calls []string
}

func (f *frontEnd) While(stage Stage, work func()) {
	f.calls = append(f.calls, string(stage))
	work()
}

func (f *frontEnd) Progress(now campaign.Progress) {
	if now.Sighted != nil {
		f.calls = append(f.calls, "sighted")
	}
}

func (f *frontEnd) Retried(last LastFailure) { f.calls = append(f.calls, string(last.State)) }

func (f *frontEnd) Warn(err error) { f.t.Error(err) }

func (f *frontEnd) SaveRuns(context.Context, []*campaign.Row) (map[*campaign.Row]*summary.SavedRun, error) {
	return nil, nil
}

func (f *frontEnd) SaveCounterexample(_ *summary.Counterexample, run reports.Run) (string, error) {
	f.calls = append(f.calls, "saved")
	return "case", reports.WriteFolder(filepath.Join(f.out, "case"), run)
}

func optionsOf(t *testing.T, faulty bool) Options {
	f := &frontEnd{t: t, out: t.TempDir()}
	return Options{
		Campaign: *campaignOf(t, faulty), Out: f.out, FirstSeen: f.out, Store: f, Console: f,
		Rerun: func(*campaign.Row, campaign.Reason) string { return "again" },
	}
}

func run(t *testing.T, o Options) Result {
	t.Helper()
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestStagesOfAFailingGate(t *testing.T) {
	o := optionsOf(t, true)
	o.Program, o.RetryFailures, o.Locks = ".", true, []campaign.Description{{Name: lock}}
	f := o.Console.(*frontEnd)
	for _, want := range [][]string{
		{string(Replaying), "sighted", string(Shrinking), "saved"},
		{string(Replaying), string(StillFails), "sighted", string(Shrinking), "saved"},
	} {
		f.calls = nil
		r := run(t, o)
		if !slices.Equal(f.calls, want) {
			t.Errorf("got %q, want %q", f.calls, want)
		}
		if c := r.Campaign(); c.ExitCode != 1 || len(c.Defects) != 1 || c.Defects[0].Problem.Folder != "case" {
			t.Errorf("got %+v", c)
		}
		if _, err := os.Stat(filepath.Join(o.Out, "first-seen")); err == nil {
			t.Error("the counterexample that was seen first is still there")
		}
	}
}

func TestRulesForRegressionCases(t *testing.T) {
	failing := run(t, optionsOf(t, true)).Counterexamples[0].Found
	saved := t.TempDir()
	if err := reports.WriteFolder(saved, failing.Run()); err != nil {
		t.Fatal(err)
	}
	for rule, want := range map[Rule]struct {
		conclusion    campaign.Conclusion
		replays, rows int
	}{
		AsRecorded: {campaign.AsExpected, 2, 1},
		NoDefect:   {campaign.Unexpected, 1, 0},
	} {
		c, err := search.Files{}.ReadCase(filepath.Join(saved, "replay.txt"))
		if err != nil {
			t.Fatal(err)
		}
		o := optionsOf(t, false)
		o.Rule, o.RegressionCases = rule, []RegressionCase{{Case: c}, {Case: c}}
		r := run(t, o)
		if r.Conclusion != want.conclusion || len(r.Besides) != want.replays || len(r.Rows) != want.rows {
			t.Errorf("rule %d: %v after %d cases and %d rows, want %+v", rule, r.Conclusion, len(r.Besides), len(r.Rows), want)
		}
	}
}

func TestJoinedGatesKeepTheirDefects(t *testing.T) {
	passing, failing := run(t, optionsOf(t, false)), run(t, optionsOf(t, true))
	passing.Rerun = func(*campaign.Row, campaign.Reason) string { return "the other gate's" }
	joined := summary.Join(passing.Summary, failing.Summary)
	c := joined.Campaign()
	if d := c.Defects[0]; c.ExitCode != 1 || c.Passed != 1 || c.Failed != 1 || d.Row != 1 || d.Problem.Command != "again" {
		t.Errorf("got %+v", c)
	}
}

type panickingStore struct{ Store }

func (panickingStore) SaveCounterexample(*summary.Counterexample, reports.Run) (string, error) {
	panic("a bug in a report")
}

func TestPanicInAReportKeepsTheSummary(t *testing.T) {
	o := optionsOf(t, true)
	o.Store = panickingStore{o.Store}
	r := run(t, o)
	if c := r.Campaign(); c.ExitCode != 1 || len(c.Defects) != 1 {
		t.Errorf("got %+v", c)
	}
	if c := r.Counterexamples[0]; c.Saved != nil || !strings.Contains(c.Text, "a bug in a report") {
		t.Errorf("got %q, saved as %v", c.Text, c.Saved)
	}
}

func TestPanicInOneExplanationKeepsTheOthers(t *testing.T) {
	o := optionsOf(t, true)
	sound := run(t, o).Counterexamples[0]
	sound.Text, sound.Saved = "", nil
	broken := sound
	broken.Shrunk, broken.Found.Outcome = nil, &runner.Outcome{} // it has no timeline
	all := []summary.Counterexample{broken, sound}
	(&gate{Options: o}).save(all)
	if all[0].Err == nil || !strings.Contains(all[0].Text, "internal error") || all[1].Saved == nil {
		t.Errorf("got %q, and the next one saved as %v", all[0].Text, all[1].Saved)
	}
}
