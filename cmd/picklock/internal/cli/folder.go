package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// OutputFolder holds what is written without --out.
const OutputFolder = "picklock-out"

// The names in the folder of a run that are read.
const (
	HistoryFile = "history.jsonl"
	TraceFile   = "trace.jsonl"
	VerdictFile = "verdict.json"
	ReportFile  = "report.html"
)

// SeedFolder is where what is kept of one run goes by default, seen from the folder of runs. If a file is in the way
// there, the run goes beside it.
func SeedFolder(out string, s *scenarios.Scenario, implementation string, seed uint64) string {
	return reports.FreePlace(out, SeedPlace(s.Name, implementation, seed))
}

// SeedPlace is SeedFolder whatever is in the way.
func SeedPlace(scenario, implementation string, seed uint64) string {
	return filepath.Join(scenario, FileName(implementation), fmt.Sprintf("seed-%d", seed))
}

// RowFolder is SeedFolder for one of a campaign's rows. Scenarios that share a name are numbered, as in gate.2. The
// suffix tells several counterexamples of one seed apart.
func RowFolder(out string, rows []*campaign.Row, row *campaign.Row, seed uint64, suffix string) string {
	var namesakes []*scenarios.Scenario
	for _, other := range rows {
		if s := other.Scenario; strings.EqualFold(s.Name, row.Scenario.Name) && !slices.Contains(namesakes, s) {
			namesakes = append(namesakes, s)
		}
	}
	name := row.Scenario.Name
	if i := slices.Index(namesakes, row.Scenario); i > 0 {
		name += fmt.Sprintf(".%d", i+1)
	}
	return reports.FreePlace(out, SeedPlace(name, row.Implementation, seed)+suffix)
}

// FileName makes a file's name of a lock's, or of what was varied.
func FileName(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune("/!+= ?><#:*", r) }), "-")
}

// Cause is an error without the operation and the path around it.
func Cause(err error) error {
	var path *fs.PathError
	if errors.As(err, &path) {
		return path.Err
	}
	return err
}

// HoldsRuns reports whether a directory is an output directory with many runs, not that of a single run.
func HoldsRuns(dir string) bool {
	_, noCampaign := os.Stat(campaign.Folder(dir))
	_, noLink := os.Readlink(filepath.Join(dir, LatestLink))
	if noCampaign == nil || noLink == nil || index.Exists(dir) {
		return true
	}
	files, _ := os.ReadDir(dir) // a directory that cannot be read cannot be written either
	_, noRun := os.Stat(filepath.Join(dir, VerdictFile))
	return filepath.Clean(dir) == OutputFolder && len(files) > 0 && noRun != nil
}

// LatestLink is the link to the run that was written last.
const LatestLink = "latest"

// BehindLatest replaces the link LatestLink at the end of a path with its target, since the next run will move it.
func BehindLatest(folder string) string {
	folder = filepath.Clean(folder)
	target, err := os.Readlink(folder)
	if err != nil || filepath.Base(folder) != LatestLink || filepath.IsAbs(target) {
		return folder
	}
	return filepath.Join(filepath.Dir(folder), target)
}

// IndexedIn is the directory whose index lists a run at the place that SeedFolder gives it, or "".
func IndexedIn(folder string) string {
	out := filepath.Join(folder, "..", "..", "..")
	if !strings.HasPrefix(filepath.Base(folder), "seed-") || !index.Exists(out) {
		return ""
	}
	return out
}

// ShrunkFolder is where a shrunk run goes, in the folder of the run that was shrunk.
const ShrunkFolder = "shrunk"
