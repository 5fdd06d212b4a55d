package plots

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/envelope"
)

const (
	envelopeSeeds = 20
	envelopeName  = "envelope" // of its directory and its files
)

type envelopeCommand struct {
	flags                  source.SearchFlags
	figures                figureFlags
	vary, from, to, labels []string
	property, step         string
	predicted              []string
	points                 []int
	gateView               bool

	search envelope.Envelope
	folder string
	stage  *outdir.Stage
	drafts map[string]string // of the runs, by their side
	names  []string          // of the axes, and then the labels of the formulas
	varied []envelope.Axis
	missed string // see missedFaults
}

// NewEnvelope makes the command envelope.
func NewEnvelope(in *source.LockSource) *cobra.Command {
	e := &envelopeCommand{flags: source.SearchFlags{In: in}}
	cmd := &cobra.Command{
		Use:   "envelope SCENARIO --vary QUANTITY=FROM,TO",
		Short: "Find the value at which a lock breaks",
		Long: `Envelope bisects one number of a scenario, whether large or small values break
the lock. It prints the last value at which the property held in every seed, the
first at which a seed violated it, and the failure rate that so many seeds can
miss. It saves both runs, and plots all values that it tried. Every overlap
counts, and a holder stops only if its lock tells it to.

A QUANTITY is any number that "picklock sweep" varies: lease, latency, loss,
work, think, clients, servers, an option or parameter of the lock, "skew NODE",
"drift NODE", "pause NODE", or a fault with ? for its number, such as "pause c1
for ? at 2s". The ends of its range follow it, or are given as --from and --to.
Both have one unit, such as 1s, 0.5 leases, 200ppm or 5%, and so has the result.

With two quantities, envelope runs all seeds for every pair of values and draws
a phase diagram.

Exit codes:
  0   the search has an answer
  2   there are several thresholds, or the property was not exercised`,
		Example: `  picklock envelope envelope-clock --impl redis/getset \
      --vary 'clock timeserver step +? at 1s=0s,20s'
  picklock envelope envelope-pause --impl 'redis/setnx-px!no-validity-check' \
      --vary 'pause c1=0s,2s' --vary lease=1s,2s`,
		Args: cli.OneArgument("one scenario"),
		RunE: e.run,
	}
	e.flags.Register(cmd, fmt.Sprintf("`seeds` to run at each value (default 1-%d)", envelopeSeeds),
		"`lock` to test; see \"picklock list\"", "output `directory` (default "+cli.OutputFolder+"/SCENARIO/LOCK/envelope)")
	e.flags.RegisterTransport(cmd)
	e.figures.register(cmd)
	registerGateView(cmd, &e.gateView)
	flags := cmd.Flags()
	flags.StringArrayVar(&e.vary, "vary", nil, "`quantity=from,to` to vary; give two for a phase diagram")
	flags.StringArrayVar(&e.from, "from", nil, "first `value`, one for each --vary without =")
	flags.StringArrayVar(&e.to, "to", nil, "last `value`, one for each --vary without =")
	flags.StringArrayVar(&e.labels, "label", nil, "`NAME=LABEL` relabels a quantity, or \"predicted\"; repeatable")
	flags.StringVar(&e.step, "step", "", "`resolution` of the bisection (default at most 1/10,000 of the range)")
	flags.IntSliceVar(&e.points, "points", []int{11}, "`N` values per axis of a phase diagram, or N,M")
	flags.StringArrayVar(&e.predicted, "predicted", nil,
		"`formula` for the threshold of one quantity in terms of the other, such as 'lease - 496ms'; repeatable")
	flags.StringVar(&e.property, "property", string(checker.MutualExclusion), "`property` that must hold")
	return cmd
}

func (e *envelopeCommand) run(cmd *cobra.Command, args []string) error {
	if err := e.flags.Read(cmd, envelopeSeeds); err != nil {
		return err
	}
	lock, err := e.flags.OneLock()
	if err != nil {
		return err
	}
	scenario, err := e.flags.In.ScenarioFor(args[0], lock)
	if err != nil {
		return err
	}
	named := e.flags.Named[0]
	scenario = scenario.WithOptions(lock, named.Options)
	usual := filepath.Join(cli.OutputFolder, scenario.Name, cli.FileName(lock), envelopeName)
	e.folder, err = cli.ResultFolder(cmd, usual, checkEnvelope)
	if err != nil {
		return err
	}
	e.stage, e.drafts = &outdir.Stage{Dir: e.folder}, map[string]string{}
	defer e.stage.Close()
	axes, err := e.axes(cmd)
	if err == nil {
		err = cmp.Or(e.nameAxes(axes), named.CheckNotVaried(e.vary), e.flags.In.CheckOptions(named, scenario))
	}
	if err != nil {
		return err
	}
	if i := slices.Index(e.vary, string(scenarios.VaryLoss)); i >= 0 {
		scenario = withOwnLoss(e.flags.In, scenario, lock, e.to[i])
	}
	e.search = envelope.Envelope{
		Scenario: scenario, Implementation: lock, Seeds: e.flags.Seeds, Transport: e.flags.Transport,
		Workers: e.flags.Workers, Property: checker.Property(e.property), Locks: e.flags.In.Locks, GateView: e.gateView,
	}
	notes, err := e.search.Notes(axes)
	if err != nil {
		return err
	}
	for _, note := range notes {
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", note)
	}
	e.varied = axes
	if len(axes) == 2 {
		return e.grid(cmd, axes[0], axes[1])
	}
	return e.bisect(cmd, axes[0])
}

