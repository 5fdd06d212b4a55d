package compare

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// plottedLocks are drawn unless the user names locks, since more lines cannot be told apart. Each server has its
// published lock, its most common one and its Locker.
var plottedLocks = []string{"redis/getset", "redis/setnx-px", "redis/locker", "zk/fair", "zk/go-zookeeper", "zk/locker"}

// plotSeeds are few, since each run has hundreds of grants.
const plotSeeds = 3

// experiment is a sweep over the number of clients, with the plots that it gives.
type experiment struct {
	scenario, clients string
	grants            int // see campaign.Sweep
	plots             []plot
}

// plot is a figure of the page. Its place has no extension, and is "" if it could not be drawn.
type plot struct {
	kind, title string
	scale       chart.Scale
	place, note string
	figure      *chart.Figure
}

// overloadNote must hold for any locks, since a user can name others.
const overloadNote = "Throughput rises with the clients until the lock is always busy. A lock with a queue can then " +
	"collapse: once the queue takes 200 ms, each waiter gives up just as its turn comes. A lock without a queue goes to " +
	"whoever asks next. The rate of one that has a violation can include grants that it should have refused."

var experiments = []experiment{
	{"contention", "2,4,8,16", measure.FairnessGrants, []plot{
		{kind: "throughput", title: "Throughput under contention", scale: chart.Linear},
		{kind: "wait-p99", title: "Waiting under contention"},
		{kind: "requests", title: "Server requests under contention"},
		{kind: "jain", title: "Fairness under contention"},
	}},
	{"overload", "16,32,64,128", 0, []plot{
		{kind: "throughput", title: "Overload: callers give up after 200 ms", scale: chart.Linear, note: overloadNote},
	}},
}

// drawPlots writes each experiment as a sweep, so that "picklock plot" can draw it again. With an error it returns
// the plots that were finished.
func (c *command) drawPlots(cmd *cobra.Command, t *comparison, draft string) (all []plot, err error) {
	for _, e := range experiments {
		sweep, err := c.sweepOf(e, t)
		if err != nil {
			return all, err
		}
		totals, err := perform(cmd, e.scenario, sweep)
		if err != nil {
			return all, err
		}
		dir := filepath.Join(draft, e.scenario)
		if err := disk.WriteFiles(dir, disk.File{Name: plots.SavedSweepFile, Write: totals.Save},
			disk.File{Name: scenarios.ScenarioFile, Write: disk.Text(string(embedded("plots/" + e.scenario)))}); err != nil {
			return all, cli.Internal(err)
		}
		for _, p := range e.plots {
			p.figure, err = chart.Sweep{Totals: totals, XScale: chart.Logarithmic, YScale: p.scale}.Draw(p.kind)
			if err != nil {
				p.note = fmt.Sprintf("Not drawn: %v.", err)
				cli.WriteLine(cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s/%s is not drawn: %v", e.scenario, p.kind, err))
				all = append(all, p)
				continue
			}
			// The form for print has only a short note. The page has the whole method.
			if err := chart.WriteFigure(dir, p.kind, p.figure.ForPaper(paperWidth, p.title)); err != nil {
				return all, cli.Internal(err)
			}
			p.place = path.Join(e.scenario, p.kind)
			all = append(all, p)
		}
	}
	return all, nil
}

func (c *command) sweepOf(e experiment, t *comparison) (*campaign.Sweep, error) {
	clients, err := scenarios.ParseVariations("clients=" + e.clients)
	if err != nil {
		return nil, cli.Internal(err)
	}
	sweep := &campaign.Sweep{
		Variations: [][]scenarios.Variation{clients}, Seeds: scenarios.SeedsUpTo(plotSeeds), Grants: e.grants,
		Workers: c.flags.Workers, Locks: c.flags.In.Locks, Transport: c.flags.Transport,
	}
	for _, r := range t.Rows {
		if len(c.flags.Named) == 0 && !slices.Contains(plottedLocks, r.Lock.String()) {
			continue
		}
		s, err := r.Lock.Parse(Prefix+e.scenario, embedded("plots/"+e.scenario))
		if err != nil {
			return nil, cli.Internal(err)
		}
		if s.Replicas > 0 { // only the real client can wait for them
			sweep.Transport = runner.Wire
		}
		sweep.Entrants = append(sweep.Entrants, campaign.Entrant{Scenario: s, Implementation: r.Lock.Name})
	}
	return sweep, nil
}

func perform(cmd *cobra.Command, name string, runs *campaign.Sweep) (*sweep.Totals, error) {
	progress := save.NewProgress(cmd.ErrOrStderr(), "measuring "+name)
	defer progress.End()
	var results sweep.Accumulator
	points, err := runs.Points()
	if err != nil {
		return nil, err
	}
	for _, point := range points {
		results.Plan(point, runs.Seeds.Len())
	}
	runs.Progress = progress.Runs
	err = runs.Each(cmd.Context(), results.Add)
	totals := results.Totals()
	totals.Origin = plots.SweepOrigin()
	return totals, cmp.Or(err, cmd.Context().Err())
}
