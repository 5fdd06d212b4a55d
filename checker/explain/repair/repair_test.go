package repair

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/severity"
)

func TestGroup(t *testing.T) {
	const release, skip, noTTL = "overlap/deleted/release", "overlap/deleted/skip", "stuck/leaked/no-ttl"
	var (
		calm    = Run{Needs: severity.NoFault, Source: "a:1"}
		paused  = Run{Needs: severity.SevereFault, Source: "a:1"}
		apart   = Run{Needs: severity.SevereFault, Source: "a:2"}
		endless = Run{Needs: severity.SevereFault, Clues: Clues{NoTTL: true}}
		fenced  = Run{Needs: severity.SevereFault, Clues: Clues{Taken: true, Fenced: true}}
		taken   = Run{Needs: severity.SevereFault, Clues: Clues{Taken: true}}
		expire  = Run{Needs: severity.SevereFault, Clues: Clues{OnlyTTL: true}}
	)
	d := func(name string, runs ...Run) Defect { return Defect{name, runs} }
	for _, test := range []struct {
		name    string
		defects []Defect
		want    []int
	}{
		{"one line, two repairs", []Defect{d(noTTL, calm), d("stuck/left/failed-work", calm)}, []int{0, 1}},
		{"one repair", []Defect{d("overlap/unlocked/error", calm), d("overlap/unlocked/no-request", apart)}, []int{0, 0}},
		{"a consequence that ranks higher", []Defect{d("stuck/idle/no-request", endless), d(noTTL, calm)}, []int{1, 1}},
		{"a run without the clue", []Defect{d("stuck/idle/no-request", endless, paused), d(noTTL, calm)}, []int{0, 1}},
		{"it needs less than its origin", []Defect{d(skip, calm, apart), d(release, apart)}, []int{0, 1}},
		{"one request, two names", []Defect{d(skip, calm), d(release, paused)}, []int{0, 0}},
		{"each explains the other", []Defect{d(release, paused), d(skip, paused)}, []int{0, 0}},
		{"a chain", []Defect{d(skip, apart), d("overlap/identity/shared", calm), d(release, paused)}, []int{1, 1, 1}},
		{"a lost lock", []Defect{d("data/stale/lost-lock", taken), d(release, paused)}, []int{1, 1}},
		{"a missing fence", []Defect{d("data/stale/lost-lock", fenced), d(release, paused)}, []int{0, 1}},
		{"a separate EXPIRE", []Defect{d(noTTL, calm), d("overlap/overwritten/acquire", expire)}, []int{0, 0}},
		{"a SET without NX", []Defect{d(noTTL, calm), d("overlap/overwritten/acquire", taken)}, []int{0, 1}},
		{"two panics", []Defect{d("code/panic/acquire", paused), d("code/panic/release", apart)}, []int{0, 1}},
	} {
		if got := Group(test.defects); !slices.Equal(got, test.want) {
			t.Errorf("%s: the groups are %v, want %v", test.name, got, test.want)
		}
	}
}
