package decide

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// twoVariants has a frequent variant that needs no fault, and a rare one that needs a severe fault, at one line.
func twoVariants(name, frequent, rare string) []*campaign.Row {
	rows := rowsWith([]seen{{name, frequent, "a:1", 6}, {name, rare, "a:1", 2}})
	for i, needs := range []severity.Precondition{severity.NoFault, severity.SevereFault} {
		v := &rows[i].Defects[0].Variants[0]
		v.Needs = accepted.NeedsFault
		v.Severity = severity.Severity{Effect: severity.Duplicate, Needs: needs}
	}
	return rows
}

func failingUnder(rows []*campaign.Row, k impl.KnownDefect) (signatures []string) {
	for _, d := range Showing(decideUnder(rows, baselineWith([]impl.KnownDefect{k})).Defects) {
		signatures = append(signatures, d.Signatures)
	}
	return signatures
}

func TestTwoBugsWithOneName(t *testing.T) {
	const name, late, lost = "leader/two/not-owner", "loop [after release]", "loop [not held]"
	rows := twoVariants(name, late, lost)
	found := Showing(decideUnder(rows, nil).Defects)
	if len(found) != 2 || found[0].Seed != 1 || found[1].Seed != 2 || found[0].Same(found[1]) {
		t.Fatalf("want two defects with their own seeds: %+v", found)
	}
	exact := func(signatures string) impl.KnownDefect {
		return impl.KnownDefect{Name: name, Seeds: 8, Signatures: signatures, Needs: accepted.NeedsFault}
	}
	for _, test := range []struct {
		entry   impl.KnownDefect
		failing []string
	}{
		{found[0].Entry.KnownDefect, nil},
		{found[0].Alone.KnownDefect, []string{lost}},
		{found[1].Alone.KnownDefect, []string{late}},
		{exact("background"), []string{late, lost}},
		{exact("loop"), nil},
		{entry(name, 8, "loop"), nil},
		{entry(name, 8, ""), nil},
	} {
		if got := failingUnder(rows, test.entry); !slices.Equal(got, test.failing) {
			t.Errorf("%q fail under %+v, want %q", got, test.entry, test.failing)
		}
	}
	for _, row := range rows {
		row.FailOn = severity.High
	}
	if all := decideUnder(rows, nil).Defects; len(all) != 2 || all[0].Status != New || all[1].Status != Waived {
		t.Errorf("want the milder defect listed as waived: %+v", all)
	}
}

func TestEntryAcceptsItsBugUnderAFault(t *testing.T) {
	const name, token, lost = "stuck/left/returned", "job [wrong token]", "job [no release]"
	k := impl.KnownDefect{Name: name, Seeds: 6, Signatures: token, Needs: accepted.NeedsFault}
	if got := failingUnder(twoVariants(name, token, lost), k); got != nil {
		t.Errorf("%q fail, although a fault can have lost the release", got)
	}
	if got := failingUnder(twoVariants(name, lost, token), k); !slices.Equal(got, []string{lost}) {
		t.Errorf("%q fail, want the release that is missing without a fault", got)
	}
}

func TestIdentitySurvivesAnotherFix(t *testing.T) {
	for name, bugs := range map[string][2]string{
		"leader/two/not-owner": {"loop [after release]", "loop [not held]"},
		"stuck/leaked/no-ttl":  {"Lock: SETNX", "Extend: SET"},
	} {
		both := decideUnder(rowsWith([]seen{{name, bugs[0], "a:1", 6}, {name, bugs[1], "a:2", 2}}), nil).Defects
		if len(both) != 2 || both[0].Identity() == both[1].Identity() {
			t.Fatalf("want two identities: %+v", both)
		}
		for _, d := range both {
			alone := decideUnder(rowsWith([]seen{{name, d.Signature, "a:9", 3}}), nil).Defects[0]
			if alone.Identity() != d.Identity() {
				t.Errorf("%q became %q", d.Identity(), alone.Identity())
			}
		}
	}
}

func TestTwoEntriesWithOneName(t *testing.T) {
	const name, late, lost = "leader/two/not-owner", "loop [after release]", "loop [not held]"
	parse := func(first, second string) (*campaign.Baseline, error) {
		text := "defects:\n"
		for _, signatures := range []string{first, second} {
			text += fmt.Sprintf("- {implementation: redis/getset, name: %s, seeds: 10, needs: a fault, "+
				"signatures: %q, reason: %[2]q}\n", name, signatures)
		}
		return campaign.ParseBaseline(nil, "b.yaml", []byte(text))
	}
	if _, err := parse(late, late+"; "+lost); err == nil {
		t.Error("an entry that another includes is not refused")
	}
	b, err := parse(late, lost)
	if err != nil {
		t.Fatal(err)
	}
	for i := range b.Defects {
		like := baselineWith([]impl.KnownDefect{b.Defects[i].KnownDefect}).Defects[0]
		b.Defects[i].Implementation, b.Defects[i].In = like.Implementation, like.In
	}
	for second, want := range map[string]map[string]Status{
		lost:                  {late: Accepted, lost: Accepted},
		late:                  {late: Accepted, lost: Gone},
		"loop [shared token]": {late: Unlisted, lost: Gone},
	} {
		result, got := decideUnder(twoVariants(name, late, second), b), map[string]Status{}
		for _, d := range result.Defects {
			got[d.Entry.Reason] = d.Status
		}
		if !maps.Equal(got, want) || result.Defects[0].Part == result.Defects[1].Part {
			t.Errorf("with %s: got %v, want %v in two parts", second, got, want)
		}
	}
	updated := Accepting(b, decideUnder(twoVariants(name, late, lost), b).Rows, Options{}, "new").Defects
	if len(updated) != 2 || updated[0].Reason != late || updated[0].Seeds != 6 || updated[1].Seeds != 2 {
		t.Errorf("want both entries with their own counts: %+v", updated)
	}
}
