package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// TestTokenReference compares the order of tokens with a comparison of all pairs of holds.
func TestTokenReference(t *testing.T) {
	for seed := range uint64(2000) {
		rng := rand.New(rand.NewPCG(seed, 3))
		h := generator{clients: 2 + rng.IntN(3), operations: 4 + rng.IntN(16), blocking: true, tokens: true}.generate(seed)
		for i := range h.Events {
			if h.Events[i].Token != 0 && rng.IntN(6) == 0 {
				h.Events[i].Token += int64(rng.IntN(5)) - 2
			}
		}
		tl := NewTimeline(h)
		want := Holds
		granted := slices.DeleteFunc(slices.Clone(tl.Operations), func(o timeline.Operation) bool {
			return !o.Acquires() || o.Outcome() != history.OK || o.Token == 0
		})
		for _, x := range granted {
			for _, y := range granted {
				if x.Ret < y.Call && x.Token > y.Token || x.Ret != y.Ret && x.Token == y.Token {
					want = Violated
				}
			}
		}
		v := Check(h, Options{Properties: []Property{TokenOrder}, Guarantees: Guarantees{Fenced: true}})[0]
		if got := v.Result; got != want && (got != Unknown || want == Violated) {
			t.Fatalf("seed %d: got %s, want %s\n%s", seed, v, want, listing(h))
		}
	}
}

// TestNamesDoNotMatter judges histories again with other processes, machines and indices, and at a later time. What is
// found must be the same.
func TestNamesDoNotMatter(t *testing.T) {
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 4))
		g := generator{
			clients: 4, operations: 40, reentrant: rng.IntN(2) == 0, lost: 4 * rng.IntN(2), noise: 4 * rng.IntN(2),
			defect: defect(rng.IntN(6)), tokens: true,
		}
		h := g.generate(seed)
		options := Options{Guarantees: Guarantees{Reentrant: g.reentrant, Fenced: true}}
		before := kinds(Check(h, options))
		for i := range h.Events {
			e := &h.Events[i]
			e.Process = 1000 - 7*e.Process
			e.Node = "machine-" + e.Node
			e.Index = e.Index*3 + 11
			e.Time += time.Hour
			e.Key = "another lock"
		}
		if after := kinds(Check(h, options)); before != after {
			t.Fatalf("seed %d: got\n%s\nand with other names\n%s", seed, before, after)
		}
	}
}

// kinds renders all of verdicts that must not depend on names.
func kinds(verdicts []Verdict) string {
	s := ""
	for _, v := range verdicts {
		var list []string
		for _, x := range v.Violations {
			list = append(list, fmt.Sprint(x.Kind, len(x.Events), x.To-x.From))
		}
		sort.Strings(list)
		s += fmt.Sprintln(v.Property, v.Result, v.Found, v.Sum, v.Longest, list)
	}
	return s
}

// TestCheckIsDeterministic judges one history many times.
func TestCheckIsDeterministic(t *testing.T) {
	for seed := range uint64(20) {
		g := generator{clients: 5, operations: 200, reentrant: true, defect: freesAtFirst, lost: 3, tokens: true}
		h := g.generate(seed)
		options := Options{Guarantees: Guarantees{Reentrant: true, Fenced: true}}
		first := render(Check(h, options))
		for range 10 {
			if again := render(Check(h, options)); again != first {
				t.Fatalf("seed %d: got\n%s\nand then\n%s", seed, first, again)
			}
		}
	}
}

func TestMerge(t *testing.T) {
	tests := []struct {
		results []Result
		want    Result
	}{
		{nil, Unknown},
		{[]Result{Holds}, Holds},
		{[]Result{Holds, Unknown}, Unknown},
		{[]Result{Unknown, Violated, Holds}, Violated},
		{[]Result{Holds, ""}, Unknown},
	}
	for _, test := range tests {
		if got := Merge(test.results...); got != test.want {
			t.Errorf("Merge(%v) = %s, want %s", test.results, got, test.want)
		}
	}
	verdicts := []Verdict{{Result: Holds}, {Result: Unknown, Skipped: true}}
	if got := Overall(verdicts); got != Holds {
		t.Errorf("a skipped property counts: got %s", got)
	}
	if got := Overall(verdicts[1:]); got != Unknown {
		t.Errorf("nothing judged: got %s", got)
	}
}

func TestSeconds(t *testing.T) {
	tests := []struct {
		d    time.Duration
		want string
	}{
		{0, "0.000 s"},
		{10004 * time.Millisecond, "10.004 s"},
		{499_999, "0.000 s"},
		{500_000, "0.001 s"},
		{999_500_000, "1.000 s"},
		{-1500 * time.Millisecond, "-1.500 s"},
		{1<<63 - 1, "9223372036.855 s"},
		{-1 << 63, "-9223372036.855 s"},
	}
	for _, test := range tests {
		if got := quantity.Seconds(test.d); got != test.want {
			t.Errorf("quantity.Seconds(%d) = %s, want %s", test.d, got, test.want)
		}
	}
	if got, want := quantity.Span(1, 2), "from 0.000000001 s to 0.000000002 s"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
