package measure

import (
	"cmp"
	"slices"
	"time"
)

// FairnessGrants is the number of grants per client over which the fairness of a steady state is measured. Jain's index
// of an unfair lock rises towards 1 with the length of its window, so only equal windows compare.
const FairnessGrants = 10

// warmUpShare says that the first of so many parts of a run's grants is its warm-up.
const warmUpShare = 5

// WithWarmUp is how many grants a run needs for SteadyState to measure a window of so many.
func WithWarmUp(window int) int { return window + (window+warmUpShare-2)/(warmUpShare-1) }

// SteadyState takes the figures of a run that was stopped under load. The first fifth of its grants is a warm-up. Rates
// count what happened after that, and waits are those of the acquires that began after it or never ended.
func (r *Run) SteadyState() *Summary {
	var grants []*Call
	clients := map[int]int{} // their numbers, by process
	for i := range r.Calls {
		c := &r.Calls[i]
		if _, known := clients[c.Process]; !known && c.Acquires() {
			clients[c.Process] = len(clients)
		}
		if c.Acquires() && c.Outcome == Done {
			grants = append(grants, c)
		}
	}
	slices.SortFunc(grants, func(a, b *Call) int { return cmp.Compare(a.end, b.end) })
	from := time.Duration(0)
	if n := len(grants) / warmUpShare; n > 0 {
		from, grants = grants[n-1].Time+grants[n-1].Took, grants[n:]
	}
	s := r.summaryOf(from, r.End)
	s.Steady, s.Got, s.Handed = true, len(grants), len(grants)
	s.JainGrants = blockFairness(grants, clients)
	s.Starved = r.waitingThroughout(from, len(grants))
	s.Window = &Window{Rounds: len(grants) / max(len(clients), 1)}
	s.Window.Queued, s.Window.Waited = r.littlesLaw(from)
	return s
}

// blockFairness is the mean of Jain's index over blocks of FairnessGrants per client, or that of all grants if they are
// fewer.
func blockFairness(grants []*Call, clients map[int]int) int64 {
	size := min(FairnessGrants*len(clients), len(grants))
	if size == 0 {
		return million
	}
	blocks, sum := len(grants)/size, int64(0)
	for block := range slices.Chunk(grants[:blocks*size], size) {
		counts := make([]int64, len(clients))
		for _, c := range block {
			counts[clients[c.Process]]++
		}
		sum += jain(counts)
	}
	return sum / int64(blocks)
}

// Period is a stretch of time in which a server worked.
type Period struct{ From, To time.Duration }

// busiest is the longest time that one server worked between two instants.
func (r *Run) busiest(from, to time.Duration) (most time.Duration) {
	for _, periods := range r.Busy {
		var sum time.Duration
		for _, p := range periods {
			sum += max(min(p.To, to)-max(p.From, from), 0)
		}
		most = max(most, sum)
	}
	return most
}
