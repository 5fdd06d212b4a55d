package plots

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// sweepCommand is "sweep" with its flags.
type sweepCommand struct {
	flags   source.SearchFlags
	figures figureFlags
	real    realSweep
	vary    [][]scenarios.Variation
	find    string
	labels  []string
	kinds   []string
	grants  int
	profile string

	formulas formulaFlags
	gateView bool

	// scenarioWord names the scenario, and scenarioText is its file for the first lock.
	scenarioWord string
	scenarioText []byte
	// found is the first run that showed what is counted.
	found *measure.SweepRun
	dead  deadLocks
}

// What a sweep takes by default, and the table that it writes.
const (
	sweepSeeds     = 10
	steadySeeds    = 3 // each run has hundreds of grants
	sweepScenario  = "contention"
	sweepVariation = "clients=2,4,8,16,32"
	SweepFile      = "sweep.csv"
)

// SweepLocks are compared where neither the scenario nor a flag names locks: on each server one that polls and one that
// wakes all waiters, and one that wakes only the next.
var SweepLocks = []string{"redis/setnx-px", "redis/pubsub", "zk/polling", "zk/herd", "zk/fair-repaired"}

const sweepHelp = `Sweep runs several locks with the same seeds while a quantity grows. It compares
throughput, waits, requests, server utilization and fairness: in a table, in
plots, and in one HTML page. Without a SCENARIO, 2 to 32 clients share one lock.

Quantities are clients=2,4,8 (added ones act as "others", or as the last one),
lease=1s,10s, latency=1ms,2ms..5ms (one-way), work=0s,10ms, think=1ms,1s, a
lock's option such as retry=1ms,10ms, "skew c2=-1s,1s", "drift c2=0%,1%", and a
fault with ? for its number. It replaces the same fault, or is added; 0 is none.
loss=0%,1%,5% drops that share of the packets on all links, for the whole run.
Times can also be in leases, as in "work=0.5 leases,2 leases".
A semaphore also has permits=1,2,4, a read-write lock readers=0%,50%,100%, and
a lock on several Redis servers has servers=3,5,7.
With --in, an option is what the constructor reads as a parameter.
A second --vary runs all combinations, and draws heat maps.

Where clients repeat for ever with no other fault, a sweep measures a steady
state, on servers that take time. "picklock calibrate" measures that on yours.

Sweep counts the runs with a violation, or with --find those that show a bug.
The results of "picklock compare" are mutual-exclusion, linearizability (of the
grants), stale-write, stuck and token-refused.
Every overlap counts, and a holder stops only if its lock tells it to.
Violations do not change the exit code: it is 0, or 2 if a run failed, the sweep
was interrupted, or --budget cut the default seeds short. Finished runs are
kept, and every figure says what is missing. A lock that never grants, even
without the faults, is left out, and the exit code is 2.`

// NewSweep makes the command sweep.
func NewSweep(in *source.LockSource) *cobra.Command {
	s := &sweepCommand{flags: source.SearchFlags{In: in, Compares: true}}
	cmd := &cobra.Command{
		Use:   "sweep [SCENARIO] --vary clients=2,4,8",
		Short: "Compare locks as clients, times, options or faults vary",
		Long:  sweepHelp,
		Example: `  picklock sweep --vary clients=2,4,8,16,32,64
  picklock sweep --vary clients=2,10 --vary work=1ms,50ms --in ./mylock
  picklock sweep --impl zk/polling:interval=5ms,zk/polling:interval=50ms
  picklock sweep dead-record --find R1 --vary latency=1ms,2ms --seeds 1-400
  picklock sweep renewal --vary 'pause c1 for ? at 1s=0s,500ms,1s,2s'
  picklock sweep --impl redis/pubsub --redis 127.0.0.1:6379 --width 85mm`,
		Args: cli.OptionalArgument("one scenario"),
		RunE: s.run,
	}
	s.flags.Register(cmd, fmt.Sprintf("`seeds` of each combination (default 1-%d, or 1-%d for a steady state)", sweepSeeds,
		steadySeeds), "`locks` to compare, with commas, or the families "+strings.Join(table.FamilyNames(), ", ")+
		" (default those that the scenario names, or "+strings.Join(SweepLocks, ", ")+")",
		"output `directory` (default "+cli.OutputFolder+"/sweep/SCENARIO/QUANTITY)")
	s.flags.RegisterTransport(cmd)
	s.flags.RegisterBudget(cmd)
	s.figures.register(cmd)
	s.figures.registerScales(cmd)
	s.real.register(cmd)
	cmd.Flags().StringSliceVar(&s.kinds, "kind", nil, "`kinds` of plots, such as throughput,wait-p99 (default all)")
	registerLabels(cmd, &s.labels)
	s.formulas.register(cmd)
	registerGateView(cmd, &s.gateView)
	cli.Parse(cmd, &s.find, "find", "count only runs that violate these `properties` or show these bug patterns, such as "+
		"R1,clobber", knownFindings)
	cli.Parse(cmd, &s.vary, "vary", "`quantity` to vary and its values, such as clients=2,4,8", s.another)
	cmd.Flags().StringVar(&s.profile, "profile", "",
		"service `times` of the servers: none, loopback or a file (default loopback for a steady state)")
	cmd.Flags().IntVar(&s.grants, "grants", measure.FairnessGrants,
		"measure a steady state over `N` grants per client; 0 measures whole runs")
	return cmd
}

