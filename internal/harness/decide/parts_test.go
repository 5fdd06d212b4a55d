package decide

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/internal/explain/severity"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// twoVariants has a frequent variant that needs no fault, and a rare one that needs a severe fault, at one line.
func twoVariants(name, frequent, rare string) []*campaign.Row {
	rows := rowsWith([]seen{{name, frequent, "a:1", "", 6}, {name, rare, "a:1", "", 2}})
	for i, needs := range []severity.Precondition{severity.NoFault, severity.SevereFault} {
		v := &rows[i].Defects[0].Variants[0]
		v.Needs, v.FormerSignature = accepted.NeedsFault, "loop"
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
		{exact("loop"), nil}, // as 09924f68 printed it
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
