package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// defaultCases is the limit on the seeds in the suite's enumerated scenarios.
const defaultCases = 600

// leastOthers is how many further cases run if the essential ones use up the limit.
const leastOthers = 60

// SeedsWithin returns the seeds of the cases that run under a limit: the essential ones, however many they are, and
// then the most likely. A limit below the suite's asks for a quick sample, which is the first seeds.
func (e *Enumeration) SeedsWithin(limit int) scenarios.Seeds {
	all := e.Cases()
	if len(all) <= limit || limit < defaultCases || e.Version < 4 {
		return scenarios.SeedsUpTo(limit)
	}
	isRepeat, ranks, order := findRepeats(all), make([]int, len(all)), make([]int, len(all))
	essentials := 0
	for i, c := range all {
		order[i] = i
		if e.isEssential(c) {
			essentials++
			continue
		}
		// Among equals the priority decides, which is at most len(likely).
		ranks[i] = (1+e.unlikelihood(c, isRepeat[i]))*(len(likely)+1) + c.Priority()
	}
	slices.SortStableFunc(order, func(a, b int) int { return ranks[a] - ranks[b] })
	chosen := order[:min(max(limit, essentials+leastOthers), len(all))]
	slices.Sort(chosen)
	var seeds scenarios.Seeds
	for _, i := range chosen {
		seeds = appendSeed(seeds, uint64(i+1))
	}
	return seeds
}

func appendSeed(seeds scenarios.Seeds, seed uint64) scenarios.Seeds {
	if n := len(seeds); n > 0 && seeds[n-1].Last+1 == seed {
		seeds[n-1].Last = seed
		return seeds
	}
	return append(seeds, scenarios.SeedRange{First: seed, Last: seed})
}

// isEssential reports whether no limit may leave out a case. Without a known lock key, any key with a TTL may
// be one, and that would be too many.
func (e *Enumeration) isEssential(c StepCase) bool {
	return c.Step == nil || c.Step.Lock == WritesLock && !e.NoKey || c.Step.Kind == WorkStep || BeginsPeriod(c.Role())
}

// unlikelihood is higher for a case that is less likely to find a bug which the others miss. For example, it is 0 for a
// crash after a read of the lock key, and 3 for a partition at a rate limiter.
func (e *Enumeration) unlikelihood(c StepCase, isRepeat bool) (points int) {
	at := c.Step
	switch {
	case at.Kind.IsLine() || at.Lock != 0:
	case c.Races() && e.options.Invariant: // the step may be about the data that the invariant checks
	case at.Leased || at.Phase == DuringWork: // its failure can skip the release
		points = 1
	default:
		points = 2
	}
	if !c.IsLikely() && !at.Kind.IsLine() { // a line has few cases, and no other step finds its races
		points++
	}
	if c.rivalCall != c.role.call {
		points++
	}
	if isRepeat {
		points += 2
	}
	return points
}
