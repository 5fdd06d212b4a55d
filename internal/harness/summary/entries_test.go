package summary

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

var pasted = campaign.KnownDefect{
	KnownDefect: impl.KnownDefect{
		Name: "stuck/leaked/no-ttl", Seeds: 3, Signatures: "Lock: SET; TryLock: SET", Reason: `it's "50%", {late}`,
		Needs: "a fault",
	},
	Implementation: "redis/getset", In: "a 1-9",
}

func TestEntryInEachLanguage(t *testing.T) {
	for lock, want := range map[string]string{
		"TestLock": `{Name: "stuck/leaked/no-ttl", Seeds: 3, Signatures: "Lock: SET; TryLock: SET", ` +
			`Needs: "a fault", Reason: "it's \"50%\", {late}"},`,
		"python/Lock": `{"name": "stuck/leaked/no-ttl", "seeds": 3, "signatures": "Lock: SET; TryLock: SET", ` +
			`"needs": "a fault", "reason": "it's \"50%\", {late}"},`,
		"node/lock": `{ name: 'stuck/leaked/no-ttl', seeds: 3, signatures: 'Lock: SET; TryLock: SET', ` +
			`needs: 'a fault', reason: 'it\'s "50%", {late}' },`,
		"java/Lock": `@picklock.Known(name = "stuck/leaked/no-ttl", seeds = 3, signatures = "Lock: SET; TryLock: SET", ` +
			`needs = "a fault", reason = "it's \"50%\", {late}"),`,
	} {
		if got := strings.TrimSpace(syntaxOf(campaign.Description{Name: lock}).line(pasted)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestReplacementReadsAsBaseline(t *testing.T) {
	k := pasted
	k.Place, k.Signatures = "b.yaml:1:1", "pay(): race on {id}; pay(): SET on lock:{id}"
	for _, d := range []decide.Defect{{Counted: true, Exact: &k}, {Exact: &k}} {
		d.Row, d.Status, d.Listed = &campaign.Row{}, decide.Accepted, impl.KnownDefect{Name: "stuck/leaked/crash"}
		notes := EntryNotes([]decide.Defect{d})
		_, entries, _ := strings.Cut(strings.Join(notes, "\n"), "\n")
		b, err := campaign.ParseBaseline(nil, "b.yaml", []byte("defects:\n"+entries+"\n"))
		if err != nil || len(b.Defects) != 1 || b.Defects[0].KnownDefect != k.KnownDefect || b.Defects[0].In != k.In {
			t.Errorf("%s\nis read as %+v: %v", notes, b, err)
		}
	}
}

func TestConsequenceHasNoCounterexample(t *testing.T) {
	row := &campaign.Row{Implementation: "a"}
	all := []decide.Defect{
		{Defect: campaign.Defect{Name: "large"}, Row: row, Status: decide.New},
		{Defect: campaign.Defect{Name: "small"}, Row: row, Status: decide.New, Under: "large"},
	}
	for i := range all {
		all[i].Entry.Name = all[i].Name
	}
	if showing := decide.Showing(all); len(showing) != 1 || len(under(all, showing[0])) != 1 {
		t.Errorf("got %+v", showing)
	}
	if text := HowToAccept(all, campaign.Description{Name: "a"}); !strings.Contains(text, `"small"`) {
		t.Errorf("it cannot be accepted by:\n%s", text)
	}
}

func TestDifferingCountsAreExplained(t *testing.T) {
	d := decide.Defect{
		Defect: campaign.Defect{Name: pasted.Name, Seeds: 5}, Row: &campaign.Row{}, Status: decide.New, Counted: true,
		Entry: campaign.KnownDefect{KnownDefect: pasted.KnownDefect}, Uncounted: "2 in extremes",
	}
	failure := CountDifferences([]decide.Defect{d})[0]
	d.Status, d.Listed = decide.Accepted, pasted.KnownDefect
	for _, text := range []string{failure, Accepted([]decide.Defect{d})[0]} {
		if !strings.Contains(text, "3, not counting 2 in extremes") {
			t.Errorf("got %s", text)
		}
	}
}
