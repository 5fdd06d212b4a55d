package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/realload"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// realWorkload runs locks, which calibration does not.
const realWorkload = `{name: real, lock: {lease: 5s}, clients: %d, grants: %d, heal: 0s, until: 12h,
  program: {others: [wait 1ms..5ms, lock, work 2ms..6ms, unlock, repeat]}}`

// BenchmarkAgainstRealServers calibrates real servers, and logs how far the simulation is from them.
func BenchmarkAgainstRealServers(b *testing.B) {
	if testing.Short() {
		b.Skip("it loads real servers for minutes")
	}
	addresses := realServers(b)
	profile := scenarios.Profile{Name: "calibrated"}
	for _, server := range addresses.servers() {
		if err := server.Calibrate(b.Context(), 10*time.Second, &profile); err != nil {
			b.Fatal(err)
		}
	}
	fmt.Printf("%s", profile.YAML())
	for _, server := range addresses.servers() {
		trip, err := server.RoundTrip(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		fmt.Printf("%s: round trip %v\n", server.Kind, trip)
		for _, name := range sweepLocks {
			b.Run(name, func(b *testing.B) {
				for _, clients := range []int{2, 16, 64, 256} {
					compareWithReal(b, server, profile, trip, name, clients)
				}
			})
		}
	}
}

func compareWithReal(
	b *testing.B, server realload.Server, profile scenarios.Profile, trip time.Duration, name string, clients int,
) {
	b.Helper()
	lock, err := runner.Catalogue().Lookup(name)
	if err != nil {
		b.Fatal(err)
	} else if lock.Backend != server.Kind {
		return
	}
	s, err := scenarios.ParseFor("real.yaml", fmt.Appendf(nil, realWorkload, clients, max(400/clients, 2)), lock, 1, 0)
	if err == nil {
		s.Profile = profile
		s, err = realload.Fit(s, lock, trip)
	}
	if err != nil {
		b.Fatal(err)
	}
	measured, err := server.Run(b.Context(), s, lock, 3*time.Second)
	if err != nil {
		b.Fatal(err)
	}
	setup := runner.Setup{Scenario: s, Implementation: name, Seed: 1, Transport: runner.Wire}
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
	simulated := run.SteadyState()
	versus := func(of func(*measure.Summary) float64) string {
		got, want := of(simulated), of(measured.Summary)
		return fmt.Sprintf("%.1f simulated, %.1f real, %+.0f %%", got, want, 100*(got/want-1))
	}
	fmt.Printf("%s, %d clients: grants/s %s; requests/grant %s; generator %.2f cores, saturated %v\n", name, clients,
		versus(func(s *measure.Summary) float64 { return float64(s.Got) / s.Span.Seconds() }),
		versus(func(s *measure.Summary) float64 { return float64(s.Requests) / float64(s.Got) }),
		measured.Cores, measured.Saturated())
}
