package source

import (
	"fmt"
	"path/filepath"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The kinds of rows that a result has beside those of its campaign.
const (
	KindPinned     = "pinned"
	kindTestFailed = "test-failed"
)

// Besides is the conclusion for such a row that fails.
var Besides = map[string]campaign.Conclusion{KindPinned: campaign.Unexpected, kindTestFailed: campaign.Inconclusive}

// BesideRow completes such a row with its only problem.
func BesideRow(row ci.Row, p ci.Problem) ci.Row {
	conclusion := Besides[p.Kind]
	if row.Passed {
		conclusion = campaign.AsExpected
	}
	p.Severity, p.Weight = Severity(conclusion), int(conclusion)
	row.Result, row.Problems = conclusion.String(), []ci.Problem{p}
	row.Properties, row.Mechanisms, row.Faults = []tally.Property{}, []tally.Mechanism{}, []tally.Fault{}
	return row
}

// FailedTests are the rows for the tests of --in that failed when they were asked for their locks.
func (in *LockSource) FailedTests() (rows []ci.Row) {
	if in.Pkg == nil {
		return nil
	}
	name := filepath.ToSlash(in.Pkg.Name)
	add := func(test string, p ci.Problem) {
		p.Kind = kindTestFailed
		rows = append(rows, BesideRow(ci.Row{
			Scenario: name, File: name, Implementation: visible.Line(test), Transport: string(runner.Wire),
			Hash: fmt.Sprintf("%016x", 0),
		}, p))
	}
	for _, f := range in.Pkg.Failed {
		add(f.Name, ci.Problem{
			Text:  "the test fails without running a lock, so its locks may be missing; correct it",
			Story: artifact.Lines(f.Output) + "\n",
		})
	}
	if e := in.unloadable; e != nil {
		p, at := ci.Problem{Text: visible.Line(e.Message)}, lockcode.Blame(lockcode.Parse(e.Detail))
		p.File, p.Line = cli.InRepository(at.File, at.Line)
		add("loading", p)
	}
	return rows
}

// Severity ranks a conclusion: a difference is an error, what could not be decided is a warning.
func Severity(c campaign.Conclusion) ci.Severity {
	switch c {
	case campaign.AsExpected:
		return ci.Note
	case campaign.NothingRan, campaign.Inconclusive:
		return ci.Warning
	default:
		return ci.Error
	}
}
