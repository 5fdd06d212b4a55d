package decide

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
	"github.com/picklock-dev/picklock/scenarios/gap"
)

// recordedAs names the scenario of a row in a record, with the settings that change how its cases run.
func (o Options) recordedAs(row *campaign.Row) string {
	name := row.Scenario.Name
	if !hasOwnStrategy(row) {
		name += " with the strategy " + row.Strategy
	}
	if !row.Oversleep {
		name += " without oversleeping"
	}
	if o.PlainBuild {
		name += " in the plain build"
	}
	return name
}

func (o Options) recordOf(row *campaign.Row) *passing.Record {
	return o.Records.Find(row.Implementation, o.recordedAs(row))
}

func identity(c campaign.CaseResult) passing.Case {
	return passing.Case{Step: c.Step, Disturbance: c.Disturbance}
}

// Passing has a record for each row in which all enumerated cases have run.
func (o Options) Passing(rows ...*campaign.Row) (all passing.Records) {
	for _, row := range rows {
		results, edition, complete := row.CaseResults()
		if !complete {
			continue
		}
		r := &passing.Record{Implementation: row.Implementation, Scenario: o.recordedAs(row), Edition: edition}
		for _, c := range results {
			if c.Passed {
				r.Add(identity(c))
			}
		}
		all = all.With(passing.Records{r})
	}
	return all
}

// regressions lists the cases that passed when they were recorded, and now fail.
func (o Options) regressions(rows []*campaign.Row) (all occurrences) {
	for _, row := range rows {
		record := o.recordOf(row)
		if record == nil {
			continue
		}
		results, edition, _ := row.CaseResults()
		for _, c := range results {
			if c.Defect != nil && edition == record.Edition && record.Has(identity(c)) {
				all = append(all, occurrence{Defect: *c.Defect, row: row})
			}
		}
	}
	return all
}

// withRegressions adds the regressions of one lock to its defects, and objects to them. A defect that is reported
// anyway keeps its status, so a new one below the level of the gate still passes.
func (o Options) withRegressions(found []Defect, rows []*campaign.Row) []Defect {
	regressions := o.regressions(rows)
	for _, x := range regressions {
		if slices.ContainsFunc(found, func(d Defect) bool { return d.Name == x.Name && d.Open() }) {
			continue
		}
		d := regressions.named(x.Name).defect(x.row, x.Name)
		d.Status, d.record = Regressed, o.recordOf(d.Row).File
		d.Entry.Name, d.Entry.Implementation = x.Name, x.row.Implementation
		if i := slices.IndexFunc(found, func(d Defect) bool { return d.Name == x.Name && !d.Fails() }); i >= 0 {
			d.Entry, d.Listed = found[i].Entry, found[i].Listed
			found = slices.Delete(found, i, i+1)
		}
		object(d.Row, campaign.Reason{
			Conclusion: campaign.Unexpected, Kind: campaign.KindRegression, Text: d.Objection(), Defects: []string{x.Name},
			Seeds: scenarios.Seeds{{First: d.Seed, Last: d.Seed}},
		})
		found = append(found, d)
	}
	return found
}

// outdatedRecords has a gap for each record that could not be compared with its row.
func (o Options) outdatedRecords(rows []*campaign.Row) (all []Gap) {
	for _, row := range rows {
		record := o.recordOf(row)
		if results, edition, _ := row.CaseResults(); record != nil && len(results) > 0 && edition != record.Edition {
			text := fmt.Sprintf("regressions were not checked, since the record in %s is from a release with other cases: "+
				"write it again", record.File)
			all = append(all, Gap{Gap: gap.Gap{Kind: gap.OutdatedRecord, Text: text}, Rows: []*campaign.Row{row}})
		}
	}
	return all
}

// Unrecorded counts the passing cases of a row in which an accepted defect could appear unnoticed.
type Unrecorded struct {
	Row   *campaign.Row
	Cases int
	// Scenario is its name in a record, and File has the record that lacks the cases. File is "" if there is none.
	Scenario, File string
}

func (o Options) unrecorded(rows []*campaign.Row) (all []Unrecorded) {
	for _, row := range where(rows, acceptsDefects) {
		for _, now := range o.Passing(row) {
			u := Unrecorded{Row: row, Cases: now.Len(), Scenario: now.Scenario}
			if record := o.recordOf(row); record != nil && record.Edition == now.Edition {
				u.Cases, u.File = now.CountNotIn(record), record.File
			}
			if u.Cases > 0 {
				all = append(all, u)
			}
		}
	}
	return all
}

// acceptsDefects reports whether a row can pass with a failing case. No other row needs a record.
func acceptsDefects(row *campaign.Row) bool {
	return len(row.Known) > 0 ||
		slices.ContainsFunc(row.Accepted, func(k campaign.KnownDefect) bool { return !accepted.IsWarning(k.Name) })
}
