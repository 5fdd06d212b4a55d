package liveness

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// TestOvertakingReference compares the count with the tree with a comparison of all pairs.
func TestOvertakingReference(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 12).Draw(t, "places")
		log, tl := &timeline.Lock{
			Key: "job",
		}, &timeline.Timeline{History: &history.History{}}
		tl.Events = make([]history.Event, 8*n+8)
		for i := range tl.Events {
			tl.Events[i].Index, tl.Events[i].Time = int64(i), time.Duration(i)
		}
		positions := rapid.Permutation(numbers(4*n)).Draw(t, "positions")
		var places []place
		for c := range n {
			tl.Clients = append(tl.Clients, timeline.Client{Process: c})
			p := positions[4*c : 4*c+4]
			call, ret := min(p[0], p[1], p[2], p[3]), max(p[0], p[1], p[2], p[3])
			tl.Operations = append(tl.Operations, timeline.Operation{
				Client: c, Call: call, Ret: ret,
			})
			x := place{operation: c, earliest: call, latest: call, entry: ret, waitsUntil: ret}
			if rapid.Bool().Draw(t, "uncertain") {
				x.latest = (call + ret) / 2
			}
			if rapid.IntRange(0, 3).Draw(t, "lost") == 0 {
				x.waitsUntil = rapid.IntRange(x.latest, ret).Draw(t, "until")
			}
			x.entered = rapid.IntRange(0, 4).Draw(t, "entered") > 0
			places = append(places, x)
		}
		want := map[int]int{}
		for _, p := range places {
			overtakers := 0
			for _, r := range places {
				if r.entered && r.earliest > p.latest && r.entry < p.waitsUntil {
					overtakers++
				}
			}
			if overtakers > 0 {
				want[p.operation] = overtakers
			}
		}
		f := &findings.List{Timeline: tl, Limit: 100}
		overtakings(tl, log, places, f)
		got := map[int]int{}
		for _, v := range f.Violations {
			got[v.Processes[0]] = want[v.Processes[0]]
			if len(v.Processes) != min(want[v.Processes[0]], namesTold)+1 {
				t.Errorf("%d were involved, want %d overtakers: %s", len(v.Processes), want[v.Processes[0]], v.Text)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || f.Found != len(want) {
			t.Fatalf("%+v: overtaken (-want +got):\n%s", places, diff)
		}
	})
}

func numbers(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

// TestOverlapReference compares the search for two that waited at one time with a comparison of all pairs.
func TestOverlapReference(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var places []place
		positions := rapid.Permutation(numbers(12)).Draw(t, "positions")
		for i := range rapid.IntRange(0, 6).Draw(t, "places") {
			from, to := min(positions[2*i], positions[2*i+1]), max(positions[2*i], positions[2*i+1])
			entered := rapid.Bool().Draw(t, "entered")
			places = append(places, place{earliest: from, latest: from, entry: to, entered: entered})
		}
		want := false
		for i, x := range places {
			for _, y := range places[:i] {
				want = want || (x.entered || y.entered) && x.latest < y.entry && y.latest < x.entry
			}
		}
		if got := overlap(places); got != want {
			t.Fatalf("overlap of %+v is %v", places, got)
		}
	})
}
