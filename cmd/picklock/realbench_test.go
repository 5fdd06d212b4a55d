package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/realload"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// realWorkloads run locks, which calibration does not. In the second a hold is short, so the server matters more.
var realWorkloads = []string{
	"wait 1ms..5ms, lock, work 2ms..6ms, unlock, repeat",
	"wait 10ms..30ms, lock, work 500us..1500us, unlock, repeat",
}

var realClients = []int{2, 16, 64, 256}

// realPoint is one lock with one workload, on a real server and simulated.
type realPoint struct {
	workload  int
	lock      impl.Entry
	scenario  *scenarios.Scenario
	real      realload.Result
	simulated *measure.Summary
}

func grantRate(s *measure.Summary) float64 { return float64(s.Got) / s.Span.Seconds() }

func requestsPerGrant(s *measure.Summary) float64 { return float64(s.Requests) / float64(s.Got) }

// BenchmarkAgainstRealServers calibrates real servers, and prints how far the simulation is from them.
func BenchmarkAgainstRealServers(b *testing.B) {
	if testing.Short() {
		b.Skip("it loads real servers for minutes")
	}
	if realload.MachineIsBusy() {
		fmt.Println("the machine is busy, so the load generator will be the bottleneck")
	}
	// As in production, ZooKeeper flushes its log and has the optimizing compiler.
	addresses := realServers(b, "forceSync=yes", "preAllocSize=65536", "-Xmx512m", "-XX:TieredStopAtLevel=4",
		"-Dznode.container.checkIntervalMs=60000")
	var points []*realPoint
	profile := scenarios.Profile{Name: "calibrated"}
	for _, server := range addresses.Servers() {
		if err := server.Calibrate(b.Context(), 10*time.Second, &profile); err != nil {
			b.Fatal(err)
		}
		points = append(points, measureReal(b, server, profile)...)
	}
	fmt.Printf("%s", profile.YAML())
	for _, p := range points {
		p.simulate(b)
	}
	printErrors(points)
	printAgreement(points, "Grants per second", grantRate)
	printAgreement(points, "Requests per grant", requestsPerGrant)
}

// printErrors prints the real throughput of each point, and the errors of the simulation.
func printErrors(points []*realPoint) {
	fmt.Print("\n| Workload | Lock |")
	for _, clients := range realClients {
		fmt.Printf(" %d clients |", clients)
	}
	fmt.Print("\n|", strings.Repeat(" --- |", 2+len(realClients)), "\n")
	slices.SortStableFunc(points, func(a, b *realPoint) int { return a.workload - b.workload })
	for row := range slices.Chunk(points, len(realClients)) {
		fmt.Printf("| %c | `%s` |", 'A'+row[0].workload, row[0].lock.Name)
		for _, p := range row {
			cell := fmt.Sprintf("%.0f; %+d %%, %+d %%", grantRate(p.real.Summary), p.error(grantRate),
				p.error(requestsPerGrant))
			if p.real.Saturated() {
				cell = "(" + cell + ")"
			}
			fmt.Printf(" %s |", cell)
		}
		fmt.Println()
	}
	fmt.Println()
}

// error is that of the simulation, in per cent.
func (p *realPoint) error(of func(*measure.Summary) float64) int {
	return int(math.Round(100 * (of(p.simulated)/of(p.real.Summary) - 1)))
}

func measureReal(b *testing.B, server realload.Server, profile scenarios.Profile) (points []*realPoint) {
	b.Helper()
	trip, err := server.RoundTrip(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	fmt.Printf("%s: round trip %v\n", server.Kind, trip)
	for workload, program := range realWorkloads {
		for _, name := range plots.SweepLocks {
			lock, err := runner.Catalogue().Lookup(name)
			if err != nil {
				b.Fatal(err)
			} else if lock.Backend != server.Kind {
				continue
			}
			for _, clients := range realClients {
				p := &realPoint{workload: workload, lock: lock}
				p.scenario, err = scenarios.ParseFor("real.yaml", fmt.Appendf(nil, `{name: real, lock: {lease: 5s}, heal: 0s,
  until: 12h, clients: %d, grants: %d, program: {others: [%s]}}`, clients, 1024/clients, program), lock, 1, 0)
				if err == nil {
					p.scenario.Profile = profile
					p.scenario, err = realload.Fit(p.scenario, lock, trip)
				}
				if err == nil {
					p.real, err = server.Run(b.Context(), p.scenario, lock, 3*time.Second)
				}
				if err != nil {
					b.Fatal(err)
				}
				points = append(points, p)
			}
		}
	}
	return points
}

// simulate makes at least as many grants as the real run.
func (p *realPoint) simulate(b *testing.B) {
	b.Helper()
	p.scenario.Grants = measure.WithWarmUp(p.real.Got)/p.scenario.Clients + 1
	setup := runner.Setup{Scenario: p.scenario, Implementation: p.lock.Name, Seed: 1, Transport: runner.Wire}
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		b.Fatal(err)
	}
	run, err := measure.Of(outcome.Timeline)
	if err != nil {
		b.Fatal(err)
	} else if len(outcome.Requests) > 0 {
		run.Requests = outcome.Requests
	}
	p.simulated = run.SteadyState()
}

// printAgreement counts, where the generator was not the bottleneck, the small errors and the pairs of locks that the
// simulation ranks as the real servers do.
func printAgreement(points []*realPoint, name string, of func(*measure.Summary) float64) {
	near, all, alike, pairs := 0, 0, 0, 0
	for i, p := range points {
		if p.real.Saturated() {
			continue
		}
		if all++; math.Abs(of(p.simulated)/of(p.real.Summary)-1) <= 0.25 {
			near++
		}
		for _, q := range points[:i] {
			if q.real.Saturated() || q.workload != p.workload || q.scenario.Clients != p.scenario.Clients {
				continue
			}
			if pairs++; of(p.simulated) < of(q.simulated) == (of(p.real.Summary) < of(q.real.Summary)) {
				alike++
			} else {
				fmt.Printf("%s, workload %c, %d clients: %s and %s change places; really %.1f and %.1f\n", name,
					'A'+p.workload, p.scenario.Clients, p.lock.Name, q.lock.Name, of(p.real.Summary), of(q.real.Summary))
			}
		}
	}
	fmt.Printf("| %s | %d of %d | %d of %d |\n", name, near, all, alike, pairs)
}
