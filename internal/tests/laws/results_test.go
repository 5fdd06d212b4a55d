package laws

import (
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// results are the five of the table, and the longest overlap.
type results struct {
	Overlap, Star, StaleWrite, Stuck, Refused bool
	Longest                                   time.Duration
}

func resultsOf(shows func(checker.Property) bool) results {
	return results{
		Overlap: shows(checker.MutualExclusion), Star: shows(checker.Linearizability), StaleWrite: shows(measure.StaleWrite),
		Stuck: shows(measure.Stuck), Refused: shows(measure.TokenRefused),
	}
}

func (r results) withoutLength() results {
	r.Longest = 0
	return r
}

// sweep is what that command counts and measures.
func (g *generator) sweep(s *scenarios.Scenario) results {
	g.Helper()
	seeds, err := scenarios.ParseSeeds(strconv.FormatUint(g.seed, 10))
	if err != nil {
		g.Fatal(err)
	}
	sweep := campaign.Sweep{
		Entrants: []campaign.Entrant{{Scenario: s, Implementation: g.lock}}, Locks: locks, Seeds: seeds,
		Variations: [][]scenarios.Variation{{{Quantity: scenarios.VaryClients, Value: "3"}}},
	}
	runs, err := sweep.Run(g.Context())
	if err != nil || runs[0].Summary == nil {
		g.Fatalf("%s, seed %d: %v, %+v\n%s", g.lock, g.seed, err, runs, s.Text)
	}
	r := resultsOf(func(p checker.Property) bool { return runs[0].Shows(string(p)) })
	r.Longest = time.Duration(slices.Max(append(runs[0].Summary.Overlaps, 0)))
	return r
}

// envelope is what that command would stop at.
func (g *generator) envelope(s *scenarios.Scenario) results {
	g.Helper()
	outcome := g.finish(g.setup(s.Measured()))
	return resultsOf(func(p checker.Property) bool {
		_, found := outcome.Find(runner.Wanted{Property: p})
		return found
	})
}

// withTableClients gives a scenario the clients of compare.
func withTableClients(s *scenarios.Scenario) *scenarios.Scenario {
	deployed := *s
	deployed.BlackBox, deployed.AsDeployed = true, true
	return &deployed
}

// compare is what that command counts, with punctual waiters.
func (g *generator) compare(s *scenarios.Scenario) results {
	g.Helper()
	s = withTableClients(s)
	s.DefaultZooKeeper, s.Grace = true, max(s.Grace, s.RecoveryBound())
	setup := g.setup(s)
	recorded, err := runner.Record(g.T, setup)
	if err != nil {
		g.Fatalf("%s, seed %d: %v\n%s", g.lock, g.seed, err, setup.Scenario.Text)
	}
	r := trial.Read(&setup, recorded, 0)
	has := func(kind anomaly.Kind) bool { return slices.Contains(r.Anomalies, kind) }
	return results{
		Overlap: has(anomaly.Overlap), Star: r.NotLinearizable, StaleWrite: has(anomaly.StaleWrite),
		Stuck: has(anomaly.Stuck), Refused: has(anomaly.Refused), Longest: r.LongestOverlap,
	}
}

func (g *generator) finish(setup runner.Setup) *runner.Outcome {
	g.Helper()
	outcome, err := runner.Finish(g.T, setup)
	if err != nil {
		g.Fatalf("%s, seed %d: %v\n%s", g.lock, g.seed, err, setup.Scenario.Text)
	}
	return outcome
}
