package exclusion

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// addClient adds client number c, which acquires a lock at a time.
func addClient(tl *timeline.Timeline, c int, now time.Duration) {
	tl.Clients = append(tl.Clients, timeline.Client{Process: c})
	tl.Operations = append(tl.Operations, timeline.Operation{Ret: c})
	tl.Events = append(tl.Events, history.Event{Index: int64(c), Time: now})
}

// TestSweepReference compares the sweep over claims with a comparison of all pairs.
func TestSweepReference(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		log := &timeline.Lock{Key: "job"}
		tl := &timeline.Timeline{History: &history.History{}}
		now := 0
		for range rapid.IntRange(0, 12).Draw(t, "claims") {
			now += rapid.IntRange(0, 3).Draw(t, "gap")
			c := len(tl.Clients)
			addClient(tl, c, time.Duration(now))
			log.Claims = append(log.Claims, timeline.Claim{
				Access: timeline.Access{Keys: timeline.AllKeys}, Client: c, Acquire: c,
				Start:  timeline.Instant{Time: time.Duration(now), Position: c},
				End:    timeline.Instant{Time: time.Duration(now + rapid.IntRange(0, 6).Draw(t, "length")), Position: 1000},
				Ending: timeline.EndsReleased,
			})
		}
		for i := range log.Claims { // some last to the end
			if c := &log.Claims[i]; rapid.IntRange(0, 4).Draw(t, "unended") == 0 {
				c.End, c.Ending = timeline.Instant{Time: time.Duration(now), Position: 2000}, timeline.EndsNot
			}
		}
		pairs, longest, covered := allPairs(log.Claims)
		f := &findings.List{Timeline: tl, Limit: rapid.IntRange(1, 100).Draw(t, "cap")}
		sweep(tl, log, f)
		if f.Found != pairs || f.Longest != longest || f.Sum != covered {
			t.Fatalf("got %d overlaps, longest %d, %d in total; want %d, %d, %d",
				f.Found, f.Longest, f.Sum, pairs, longest, covered)
		}
		if len(f.Violations) != min(pairs, f.Limit) {
			t.Fatalf("listed %d of %d with a cap of %d", len(f.Violations), pairs, f.Limit)
		}
	})
}

func allPairs(claims []timeline.Claim) (pairs int, longest, covered time.Duration) {
	two := make(map[time.Duration]bool) // nanoseconds in which two held
	for i := range claims {
		for j := range i {
			x, y := &claims[j], &claims[i]
			if x.Empty() || y.Empty() || x.Over(y.Start.Time) {
				continue
			}
			pairs++
			end := min(x.End.Time, y.End.Time)
			longest = max(longest, end-y.Start.Time)
			for at := y.Start.Time; at < end; at++ {
				two[at] = true
			}
		}
	}
	return pairs, longest, time.Duration(len(two))
}
