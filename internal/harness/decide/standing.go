package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/gap"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Standing is how a row is counted and drawn.
type Standing int

// The standings.
const (
	Passed Standing = iota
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

// Standing says how a row counts, once Rows has seen it.
func (o Options) Standing(row *campaign.Row) Standing {
	problems := o.problems(row)
	fails := slices.ContainsFunc(problems, func(r campaign.Reason) bool { return r.Conclusion > campaign.Inconclusive })
	needsSeeds := !slices.ContainsFunc(problems, func(r campaign.Reason) bool {
		return r.Kind != campaign.KindNothingRan && r.Kind != campaign.KindUntested && r.Kind != campaign.KindEndedEarly
	})
	switch {
	case row.LeftOut:
		return Skipped
	case row.Interrupted && !fails, row.EndedEarly && len(problems) > 0 && needsSeeds:
		return Unfinished
	case len(problems) > 0:
		return Failed
	case checkedNothing(row):
		return NotChecked
	}
	return Passed
}

func (o Options) stands(s Standing) func(*campaign.Row) bool {
	return func(row *campaign.Row) bool { return o.Standing(row) == s }
}

func (o Options) noneChecked(rows []*campaign.Row) bool {
	return len(where(rows, o.stands(NotChecked))) == len(rows)
}

// problems are the reasons that keep a row from passing.
func (o Options) problems(row *campaign.Row) []campaign.Reason {
	return slices.DeleteFunc(slices.Clone(row.Judgement.Reasons), func(r campaign.Reason) bool {
		return r.Conclusion == campaign.AsExpected || slices.Contains(o.Tolerate, r.Kind)
	})
}

func checkedNothing(row *campaign.Row) bool {
	injected := slices.ContainsFunc(row.Drawn, func(d tally.Drawn) bool { return d.Injected > 0 })
	violated := slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.Violated > 0 })
	return row.Ran == 0 || len(row.Drawn) > 0 && !injected && !violated && len(row.Defects) == 0
}

// requireEvidence gives a reason against a pass to each row that has too little to show for it.
func (o Options) requireEvidence(rows []*campaign.Row) {
	unknown := func(row *campaign.Row, kind campaign.Kind, text string) {
		object(row, campaign.Reason{Conclusion: campaign.Inconclusive, Kind: kind, Text: text})
	}
	for _, row := range rows {
		for _, g := range row.Gaps() {
			if g.Kind == gap.CallTooLong && row.Ran > 0 {
				unknown(row, campaign.KindUntested, g.Text)
			}
		}
	}
	if o.OwnSeeds {
		return
	}
	for _, row := range rows {
		reasons := &row.Judgement.Reasons
		i := slices.IndexFunc(*reasons, func(r campaign.Reason) bool { return r.Kind == campaign.KindEndedEarly })
		if i >= 0 && row.Ran > 0 && row.Ran < min(row.OwnSeeds().Len(), row.Scenario.DefaultSeeds(row.Expectation).Len()) {
			text := (*reasons)[i].Text
			*reasons = slices.Delete(*reasons, i, i+1)
			unknown(row, campaign.KindEndedEarly, text)
		}
	}
	groups := [][]*campaign.Row{rows}
	for _, lock := range o.Locks {
		groups = append(groups, Of(rows, lock.Name))
	}
	for _, group := range groups {
		if len(group) > 0 && group[0].Shard.Whole() && o.noneChecked(group) {
			for _, row := range group {
				unknown(row, campaign.KindUntested, "none of the scenario's faults was injected, so nothing was checked")
			}
		}
	}
}
