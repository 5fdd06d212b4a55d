package decide

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// rowsOfVariants has a row for each variant of the defect release. The second row has the enumerated cases.
func rowsOfVariants(variants ...campaign.Variant) []*campaign.Row {
	var all []seen
	for _, v := range variants {
		all = append(all, seen{release, v.Signature, "a:1", "", v.Seeds})
	}
	rows := rowsWith(all)
	for i, v := range variants {
		own := &rows[i].Defects[0].Variants[0]
		own.Needs, own.FormerSignature, own.Previously = v.Needs, v.FormerSignature, v.Previously
		own.Injected = v.Injected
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
		return campaign.Variant{Signature: signature, FormerSignature: "job: DEL", Needs: needs, Seeds: 1}
	}
	corrected := variant("ship(): SET on a", fault)
	corrected.Previously = release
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
		"a fault that 2dcf3828 counted":    {variant(pay, fault), unreached, Accepted},
		"a case needs less":                {variant(pay, fault), variant(pay, noFault), Frequent},
		"another entry point at that line": {variant(pay, fault), variant("ship(): DEL on lock:{id}", fault), Unlisted},
		"another key at that line":         {variant(pay, fault), variant("pay(): DEL on mail", fault), Unlisted},
		"another command at that line":     {variant(pay, fault), variant("pay(): GETDEL on lock:{id}", fault), Accepted},
		"a cause that was corrected":       {variant(pay, fault), corrected, Unlisted},
	} {
		t.Run(name, func(t *testing.T) {
			rows, b := rowsOfVariants(test.written, test.enumerated), baselineWith([]impl.KnownDefect{exact})
			if d := decideUnder(rows, b).Defects[0]; d.Status != test.want || d.Shows() && d.Seed != 2 || d.Exact != nil {
				t.Errorf("got %s in seed %d, and the replacement %v; want %s", d.Status, d.Seed, d.Exact, test.want)
			}
			written, err := campaign.ParseBaseline("b.yaml", []byte(Accepting(b, rows, Options{}, "later").String()))
			if err != nil || decideUnder(rows, written).Conclusion != campaign.AsExpected {
				t.Errorf("the written baseline does not pass (%v):\n%s", err, written)
			}
			for _, signatures := range []string{"", "job: DEL"} {
				d := decideUnder(rows, baselineWith([]impl.KnownDefect{entry(release, 8, signatures)})).Defects[0]
				if d.Fails() || d.Exact == nil || len(d.Notes()) != 1 {
					t.Fatalf("an older entry with %q is %s, with the notes %q", signatures, d.Status, d.Notes())
				}
				want := accepted.Add("", test.written.Signature, test.enumerated.Signature)
				if d.Exact.Signatures != want || d.Exact.Seeds != 2 || !accepted.IsExact(d.Exact.KnownDefect) {
					t.Errorf("an older entry with %q becomes %+v", signatures, d.Exact)
				}
			}
		})
	}
}

func TestOlderEntryDoesNotCountAimedRows(t *testing.T) {
	for needs, want := range map[string]Status{"": Accepted, accepted.NeedsFault: Frequent} {
		rows, k := rowsWith([]seen{{release, "job: DEL", "a:1", "", 11}}), entry(release, 0, "job: DEL")
		rows[0].Calls, k.Needs = &tally.Calls{AimedRuns: 1}, needs
		if got := decideUnder(rows, baselineWith([]impl.KnownDefect{k})).Defects[0].Status; got != want {
			t.Errorf("with the needs %q the defect is %s, want %s", needs, got, want)
		}
	}
}

func TestExactEntryInheritsNoName(t *testing.T) {
	for needs, want := range map[string]campaign.Conclusion{
		"": campaign.AsExpected, accepted.NeedsFault: campaign.Violation,
	} {
		rows, k := rowsWith([]seen{{cleanUp, "Lock: DEL", "a:1", "", 3}}), entry(release, 3, "Lock: DEL")
		rows[0].Defects[0].Variants[0].Previously, k.Needs = release, needs
		if got := decideUnder(rows, baselineWith([]impl.KnownDefect{k})).Conclusion; got != want {
			t.Errorf("with the needs %q the result is %s, want %s", needs, got, want)
		}
	}
}
