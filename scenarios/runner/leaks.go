package runner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// reportLeaks ends the outcome of a lock, whose goroutines must not accumulate with its use.
func (r *run) reportLeaks(result *sim.Result) {
	o := r.recording.Outcome
	o.Leaks, o.LeakSource = result.Leaks, result.LeakSource
	if len(result.Strays) == 0 {
		return
	}
	bySite := map[LeakSite][]sim.Stray{}
	for _, s := range result.Strays {
		if r.entry.Library && wasCutOff(s) {
			continue
		}
		site := LeakSite{Source: s.Source(), Functions: lockcode.CallChain(s.Stack)}
		bySite[site] = append(bySite[site], s)
	}
	var leaked []sim.Stray
	for site, strays := range bySite { // order-free: the sites and the names are sorted
		if slices.ContainsFunc(strays, sim.Stray.Managed) || r.accumulate(strays) {
			o.LeakSites, leaked = append(o.LeakSites, site), append(leaked, strays...)
		}
	}
	slices.SortFunc(o.LeakSites, func(a, b LeakSite) int {
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Functions, b.Functions))
	})
	if !slices.ContainsFunc(leaked, sim.Stray.Managed) { // those keep their labels
		o.Leaks, o.LeakSource = sim.NameStrays(leaked)
	}
}

// wasCutOff reports whether the harness itself has kept a goroutine from ending. It stops the tickers of a process
// that crashes, and all of them at the end of a run, so a call that polls with one never returns. Only the built-in
// locks have to watch the context of their machine.
func wasCutOff(s sim.Stray) bool {
	call, inCall := s.Purpose.(*requests.Call)
	return s.Crashed() || s.Managed() && inCall && call.IsUnderWay()
}

// accumulate reports whether the goroutines of one site grow with use. Each handle may start some once, in its
// constructor or in a call. So they grow if more calls of a process have left some than it has handles. Those that a
// background goroutine starts have no call of their own, and grow if a process has more per handle than another in all.
func (r *run) accumulate(strays []sim.Stray) bool {
	handles, goroutines, calls := map[*sim.Process]int{}, map[*sim.Process]int{}, map[*sim.Process]int{}
	for _, c := range r.recorder.threads {
		handles[c.process] += c.handles
	}
	seen := map[*requests.Call]bool{}
	for _, s := range strays {
		goroutines[s.Process]++
		if call, inCall := s.Purpose.(*requests.Call); inCall && !seen[call] {
			seen[call] = true
			calls[s.Process]++
		}
	}
	fewest := slices.Min(slices.Collect(maps.Values(goroutines))) // order-free: a minimum
	return slices.ContainsFunc(strays, func(s sim.Stray) bool {
		return calls[s.Process] > handles[s.Process] || goroutines[s.Process] > fewest*handles[s.Process]
	})
}
