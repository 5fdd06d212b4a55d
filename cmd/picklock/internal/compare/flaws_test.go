package compare

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/table"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

func quietCommand(ctx context.Context) *cobra.Command {
	cmd := &cobra.Command{}
	cmd.SetContext(ctx)
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	return cmd
}

// flawsOf makes one row with its counterexamples, and requires one for each flaw.
func flawsOf(t *testing.T, lock string, seeds int, columns ...string) (own []*cause.Flaw, faultless int) {
	t.Helper()
	made := planned(t, seeds, []string{lock}, columns...)
	if err := new(command).fill(quietCommand(t.Context()), made, &outdir.Stage{Dir: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	for _, f := range made.flaws(made.Rows[0]) {
		isSaved := slices.ContainsFunc(f.sightings, func(s sighting) bool { return s.shown.place != "" })
		if !isSaved || f.Flaw == unnamedCause {
			t.Errorf("%s: %q lacks a name or a counterexample", lock, f.Headline)
		}
	}
	for _, f := range made.ownFlaws(made.Rows[0]) {
		own = append(own, f.Flaw)
		if f.needsNoFault() {
			faultless++
		}
	}
	return own, faultless
}

func TestOneFlawDoesNotHideAnother(t *testing.T) {
	long.ForChange(t)
	want := []*cause.Flaw{cause.TimeoutEnters, cause.CancelEnters, cause.AbandonedData}
	if got, faultless := flawsOf(t, "zk/fair", 1, "timeout"); !slices.Equal(got, want) || faultless != len(want) {
		t.Errorf("%v, of which %d need no fault", got, faultless)
	}
}

// The table has no column for plain contention, and the fault adds nothing.
func TestControlGivesAFlaw(t *testing.T) {
	for lock, want := range map[string]int{"redis/excludes-nobody": 1, "redis/getset-classic": 0} {
		if got, faultless := flawsOf(t, lock, 1, "lost-reply/reset/first/acquire-1"); len(got) != want || faultless != want {
			t.Errorf("%s: %v, of which %d need no fault", lock, got, faultless)
		}
	}
}

// A gate has a name of its own for a holder that outlasts its excuse. One repair ends both, so it is no second flaw.
func TestPartitionedHolderOutlivesItsSession(t *testing.T) {
	long.ForChange(t)
	if got, _ := flawsOf(t, "zk/fair", 1, "partition"); !slices.Contains(got, cause.OutlivesSession) {
		t.Errorf("its flaws are %v", got)
	}
}

func TestFlawsOfBuiltInLocks(t *testing.T) {
	long.ForRelease(t)
	known := map[string][2][]*cause.Flaw{
		"redis/getset": {
			{cause.GetSetRace, cause.OutlivesLease, cause.ReentryRestarts},
			{cause.StaleTimestamp, cause.ForeignRelease},
		},
		"zk/fair": {
			{
				cause.TimeoutEnters, cause.CancelEnters, cause.ThreadEnters, cause.LostWakeUp,
				cause.AbandonedData,
			},
			{
				cause.ErrorEnters, cause.DisconnectEnters, cause.OwnNodeUnchecked, cause.PredecessorEnters,
				cause.OutlivesSession, cause.OrphanedData, cause.UnmadeRelease,
			},
		},
		"redis/locker:replicas=2": {nil, {cause.AwaitsReplica}},
		"redis/redlock":           {nil, {cause.NoTokens}},
	}
	same := func(a, b []*cause.Flaw) bool {
		return len(a) == len(b) && !slices.ContainsFunc(a, func(f *cause.Flaw) bool { return !slices.Contains(b, f) })
	}
	recipes := table.ExpandFamilies([]string{"recipes"})
	for _, lock := range table.ExpandFamilies(table.FamilyNames()) {
		t.Run(strings.ReplaceAll(lock, "/", "-"), func(t *testing.T) {
			got, faultless := flawsOf(t, lock, table.DefaultSeeds)
			want := known[lock]
			if !slices.Contains(recipes, lock) && (!same(got[:faultless], want[0]) || !same(got[faultless:], want[1])) {
				t.Errorf("%v, of which %d need no fault", got, faultless)
			}
		})
	}
}

// reproduced explains one result of a single case.
func reproduced(t *testing.T, lock, name string, r table.Result) *reproduction {
	t.Helper()
	made := planned(t, 1, []string{lock}, name)
	c := made.Rows[0].Cells[0]
	all, err := c.Groups[0].Cases(nil)
	if err != nil {
		t.Fatal(err)
	}
	e := &explainer{cmd: quietCommand(t.Context()), table: made, cell: c, traced: map[*trial.Result]artifact.Finding{}}
	p, err := e.reproduce(r, table.Witness{Case: all[0], Result: &trial.Result{Events: 1, Overslept: true}, Seed: 1}, 1)
	if err != nil {
		t.Fatalf("%s in %s: %v", lock, name, err)
	}
	why, data := p.measured.Cause, p.measured.Data
	if err := verify.Cause(p.found.Outcome.Timeline, data.Log, why.FlawClauses); err != nil {
		t.Errorf("%s in %s: %v", lock, name, err)
	}
	return p
}

func TestFlawOfAnOverlap(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		lock, name string
		want       *cause.Flaw
	}{
		{"redis/getset", "pause/after/first/acquire-2", cause.GetSetRace},
		{"redis/getset", "pause/write/successor", cause.OutlivesLease},
		{"redis/getset", "pause/after/waiter/acquire-1", cause.StaleTimestamp},
		{"redis/getset", "reentry/after-lease", cause.ReentryRestarts},
		{"redis/getset", "server-clock/forward/successor/acquire-2", cause.StaleTimestamp}, // read before the step
		{"redis/setnx-px", "server-clock/forward/first/acquire-2", cause.ServerClockSteps},
		{"redis/getset", "failover/lagging/successor/work", cause.ReplicaLacksHold},
		{"redis/getset-classic", "lost-request/silent/first/release-1", cause.ForeignRelease}, // after a harmless race
		{"redis/getset-classic", "client-skew/back/waiter/wait", cause.SkewedClock},
		{"redis/getset-repaired!no-validity-check", "pause/after/first/acquire-2", cause.DeadlineOutlastsLease},
		{"redis/locker:recovery-wait=off", "data-loss/old-clients/first/release-2", cause.ServerLosesHold}, // after a handoff
		{"redis/locker", "failover/rival-reconnects/worker/acquire-2", cause.ReplicaLacksHold},
		{"zk/fair", "reentry/mixed", cause.ThreadEnters},
		{"zk/fair", "lost-reply/reset/waiter/acquire-4", cause.ErrorEnters},
		{"zk/fair", "lost-reply/reset/first/release-1", cause.OwnNodeUnchecked},
		{"zk/fair", "pause/after/long-waiter/wait", cause.PredecessorEnters},
		{"zk/fair", "partition/reset/waiter/wait", cause.DisconnectEnters},
		{"zk/fair", "pause/after/successor/work", cause.OutlivesSession},
		{"zk/fair", "session-expiry/distant/waiter/work", cause.ServerEndsSession},
		{"zk/fair-repaired!own-node-unverified", "lost-reply/reset/first/release-1", cause.OwnNodeUnchecked},
		{"zk/fair-repaired!error-enters", "timeout/queued/acquire-4", cause.CancelEnters},
		{"zk/fair-repaired!error-enters", "partition/reset/first/acquire-4", cause.ErrorEnters},
		{"zk/fair-repaired!no-deadline", "pause/after/first/work", cause.LateDeadline},
	} {
		p := reproduced(t, test.lock, test.name, table.Overlap)
		if p.flaw.Flaw != test.want {
			t.Errorf("%s in %s: %q, want %q", test.lock, test.name, p.measured.Cause.Headline(), test.want.Headline)
		}
		shown, overlap := p.found.Run().Story.Violation, p.measured.Overlap()
		if shown.From != overlap.From || shown.To != overlap.To || len(overlap.Events) != 2 {
			t.Errorf("%s in %s: the story has %+v, and the verdict %+v", test.lock, test.name, shown, overlap)
		}
		for _, e := range p.measured.Data.Explain(shown).Entries() {
			if e.Sent > overlap.From {
				t.Errorf("%s in %s: the cause cites %v after the overlap", test.lock, test.name, e.Args)
			}
		}
	}
}

func TestFlawOfAStuckLock(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		lock, name string
		want       *cause.Flaw
	}{
		{"zk/fair", "pause/after/waiter/acquire-4", cause.LostWakeUp}, // its session has expired too
		{"zk/fair", "server-outage/restart/waiter/acquire-2", cause.OrphanedData},
		{"zk/fair", "timeout/queued/acquire-2", cause.AbandonedData},
		{"zk/fair", "lost-request/silent/worker/release-1", cause.UnmadeRelease},
		{"zk/fair-repaired", "data-loss/old-clients/worker/acquire-1", cause.ServerLosesSession},
		{"zk/go-zookeeper", "session-expiry/early/first/work", cause.WedgedHandle},
	} {
		if p := reproduced(t, test.lock, test.name, table.Stuck); p.flaw.Flaw != test.want {
			t.Errorf("%s in %s: %q, want %q", test.lock, test.name, p.measured.Cause.Headline(), test.want.Headline)
		}
	}
}

