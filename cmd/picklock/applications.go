package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/account"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// applicationsOf is account.Of with paths as the other parts of a result have them.
func applicationsOf(rows []*campaign.Row) []ci.Application {
	all := account.Of(rows)
	for _, a := range all {
		for i, d := range a.Doubts {
			a.Doubts[i].File, a.Doubts[i].Line = cli.InRepository(d.File, d.Line)
		}
		for _, errors := range [][]tally.Error{a.Calls.Errors, a.Calls.FaultErrors} {
			for i, e := range errors {
				if file := cli.RepositoryPath(e.File); file != "" {
					errors[i].File = file
				}
			}
		}
	}
	return all
}

// writeDoubts comes before the defects, which a wrong declaration may have caused.
func writeDoubts(out io.Writer, result *ci.Campaign) {
	for _, a := range result.Applications {
		for _, warning := range account.Warnings(&a) {
			fmt.Fprintf(out, "%s\n\n", warning)
		}
	}
}

// causes remembers, by lock, those that a result has shown.
type causes map[[2]string]bool

// markRepeated marks the problems of a row whose causes earlier rows have.
func (seen causes) markRepeated(row *campaign.Row, problems []ci.Problem) {
	for i, reason := range grouped(row.Judgement.Reasons) {
		key := [2]string{row.Implementation, reason.Cause}
		problems[i].Repeated, seen[key] = seen[key] && reason.Cause != "", true
	}
}

// onlyRepeats reports whether a row has a problem that was shown for an earlier one, and no other failure.
func onlyRepeats(row ci.Row) bool {
	return slices.ContainsFunc(row.Problems, func(p ci.Problem) bool { return p.Repeated }) &&
		!slices.ContainsFunc(row.Problems, func(p ci.Problem) bool { return !p.Repeated && p.Severity != ci.Note })
}

func writeRepeats(out io.Writer, rows int) {
	if rows > 0 {
		fmt.Fprintf(out, "\n%s did not pass for the same reason; -v lists them\n", quantity.Plural(rows, "more row"))
	}
}
