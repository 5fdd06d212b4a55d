package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// This file recalls which cases earlier releases ran under a limit. Those must go on running, a journal names its
// results by their place among them, and an accepted entry lists only what they have shown.

// FormerLimit is how many cases ran by default up to 70aa7684.
const FormerLimit = 600

// rankedVersion is that of the surveys of 70aa7684, which ranked the cases. Earlier releases ran the first ones.
const rankedVersion = 4

// leastOthers is how many further cases ran if the essential ones used up the limit.
const leastOthers = 60

// RanInEachRelease reports whether the default seeds of all earlier releases had a case.
func (e *Enumeration) RanInEachRelease(seed uint64) bool {
	if seed > FormerLimit {
		return false
	}
	return slices.ContainsFunc(e.rankedSeeds(FormerLimit), func(r scenarios.SeedRange) bool {
		return r.First <= seed && seed <= r.Last
	})
}

// rankedSeeds are the essential cases, however many they are, and then the most likely ones up to a limit.
func (e *Enumeration) rankedSeeds(limit int) scenarios.Seeds {
	all := e.Cases()
	if len(all) <= limit {
		return scenarios.SeedsUpTo(limit)
	}
	isRepeat, ranks, essentials := findRepeats(all), make([]int, len(all)), 0
	for i, c := range all {
		if e.isEssential(c) {
			essentials++
			continue
		}
		// Among equals the priority decides, which is at most len(likely).
		ranks[i] = (1+e.unlikelihood(c, isRepeat[i]))*(len(likely)+1) + c.Priority()
	}
	return lowestRanks(ranks, max(limit, essentials+leastOthers))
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