func registerGateView(cmd *cobra.Command, gateView *bool) {
	cmd.Flags().BoolVar(gateView, "gate-view", false,
		"as a CI check does, excuse the overlaps that no lease can prevent, stop a holder at its lease, and ask for the "+
			"linearizability of all calls, which is stricter")
}

// knownFinding checks what a mechanism or a property is called.
func knownFinding(name string) (string, error) {
	if mechanism.Known(name) || checker.IsProperty(checker.Property(name)) || measure.IsResult(checker.Property(name)) {
		return name, nil
	}
	known := []string{string(checker.Liveness)}
	for _, p := range append(checker.Properties(), measure.StaleWrite, measure.Stuck, measure.TokenRefused) {
		known = append(known, string(p))
	}
	for _, m := range mechanism.All() {
		known = append(known, m.Name)
	}
	word := strings.ToLower(name)
	meant := near.Meant(cmp.Or(string(propertiesByResult[strings.TrimSuffix(word, "s")]), word), known)
	return "", fmt.Errorf("%q: want a property, or a bug such as R1; %s", name,
		cmp.Or(meant, "docs/reference/verdicts.md and FAULTS.md have them"))
}

// propertiesByResult has the words that figures and tables use for the violations of some properties.
var propertiesByResult = map[string]checker.Property{
	"overlap": checker.MutualExclusion, "unsafe": checker.MutualExclusion, "overwrite": checker.Clobber,
	"stale": measure.StaleWrite, "refused": measure.TokenRefused,
}

func knownFindings(text string) (string, error) {
	names := strings.Split(strings.ReplaceAll(text, " ", ""), ",")
	for i, name := range names {
		if _, err := knownFinding(name); err != nil {
			return "", err
		} else if slices.Contains(names[:i], name) {
			return "", fmt.Errorf("%s is named twice", name)
		}
	}
	return strings.Join(names, ","), nil
}

// another reads one more quantity to vary.
func (s *sweepCommand) another(text string) ([][]scenarios.Variation, error) {
	values, err := scenarios.ParseVariations(text)
	if err != nil {
		return nil, err
	}
	for _, before := range s.vary {
		if before[0].Quantity == values[0].Quantity {
			return nil, fmt.Errorf("%s is varied twice; give all its values at once, with commas", values[0].Quantity)
		}
	}
	return append(s.vary, values), nil
}

