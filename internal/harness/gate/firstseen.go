package gate

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// firstSeen saves a counterexample as soon as its defect appears, so that neither an interrupt nor a kill loses it.
// Which seed comes back first depends on the workers, so these only stand in until the final ones are saved.
type firstSeen struct {
	examples []summary.Counterexample
	folders  []string // of their locks
}

var flatten = strings.NewReplacer("/", "-", `\`, "-", ":", "-").Replace

// save runs a seed again, and writes its directory below out.
func (f *firstSeen) save(out string, s *campaign.Sighting, rerun func(decide.Defect) string) error {
	d := decide.Defect{Defect: s.Defect, Row: s.Row}
	if !d.HasHistory() {
		return nil
	}
	row := *s.Row
	row.WholeFlood = row.WholeFlood || s.RanWhole
	found, err := artifact.ReproduceDefect(&row, s.Defect)
	if err != nil {
		return nil // the final counterexample tries again, and says why it cannot
	}
	folder := filepath.Join(out, "first-seen", flatten(s.Row.Implementation))
	f.examples, f.folders = append(f.examples, summary.Counterexample{Defect: d, Found: found}), append(f.folders, folder)
	run := found.Run()
	run.Origin.Command = rerun(d)
	err = reports.WriteFolder(filepath.Join(folder, reports.FreePlace(folder, flatten(s.Name))), run)
	if err != nil {
		return fmt.Errorf("the first counterexample of %s could not be saved: %w", s.Name, err)
	}
	return nil
}

// adopt points the counterexamples to the decided copies of their rows.
func (f *firstSeen) adopt(decided []*campaign.Row) {
	for i, c := range f.examples {
		if j := slices.IndexFunc(decided, func(row *campaign.Row) bool {
			return row.Scenario == c.Row.Scenario && row.Implementation == c.Row.Implementation &&
				row.Seeds.At(0) == c.Row.Seeds.At(0) // a budget's row has the scenario of a default one
		}); j >= 0 {
			f.examples[i].Row = decided[j]
		}
	}
}

// of gives defects the counterexamples that were saved, and runs nothing. It leaves out those that lack one.
func (f *firstSeen) of(defects ...decide.Defect) (all []summary.Counterexample) {
	for _, d := range defects {
		if i := slices.IndexFunc(f.examples, func(c summary.Counterexample) bool {
			return d.Includes(c.Defect.Defect) && c.Row.Implementation == d.Row.Implementation
		}); i >= 0 {
			first := f.examples[i]
			d.First, d.Property, d.Row = first.First, first.Property, first.Row
			all = append(all, summary.Counterexample{Defect: d, Found: first.Found})
		} else if !d.HasHistory() {
			all = append(all, summary.Counterexample{Defect: d})
		}
	}
	return all
}

// discard removes the runs, also those that a killed gate has left. One that stays does no harm.
func (f *firstSeen) discard() {
	for _, folder := range f.folders {
		runs, _ := os.ReadDir(folder)
		for _, run := range runs {
			_ = reports.RemoveFolder(filepath.Join(folder, run.Name()))
			outdir.RemoveIfEmpty(filepath.Join(folder, run.Name()))
		}
		outdir.RemoveIfEmpty(folder)
		outdir.RemoveIfEmpty(filepath.Dir(folder))
	}
}
