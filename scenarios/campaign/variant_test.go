package campaign

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// TestVariantsSurviveAnySplit stores blocks of any size as workers and journals do, and joins them.
func TestVariantsSurviveAnySplit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var whole, block, joined Tally
		want := map[cause.Defect][2]uint64{} // the first seed and the count
		for seed := uint64(1); seed <= 20; seed++ {
			d := cause.Defect{
				Name:      rapid.SampledFrom([]string{"a", "b"}).Draw(t, "name"),
				Signature: rapid.SampledFrom([]string{"", "Lock: SET"}).Draw(t, "signature"),
				Formerly:  rapid.SampledFrom([]string{"", "c"}).Draw(t, "formerly"),
			}
			if want[d][1] == 0 {
				want[d] = [2]uint64{seed, 0}
			}
			want[d] = [2]uint64{want[d][0], want[d][1] + 1}
			whole.joinDefect(newDefect(d, seed, checker.Liveness))
			if block.joinDefect(newDefect(d, seed, checker.Liveness)); seed == 20 || rapid.Bool().Draw(t, "cut") {
				var read Tally
				if text, err := json.Marshal(block); err != nil || decode(text, &read) != nil {
					t.Fatalf("%s is not read back: %v", text, err)
				}
				joined.join(&read)
				block = Tally{}
			}
		}
		got := map[cause.Defect][2]uint64{}
		for _, d := range joined.variants() {
			got[cause.Defect{Name: d.Name, Signature: d.Signature, Formerly: d.Formerly}] = [2]uint64{d.Seed, uint64(d.Seeds)}
		}
		if diff := cmp.Diff(whole, joined) + cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	})
}

func TestSearchPassesOverFormerNames(t *testing.T) {
	formerly, previously := Defect{Name: "new", Formerly: "old"}, Defect{Name: "new", Previously: "old"}
	for _, test := range []struct {
		signatures, needs string
		seed              Defect
		want              bool
	}{
		{"", "", formerly, true},
		{"Lock: SET", "", formerly, false},
		{"Lock: SET", "", previously, true},
		{"Lock: SET", "a fault", previously, false},
	} {
		entry := impl.KnownDefect{Name: "old", Signatures: test.signatures, Needs: test.needs}
		row, search := &Row{Accepted: []KnownDefect{{KnownDefect: entry}}}, task{Named: true, Until: []runner.Wanted{{}}}
		search.Entries = row.entries()
		if search.goesOnAfter(test.seed) != test.want || row.AcceptsVariant(test.seed) != test.want {
			t.Errorf("%+v under %+v: want %v", test.seed, entry, test.want)
		}
	}
}
