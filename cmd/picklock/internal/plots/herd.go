package plots

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

const (
	herdScenario = "zk-herd"
	maxHerd      = 1000
)

type herdCommand struct {
	locks   []string
	clients []int
	seed    uint64
	figures figureFlags
}

// NewHerd makes the command herd.
func NewHerd() *cobra.Command {
	h := &herdCommand{}
	cmd := &cobra.Command{
		Use:   "herd",
		Short: "Measure the cost of a handoff as the number of waiters grows",
		Long: `Herd runs the scenario zk-herd with growing numbers of clients. Each acquires
the lock once. It counts ZooKeeper's requests and wake-ups from the first
release to the last grant. "picklock sweep" does this for any scenario.

It exits 2 and writes nothing if the clients did not acquire the lock in turn.`,
		Example: "  picklock herd --impl zk/polling,zk/fair-repaired --clients 2,10,100",
		Args:    cli.NoArguments,
		RunE:    h.run,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&h.locks, "impl", nil, "`locks` to measure (default those of the scenario)")
	flags.IntSliceVar(&h.clients, "clients", []int{2, 5, 10, 20, 50, 100, 200}, "`numbers` of clients")
	flags.Uint64Var(&h.seed, "seeds", 1, "the one `seed` of all runs")
	flags.String("out", "", "output `directory` (default "+cli.OutputFolder+"/herd)")
	h.figures.register(cmd)
	return cmd
}

// setups validates the flags and lists the runs.
func (h *herdCommand) setups() (setups []runner.Setup, err error) {
	scenario, err := scenarios.Load(herdScenario)
	if err != nil {
		return nil, cli.Internal(err)
	}
	if h.locks, err = new(source.LockSource).LookUp(h.locks); err != nil {
		return nil, err
	} else if len(h.locks) == 0 {
		for _, e := range scenario.Implementations {
			h.locks = append(h.locks, e.Implementation)
		}
	}
	scenario.Unexcused = true
	slices.Sort(h.clients)
	for _, lock := range h.locks {
		for i, n := range h.clients {
			if n < 2 || n > maxHerd || i > 0 && n == h.clients[i-1] {
				return nil, cli.Usage("--clients %d: want distinct numbers from 2 to %d", n, maxHerd)
			}
			crowd, err := scenarios.Variation{Quantity: scenarios.VaryClients, Value: strconv.Itoa(n)}.Apply(scenario)
			if err != nil {
				return nil, err
			}
			setup := runner.Setup{Scenario: crowd, Implementation: lock, Seed: h.seed}
			if err := runner.Check(setup); err != nil {
				return nil, cli.Usage("--impl: %w", err)
			}
			setups = append(setups, setup)
		}
	}
	return setups, nil
}

// conditions words the workload and the options of the locks as those of a sweep over the clients.
func (h *herdCommand) conditions(scenario *scenarios.Scenario) (string, error) {
	// GateView takes the scenario as it is, which is how herd runs it.
	plan := campaign.Sweep{Variations: make([][]scenarios.Variation, 1), GateView: true}
	for _, n := range h.clients {
		clients := scenarios.Variation{Quantity: scenarios.VaryClients, Value: strconv.Itoa(n)}
		plan.Variations[0] = append(plan.Variations[0], clients)
	}
	for _, lock := range h.locks {
		plan.Entrants = append(plan.Entrants, campaign.Entrant{Scenario: scenario, Implementation: lock})
	}
	points, err := plan.Points()
	return sweep.Conditions(points), err
}

func (h *herdCommand) run(cmd *cobra.Command, _ []string) error {
	setups, err := h.setups()
	if err != nil {
		return err
	}
	folder, err := cli.ResultFolder(cmd, filepath.Join(cli.OutputFolder, "herd"), figureKind("herd").Check)
	if err != nil {
		return err
	}
	conditions, err := h.conditions(setups[0].Scenario)
	if err != nil {
		return cli.Internal(err)
	}
	curves := &chart.Curves{
		Title: "Server load per handoff", XLabel: "clients", YLabel: "requests per handoff", LogY: true,
		Caption: fmt.Sprintf("Counted from the first release to the last grant. Seed %d. %s", h.seed, conditions),
		Table: [][]string{{
			"implementation", "knobs", "clients", "seed", "hand_overs", "requests", "wake_ups", "requests_per_hand_over",
			"wake_ups_per_hand_over", "mean_hand_over_s",
		}},
	}
	var rows [][]string
	p := save.NewProgress(cmd.ErrOrStderr(), "measuring")
	for i, setup := range setups {
		p.Runs(i, len(setups))
		lock, clients := setup.Implementation, setup.Scenario.Clients
		requests, wakeUps, mean, err := measureHerd(setup)
		if err = cmp.Or(cli.Interrupted(cmd), err); err != nil {
			p.End()
			return cli.Fail(cli.ExitUnknown, fmt.Sprintf("%s with %d clients: %v", lock, clients, err))
		}
		expectation, _ := setup.Scenario.Expects(lock)
		var knobs []string
		for _, name := range slices.Sorted(maps.Keys(expectation.Knobs)) {
			knobs = append(knobs, name+"="+expectation.Knobs[name])
		}
		each := func(n int) string { return fmt.Sprintf("%.3f", float64(n)/float64(clients-1)) }
		name := strings.Join(append([]string{lock}, knobs...), ", ")
		curves.Add(name, float64(clients), float64(requests)/float64(clients-1))
		curves.Table = append(curves.Table, []string{
			lock, strings.Join(knobs, " "), fmt.Sprint(clients), fmt.Sprint(h.seed), fmt.Sprint(clients - 1),
			fmt.Sprint(requests), fmt.Sprint(wakeUps), each(requests), each(wakeUps), quantity.Decimal(mean, 9),
		})
		rows = append(rows, []string{name, fmt.Sprint(clients), each(requests), each(wakeUps), quantity.Length(mean)})
	}
	p.End()
	table.Text(cmd.OutOrStdout(), []string{"LOCK", "CLIENTS", "REQUESTS EACH", "WAKE-UPS EACH", "MEAN HANDOFF"}, rows)
	return h.figures.write(cmd.OutOrStdout(), folder, "herd", curves.Figure, nil)
}

// measureHerd counts the server's work from the first release to the last grant, and averages the handoff time.
func measureHerd(setup runner.Setup) (requests, wakeUps int, mean time.Duration, err error) {
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return 0, 0, 0, err
	}
	run, err := measure.Of(outcome.Timeline)
	if err != nil {
		return 0, 0, 0, err
	}
	holds := run.Holds
	if len(holds) != setup.Scenario.Clients {
		return 0, 0, 0, fmt.Errorf("the lock was acquired %d times, want once by each client", len(holds))
	}
	for i, next := range holds[1:] {
		if next.Start < holds[i].End || holds[i].Ending != timeline.EndsReleased {
			return 0, 0, 0, fmt.Errorf("%s acquired the lock at %v before %s released it", next.Node, next.Start, holds[i].Node)
		}
		mean += next.Start - holds[i].End
	}
	from, to := holds[0].End, holds[len(holds)-1].Start
	if slices.ContainsFunc(run.Calls, func(c measure.Call) bool { return c.Acquires() && c.Time > from }) {
		return 0, 0, 0, errors.New("a client requested the lock only after the first release")
	}
	outside := func(at time.Duration) bool { return at < from || at > to }
	return len(slices.DeleteFunc(run.Requests, outside)), len(slices.DeleteFunc(run.WakeUps, outside)),
		mean / time.Duration(len(holds)-1), nil
}
