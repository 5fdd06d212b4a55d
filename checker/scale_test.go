package checker

import (
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The benchmarks below are about one lock with a million operations. Machines differ, so each also reports how often
// longer it takes than the floor: one look at each event of the same history.

// floor looks at each event once.
func floor(h *history.History) (d time.Duration) {
	for i := range h.Events {
		d += h.Events[i].Time & 1
	}
	return d
}

// elapsed is the shortest of a few runs.
func elapsed(work func()) time.Duration {
	best := time.Duration(1<<63 - 1)
	for range 5 {
		start := time.Now()
		work()
		best = min(best, time.Since(start))
	}
	return best
}

// scaled is one thing that is measured at different sizes. Prepare does what is not measured.
type scaled struct {
	name    string
	g       generator
	prepare func(*history.History) func()
}

func scaledChecks() []scaled {
	tries := generator{clients: 5, reentrant: true, tokens: true}
	line := generator{clients: 100, blocking: true, tokens: true}
	crowd := generator{clients: 100}
	stamped := generator{clients: 20, lost: 20, served: true}
	all := func(g generator) func(*history.History) func() {
		return func(h *history.History) func() {
			options := Options{
				Guarantees: Guarantees{Reentrant: g.reentrant, Fenced: g.tokens, Fair: true}, LivenessBound: time.Hour,
			}
			return func() { Check(h, options) }
		}
	}
	analysed := func(work func(tl *timeline.Timeline)) func(*history.History) func() {
		return func(h *history.History) func() {
			tl := NewTimeline(h)
			return func() { work(tl) }
		}
	}
	search := func(g generator) func(*history.History) func() {
		return analysed(func(tl *timeline.Timeline) {
			steps := stepsOf(tl, Options{Guarantees: Guarantees{Reentrant: g.reentrant}})
			if steps.Check().Result != linearizability.Legal {
				panic("a correct server is accused")
			}
		})
	}
	return []scaled{
		{"take-apart", tries, func(h *history.History) func() { return func() { NewTimeline(h) } }},
		{"claims", line, func(h *history.History) func() {
			return func() { Check(h, Options{Properties: []Property{MutualExclusion}}) }
		}},
		{"search/tries=5", tries, search(tries)},
		{"search/tries=100", crowd, search(crowd)},
		{"search/blocking=100", line, search(line)},
		{"witness", stamped, analysed(func(tl *timeline.Timeline) {
			if legal, _ := answers.Witness(tl, tl.Locks[0], Options{}); !legal {
				panic("a correct server is accused")
			}
		})},
		{"all/tries=5", tries, all(tries)},
		{"all/tries=100", crowd, all(crowd)},
		{"all/blocking=100", line, all(line)},
		{"all/lost=20", stamped, all(stamped)},
	}
}

// BenchmarkScale measures each check on 10,000 operations and, without -short, on a million.
func BenchmarkScale(b *testing.B) {
	for _, size := range []int{10_000, 1_000_000} {
		if testing.Short() && size > 10_000 {
			continue
		}
		for _, s := range scaledChecks() {
			b.Run(s.name+"/"+map[int]string{10_000: "1e4", 1_000_000: "1e6"}[size], func(b *testing.B) {
				s.g.operations = size
				h := s.g.generate(1)
				work := s.prepare(h)
				base := elapsed(func() { floor(h) })
				b.ReportAllocs()
				for b.Loop() {
					work()
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(base), "x-floor")
			})
		}
	}
}

// BenchmarkHeap measures how much memory all checks of a million operations take at their peak above the history
// itself, as a ratio to the memory of the history.
func BenchmarkHeap(b *testing.B) {
	g := generator{clients: 5, reentrant: true, tokens: true, operations: 1_000_000}
	before := heapInUse()
	h := g.generate(1)
	history := heapInUse() - before
	options := Options{Guarantees: Guarantees{Reentrant: true, Fenced: true}, LivenessBound: time.Hour}
	peak := uint64(0)
	for b.Loop() {
		peak = max(peak, peakHeap(func() { Check(h, options) }))
	}
	above := float64(peak) - float64(before+history)
	b.ReportMetric(above/1e6, "MB-above-history")
	b.ReportMetric(above/float64(history), "x-history")
	const most = 0.5
	if above > most*float64(history) {
		b.Errorf("the checks take %.0f MB above a history of %.0f MB, want at most %.1f times as much", above/1e6,
			float64(history)/1e6, most)
	}
}

// heapInUse is what is reachable now.
func heapInUse() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// peakHeap is the most that the heap held during some work, as of the ends of its collections. A finalizer that each
// collection runs looks, so that nothing has to wait or to poll.
func peakHeap(work func()) uint64 {
	var peak atomic.Uint64
	var done atomic.Bool
	var watch func(*[16]byte)
	watch = func(*[16]byte) {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		peak.Store(max(peak.Load(), m.HeapAlloc))
		if !done.Load() {
			runtime.SetFinalizer(new([16]byte), watch)
		}
	}
	defer debug.SetGCPercent(debug.SetGCPercent(10)) // what is garbage does not count
	runtime.SetFinalizer(new([16]byte), watch)
	work()
	done.Store(true)
	return peak.Load()
}

// TestMuchLost judges what no search over orders finishes: a hundred clients nearly all of whose tries fail, a fifth of
// the replies lost. The order of the server settles it.
func TestMuchLost(t *testing.T) {
	long.ForChange(t)
	for _, g := range []generator{
		{clients: 100, operations: 10_000, lost: 20, served: true},
		{clients: 100, operations: 10_000, lost: 20, dropped: 5, crashes: 10, served: true, reentrant: true},
		{clients: 100, operations: 10_000, lost: 20, served: true, facts: true, lease: 3 * time.Second, pauses: 10},
		{clients: 100, operations: 10_000, lost: 20, served: true, blocking: true},
	} {
		options := Options{
			Properties: []Property{Linearizability}, Guarantees: Guarantees{Reentrant: g.reentrant, Leased: g.lease > 0},
		}
		for seed := range uint64(3) {
			v := Check(g.generate(seed), options)[0]
			if v.Result != Holds || len(v.By) != 1 || v.By[0] != findings.ByWitness {
				t.Errorf("%+v, seed %d: got %s by %v, want it to hold by %s", g, seed, v, v.By, findings.ByWitness)
			}
		}
	}
}
