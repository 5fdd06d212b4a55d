package defects

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// FirstSeen saves a counterexample as soon as its defect appears, so that neither an interrupt nor a kill loses it.
// Which seed comes back first depends on the workers, so these only stand in until the final ones are saved.
type FirstSeen struct {
	// Out is the directory in which they get one of their own.
	Out      string
	examples []Example
}

func (f *FirstSeen) folder(lock string) string {
	return filepath.Join(f.Out, "first-seen", flatten(lock))
}

var flatten = strings.NewReplacer("/", "-", `\`, "-", ":", "-").Replace

// Save runs a seed again, and writes its directory. s may be nil.
func (f *FirstSeen) Save(s *campaign.Sighting) error {
	if s == nil || !HasHistory(decide.Defect{Defect: s.Defect}) {
		return nil
	}
	found, err := artifact.ReproduceDefect(s.Row, s.Defect)
	if err != nil {
		return nil // the final counterexample tries again, and says why it cannot
	}
	f.examples = append(f.examples, Example{Defect: decide.Defect{Defect: s.Defect, Row: s.Row}, Found: found})
	if err = reports.WriteFolder(filepath.Join(f.folder(s.Row.Implementation), flatten(s.Name)), found.Run()); err != nil {
		return fmt.Errorf("the first counterexample of %s could not be saved: %w", s.Name, err)
	}
	return nil
}

// Examples gives defects the counterexamples that were saved, and runs nothing. It leaves out those that lack one.
func (f *FirstSeen) Examples(all []decide.Defect) (examples []Example) {
	for _, d := range all {
		if i := slices.IndexFunc(f.examples, func(e Example) bool {
			return e.Name == d.Name && e.Row.Implementation == d.Row.Implementation
		}); i >= 0 {
			first := f.examples[i]
			d.First, d.Property, d.Row = first.First, first.Property, first.Row
			examples = append(examples, Example{Defect: d, Found: first.Found})
		} else if !HasHistory(d) {
			examples = append(examples, Example{Defect: d})
		}
	}
	return examples
}

// Discard removes the directories, once the final counterexamples are saved. One that stays does no harm.
func (f *FirstSeen) Discard() {
	for _, e := range f.examples {
		folder := f.folder(e.Row.Implementation)
		_ = os.RemoveAll(folder)
		_ = os.Remove(filepath.Dir(folder)) // unless another test is using it
	}
}
