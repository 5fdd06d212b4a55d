package campaign

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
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
			}
			if want[d][1] == 0 {
				want[d] = [2]uint64{seed, 0}
			}
			want[d] = [2]uint64{want[d][0], want[d][1] + 1}
			whole.joinDefect(newDefect(d, seed, checker.Liveness))
			if block.joinDefect(newDefect(d, seed, checker.Liveness)); seed == 20 || rapid.Bool().Draw(t, "cut") {
				text, _ := json.Marshal(block) // an error leaves no text
				read, err := decodeBlock(text)
				if err != nil {
					t.Fatalf("%s is not read back: %v", text, err)
				}
				joined.join(&read.Tally)
				block = Tally{}
			}
		}
		got := map[cause.Defect][2]uint64{}
		for _, d := range joined.variants() {
			got[cause.Defect{Name: d.Name, Signature: d.Signature}] = [2]uint64{d.Seed, uint64(d.Seeds)}
		}
		if diff := cmp.Diff(whole, joined) + cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	})
}

func TestSearchPassesOverAcceptedNames(t *testing.T) {
	search := task{Named: true, Until: []runner.Wanted{{}}, Entries: []impl.KnownDefect{{Name: "accepted"}}}
	if !search.goesOnAfter(Defect{Name: "accepted"}) || search.goesOnAfter(Defect{Name: "new"}) {
		t.Error("the search must go on after the accepted name, and only after that")
	}
}