func TestResentCommand(t *testing.T) {
	for name, want := range map[string]bool{"lost-reply/resent/release-3": true, "pause/after/waiter/acquire-1": false} {
		if got := reproduced(t, "redis/getset", name, table.Overlap).resent; got != want {
			t.Errorf("%s needs a resent command: %v", name, got)
		}
	}
}

func TestNoGrantIsBlamedOnTheDirectory(t *testing.T) {
	p := reproduced(t, "zk/fair", "server-outage/frozen/first/acquire-1", table.Overlap)
	if p.flaw.Flaw != cause.ErrorEnters || p.line != "" {
		t.Errorf("%q at %s", p.measured.Cause.Headline(), p.line)
	}
}

// A CI check would repeat this run with punctual waiters, since calls fail in it.
func TestOverlapOfLateWaitersRepeats(t *testing.T) {
	if p := reproduced(t, "redis/getset-repaired!loser-writes", "none/mixed", table.Overlap); p.flaw.Flaw == nil {
		t.Error("it has no flaw")
	}
}

func TestNoWorseLeadsToPlainContention(t *testing.T) {
	made := planned(t, 1, []string{"redis/excludes-nobody"}, "lost-reply/reset/first/acquire-1")
	if err := new(command).fill(quietCommand(t.Context()), made, &outdir.Stage{Dir: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	d := made.details(made.Rows[0], made.Rows[0].Cells[0], "id", "")
	if d.Plain == nil || !strings.HasSuffix(d.Plain.Link, "/report.html") {
		t.Errorf("the cell leads to %+v", d.Plain)
	}
	tried := &table.TriedCase{Tally: table.Tally{Runs: 1}}
	if got := outcomeOf(tried, true); got != table.NoWorse.Name {
		t.Errorf("a case that added nothing is %q", got)
	}
}
