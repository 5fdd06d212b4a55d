package decide

import (
	"io"
	"reflect"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestRows(t *testing.T) {
	type rows = []*campaign.Row
	row := func(reasons ...campaign.Reason) *campaign.Row {
		return &campaign.Row{
			Scenario: &scenarios.Scenario{}, Tally: campaign.Tally{Ran: 1}, Judgement: campaign.Judgement{Reasons: reasons},
		}
	}
	interrupted, caught := row(), row()
	interrupted.Interrupted, caught.Catch = true, &campaign.Catch{}
	var (
		leak     = campaign.Reason{Conclusion: campaign.Unexpected, Kind: campaign.KindLeak}
		untested = campaign.Reason{Conclusion: campaign.Inconclusive, Kind: campaign.KindUntested}
		idle     = campaign.Reason{Conclusion: campaign.NothingRan, Kind: campaign.KindNothingRan}
		warning  = campaign.Reason{Conclusion: campaign.AsExpected, Kind: campaign.KindWarning}
		strict   = campaign.Reason{Conclusion: campaign.Violation, Kind: campaign.KindWarning}
		lenient  = Options{Tolerate: []campaign.Kind{campaign.KindLeak}}
	)
	for name, test := range map[string]struct {
		rows     rows
		options  Options
		want     campaign.Conclusion
		problems int
	}{
		"no row":            {nil, Options{}, campaign.NothingRan, 0},
		"a warning":         {rows{row(warning)}, Options{}, campaign.AsExpected, 0},
		"a strict warning":  {rows{row(), row(strict)}, lenient, campaign.Violation, 1},
		"a leak":            {rows{row(leak)}, Options{}, campaign.Unexpected, 1},
		"a tolerated leak":  {rows{row(leak)}, lenient, campaign.AsExpected, 0},
		"hidden by a leak":  {rows{row(leak, untested)}, lenient, campaign.Inconclusive, 1},
		"a row without run": {rows{row(), row(idle)}, Options{}, campaign.Inconclusive, 1},
		"interrupted":       {rows{interrupted}, Options{}, campaign.Inconclusive, 0},
		"caught":            {rows{caught, row(idle)}, Options{}, campaign.Violation, 1},
		"a regression case": {rows{row()}, Options{Besides: campaign.Unexpected}, campaign.Unexpected, 0},
	} {
		got := Rows(test.rows, test.options)
		if got.Conclusion != test.want || len(got.Problems) != test.problems || got.Complete == (name == "interrupted") {
			t.Errorf("%s: got %+v, want %v with %d problems", name, got, test.want, test.problems)
		}
	}
}

func TestDecidingChangesNoRow(t *testing.T) {
	leak := campaign.Reason{Conclusion: campaign.Unexpected, Kind: campaign.KindLeak, Text: "leak"}
	ended := campaign.Reason{Conclusion: campaign.AsExpected, Kind: campaign.KindEndedEarly, Text: "ended"}
	judged := func() campaign.Judgement {
		return campaign.Judgement{Conclusion: campaign.Unexpected, Reasons: []campaign.Reason{leak, ended}}
	}
	row := &campaign.Row{
		Scenario: &scenarios.Scenario{Seeds: 5}, Seeds: scenarios.SeedsUpTo(5), Tally: campaign.Tally{Ran: 1},
		EndedEarly: true, Judgement: judged(),
	}
	rows := []*campaign.Row{row}
	got := Rows(rows, Options{Tolerate: []campaign.Kind{campaign.KindLeak}, Extra: rows})
	if !reflect.DeepEqual(row.Judgement, judged()) || row.Seeds.Len() != 5 {
		t.Errorf("the campaign's row now has the seeds %v and %+v", row.Seeds, row.Judgement)
	}
	if got.Conclusion != campaign.Inconclusive || StatusOf(got.Rows[0]) != Unfinished || StatusOf(got.Rows[1]) != Passed {
		t.Errorf("got %v with %+v and %+v", got.Conclusion, got.Rows[0].Judgement, got.Rows[1].Judgement)
	}
}

func TestUndeclaredRenewalIsNoPass(t *testing.T) {
	lock := campaign.Description{Name: "mine", Backend: scenarios.RedisMachine}
	rows := []*campaign.Row{{Scenario: &scenarios.Scenario{}, Implementation: lock.Name, Tally: campaign.Tally{Ran: 1}}}
	for hold, want := range map[LongHold]campaign.Conclusion{
		{}: campaign.AsExpected, {Renewal: "PEXPIRE"}: campaign.Inconclusive, {Err: io.EOF}: campaign.Inconclusive,
	} {
		o := Options{Locks: []campaign.Description{lock}, LongHolds: map[string]LongHold{lock.Name: hold}}
		if got := Rows(rows, o).Conclusion; got != want || !o.NeedsLongHold(rows, lock) {
			t.Errorf("%+v: got %v, want %v", hold, got, want)
		}
	}
}
