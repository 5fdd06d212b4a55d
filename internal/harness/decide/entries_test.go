package decide

import (
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// seen is so many seeds of one variant.
type seen struct {
	name, signature, source string
	seeds                   int
}

var passingRows = sync.OnceValue(func() []*campaign.Row { return suiteRows(nil)[:4] })

// rowsWith gives each variant a row of its own, in which its first seed is its place in the list.
func rowsWith(variants []seen) []*campaign.Row {
	var rows []*campaign.Row
	for _, row := range passingRows() {
		own := *row
		own.Properties = slices.Clone(row.Properties)
		rows = append(rows, &own)
	}
	for i, v := range variants {
		first, p := tally.First{Seed: uint64(i + 1)}, &rows[i].Properties[0]
		p.Violated, p.First = v.seeds, &first
		violated := []checker.Property{p.Property}
		rows[i].Defects = []campaign.Defect{{
			Name: v.name, Seeds: v.seeds, First: first, Property: p.Property, Properties: violated,
			Variants: []campaign.Variant{{
				Signature: v.signature, Source: v.source, Seeds: v.seeds, First: first,
				Property: p.Property, Properties: violated,
			}},
		}}
	}
	return rows
}

func decideUnder(rows []*campaign.Row, b *campaign.Baseline) Result {
	for _, row := range rows {
		row.Rejudge(b)
	}
	return Rows(rows, Options{})
}

func entry(name string, seeds int, signatures string) impl.KnownDefect {
	return impl.KnownDefect{Name: name, Seeds: seeds, Signatures: signatures, Reason: "later"}
}

func baselineWith(entries []impl.KnownDefect) *campaign.Baseline {
	b := &campaign.Baseline{}
	for _, k := range entries {
		b.Defects = append(b.Defects, campaign.KnownDefect{
			KnownDefect: k, Implementation: renewing.Name, In: nameOf(passingRows()), Place: "b:1:1",
		})
	}
	return b
}

func TestEntries(t *testing.T) {
	const del, checked, try = "Unlock: DEL", "Unlock: DEL after GET", "TryLock: DEL"
	type (
		entries  = []impl.KnownDefect
		statuses = map[string]Status
	)
	otherSeeds := func(rows []*campaign.Row) { rows[3].Seeds, rows[3].Ran = scenarios.Seeds{{First: 900, Last: 900}}, 1 }
	shard := func(rows []*campaign.Row) {
		for _, row := range rows {
			row.Shard, row.Ran = campaign.Shard{Index: 1, Count: 2}, 1
		}
	}
	for name, test := range map[string]struct {
		listed  entries
		seen    []seen
		change  func([]*campaign.Row)
		want    statuses
		seed    uint64 // of the first defect, if it fails
		notes   int
		written entries // nil = not compared
	}{
		"a new defect": {
			seen: []seen{{release, checked, "a:1", 3}, {release, del, "a:1", 4}, {release, try, "a:2", 1}},
			want: statuses{release: New}, seed: 1, written: entries{entry(release, 8, try+"; "+del)},
		},
		"without signatures": {
			listed: entries{entry(release, 20, "")}, seen: []seen{{release, del, "a:1", 20}, {release, try, "a:2", 9}},
			want: statuses{release: Accepted}, notes: 1, written: entries{entry(release, 29, try+"; "+del)},
		},
		"a new signature at another line": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, del, "a:1", 20}, {release, try, "a:2", 1}},
			want: statuses{release: Unlisted}, seed: 2, written: entries{entry(release, 21, try+"; "+del)},
		},
		"a rare signature at the same line": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, del, "a:1", 20}, {release, try, "a:1", 5}},
			want: statuses{release: Accepted}, notes: 1,
		},
		"a frequent signature at the same line": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, del, "a:1", 20}, {release, try, "a:1", 6}},
			want: statuses{release: Unlisted}, seed: 2,
		},
		"the same line in other seeds": {
			listed: entries{entry(release, 20, del)},
			seen:   []seen{{release, del, "a:1", 900}, {release, try, "a:1", 30}},
			change: otherSeeds, want: statuses{release: Accepted}, notes: 1,
		},
		"another line in other seeds": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, del, "a:1", 900}, {release, try, "a:2", 1}},
			change: otherSeeds, want: statuses{release: Unlisted}, seed: 2, written: entries{entry(release, 20, try+"; "+del)},
		},
		"unknown lines are not the same": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, del, "", 20}, {release, try, "", 1}},
			want: statuses{release: Unlisted}, seed: 2,
		},
		"a shard leaves signatures to the merge": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, try, "a:1", 1}}, change: shard,
			want: statuses{release: Accepted},
		},
		"a dropped check": {
			listed: entries{entry(release, 20, checked)}, seen: []seen{{release, del, "a:1", 20}},
			want: statuses{release: Unlisted}, seed: 1, written: entries{entry(release, 20, del)},
		},
		"a check that is rarely dropped": {
			listed: entries{entry(release, 20, checked)},
			seen:   []seen{{release, checked, "a:1", 20}, {release, del, "a:1", 1}},
			want:   statuses{release: Unlisted}, seed: 2,
		},
		"an added check": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, checked, "a:1", 20}},
			want: statuses{release: Accepted},
		},
		"another command fails": {
			listed: entries{entry(release, 20, "job: SET failed")},
			seen:   []seen{{release, "job: SET failed", "a:1", 20}, {release, "job: GET failed", "a:2", 1}},
			want:   statuses{release: Unlisted}, seed: 2,
		},
		"a method alone covers no write": {
			listed: entries{entry(release, 20, "job")}, seen: []seen{{release, "job: SET", "a:1", 20}},
			want: statuses{release: Unlisted}, seed: 1,
		},
		"nothing is blamed": {
			listed: entries{entry(release, 20, del)}, seen: []seen{{release, "", "", 20}}, want: statuses{release: Accepted},
		},
		"a rare entry stays": {
			listed: entries{entry(release, 9, del)}, want: statuses{release: Accepted}, notes: 1,
			written: entries{entry(release, 9, del)},
		},
		"a frequent entry goes": {
			listed: entries{entry(release, 10, del)}, want: statuses{release: Gone}, written: entries{},
		},
		"over the limit": {
			listed: entries{entry(release, 5, del)}, seen: []seen{{release, del, "a:1", 16}},
			want: statuses{release: Frequent}, seed: 1, written: entries{entry(release, 16, del)},
		},
		"another name": {
			listed: entries{entry(release, 20, "")}, seen: []seen{{cleanUp, del, "a:1", 20}},
			want: statuses{release: Gone, cleanUp: New}, seed: 1, written: entries{entry(cleanUp, 20, del)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			rows, b := rowsWith(test.seen), baselineWith(test.listed)
			if test.change != nil {
				test.change(rows)
			}
			result, got, notes, fails := decideUnder(rows, b), statuses{}, 0, false
			for _, d := range result.Defects {
				got[d.Entry.Name], notes, fails = d.Status, notes+len(d.Notes()), fails || d.Fails()
			}
			if diff := cmp.Diff(test.want, got); diff != "" || notes != test.notes ||
				fails == (result.Conclusion == campaign.AsExpected) {
				t.Fatalf("%v with %d notes, want %d\n%s", result.Conclusion, notes, test.notes, diff)
			}
			if d := result.Defects[0]; d.Shows() && d.Seed != test.seed {
				t.Errorf("the counterexample is seed %d, want %d", d.Seed, test.seed)
			}
			written, err := campaign.ParseBaseline(nil, "b.yaml", []byte(Accepting(b, rows, Options{}, "later").String()))
			if err != nil || decideUnder(rows, written).Conclusion != campaign.AsExpected {
				t.Fatalf("the written baseline does not pass (%v):\n%s", err, written)
			}
			own := entries{}
			for _, k := range written.Defects {
				own = append(own, k.KnownDefect)
			}
			if diff := cmp.Diff(test.written, own); test.written != nil && diff != "" {
				t.Errorf("the written baseline differs:\n%s", diff)
			}
		})
	}
}

func TestGroupsByRepair(t *testing.T) {
	for name, test := range map[string]struct {
		seen  []seen
		under string
	}{
		"a consequence at another line": {[]seen{{release, "", "a:1", 9}, {cleanUp, "", "a:2", 2}}, release},
		"another repair at one line":    {[]seen{{release, "", "a:1", 9}, {"stuck/leaked/no-ttl", "", "a:1", 2}}, ""},
	} {
		all := decideUnder(rowsWith(test.seen), nil).Defects
		if got := []string{all[0].Under, all[1].Under}; !slices.Equal(got, []string{"", test.under}) {
			t.Errorf("%s: the defects are under %q", name, got)
		}
	}
}
