package summary

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// libraryFolder is where the built-in scenarios are in picklock's source.
const libraryFolder = "scenarios/library"

// rows describes those of the campaign, and marks the problems whose causes an earlier row of the lock has.
func (s *Summary) rows() []ci.Row {
	all, seen := []ci.Row{}, map[[2]string]bool{}
	for _, row := range s.Rows {
		own := s.row(row)
		for _, reason := range grouped(row.Judgement.Reasons) {
			p := s.problem(row, reason)
			if saved := s.Violations[row]; saved != nil && reason.Kind == campaign.KindViolated {
				saved.describe(&p)
			}
			if key := [2]string{row.Implementation, reason.Cause}; reason.Cause != "" && !isCutOff(row) {
				p.Repeated, seen[key] = seen[key], true
			}
			own.Problems = append(own.Problems, p)
		}
		all = append(all, own)
	}
	return all
}

func (s *Summary) row(row *campaign.Row) ci.Row {
	file, status := filepath.ToSlash(row.Scenario.Word()), decide.StatusOf(row)
	if row.Scenario.Word() == row.Scenario.Name {
		file = libraryFolder + "/" + row.Scenario.Name + ".yaml"
	}
	r := ci.Row{
		Scenario: row.Scenario.Name, Implementation: row.Implementation, Transport: string(row.Transport),
		Result: ResultWord(row), Passed: status == decide.Passed,
		LeftOut: status != decide.Passed && status != decide.Failed,
		Seeds:   row.Seeds.String(), Wanted: row.OwnSeeds().Len(), Ran: row.Ran,
		Hash: fmt.Sprintf("%016x", row.Hash), File: file, Line: lineOf(row),
		// Empty lists, which are [] in JSON and not null.
		Properties: append([]tally.Property{}, row.Properties...),
		Mechanisms: append([]tally.Mechanism{}, row.Mechanisms...),
		Faults:     append([]tally.Fault{}, row.Faults...), Drawn: row.Drawn, Problems: []ci.Problem{},
		Cases: row.Cases, Omissions: row.Omissions(),
	}
	if s.Timed {
		r.Seconds = float64(row.Elapsed.Microseconds()) / 1e6
	}
	if r.Passed {
		r.Expected = s.expectedBugs(row)
	}
	for _, k := range row.Known {
		r.Known = append(r.Known, ci.Known{Find: k.What, Reason: k.Reason, Shown: row.Shows(k.What)})
	}
	return r
}

// ResultWord is a row's result as the user sees it.
func ResultWord(row *campaign.Row) string {
	if decide.StatusOf(row) == decide.NotChecked {
		return ci.NotChecked
	}
	return row.Judgement.Conclusion.String()
}

// lineOf returns the line of the scenario file that names the row's lock, or 1.
func lineOf(row *campaign.Row) int {
	for i, line := range strings.Split(string(row.Scenario.Text), "\n") {
		if key, _, _ := strings.Cut(line, ":"); strings.Trim(key, ` "'`) == row.Implementation {
			return i + 1
		}
	}
	return 1
}

// grouped puts all violations of a row into the first, which is the gravest: they are one finding to whoever reads it.
func grouped(reasons []campaign.Reason) []campaign.Reason {
	isViolation := func(reason campaign.Reason) bool { return reason.Kind == campaign.KindViolated }
	first := slices.IndexFunc(reasons, isViolation)
	var all []campaign.Reason
	var besides []string
	for i, reason := range reasons {
		if isViolation(reason) && i > first {
			besides = append(besides, string(reason.Property))
			all[first].Defects = slices.Compact(slices.Sorted(slices.Values(slices.Concat(all[first].Defects, reason.Defects))))
		} else {
			all = append(all, reason)
		}
	}
	if len(besides) > 0 {
		all[first].Text += "; also violated: " + quantity.List(besides)
	}
	return all
}
