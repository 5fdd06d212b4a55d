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
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// OutputFolder holds what is written without --out.
var OutputFolder = defaultOutput()

// The names in the folder of a run that are read.
const (
	HistoryFile = "history.jsonl"
	TraceFile   = "trace.jsonl"
	VerdictFile = "verdict.json"
	ReportFile  = "report.html"
)

// SeedFolder is where what is kept of one run goes by default, seen from the folder of runs. If somebody has edited a
// file there, it stays, and the run goes beside it.
func SeedFolder(out string, s *scenarios.Scenario, implementation string, seed uint64) string {
	base := filepath.Join(s.Name, FileName(implementation), fmt.Sprintf("seed-%d", seed))
	for n, place := 2, base; ; n++ {
		if reports.Replaceable(filepath.Join(out, place)) == nil || n > mostBeside {
			return place
		}
		place = fmt.Sprintf("%s-%d", base, n)
	}
}

// RowFolder is SeedFolder for one of a campaign's rows. Scenarios that share a name are numbered, as in gate.2.
func RowFolder(out string, rows []*campaign.Row, row *campaign.Row, seed uint64) string {
	var namesakes []*scenarios.Scenario
	for _, other := range rows {
		if s := other.Scenario; strings.EqualFold(s.Name, row.Scenario.Name) && !slices.Contains(namesakes, s) {
			namesakes = append(namesakes, s)
		}
	}
	named := *row.Scenario
	if i := slices.Index(namesakes, row.Scenario); i > 0 {
		named.Name += fmt.Sprintf(".%d", i+1)
	}
	return SeedFolder(out, &named, row.Implementation, seed)
}

// mostBeside bounds how many folders of one seed lie side by side.
const mostBeside = 100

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
	return noCampaign == nil || noLink == nil || filepath.Clean(dir) == OutputFolder && reports.Replaceable(dir) != nil
}

// defaultOutput keeps the old output directory for scripts that call the program by its old name.
func defaultOutput() string {
	if ProgramName() == "lockstep" {
		return "lockstep-out"
	}
	return "picklock-out"
}

// LatestLink is the link to the run that was written last.
const LatestLink = "latest"

// ShrunkFolder is where a shrunk run goes, in the folder of the run that was shrunk.
const ShrunkFolder = "shrunk"
