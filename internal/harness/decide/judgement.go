package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// This file has all changes to the judgement of a row.

// copies returns the rows that a decision may change. In these, a tolerated reason is only a note.
func (o Options) copies(rows []*campaign.Row) (all []*campaign.Row) {
	for _, row := range rows {
		own, reasons := *row, slices.Clone(row.Judgement.Reasons)
		for i := range reasons {
			if slices.Contains(o.Tolerate, reasons[i].Kind) {
				reasons[i].Conclusion = campaign.AsExpected
			}
		}
		setReasons(&own, reasons)
		all = append(all, &own)
	}
	return all
}

// asFarAsTheyRan keeps the extra rows that have a seed, each as if it had asked for no more. What its seeds have not
// exercised or shown is no reason against a pass, since the default seeds have.
func asFarAsTheyRan(rows []*campaign.Row) []*campaign.Row {
	rows = where(rows, func(row *campaign.Row) bool { return row.Ran > 0 })
	for _, row := range rows {
		gaveUp := slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.GaveUp > 0 })
		withdraw(row, func(r campaign.Reason) bool {
			return r.Kind == campaign.KindUntested && !gaveUp || r.Kind == campaign.KindPass || r.Kind == campaign.KindEndedEarly
		})
		if row.EndedEarly && !row.Interrupted {
			row.Seeds = row.Seeds.Part(0, row.Ran)
		}
	}
	return rows
}

// object gives a row a reason against a pass, unless it has one with that text.
func object(row *campaign.Row, reason campaign.Reason) {
	if !slices.ContainsFunc(row.Judgement.Reasons, func(r campaign.Reason) bool { return r.Text == reason.Text }) {
		setReasons(row, slices.Insert(row.Judgement.Reasons, 0, reason))
	}
}

// leaveUnknown objects to a row that has not checked enough.
func leaveUnknown(row *campaign.Row, kind campaign.Kind, text string) {
	object(row, campaign.Reason{Conclusion: campaign.Inconclusive, Kind: kind, Text: text})
}

// withdraw removes some of a row's reasons.
func withdraw(row *campaign.Row, matches func(campaign.Reason) bool) {
	setReasons(row, slices.DeleteFunc(row.Judgement.Reasons, matches))
}

// setReasons sorts the reasons, the most severe first. That one gives the row its conclusion.
func setReasons(row *campaign.Row, reasons []campaign.Reason) {
	slices.SortStableFunc(reasons, func(a, b campaign.Reason) int { return int(b.Conclusion - a.Conclusion) })
	if row.Judgement = (campaign.Judgement{Reasons: reasons}); len(reasons) > 0 {
		row.Judgement.Conclusion = reasons[0].Conclusion
	}
}

// problems are the reasons that keep a row from passing.
func problems(row *campaign.Row) []campaign.Reason {
	return slices.DeleteFunc(slices.Clone(row.Judgement.Reasons), func(r campaign.Reason) bool {
		return r.Conclusion == campaign.AsExpected
	})
}
