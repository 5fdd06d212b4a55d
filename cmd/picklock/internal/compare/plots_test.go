package compare

import (
	"bytes"
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// TestPlottedRates draws the plots of the default command. It repeats the runs of each point, and counts the grants in
// their raw events.
func TestPlottedRates(t *testing.T) {
	long.ForRelease(t)
	c := &command{flags: source.SearchFlags{In: &source.LockSource{}, Seeds: scenarios.SeedsUpTo(1)}}
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetErr(io.Discard)
	empty, err := c.plan(cmd, []string{"none"})
	if err != nil {
		t.Fatal(err)
	}
	drawn, err := c.drawPlots(cmd, empty, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	marks := map[string][]string{
		"contention": {"Stuck: zk/fair at"},
		// Its sections are empty, so none overlap, and it ends before a client could count as stuck.
		"overload": {
			"With a violation: zk/fair at clients = 64 and 128 (grant-exclusivity",
			"zk/go-zookeeper at clients = 128 (lost-wakeup)",
		},
	}
	for _, e := range experiments {
		i := slices.IndexFunc(drawn, func(p plot) bool { return p.place == e.scenario+"/throughput" })
		sweep, err := c.sweepOf(e, empty)
		if err != nil || i < 0 {
			t.Fatalf("%s is not drawn: %v", e.scenario, err)
		}
		for _, mark := range marks[e.scenario] {
			if caption := drawn[i].figure.Caption(); !strings.Contains(caption, mark) {
				t.Errorf("%s lacks %q: %s", e.scenario, mark, caption)
			}
		}
		want := map[string]float64{}
		for _, entrant := range sweep.Entrants {
			for _, clients := range sweep.Variations[0] {
				setup := runner.Setup{Scenario: entrant.Scenario, Implementation: entrant.Implementation}
				point := entrant.Implementation + " " + clients.Value
				working, stuck := recountPoint(t, e, setup, clients)
				if working != nil && stuck != nil {
					want[point], want[point+apart] = mean(working), mean(stuck)
				} else {
					want[point] = mean(slices.Concat(working, stuck))
				}
			}
		}
		if points := len(plottedLocks) * len(sweep.Variations[0]); len(want) < points {
			t.Errorf("%s has %d points, want %d", e.scenario, len(want), points)
		}
		if diff := cmp.Diff(want, plottedRates(t, drawn[i]), cmpopts.EquateApprox(0, 1e-5)); diff != "" {
			t.Errorf("%s: grants per second (-recounted +drawn):\n%s", e.scenario, diff)
		}
	}
}

// apart ends the name of a point that has the stuck runs, if others were not stuck.
const apart = " stuck"

func mean(values []float64) (mean float64) {
	for _, v := range values {
		mean += v / float64(len(values))
	}
	return mean
}

// plottedRates returns the points of a figure, by lock and number of clients.
func plottedRates(t *testing.T, p plot) map[string]float64 {
	t.Helper()
	var text bytes.Buffer
	if err := p.figure.WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(&text).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	rates := map[string]float64{}
	for _, row := range rows[1:] {
		point := row[0] + " " + row[1]
		if strings.HasSuffix(row[slices.Index(rows[0], "figure")], "stuck") {
			point += apart
		}
		rates[point], err = strconv.ParseFloat(row[slices.Index(rows[0], "grants_per_s")], 64)
		if err != nil {
			t.Fatal(err)
		}
	}
	return rates
}

// recountPoint returns the rate of each run.
func recountPoint(
	t *testing.T, e experiment, setup runner.Setup, clients scenarios.Variation,
) (working, stuck []float64) {
	t.Helper()
	entry, err := setup.Locks.Lookup(setup.Implementation)
	if err != nil {
		t.Fatal(err)
	}
	varied, err := setup.Scenario.VaryFor(entry, clients)
	if err != nil {
		t.Fatal(err)
	}
	if e.grants > 0 {
		varied.Until, varied.Grants = scenarios.MaxSpan/2, measure.WithWarmUp(max(e.grants, 200/varied.Clients))
	}
	for seed := range scenarios.SeedsUpTo(plotSeeds).All() {
		setup.Scenario, setup.Seed = varied.Measured(), seed
		outcome := measuredRun(t, setup)
		rate := recountRate(outcome.Timeline.Events, e.grants > 0)
		if _, violated := outcome.Find(runner.Wanted{Property: measure.Stuck}); violated {
			stuck = append(stuck, rate)
		} else {
			working = append(working, rate)
		}
	}
	return working, stuck
}

// measuredRun makes the run that a sweep measures: a steady state is doubled until it obeys Little's law.
func measuredRun(t *testing.T, setup runner.Setup) *runner.Outcome {
	t.Helper()
	for doublings := 0; ; doublings++ {
		outcome, err := runner.Run(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		run, err := measure.Of(outcome.Timeline)
		if err != nil {
			t.Fatal(err)
		}
		if setup.Scenario.Grants == 0 || outcome.Cut != "" || doublings == 3 || run.SteadyState().Window.ObeysLittlesLaw() {
			return outcome
		}
		longer := *setup.Scenario
		longer.Grants *= 2
		setup.Scenario = &longer
	}
}

// recountRate divides the grants by the time from the first request until nobody wants the lock any more. A steady
// state lasts from the end of its warm-up to the end of the run.
func recountRate(events []history.Event, steady bool) float64 {
	var requests, grants []time.Duration
	var wantedUntil time.Duration
	wanting := map[int]bool{}
	for _, e := range events {
		if len(wanting) > 0 {
			wantedUntil = e.Time
		}
		switch acquires := e.F == history.Acquire || e.F == history.TryAcquire; {
		case acquires && e.Type == history.Invoke:
			requests, wanting[e.Process] = append(requests, e.Time), true
		case acquires && e.Type == history.OK:
			grants = append(grants, e.Time)
		case acquires, e.F == history.Release:
			delete(wanting, e.Process)
		}
	}
	if !steady {
		return float64(len(grants)) / (wantedUntil - requests[0]).Seconds()
	}
	warmUp, from := len(grants)/5, time.Duration(0)
	if warmUp > 0 {
		from = grants[warmUp-1]
	}
	return float64(len(grants)-warmUp) / (events[len(events)-1].Time - from).Seconds()
}
