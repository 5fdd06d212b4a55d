package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// mostKept is how many violations of a campaign are kept in folders: the first of each row that has one.
const mostKept = 5

// keptRun is a run of a campaign that was run again to write its folder.
type keptRun struct {
	seed    uint64
	place   string // the folder as seen from the folder of runs
	plan    []string
	story   *story.Story // of the violation that it is kept for; nil = it is kept whatever it shows
	diagram string       // of that, in Mermaid's language; "" = there is none
}

// describe adds the run to the problem that it was kept for.
func (k *keptRun) describe(p *ci.Problem) {
	p.Folder, p.Plan, p.Diagram = filepath.ToSlash(k.place), k.plan, k.diagram
	p.Sentence, p.Story = k.story.Headline, k.story.String()
	if file := cli.RepositoryPath(k.story.Source.File); file != "" {
		p.File, p.Line = file, k.story.Source.Line
	}
}

// rowSetup is the run of one seed of a row, with all that there is to see of it.
func rowSetup(row *campaign.Row, seed uint64) runner.Setup {
	setup := row.Setup(seed)
	setup.Trace = sim.Full
	return setup
}

// The runs of a campaign that get a folder.
const (
	keepUnexpected = "unexpected" // the first violation that nobody expects of each row, up to mostKept
	keepFirst      = "first"      // the first run of each row besides
	keepAll        = "all"        // every run
)

func parseKeeping(text string) (string, error) {
	if !slices.Contains([]string{keepUnexpected, keepFirst, keepAll}, text) {
		return "", cli.Usage("--keep %q: want %s, %s or %s", text, keepUnexpected, keepFirst, keepAll)
	}
	return text, nil
}

// toKeep lists the seeds of a row that get a folder whatever they show. A single run does: nothing else can be wanted
// of it.
func (r *reporter) toKeep(rows []*campaign.Row, row *campaign.Row) (seeds []uint64) {
	single := len(rows) == 1 && row.Seeds.Len() == 1
	for seed := range row.OwnSeeds().Part(0, row.Ran).All() {
		if r.keeping == keepAll || r.keeping == keepFirst && len(seeds) == 0 || r.keeping == "" && single {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// keepRuns runs what is to be kept again, and writes the folders. It returns the violations among them. It tells on the
// standard error how far it is, where everything is, and which runs could not be kept.
func (r *reporter) keepRuns(cmd *cobra.Command, rows []*campaign.Row) (map[*campaign.Row]*keptRun, error) {
	errOut, violations := cmd.ErrOrStderr(), map[*campaign.Row]*keptRun{}
	p := save.NewProgress(errOut, "writing directories")
	latest, written, missed := "", 0, []string(nil)
	keep := func(row *campaign.Row, seed uint64, property checker.Property) *keptRun {
		k, err := cli.UntilInterrupted(cmd.Context(), func() (*keptRun, error) { // a long run can take minutes
			return r.keepRun(cli.RowFolder(r.out, rows, row, seed), row, seed, property)
		})
		if err != nil {
			missed = append(missed, fmt.Sprintf("seed %d of %s could not be saved: %v", seed, row.Implementation, err))
			return nil
		}
		latest = k.place
		return k
	}
	for _, row := range rows {
		violated := slices.IndexFunc(row.Judgement.Reasons, func(reason campaign.Reason) bool {
			return reason.Kind == campaign.KindViolated
		})
		if violated >= 0 && len(violations) < mostKept && cmd.Context().Err() == nil {
			reason := row.Judgement.Reasons[violated]
			violations[row] = keep(row, reason.Seeds.At(0), reason.Property)
		}
		seeds := r.toKeep(rows, row)
		for i, seed := range seeds {
			if cmd.Context().Err() != nil {
				break
			}
			if k := violations[row]; k != nil && k.seed == seed || keep(row, seed, "") != nil {
				written++
			}
			p.Show(fmt.Sprintf("%d of %d of %s", i+1, len(seeds), row.Scenario.Name))
		}
	}
	p.End()
	for _, text := range missed {
		fmt.Fprintln(errOut, visible.Line(text))
	}
	if written > 0 {
		where := "to " + filepath.Join(r.out, latest)
		if written > 1 {
			where = "to directories in " + r.out + ", indexed in " + filepath.Join(r.out, index.File)
		}
		fmt.Fprintf(errOut, "%s written %s\n", quantity.Plural(written, "run"), visible.Line(where))
	}
	if latest == "" {
		return violations, nil
	}
	return violations, save.Publish(r.out, latest)
}

// keepRun runs a seed again and writes its folder, with the story of how the property is violated if one is named.
func (r *reporter) keepRun(place string, row *campaign.Row, seed uint64, property checker.Property) (*keptRun, error) {
	k := &keptRun{seed: seed, place: place}
	folder, setup := filepath.Join(r.out, k.place), rowSetup(row, seed)
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return nil, err
	}
	if k.story, err = save.KeepOutcome(folder, setup, outcome, property); err != nil || property == "" {
		return k, err
	}
	if k.story == nil {
		return nil, fmt.Errorf("%s was not violated when the seed was rerun", property)
	}
	for _, fault := range outcome.Plan {
		k.plan = append(k.plan, fault.String())
	}
	diagram, _ := os.ReadFile(filepath.Join(folder, cli.DiagramFile)) // not every violation has one
	k.diagram = string(diagram)
	return k, nil
}