// describe words the conditions as those of a sweep over the ends of the axes.
func (e *envelopeCommand) describe() (string, error) {
	plan := campaign.Sweep{
		Entrants: []campaign.Entrant{{Scenario: e.search.Scenario, Implementation: e.search.Implementation}},
		Locks:    e.search.Locks, GateView: e.gateView,
	}
	for _, axis := range e.varied {
		plan.Variations = append(plan.Variations, axis.Ends())
	}
	points, err := plan.Points()
	if err != nil {
		return "", err
	}
	return sweep.Conditions(points), nil
}

func (e *envelopeCommand) axes(cmd *cobra.Command) ([]envelope.Axis, error) {
	if n := len(e.vary); n < 1 || n > 2 {
		return nil, cli.Usage("want one --vary, or two for a phase diagram, not %d", n)
	}
	err := e.splitRanges()
	if err != nil {
		return nil, err
	}
	switch {
	case len(e.points) > 2 || len(e.points) == 0:
		return nil, cli.Usage("--points: want one number, or one for each --vary")
	case len(e.vary) == 1 && cmd.Flags().Changed("points"):
		return nil, cli.Usage("--points needs two --vary flags; with one, use --step")
	case len(e.vary) == 1 && len(e.predicted) > 0:
		return nil, cli.Usage("--predicted needs two --vary flags")
	case len(e.vary) == 2 && cmd.Flags().Changed("step"):
		return nil, cli.Usage("--step needs one --vary flag; with two, use --points")
	}
	var axes []envelope.Axis
	for i, text := range e.vary {
		axis, err := envelope.ParseAxis(text, e.from[i], e.to[i], e.step)
		if err != nil {
			return nil, cli.Usage("--vary: %w", err)
		}
		axis.Points = e.points[min(i, len(e.points)-1)]
		if cmd.Flags().Changed("step") && axis.Step <= 0 {
			return nil, cli.Usage("--step %q: want a step above zero, such as 1ms", e.step)
		}
		const mostPoints = 100
		if axis.Points < 2 || axis.Points > mostPoints {
			return nil, cli.Usage("--points %d: want 2 to %d", axis.Points, mostPoints)
		}
		axes = append(axes, axis)
	}
	return axes, nil
}

func (e *envelopeCommand) nameAxes(axes []envelope.Axis) error {
	for _, axis := range axes {
		e.names = append(e.names, axis.Magnitude.String())
	}
	e.names = append(e.names, make([]string, len(e.predicted))...)
	known := slices.Concat(e.vary, sweep.PredictionNames(len(e.predicted)))
	for _, text := range e.labels {
		name, label, _ := strings.Cut(text, "=")
		i := slices.Index(known, name)
		if label = strings.TrimSpace(label); i < 0 || label == "" {
			return cli.Usage("--label %q: want NAME=LABEL, where NAME is one of %q", text, known)
		}
		e.names[i] = label
	}
	return nil
}

// direction is a word such as "slow" if the values of an axis run with a minus sign.
func (e *envelopeCommand) direction(axis envelope.Axis) string {
	return scenarios.Quantity(axis.Magnitude.String()).Direction(e.search.Scenario, e.search.Implementation)
}

// labelDirection is the direction, unless the user has labelled the axis.
func (e *envelopeCommand) labelDirection(i int) string {
	if e.names[i] != e.varied[i].Magnitude.String() {
		return ""
	}
	return e.direction(e.varied[i])
}

// splitRanges moves the ends of each QUANTITY=FROM,TO to their places among --from and --to.
func (e *envelopeCommand) splitRanges() error {
	bare := len(slices.DeleteFunc(slices.Clone(e.vary), func(text string) bool { return strings.Contains(text, "=") }))
	if len(e.from) != bare || len(e.to) != bare {
		return cli.Usage("want a --from and a --to for each --vary without =FROM,TO, not %d and %d for %d", len(e.from),
			len(e.to), bare)
	}
	for i, text := range e.vary {
		name, values, inline := strings.Cut(text, "=")
		if !inline {
			continue
		}
		ends := strings.Split(values, ",")
		if len(ends) != 2 || strings.TrimSpace(ends[0]) == "" || strings.TrimSpace(ends[1]) == "" {
			return cli.Usage("--vary %q: want the two ends of a range, such as lease=1s,10s; sweep takes a list", text)
		}
		e.vary[i], e.from, e.to = name, slices.Insert(e.from, i, ends[0]), slices.Insert(e.to, i, ends[1])
	}
	return nil
}
