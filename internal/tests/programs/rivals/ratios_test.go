package rivals

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// comparison measures the grants per second of a backend's Locker, and the rate to which those are compared.
type comparison func(b *testing.B, s *servers, l load, libraries []library) (rates []float64, names []string)

// BenchmarkRatios compares each Locker's rate with that of its best rival, or under overload with its own capacity.
// Critical sections are empty. A ratio is the median of those of the rounds, which are short so that other work on the
// machine affects both rates alike.
func BenchmarkRatios(b *testing.B) {
	const roundTrip = 2 * time.Millisecond
	near := startServers(b)
	far := &servers{redis: relay(b, near.redis, roundTrip), zooKeeper: relay(b, near.zooKeeper, roundTrip)}
	sixteen := load{contenders: 16, window: 1600 * time.Millisecond}
	for _, row := range []struct {
		name     string
		servers  *servers
		load     load
		compare  comparison
		backends []int
		rounds   int
	}{
		{"distant", far, load{contenders: 16, window: 300 * time.Millisecond}, againstRivals, []int{0, 1}, 11},
		{"alone", near, load{contenders: 1, window: 60 * time.Millisecond}, againstRivals, []int{0, 1}, 61},
		{"crowd", near, load{contenders: 200, window: 1600 * time.Millisecond}, againstRivals, []int{1}, 7},
		{"overload", far, sixteen, againstCapacity, []int{0, 1}, 5},
		{"replicas", far, load{contenders: 100, window: 5 * time.Second}, againstCapacity, []int{1}, 7},
	} {
		for _, backend := range row.backends {
			for _, l := range row.load.variants() {
				name := fmt.Sprintf("%s/%s/contenders=%d,shared=%v", row.name, backendNames[backend], l.contenders, l.shared)
				b.Run(name, func(b *testing.B) { reportRatio(b, row.servers, l, row.compare, backends[backend], row.rounds) })
			}
		}
	}
}

// variants returns the load with one shared client, and with a client for each contender.
func (l load) variants() []load {
	shared := l
	if shared.shared = true; l.contenders == 1 {
		return []load{shared}
	}
	return []load{shared, l}
}

func reportRatio(b *testing.B, s *servers, l load, compare comparison, libraries []library, rounds int) {
	ratios := map[string][]float64{} // by what the Locker is compared with
	var names []string
	for b.Loop() {
		for range rounds {
			var rates []float64
			rates, names = compare(b, s, l, libraries)
			for i, name := range names[1:] {
				ratios[name] = append(ratios[name], rates[0]/rates[i+1])
			}
		}
	}
	var medians []float64
	for _, name := range names[1:] {
		sorted := slices.Sorted(slices.Values(ratios[name]))
		n := len(sorted)
		medians = append(medians, sorted[n/2])
		b.Logf("against %s: quartiles %.2f, %.2f, %.2f", name, sorted[n/4], sorted[n/2], sorted[3*n/4])
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(slices.Min(medians), "ratio")
}

func againstRivals(b *testing.B, s *servers, l load, libraries []library) (rates []float64, names []string) {
	for _, lib := range libraries {
		rates, names = append(rates, l.measure(b, s, lib)[grantsPerSecond]), append(names, lib.name)
	}
	return rates, names
}

func againstCapacity(b *testing.B, s *servers, l load, libraries []library) (rates []float64, names []string) {
	capacity := l.measure(b, s, libraries[0])[grantsPerSecond]
	return []float64{l.overload(b, s, libraries[0], 4*capacity), capacity}, []string{"overloaded", "capacity"}
}

// overload starts calls at a fixed rate, each with a timeout of a second, and returns the grants per second once the
// first have timed out.
func (l load) overload(b *testing.B, s *servers, lib library, callsPerSecond float64) float64 {
	const timeout, warmUp, window = time.Second, 1200 * time.Millisecond, 10 * time.Second
	defer s.closeClients()
	ctx, stop := context.WithTimeout(b.Context(), time.Minute)
	defer stop()
	contenders := l.connect(ctx, b, s, lib)
	var running sync.WaitGroup
	var grants atomic.Int64
	start := time.Now()
	count := func() {
		if since := time.Since(start); since >= warmUp && since < warmUp+window {
			grants.Add(1)
		}
	}
	for i := range int(callsPerSecond * (warmUp + window).Seconds()) {
		time.Sleep(time.Duration(float64(i)/callsPerSecond*float64(time.Second)) - time.Since(start))
		running.Go(func() {
			waiting, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			if err := contenders[i%len(contenders)](waiting, count); err != nil && waiting.Err() == nil {
				b.Error(err)
			}
		})
	}
	stop()
	running.Wait()
	return float64(grants.Load()) / window.Seconds()
}
