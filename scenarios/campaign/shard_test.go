package campaign

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// TestShardsProperty checks that merged shards equal an unsharded run, for any seeds, shard count and order.
func TestShardsProperty(t *testing.T) {
	long.ForChange(t)
	base := t.TempDir()
	rapid.Check(t, func(rt *rapid.T) {
		first := rapid.Uint64Range(0, 100).Draw(rt, "first")
		seeds := scenarios.Seeds{{First: first, Last: first + rapid.Uint64Range(0, 20).Draw(rt, "length")}}
		seeds = append(seeds, scenarios.SeedRange{First: seeds[0].Last + 3, Last: seeds[0].Last + 9})
		campaign := func() *Campaign {
			c := testCampaign(t, Workers{}, calm)
			c.Seeds = seeds
			return c
		}
		want, _ := drive(t, campaign(), inOrder, never)
		count := rapid.IntRange(1, 5).Draw(rt, "count")
		var journals []*Journal
		for i := 1; i <= count; i++ {
			dir := filepath.Join(base, fmt.Sprint(i))
			c := campaign()
			c.Shard = Shard{i, count}
			var err error
			if c.Journal, err = BeginJournal(dir, c, Build{Version: "test", Sum: fmt.Sprint(i)}); err != nil {
				rt.Fatal(err)
			}
			drive(t, c, func(most int) int { return rapid.IntRange(0, most).Draw(rt, "choice") }, never)
			c.Journal.Close()
			journal, err := ReadJournal(dir)
			if err != nil {
				rt.Fatal(err)
			}
			journals = append(journals, journal)
		}
		merged, err := Merge(rapid.Permutation(journals).Draw(rt, "order")...)
		if err != nil {
			rt.Fatal(err)
		}
		c, err := merged.Campaign()
		if err != nil {
			rt.Fatal(err)
		}
		rows, err := c.Judge(false)
		if err != nil {
			rt.Fatal(err)
		}
		if diff := cmp.Diff(want, rows, ignoreWhatDiffersInParts); diff != "" {
			rt.Fatalf("rows differ (-whole +merged):\n%s", diff)
		}
	})
}

// TestShard checks that shards partition the seeds evenly.
func TestShard(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		count := rapid.IntRange(1, 100).Draw(t, "count")
		seeds := rapid.IntRange(0, 1e12).Draw(t, "seeds")
		end := 0
		for i := 1; i <= count; i++ {
			s := Shard{i, count}
			from, to := s.places(seeds)
			if from != end || to-from < seeds/count || to-from > seeds/count+1 {
				t.Fatalf("shard %s of %d seeds is from %d to %d, after %d", s, seeds, from, to, end)
			}
			end = to
			if read, err := ParseShard(s.String()); err != nil || count > 1 && read != s {
				t.Fatalf("%s is read as %v, %v", s, read, err)
			}
		}
		if end != seeds {
			t.Errorf("the parts have %d of %d seeds", end, seeds)
		}
	})
	for _, bad := range []string{"", "1", "/", "0/4", "5/4", "-1/4", "1/0", "a/b", "1/2/3", "1/10001", "1.5/4"} {
		if s, err := ParseShard(bad); err == nil || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q is read as %v, %v", bad, s, err)
		}
	}
}