func (s *sweepCommand) run(cmd *cobra.Command, args []string) error {
	ctx := cmd.Context()
	runs, err := s.sweep(cmd, append(args, sweepScenario)[0])
	if err != nil {
		return err
	}
	s.kinds, err = kindsAmong(cmd, s.kinds, chart.SweepKinds())
	if err != nil {
		return err
	}
	rows, err := disk.NewSpool()
	if err != nil {
		return cli.Internal(err)
	}
	defer rows.Close()
	names := slices.Concat(runs.Names(), s.quantities(), strings.Split(s.find, ","),
		sweep.PredictionNames(len(s.formulas.predicted)))
	labels, err := sweep.ParseLabels(s.labels, names)
	if err != nil {
		return cli.Usage("--label %w", err)
	}
	if err := s.check(cmd, runs); err != nil {
		return err
	}
	if err := s.real.prepare(cmd, runs); err != nil {
		return err
	}
	results := &sweep.Accumulator{Table: rows}
	err = s.plan(runs, results)
	if err != nil {
		return err
	}
	planned, err := s.totals(results, labels)
	if err != nil {
		return err
	}
	folder, err := s.folder(cmd, runs, planned, nil)
	if err != nil {
		return err
	}
	err = s.perform(cmd, runs, results)
	if err != nil {
		return err
	}
	totals, err := s.totals(results, labels)
	if err != nil {
		return err
	}
	ran, all := totals.Runs()
	progress := fmt.Sprintf("after %d of %s", ran, quantity.Plural(all, "run"))
	switch {
	case ran == 0 && ctx.Err() != nil:
		return cli.Fail(cli.ExitUnknown, "interrupted before any run finished; nothing was written")
	case ran == 0:
		return cli.Fail(cli.ExitNothingRan, "the budget ended before any run finished; nothing was written")
	case ran < all && ctx.Err() == nil:
		fmt.Fprintf(cmd.OutOrStdout(), "the budget ended %s\n\n", progress)
	}
	err = s.dead.leaveOut(ctx, runs, totals)
	if err != nil || len(totals.Cells) == 0 {
		return cmp.Or(err, s.dead.unknown())
	}
	if cmd.Flags().Changed("out") {
		folder = s.kind(folder, totals).Destination(folder, ran == all || ctx.Err() == nil)
	} else {
		folder, err = s.folder(cmd, runs, totals, rows)
	}
	if err != nil {
		return err
	}
	switch err = s.write(cmd, folder, runs, totals, rows); {
	case err == nil && ctx.Err() != nil:
		return s.dead.unknown("interrupted " + progress + ", which were written")
	case err == nil && ran < all && !cmd.Flags().Changed("seeds"):
		return s.dead.unknown("the budget ended " + progress + "; raise --budget, or vary fewer values")
	}
	return cmp.Or(err, s.dead.unknown())
}

// totals returns the results so far, with the user's labels and formulas.
func (s *sweepCommand) totals(results *sweep.Accumulator, labels map[string]string) (*sweep.Totals, error) {
	totals := results.Totals()
	totals.Labels, totals.Origin = labels, SweepOrigin()
	return totals, s.formulas.addTo(totals)
}

// check refuses what cannot be measured, before the first run.
func (s *sweepCommand) check(cmd *cobra.Command, runs *campaign.Sweep) error {
	notes, err := runs.Check()
	for _, note := range notes {
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", note)
	}
	if err != nil {
		return err
	}
	return s.checkOptions(runs)
}

// plan tells the accumulator which runs to expect.
func (s *sweepCommand) plan(runs *campaign.Sweep, results *sweep.Accumulator) error {
	points, err := runs.Points()
	for i := range points {
		points[i].RoundTrip = s.real.trips[points[i].Implementation]
		results.Plan(points[i], runs.Seeds.Len())
	}
	for _, point := range points {
		if _, onServer := s.real.trips[point.Implementation]; onServer {
			point.Real, point.Profile = true, ""
			results.Plan(point, 1)
		}
	}
	return err
}

// perform runs the sweep.
func (s *sweepCommand) perform(cmd *cobra.Command, runs *campaign.Sweep, results *sweep.Accumulator) error {
	enough, cancel := s.flags.Enough(cmd.Context())
	defer cancel()
	p := save.NewProgress(cmd.ErrOrStderr(), "sweeping")
	defer p.End()
	runs.Enough, runs.Progress = enough, p.Runs
	return runs.Each(cmd.Context(), func(run measure.SweepRun) error {
		if _, problem, bad := strings.Cut(run.Error, declared.BadParameter); bad {
			return cli.Usage("%s: %s", run.Implementation, problem)
		}
		run.RoundTrip = s.real.trips[run.Implementation]
		s.dead.add(&run)
		if s.found == nil && run.Found() {
			s.found = &run
		}
		if err := results.Add(run); err != nil {
			return cli.Internal(err)
		}
		return nil
	})
}

func (s *sweepCommand) quantities() (names []string) {
	for _, values := range s.vary {
		names = append(names, string(values[0].Quantity))
	}
	return names
}
