package stats

import (
	"testing"
)

func TestSeedRanges(t *testing.T) {
	for _, test := range []struct {
		seeds []uint64
		want  string
	}{
		{nil, ""},
		{[]uint64{7}, "7"},
		{[]uint64{3, 1, 2, 2, 9}, "1-3, 9"},
		{[]uint64{1, 3, 5, 7, 9, 11, 13, 15, 17, 19}, "1, 3, 5, 7, 9, 11, 13, 15 and 2 more"},
	} {
		var set SeedSet
		for _, seed := range test.seeds {
			set.Add(seed, seed)
		}
		if got := set.String(); got != test.want {
			t.Errorf("the seeds %v are %q, want %q", test.seeds, got, test.want)
		}
	}
}
