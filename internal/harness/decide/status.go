package decide

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/gap"
)

// RowStatus is how a row is counted and drawn.
type RowStatus int

// The statuses of rows.
const (
	Passed RowStatus = iota
	// Failed is a row with a defect, or one that ran to its end and is unknown.
	Failed
	// Unfinished is a row that an interrupt or the budget ended before it had a result.
	Unfinished
	// Skipped is a row behind the limit of failed rows.
	Skipped
	// NotChecked is a row that found nothing because it injected none of its faults, or had no seed in this shard. It does
	// not keep the other rows from passing.
	NotChecked
)

// StatusOf reads the status of a row from its judgement.
func StatusOf(row *campaign.Row) RowStatus {
	problems := problems(row)
	fails := slices.ContainsFunc(problems, func(r campaign.Reason) bool { return r.Conclusion > campaign.Inconclusive })
	needsSeeds := !slices.ContainsFunc(problems, func(r campaign.Reason) bool {
		return r.Kind != campaign.KindNothingRan && r.Kind != campaign.KindUntested && r.Kind != campaign.KindEndedEarly
	})
	switch {
	case row.LeftOut:
		return Skipped
	case row.CutShort.Seeds > 0: // more seeds would not help
		return Failed
	case row.Interrupted && !fails, row.EndedEarly && len(problems) > 0 && needsSeeds:
		return Unfinished
	case len(problems) > 0:
		return Failed
	case checkedNothing(row):
		return NotChecked
	}
	return Passed
}

func hasStatus(s RowStatus) func(*campaign.Row) bool {
	return func(row *campaign.Row) bool { return StatusOf(row) == s }
}

func noneChecked(rows []*campaign.Row) bool {
	return len(where(rows, hasStatus(NotChecked))) == len(rows)
}

func checkedNothing(row *campaign.Row) bool {
	injected := slices.ContainsFunc(row.Drawn, func(d tally.Drawn) bool { return d.Injected > 0 })
	violated := slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.Violated > 0 })
	return row.Ran == 0 || len(row.Drawn) > 0 && !injected && !violated && len(row.Defects) == 0
}

// requireEvidence gives a reason against a pass to each row that has too little to show for it.
func (o Options) requireEvidence(rows []*campaign.Row) {
	for _, row := range rows {
		for _, g := range row.Gaps() {
			if g.Kind == gap.CallTooLong && row.Ran > 0 {
				leaveUnknown(row, campaign.KindUntested, g.Text)
			}
		}
	}
	if o.OwnSeeds {
		return
	}
	endedEarly := func(r campaign.Reason) bool { return r.Kind == campaign.KindEndedEarly }
	for _, row := range rows {
		i := slices.IndexFunc(row.Judgement.Reasons, endedEarly)
		if i >= 0 && row.Ran > 0 && row.Ran < min(row.OwnSeeds().Len(), row.DefaultSeeds().Len()) {
			text := row.Judgement.Reasons[i].Text
			withdraw(row, endedEarly)
			leaveUnknown(row, campaign.KindEndedEarly, text)
		}
	}
	groups := [][]*campaign.Row{rows}
	for _, lock := range o.Locks {
		groups = append(groups, Of(rows, lock.Name))
	}
	for _, group := range groups {
		if len(group) > 0 && group[0].Shard.Whole() && noneChecked(group) {
			for _, row := range group {
				leaveUnknown(row, campaign.KindUntested, "none of the scenario's faults was injected, so nothing was checked")
			}
		}
	}
}

// requireOwnFaults makes a row unknown if a fault of the user's own scenario has fired in none of its seeds. A part of
// the seeds need not have each fault, and nor does one seed that the user has chosen.
func (o Options) requireOwnFaults(rows []*campaign.Row) {
	for _, row := range rows {
		isPart := !row.Shard.Whole() || row.EndedEarly || row.Catch != nil || o.OwnSeeds && row.Seeds.Len() == 1
		if isPart || !isUsersScenario(row) || row.Judgement.Conclusion != campaign.AsExpected {
			continue
		}
		for i, fault := range slices.Backward(row.Scenario.FaultsFor(row.Expectation)) {
			if !fault.IsMaybe() && row.Faults[i].Struck == 0 {
				leaveUnknown(row, campaign.KindUntested, neverInjected(row, fault.String())+`, or begin it with "maybe 1/1"`)
			}
		}
	}
}

func isUsersScenario(row *campaign.Row) bool { return row.Scenario.Word() != row.Scenario.Name }

func neverInjected(row *campaign.Row, fault string) string {
	return fmt.Sprintf("%s: %q was never injected: correct its trigger, or run more seeds", row.Scenario.Source, fault)
}
