package campaign

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestCostlyRerunIsMadeOnce(t *testing.T) {
	long.ForChange(t)
	const broken, repaired = "redis/getset", "redis/getset-repaired"
	entry, err := runner.Lookup(broken)
	if err != nil {
		t.Fatal(err)
	}
	scenario, _, _ := strings.Cut(deadRecord(t), "implementations:")
	// Each failure of the broken lock needs a costly rerun, which behaves as the lock rerunAs does.
	perform := func(rerunAs string, blocks int, entries ...impl.KnownDefect) (sum Tally, reruns int) {
		rerun := map[uint64]bool{}
		locks := (*runner.Locks)(nil).WithRemote(entry, func(setup runner.Setup) (*runner.Outcome, error) {
			setup.Locks = nil
			outcome, err := runner.Run(t, setup)
			if _, fails := outcome.Find(runner.Wanted{}); !fails || setup.Rerun != runner.RerunAlways {
				outcome.Unconfirmed = fails
				return outcome, err
			}
			rerun[setup.Seed], setup.Implementation = true, rerunAs
			return runner.Run(t, setup)
		})
		const seeds = 24
		all := task{
			Scenario: scenario, Implementation: broken, Seeds: scenarios.SeedsUpTo(seeds), Named: true, Entries: entries,
		}
		for i := range blocks {
			a := newPerformer().perform(locks, all.part(i*seeds/blocks, (i+1)*seeds/blocks))
			sum.join(&a.Tally)
		}
		return sum, len(rerun)
	}
	want, failing := perform(broken, 1, impl.KnownDefect{Name: "stuck/leaked/no-ttl"})
	for _, blocks := range []int{1, 2} {
		got, reruns := perform(broken, blocks)
		if diff := cmp.Diff(want, got); diff != "" || reruns == 0 || blocks == 1 && reruns >= failing {
			t.Errorf("%d workers rerun %d of %d failing seeds\n%s", blocks, reruns, failing, diff)
		}
	}
	if got, reruns := perform(repaired, 1); len(got.Defects) > 0 || reruns != failing {
		t.Errorf("no rerun confirms a defect, but %d of %d are made, and give %v", reruns, failing, got.Defects)
	}
}
