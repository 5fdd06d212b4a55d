package decide

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// giveManyCases makes the row that of a job with more cases than the former limit.
func giveManyCases(row *campaign.Row) {
	job := impl.Entry{
		Name: row.Implementation, Library: true, Guarantees: impl.Guarantees{Job: impl.Job{Longest: time.Second}},
	}
	var steps []string
	for i := range 60 {
		steps = append(steps, fmt.Sprintf(`{"role": "refused", "name": "INCR", "source": "job.py:%d", "kind": 1, `+
			`"request": "acquire #1", "behind": true, "in_call": true}`, i))
	}
	suite := scenarios.Suite(job, 1, time.Minute)
	s := *suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == "job-steps" })]
	s.Survey, s.Seeds = `{"version": 5, "steps": [`+strings.Join(steps, ",")+`]}`, 5000
	row.Scenario, row.Locks = &s, (*runner.Locks)(nil).With(job)
	row.Seeds = row.DefaultSeeds()
}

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
			giveManyCases(row)
			for seed := range row.Seeds.All() {
				if row.IsLateCase(seed) == isLate {
					row.Defects[0].Variants[0].Seed = seed
					break
				}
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
