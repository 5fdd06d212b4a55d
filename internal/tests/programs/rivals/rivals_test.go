package rivals

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

var loads = []load{
	{contenders: 1, window: 600 * time.Millisecond},
	{contenders: 16, window: time.Second},
	{contenders: 16, hold: 5 * time.Millisecond, window: 2 * time.Second},
	{contenders: 160, hold: 5 * time.Millisecond, window: 4 * time.Second},
}

func startServers(b *testing.B) *servers {
	logging.Disable()
	network := realserver.NewNetwork(b)
	started := time.Now()
	s := &servers{redis: network.Redis().Direct, zooKeeper: network.ZooKeeper(2 * time.Second).Direct}
	time.Sleep(time.Until(started.Add(lease + 2*time.Second))) // outlasts the Redis Locker's recovery wait
	for _, lib := range slices.Concat(backends...) {
		loads[1].measure(b, s, lib) // lets the JVM compile
	}
	return s
}

// BenchmarkRivals lets the libraries take turns in each round, so that other work on the machine affects them alike.
func BenchmarkRivals(b *testing.B) {
	s, libraries := startServers(b), slices.Concat(backends...)
	for _, l := range loads {
		b.Run(fmt.Sprintf("contenders=%d,hold=%v", l.contenders, l.hold), func(b *testing.B) {
			rounds := map[string][]sample{}
			for b.Loop() {
				for _, lib := range libraries {
					rounds[lib.name] = append(rounds[lib.name], l.measure(b, s, lib))
				}
				slices.Reverse(libraries)
			}
			l.report(b, rounds)
		})
	}
}

func (l load) report(b *testing.B, rounds map[string][]sample) {
	table := "| Contenders, hold | Lock | Grants/s | Requests per grant | Jain index | Longest wait, ms | KiB per grant | KiB per client |"
	label := fmt.Sprintf("%d, %d ms ", l.contenders, l.hold.Milliseconds())
	for i, libraries := range backends {
		var rates []float64
		for _, lib := range libraries {
			m := median(rounds[lib.name])
			table += fmt.Sprintf("\n| %s| %s | %.0f | %.2f | %.3f | %.0f | %.1f | %.0f |", label, lib.name,
				m[grantsPerSecond], m[requestsPerGrant], m[jainIndex], m[longestWait], m[allocated], m[retained])
			label, rates = "", append(rates, m[grantsPerSecond])
		}
		b.ReportMetric(rates[0]/slices.Max(rates[1:]), backendNames[i]+"/best-rival")
	}
	b.ReportMetric(0, "ns/op")
	b.Log("\n" + table)
}

func median(rounds []sample) (m sample) {
	for figure := range m {
		var values []float64
		for _, round := range rounds {
			values = append(values, round[figure])
		}
		slices.Sort(values)
		m[figure] = (values[len(values)/2] + values[(len(values)-1)/2]) / 2
	}
	return m
}
