package decide

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const (
	release = "overlap/deleted/release"
	cleanUp = "overlap/deleted/clean-up"
	busy    = string(scenarios.BusyWaiting)
)

// renewing needs no run to decide its result.
var renewing = campaign.Description{
	Name: "redis/setnx-px", Backend: "redis", Lease: time.Second, Guarantees: impl.Guarantees{Renewed: true},
}

// suiteRows are the default rows of a strict lock. Its first two rows, which entries count, each show the defects in
// so many seeds.
func suiteRows(shown map[string]int) (rows []*campaign.Row) {
	var counted, others []*scenarios.Scenario
	for _, s := range renewing.Suite() {
		if accepted.Counts(s.Name) {
			counted = append(counted, s)
		} else {
			others = append(others, s)
		}
	}
	for i, s := range append(counted, others...) {
		row := &campaign.Row{
			Scenario: s, Implementation: renewing.Name, Seeds: s.DefaultSeeds(scenarios.Expectation{}), Strategy: "uniform",
			StrictWarnings: scenarios.Warnings(),
		}
		if row.Ran = row.Seeds.Len(); s.Strategy != "" {
			row.Strategy = s.Strategy
		}
		p := tally.Property{Property: checker.MutualExclusion, Holds: 1}
		for _, name := range []string{cleanUp, release} {
			if n := shown[name]; n > 0 && i < 2 {
				p.Violated, p.First = p.Violated+n, &tally.First{Seed: 1}
				first, violated := tally.First{Seed: uint64(2 - i)}, []checker.Property{p.Property}
				row.Defects = append(row.Defects, campaign.Defect{
					Name: name, Seeds: n, First: first, Property: p.Property, Properties: violated,
					Variants: []campaign.Variant{{Seeds: n, First: first, Property: p.Property, Properties: violated}},
				})
			}
		}
		if n := shown[busy]; n > 0 && i < 2 {
			row.Warnings = []campaign.Warned{{
				Name: scenarios.BusyWaiting, Remarks: campaign.Remarks{Seeds: n, First: []campaign.Remark{{Seed: 1}}},
			}}
		}
		row.Properties = []tally.Property{p}
		rows = append(rows, row)
	}
	return rows
}

func baselineOf(listed map[string]int) *campaign.Baseline {
	b := &campaign.Baseline{}
	for name, n := range listed { // order-free: defects are sorted
		b.Defects = append(b.Defects, campaign.KnownDefect{
			KnownDefect: impl.KnownDefect{Name: name, Seeds: n, Reason: "later"}, Implementation: renewing.Name, Place: "b:1:1",
		})
	}
	return b
}

func TestDefects(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	type (
		counts   = map[string]int
		statuses = map[string]Status
		rows     = []*campaign.Row
	)
	const pass, fail, differs = campaign.AsExpected, campaign.Violation, campaign.Unexpected
	whole := func(r rows) rows { return r }
	part := func(r rows) rows { return r[:3] }
	short := func(r rows) rows {
		r[5].Seeds, r[5].Ran = scenarios.Seeds{{First: 1001, Last: 1001}}, 1
		return r
	}
	cut := func(r rows) rows {
		r[5].Ran, r[5].EndedEarly, r[5].Seeds = r[5].Ran-1, true, slices.Clone(r[5].Seeds)
		return r
	}
	budget := func(r rows) rows {
		more := suiteRows(counts{release: 100})[0]
		more.Seeds, more.Ran = scenarios.Seeds{{First: 1001, Last: 9999}}, 500
		return append(r, more)
	}
	for name, test := range map[string]struct {
		shown, listed counts
		run           func(rows) rows
		conclusion    campaign.Conclusion
		want          statuses
	}{
		"unlisted":            {counts{release: 3, busy: 1}, nil, whole, fail, statuses{release: New, busy: New}},
		"accepted":            {counts{release: 3}, counts{release: 6}, whole, pass, statuses{release: Accepted}},
		"an accepted warning": {counts{busy: 1}, counts{busy: 2}, whole, pass, statuses{busy: Accepted}},
		"one of two with the same property": {
			counts{release: 3, cleanUp: 1}, counts{release: 6}, whole, fail, statuses{release: Accepted, cleanUp: New},
		},
		"below the limit":     {counts{release: 4}, counts{release: 2}, whole, pass, statuses{release: Accepted}},
		"above the limit":     {counts{release: 5}, counts{release: 2}, whole, differs, statuses{release: Frequent}},
		"gone":                {nil, counts{release: 10}, whole, differs, statuses{release: Gone}},
		"rare":                {nil, counts{release: 0}, whole, pass, statuses{release: Accepted}},
		"rare no longer":      {counts{release: 3}, counts{release: 0}, whole, differs, statuses{release: Frequent}},
		"some scenarios":      {nil, counts{release: 10}, part, pass, statuses{release: Accepted}},
		"other seeds":         {counts{release: 50}, counts{release: 2}, short, pass, statuses{release: Accepted}},
		"new in other seeds":  {counts{release: 1}, nil, short, fail, statuses{release: New}},
		"ended early":         {nil, counts{release: 10}, cut, campaign.Inconclusive, statuses{release: Accepted}},
		"further seeds":       {counts{release: 1}, counts{release: 2}, budget, pass, statuses{release: Accepted}},
		"gone in the default": {nil, counts{release: 10}, budget, differs, statuses{release: Gone}},
	} {
		o, b, r := Options{Locks: []campaign.Description{renewing}}, baselineOf(test.listed), test.run(suiteRows(test.shown))
		decide := func(b *campaign.Baseline) Result {
			for _, row := range r {
				row.Rejudge(b)
			}
			return Rows(r, o)
		}
		result, got := decide(b), statuses{}
		for _, d := range result.Defects {
			got[d.Name] = d.Status
		}
		if diff := cmp.Diff(test.want, got); diff != "" || result.Conclusion != test.conclusion {
			t.Errorf("%s: got %v, want %v\n%s", name, result.Conclusion, test.conclusion, diff)
		}
		written, err := campaign.ParseBaseline(nil, "b.yaml", []byte(Accepting(b, r, o, "later").String()))
		want := pass
		if test.conclusion == campaign.Inconclusive { // no entry makes up for seeds that were not run
			want = campaign.Inconclusive
		}
		if err != nil || len(written.Known) > 0 || decide(written).Conclusion != want {
			t.Errorf("%s: the written baseline does not give %v (%v):\n%s", name, want, err, written)
		}
	}
}

func TestDefectSumsItsRows(t *testing.T) {
	rows := suiteRows(map[string]int{release: 1, cleanUp: 4})
	for _, row := range rows {
		row.Rejudge(nil)
	}
	r := Rows(rows, Options{Locks: []campaign.Description{renewing}})
	d := r.Defects[0]
	if d.Name != cleanUp || d.Seeds != 8 || d.Entry.Seeds != 8 || d.Entry.In != "" || d.Row != r.Rows[1] || d.Seed != 1 {
		t.Errorf("got %+v", d)
	}
}
