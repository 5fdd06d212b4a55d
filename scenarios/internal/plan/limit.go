package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// suiteLimit is the limit on the seeds in the suite's enumerated scenarios.
const suiteLimit = 5000

// SeedsWithin returns the seeds of the cases that run under a limit. If there are more cases, those without a fault
// come first, and so do the highest-ranked ones. Under a lower limit than the suite's, the ranking alone decides.
func (e *Enumeration) SeedsWithin(limit int) scenarios.Seeds {
	all := e.Cases()
	if len(all) <= limit || limit < rankingLimit || e.Version < rankedVersion {
		return scenarios.SeedsUpTo(limit)
	}
	if limit < suiteLimit || e.Version == rankedVersion {
		return e.rankedSeeds(limit)
	}
	return e.faultFreeFirst(limit)
}

func (e *Enumeration) faultFreeFirst(limit int) scenarios.Seeds {
	all := e.Cases()
	ranks := make([]int, len(all))
	for i, c := range all {
		ranks[i] = 1
		if c.hasFault() {
			ranks[i] = 2
		}
	}
	for seed := range e.rankedSeeds(rankingLimit).All() {
		ranks[seed-1] = 0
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
