package decide

import (
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestEntryHoldsInCasesThatTheLimitOnceLeftOut(t *testing.T) {
	const pay, ship = "pay(): DEL on lock:{id}", "ship(): DEL on lock:{id}"
	known := impl.KnownDefect{Name: release, Seeds: 8, Signatures: pay, Needs: accepted.NeedsFault, Reason: "later"}
	listed := campaign.Variant{Signature: pay, Needs: accepted.NeedsFault, Seeds: 1}
	for objection, variant := range map[Status]campaign.Variant{
		Unlisted: {Signature: ship, Needs: accepted.NeedsFault, Seeds: 1},
		Frequent: {Signature: pay, Needs: accepted.NeedsNoFault, Seeds: 1},
	} {
		statusOf := func(isLate, ownSeeds bool) Status {
			rows := rowsOfVariants(listed, variant)
			row := rows[1]
			row.Seeds = row.DefaultSeeds()
			if isLate {
				row.Defects[0].Variants[0].Seed = uint64(row.Scenario.Seeds + 1)
			}
			if ownSeeds {
				row.Seeds = scenarios.SeedsUpTo(2 * row.Scenario.Seeds)
			}
			return decideUnder(rows, baselineWith([]impl.KnownDefect{known})).Defects[0].Status
		}
		if got := statusOf(true, false); got != Accepted {
			t.Errorf("%+v in a late case is %s", variant, got)
		}
		if got := statusOf(false, false); got != objection {
			t.Errorf("%+v in an early case is %s, want %s", variant, got, objection)
		}
		if got := statusOf(true, true); got != objection {
			t.Errorf("%+v in seeds that were asked for is %s, want %s", variant, got, objection)
		}
	}
}
