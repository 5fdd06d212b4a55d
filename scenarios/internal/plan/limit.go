package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// SeedsWithin returns the seeds of the cases that run under a limit. If there are more cases, those without a fault
// come first. A limit below FormerLimit asks for a quick sample, which is the first seeds.
func (e *Enumeration) SeedsWithin(limit int) scenarios.Seeds {
	all := e.Cases()
	if len(all) <= limit || limit < FormerLimit || e.Version < rankedVersion {
		return scenarios.SeedsUpTo(limit)
	}
	if e.Version == rankedVersion {
		return e.rankedSeeds(limit)
	}
	ranks := make([]int, len(all))
	for i, c := range all {
		if c.hasFault() {
			ranks[i] = 1
		}
	}
	return lowestRanks(ranks, limit)
}

// hasFault is false for a case that only orders the calls and requests of the machines. A step that a disturbance has
// revealed counts as having one.
func (c StepCase) hasFault() bool {
	return c.Step != nil && (!c.disturbance.faultFree || c.Step.Under != "" || c.use != nil || c.role.afterCrash)
}

// lowestRanks returns the seeds of n cases. Among equal ranks it takes the lower seeds.
func lowestRanks(ranks []int, n int) (seeds scenarios.Seeds) {
	order := make([]int, len(ranks))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return ranks[a] - ranks[b] })
	chosen := order[:min(n, len(order))]
	slices.Sort(chosen)
	for _, i := range chosen {
		seed := uint64(i + 1)
		if last := len(seeds) - 1; last >= 0 && seeds[last].Last+1 == seed {
			seeds[last].Last = seed
		} else {
			seeds = append(seeds, scenarios.SeedRange{First: seed, Last: seed})
		}
	}
	return seeds
}
