package campaign

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestFalseStartsEndACampaign(t *testing.T) {
	panics := tally.Property{Property: checker.LockCode, Violated: 1, First: &tally.First{Seed: 1}}
	excludes := tally.Property{Property: checker.MutualExclusion, Holds: 1}
	showing := func(properties ...tally.Property) func(task) Tally {
		return func(task) Tally { return Tally{Ran: 1, Properties: properties} }
	}
	accepted := []impl.KnownDefect{{Name: "code/panic/other", Reason: "for now"}}
	for _, test := range []struct {
		name  string
		seed  func(task) Tally
		known []impl.KnownDefect
		want  []int
	}{
		{"a constructor panics", showing(panics), nil, []int{5, 5}},
		{"a constructor returns an error", func(task) Tally { return failed(1, "no URL") }, nil, []int{5, 5}},
		{"a panic is accepted", showing(panics), accepted, []int{40, 40}},
		{"a panic follows a handoff", showing(panics, excludes), nil, []int{40, 40}},
		{"one scenario panics", func(next task) Tally {
			return Tally{Ran: 1, Properties: []tally.Property{panics}[next.Row:]}
		}, nil, []int{40, 40}},
	} {
		for _, workers := range []int{1, 7} {
			c := testCampaign(t, Workers{}, calm, calm)
			c.Locks = c.Locks.With(impl.Entry{
				Name: "own", Backend: "redis", Library: true, Lease: time.Second, Known: test.known,
			})
			c.Implementations, c.Seeds, c.TakeTurns = []string{"own"}, scenarios.SeedsUpTo(40), true
			got := countedSeeds(t, c, workers, func(next task) answer { return answer{block: block{Tally: test.seed(next)}} })
			if !slices.Equal(got, test.want) {
				t.Errorf("%s: with %d workers the rows count %v seeds, want %v", test.name, workers, got, test.want)
			}
		}
	}
}

func TestFailuresThatDoNotFailTheGateAreNoFalseStarts(t *testing.T) {
	c := testCampaign(t, Workers{}, calm, calm)
	c.Locks = c.Locks.With(impl.Entry{Name: "own", Backend: "redis", Library: true, Lease: time.Second})
	c.Implementations, c.Seeds, c.TakeTurns, c.FailOn = []string{"own"}, scenarios.SeedsUpTo(40), true, "critical"
	panics := tally.Property{Property: checker.LockCode, Violated: 1, First: &tally.First{Seed: 1}}
	got := countedSeeds(t, c, 1, func(task) answer {
		return answer{block: block{Tally: Tally{Ran: 1, Properties: []tally.Property{panics}}}}
	})
	if !slices.Equal(got, []int{40, 40}) {
		t.Errorf("the rows count %v seeds, want all 40", got)
	}
}
