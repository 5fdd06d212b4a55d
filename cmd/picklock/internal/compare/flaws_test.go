package compare

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/explain/diagnosis"
	"github.com/picklock-dev/picklock/internal/trial"
)

func quietCommand(ctx context.Context) *cobra.Command {
	cmd := &cobra.Command{}
	cmd.SetContext(ctx)
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	return cmd
}

// flawsOf makes one row with its counterexamples, and requires one for each flaw.
func flawsOf(t *testing.T, lock string, seeds int, columns ...string) (own []diagnosis.Flaw, faultless int) {
	t.Helper()
	table := planned(t, seeds, []string{lock}, columns...)
	if err := new(command).fill(quietCommand(t.Context()), table, &staging{folder: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	for _, f := range table.flaws(table.rows[0]) {
		isSaved := slices.ContainsFunc(f.sightings, func(s sighting) bool { return s.shown.place != "" })
		if !isSaved || f.Headline == unnamedCause {
			t.Errorf("%s: %q lacks a name or a counterexample", lock, f.Headline)
		}
	}
	for _, f := range table.ownFlaws(table.rows[0]) {
		own = append(own, f.Flaw)
		if f.needsNoFault() {
			faultless++
		}
	}
	return own, faultless
}

var getSetRace = diagnosis.Flaw{Headline: "the GETSET of a race's loser replaces the winner's value"}

func TestOneFlawDoesNotHideAnother(t *testing.T) {
	long.ForChange(t)
	want := []diagnosis.Flaw{diagnosis.TimeoutEnters, diagnosis.CancelEnters, diagnosis.AbandonedData}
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

func TestFlawsOfBuiltInLocks(t *testing.T) {
	long.ForRelease(t)
	known := map[string][2][]diagnosis.Flaw{
		"redis/getset": {
			{getSetRace, diagnosis.OutlivesLease, diagnosis.ReentryRestarts},
			{diagnosis.OldTimestamp, diagnosis.ForeignRelease},
		},
		"zk/fair": {
			{
				diagnosis.TimeoutEnters, diagnosis.CancelEnters, diagnosis.ThreadEnters, diagnosis.LostWakeUp,
				diagnosis.AbandonedData,
			},
			{
				diagnosis.ErrorEnters, diagnosis.DisconnectEnters, diagnosis.OwnNodeUnchecked, diagnosis.PredecessorEnters,
				diagnosis.OutlivesSession, diagnosis.OrphanedData, diagnosis.FailedRelease,
			},
		},
		"redis/locker:replicas=2": {nil, {diagnosis.AwaitsReplica}},
		"redis/redlock":           {nil, {diagnosis.NoTokens}},
	}
	same := func(a, b []diagnosis.Flaw) bool {
		return len(a) == len(b) && !slices.ContainsFunc(a, func(f diagnosis.Flaw) bool { return !slices.Contains(b, f) })
	}
	for _, r := range builtInRows {
		lock := r.lock().String()
		t.Run(strings.ReplaceAll(lock, "/", "-"), func(t *testing.T) {
			got, faultless := flawsOf(t, lock, defaultSeeds)
			want := known[lock]
			if r.family != plainRecipes && (!same(got[:faultless], want[0]) || !same(got[faultless:], want[1])) {
				t.Errorf("%v, of which %d need no fault", got, faultless)
			}
		})
	}
}

// reproduced explains one result of a single case.
func reproduced(t *testing.T, lock, name string, r result) *reproduction {
	t.Helper()
	table := planned(t, 1, []string{lock}, name)
	c := table.rows[0].cells[0]
	all, err := c.groups[0].Cases(nil)
	if err != nil {
		t.Fatal(err)
	}
	e := &explainer{cmd: quietCommand(t.Context()), table: table, cell: c, traced: map[*trial.Result]*tracedRun{}}
	p, err := e.reproduce(r, witness{Case: all[0], Result: &trial.Result{Events: 1, Overslept: true}, seed: 1})
	if err != nil {
		t.Fatalf("%s in %s: %v", lock, name, err)
	}
	return p
}

func TestFlawOfAnOverlap(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		lock, name string
		want       diagnosis.Flaw
	}{
		{"redis/getset", "pause/after/first/acquire-2", getSetRace},
		{"redis/getset", "pause/write/successor", diagnosis.OutlivesLease},
		{"redis/getset", "pause/after/waiter/acquire-1", diagnosis.OldTimestamp},
		{"redis/getset", "reentry/after-lease", diagnosis.ReentryRestarts},
		{"redis/getset", "server-clock/forward/successor/acquire-2", diagnosis.OldTimestamp}, // read before the step
		{"redis/setnx-px", "server-clock/forward/first/acquire-2", diagnosis.ServerClockSteps},
		{"redis/getset", "failover/lagging/successor/work", diagnosis.ReplicaLacksHold},
		{"redis/getset-classic", "lost-request/silent/first/release-1", diagnosis.ForeignRelease}, // after a harmless race
		{"redis/getset-classic", "client-skew/back/waiter/wait", diagnosis.SkewedClock},
		{"redis/getset-repaired!no-validity-check", "pause/after/first/acquire-2", diagnosis.DeadlineOutlastsLease},
		{"redis/locker", "data-loss/old-clients/first/release-2", diagnosis.ServerLosesHold}, // after a handoff
		{"redis/locker", "failover/split/worker/work", diagnosis.ReplicaLacksHold},
		{"zk/fair", "reentry/mixed", diagnosis.ThreadEnters},
		{"zk/fair", "lost-reply/reset/waiter/acquire-4", diagnosis.ErrorEnters},
		{"zk/fair", "lost-reply/reset/first/release-1", diagnosis.OwnNodeUnchecked},
		{"zk/fair", "pause/after/long-waiter/wait", diagnosis.PredecessorEnters},
		{"zk/fair", "partition/reset/waiter/wait", diagnosis.DisconnectEnters},
		{"zk/fair", "pause/after/successor/work", diagnosis.OutlivesSession},
		{"zk/fair", "session-expiry/distant/waiter/work", diagnosis.ServerEndsSession},
		{"zk/fair-repaired!own-node-unverified", "lost-reply/reset/first/release-1", diagnosis.OwnNodeUnchecked},
		{"zk/fair-repaired!error-enters", "timeout/queued/acquire-4", diagnosis.CancelEnters},
		{"zk/fair-repaired!error-enters", "partition/reset/first/acquire-4", diagnosis.ErrorEnters},
		{"zk/fair-repaired!no-deadline", "pause/after/first/work", diagnosis.LateDeadline},
	} {
		p := reproduced(t, test.lock, test.name, resultOverlap)
		if p.flaw != test.want {
			t.Errorf("%s in %s: %q, want %q", test.lock, test.name, p.flaw.Headline, test.want.Headline)
		}
		shown, overlap := p.traced.story(p.explanation).Violation, p.traced.overlap()
		if shown.From != overlap.From || shown.To != overlap.To || len(overlap.Events) != 2 {
			t.Errorf("%s in %s: the story has %+v, and the verdict %+v", test.lock, test.name, shown, overlap)
		}
		for _, e := range p.traced.recording.Data.Explain(shown).Entries() {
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
		want       diagnosis.Flaw
	}{
		{"zk/fair", "pause/after/waiter/acquire-4", diagnosis.LostWakeUp}, // its session has expired too
		{"zk/fair", "server-outage/restart/waiter/acquire-2", diagnosis.OrphanedData},
		{"zk/fair", "timeout/queued/acquire-2", diagnosis.AbandonedData},
		{"zk/fair", "lost-request/silent/worker/release-1", diagnosis.FailedRelease},
		{"zk/fair-repaired", "data-loss/old-clients/worker/acquire-1", diagnosis.ServerLosesSession},
		{"zk/go-zookeeper", "session-expiry/early/first/work", diagnosis.WedgedHandle},
	} {
		if p := reproduced(t, test.lock, test.name, resultStuck); p.flaw != test.want {
			t.Errorf("%s in %s: %q, want %q", test.lock, test.name, p.flaw.Headline, test.want.Headline)
		}
	}
}

func TestResentCommand(t *testing.T) {
	for name, want := range map[string]bool{"lost-reply/resent/release-3": true, "pause/after/waiter/acquire-1": false} {
		if got := reproduced(t, "redis/getset", name, resultOverlap).resent; got != want {
			t.Errorf("%s needs a resent command: %v", name, got)
		}
	}
}

func TestNoGrantIsBlamedOnTheDirectory(t *testing.T) {
	p := reproduced(t, "zk/fair", "server-outage/frozen/first/acquire-1", resultOverlap)
	if p.flaw != diagnosis.ErrorEnters || p.line != "" {
		t.Errorf("%q at %s", p.flaw.Headline, p.line)
	}
}

// A CI check would repeat this run with punctual waiters, since calls fail in it.
func TestOverlapOfLateWaitersRepeats(t *testing.T) {
	if p := reproduced(t, "redis/getset-repaired!loser-writes", "none/mixed", resultOverlap); p.flaw.Headline == "" {
		t.Error("it has no flaw")
	}
}

func TestReentryNeedsADeclaration(t *testing.T) {
	for _, column := range []string{"reentry", "reentry/nested"} {
		table := planned(t, 1, []string{"redis/locker", "redis/setnx-px"}, column)
		if table.rows[0].cells[0] == nil || table.rows[1].cells[0] != nil {
			t.Errorf("%s must apply only to the reentrant lock", column)
		}
	}
}
