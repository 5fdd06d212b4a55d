package summary

import (
	"fmt"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The kinds of rows that a result has beside those of its campaign.
const (
	KindRegressionCase = "pinned"
	KindTestFailed     = "test-failed"
)

// besides has the conclusion for such a row that fails.
var besides = map[string]campaign.Conclusion{
	KindRegressionCase: campaign.Unexpected, KindTestFailed: campaign.Inconclusive,
}

// BesideRow completes such a row with its only problem.
func BesideRow(row ci.Row, p ci.Problem) ci.Row {
	conclusion := besides[p.Kind]
	if row.Passed {
		conclusion = campaign.AsExpected
	}
	p.Severity, p.Weight = severityOf(conclusion), int(conclusion)
	row.Result, row.Problems = conclusion.String(), []ci.Problem{p}
	row.Properties, row.Mechanisms, row.Faults = []tally.Property{}, []tally.Mechanism{}, []tally.Fault{}
	return row
}

// FailedTest is the row for a test that failed before its lock had a result. program is its package or file.
func FailedTest(program, test string, p ci.Problem) ci.Row {
	p.Kind = KindTestFailed
	return BesideRow(ci.Row{
		Scenario: program, File: program, Implementation: visible.Line(test), Transport: string(runner.Wire),
		Hash: fmt.Sprintf("%016x", 0),
	}, p)
}

// BesidesOf returns such rows of a result that was read from JSON.
func BesidesOf(c *ci.Campaign) (rows []ci.Row) {
	for _, row := range c.Rows {
		if len(row.Problems) > 0 && besides[row.Problems[0].Kind] != 0 {
			rows = append(rows, BesideRow(row, row.Problems[0]))
		}
	}
	return rows
}

// ConcludeBesides joins the conclusions of such rows.
func ConcludeBesides(rows []ci.Row) (c campaign.Conclusion) {
	for _, row := range rows {
		if !row.Passed {
			c = max(c, besides[row.Problems[0].Kind])
		}
	}
	return c
}
