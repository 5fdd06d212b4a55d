package plan

import "github.com/picklock-dev/picklock/scenarios"

// A journal names its results by their place among the ranked cases, so a change to the ranking needs a new
// SurveyVersion.

// rankingLimit is the lowest limit under which cases are ranked. Under a lower one the first cases run.
const rankingLimit = 600

// rankedVersion is the first version of surveys whose cases are ranked.
const rankedVersion = 4

// leastOthers is how many further cases run if the essential ones use up the limit.
const leastOthers = 60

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
