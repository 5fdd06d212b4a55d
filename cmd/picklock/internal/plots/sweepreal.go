package plots

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/realload"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// realSweep is the part of a sweep that runs on real servers.
type realSweep struct {
	AddressFlags

	limit time.Duration
	trips map[string]time.Duration // to the server of each lock that has one
}

func (r *realSweep) register(cmd *cobra.Command) {
	r.AddressFlags.register(cmd, "to run each point on as well")
	cmd.Flags().DurationVar(&r.limit, "real-time", 3*time.Second, "the longest `time` for a point on a real server")
}

// prepare makes the simulation of each lock that has a real server comparable with it, and has the sweep run both.
func (r *realSweep) prepare(cmd *cobra.Command, sweep *campaign.Sweep) error {
	if len(r.Servers()) == 0 {
		return nil
	}
	varies := func(q scenarios.Quantity) bool {
		return slices.ContainsFunc(sweep.Variations, func(v []scenarios.Variation) bool { return v[0].Quantity == q })
	}
	switch {
	case r.limit <= 0 || r.limit > 10*time.Minute:
		return cli.Usage("--real-time %v: want a duration up to 10m", r.limit)
	case sweep.Grants == 0:
		return cli.Usage("a real server needs a steady state: clients that repeat for ever, no faults and no --find")
	case hasFaults(sweep):
		return cli.Usage("picklock drops no packets to a real server; leave out the loss, or the server")
	case varies(scenarios.VaryLatency):
		return cli.Usage("the latency to a real server cannot be varied")
	}
	if !cmd.Flags().Changed("transport") {
		sweep.Transport = runner.Wire // so that the client library's own requests count on both sides
	}
	servers := map[string]realload.Server{}
	r.trips = map[string]time.Duration{}
	for _, server := range r.Servers() {
		servers[server.Kind] = server
		if err := r.fitTo(cmd, server, sweep); err != nil {
			return err
		}
	}
	sweep.Real = func(ctx context.Context, s *scenarios.Scenario, run *measure.SweepRun) bool {
		server, given := servers[s.Server]
		if !given {
			return false
		}
		lock, _ := sweep.Locks.Catalogue().Lookup(run.Implementation) // fitTo has found it
		result, err := server.Run(ctx, s, lock, r.limit)
		if err != nil {
			run.Error = err.Error()
		} else {
			run.Summary, run.Saturated = result.Summary, result.Saturated()
		}
		return true
	}
	_, err := sweep.Check() // its scenarios have changed
	return err
}

func (r *realSweep) fitTo(cmd *cobra.Command, server realload.Server, sweep *campaign.Sweep) error {
	if !slices.ContainsFunc(sweep.Entrants, func(e campaign.Entrant) bool { return e.Scenario.Server == server.Kind }) {
		return cli.Usage("--%s: none of the locks uses it", server.Kind)
	}
	trip, err := server.RoundTrip(cmd.Context())
	if err != nil {
		return cli.Fail(cli.ExitUnknown, err.Error())
	}
	for i := range sweep.Entrants {
		e := &sweep.Entrants[i]
		if e.Scenario.Server != server.Kind {
			continue
		}
		lock, err := sweep.Locks.Catalogue().Lookup(e.Implementation)
		if err == nil {
			r.trips[e.Implementation] = trip
			e.Scenario, err = realload.Fit(e.Scenario, lock, trip)
		}
		if err != nil {
			return cli.Usage("--%s: %w", server.Kind, err)
		}
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "note: %s has a round trip of %v; the simulation takes that, and omits write steps\n",
		server.Kind, trip.Round(time.Microsecond))
	return nil
}

func hasFaults(sweep *campaign.Sweep) bool {
	points, _ := sweep.Points() // Sweep.Check has reported any error
	return slices.ContainsFunc(points, func(p measure.SweepRun) bool { return len(p.Workload.Faults) > 0 })
}
