package generated

import (
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/threshold"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// TestYield prints how soon the enumerated cases find the bugs of jobs and loops. For a bug that they miss, it runs
// twice the default seeds of each written scenario, and fails if only the further ones find it.
func TestYield(t *testing.T) {
	points := slices.DeleteFunc(point.Sample(*seedFlag, *drawFlag, ""), point.Point.IsLibrary)
	if len(points) == 0 {
		t.Skip("needs -draw")
	}
	b, written := newBench(t), 0
	var places []int
	for _, p := range points {
		s := b.start(t, p)
		suite := s.lock.Suite()
		if catch := s.firstCatch(t, suite[0]); catch != nil {
			places = append(places, catch.Place)
		} else if s.foundByWrittenSeeds(t, p, suite[1:]) {
			written++
		}
		s.close()
	}
	fmt.Printf("%d bugs: %d found by enumerated cases, %d more by written seeds\n", len(points), len(places), written)
	threshold.AtLeast(t, 85, len(places)+written, len(points), "bugs are found") // as in TestScore
	if slices.Sort(places); len(places) > 0 {
		fmt.Printf("cases until the first failure: median %d, 90th percentile %d\n",
			places[len(places)/2], places[len(places)*9/10])
	}
}

func (s subject) foundByWrittenSeeds(t *testing.T, p point.Point, written []*scenarios.Scenario) (found bool) {
	var finds []string
	for _, scenario := range written {
		usual := scenario.Seeds
		scenario.Seeds *= 2
		if catch := s.firstCatch(t, scenario); catch != nil {
			finds = append(finds, fmt.Sprintf("%s %d/%d", scenario.Name, catch.Seed, usual))
			found = found || catch.Place <= usual
		}
	}
	if fmt.Printf("%s\t%q\n", p, finds); finds != nil && !found {
		t.Errorf("%s needs more than the default seeds", p)
	}
	return found
}

func (s subject) firstCatch(t *testing.T, scenario *scenarios.Scenario) *campaign.Catch {
	t.Helper()
	c := campaign.Campaign{
		Scenarios: []*scenarios.Scenario{scenario}, Implementations: []string{s.lock.Name}, Locks: s.locks,
		Workers: s.workers, Oversleep: true, Brief: true, Until: []runner.Wanted{{}},
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return rows[0].Catch
}
