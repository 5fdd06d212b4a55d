package decide

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// rowsOfVariants has a row for each variant of the defect release. The second row has the enumerated cases.
func rowsOfVariants(variants ...campaign.Variant) []*campaign.Row {
	var all []seen
	for _, v := range variants {
		all = append(all, seen{release, v.Signature, "a:1", v.Seeds})
	}
	rows := rowsWith(all)
	for i, v := range variants {
		own := &rows[i].Defects[0].Variants[0]
		own.Needs, own.Injected = v.Needs, v.Injected
	}
	enumerated := *rows[1].Scenario
	enumerated.Cases, rows[1].Scenario = scenarios.Enumerated, &enumerated
	return rows
}

func TestExactEntries(t *testing.T) {
	const (
		pay                    = "pay(): DEL on lock:{id}"
		noFault, fault, severe = accepted.NeedsNoFault, accepted.NeedsFault, accepted.NeedsSevereFault
	)
	exact := impl.KnownDefect{Name: release, Seeds: 8, Signatures: pay, Needs: fault, Reason: "later"}
	variant := func(signature, needs string) campaign.Variant {
		return campaign.Variant{Signature: signature, Needs: needs, Seeds: 1}
	}
	unreached := variant(pay, noFault)
	unreached.Injected = fault
	for name, test := range map[string]struct {
		written, enumerated campaign.Variant
		want                Status
	}{
		"the same bug":                     {variant(pay, fault), variant(pay, fault), Accepted},
		"a worse fault":                    {variant(pay, fault), variant(pay, severe), Accepted},
		"a written seed needs less":        {variant(pay, noFault), variant(pay, fault), Accepted},
		"a crash left no record":           {variant(pay, fault), variant(pay, accepted.NeedsUnknown), Accepted},
		"a fault that had no part":         {variant(pay, fault), unreached, Accepted},
		"a case needs less":                {variant(pay, fault), variant(pay, noFault), Frequent},
		"another entry point at that line": {variant(pay, fault), variant("ship(): DEL on lock:{id}", fault), Unlisted},
		"another key at that line":         {variant(pay, fault), variant("pay(): DEL on mail", fault), Unlisted},
		"another command at that line":     {variant(pay, fault), variant("pay(): GETDEL on lock:{id}", fault), Accepted},
	} {
		t.Run(name, func(t *testing.T) {
			rows, b := rowsOfVariants(test.written, test.enumerated), baselineWith([]impl.KnownDefect{exact})
			if d := decideUnder(rows, b).Defects[0]; d.Status != test.want || d.Shows() && d.Seed != 2 || d.Exact != nil {
				t.Errorf("got %s in seed %d, and the replacement %v; want %s", d.Status, d.Seed, d.Exact, test.want)
			}
			written, err := campaign.ParseBaseline(nil, "b.yaml", []byte(Accepting(b, rows, Options{}, "later").String()))
			if err != nil || decideUnder(rows, written).Conclusion != campaign.AsExpected {
				t.Errorf("the written baseline does not pass (%v):\n%s", err, written)
			}
			d := decideUnder(rows, baselineWith([]impl.KnownDefect{entry(release, 8, "")})).Defects[0]
			if d.Fails() || d.Exact == nil || len(d.Notes()) != 1 {
				t.Fatalf("under the name alone it is %s, with the notes %q", d.Status, d.Notes())
			}
			want := accepted.Add("", test.written.Signature, test.enumerated.Signature)
			if d.Exact.Signatures != want || d.Exact.Seeds != 2 || d.Exact.Needs == "" {
				t.Errorf("an entry with the name alone becomes %+v", d.Exact)
			}
		})
	}
}

func TestEachFieldLimitsByItself(t *testing.T) {
	const pay, ship = "pay(): DEL on lock:{id}", "ship(): DEL on lock:{id}"
	for _, test := range []struct {
		signatures, needs string
		want              Status
	}{
		{"", "", Accepted},
		{pay + "; " + ship, "", Accepted},
		{pay, "", Unlisted},
		{"", accepted.NeedsNoFault, Accepted},
		{"", accepted.NeedsFault, Frequent},
	} {
		rows := rowsOfVariants(campaign.Variant{Signature: pay, Needs: accepted.NeedsFault, Seeds: 1},
			campaign.Variant{Signature: ship, Needs: accepted.NeedsNoFault, Seeds: 1})
		k := impl.KnownDefect{Name: release, Seeds: 2, Signatures: test.signatures, Needs: test.needs}
		d := decideUnder(rows, baselineWith([]impl.KnownDefect{k})).Defects[0]
		if d.Status != test.want {
			t.Errorf("under %+v it is %s, want %s", k, d.Status, test.want)
		}
		again := decideUnder(rows, baselineWith([]impl.KnownDefect{d.Entry.KnownDefect})).Defects[0]
		if again.Fails() {
			t.Errorf("under the printed entry %+v it is %s", d.Entry, again.Status)
		}
	}
}
