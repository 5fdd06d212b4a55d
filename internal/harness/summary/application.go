package summary

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Applications sums the rows of each application that has made a run. A lock has no entry.
func Applications(rows []*campaign.Row) (all []ci.Application) {
	for index, row := range rows {
		if row.Calls == nil {
			continue
		}
		i := slices.IndexFunc(all, func(a ci.Application) bool { return a.Implementation == row.Implementation })
		if i < 0 {
			i, all = len(all), append(all, ci.Application{Implementation: row.Implementation, Row: index, Times: times(row)})
		}
		all[i].Calls.Add(row.Calls)
	}
	for i := range all {
		all[i].Doubts = append(doubts(&all[i].Calls), dataDoubts(&all[i].Calls)...)
	}
	return all
}

func times(row *campaign.Row) []ci.Time {
	entry, _ := row.Locks.Lookup(row.Implementation) // it has run
	job, loop := entry.Guarantees.Job, entry.Guarantees.Loop
	return slices.DeleteFunc([]ci.Time{
		{Name: "lease", Value: entry.Lease},
		{Name: "longest", Value: job.Longest},
		{Name: "every", Value: job.Every},
		{Name: "within", Value: loop.Within},
		{Name: "restarts", Value: loop.Restarts},
	}, func(t ci.Time) bool { return t.Value == 0 })
}

func doubts(calls *tally.Calls) (all []ci.Doubt) {
	if ttl := calls.TTL; ttl.Deviation() > tolerance.TTL(ttl.Lease) {
		all = append(all, ci.Doubt{Kind: ci.LeaseDiffers, Text: fmt.Sprintf("the declared lease is %s, but the TTL that "+
			"is sent for %.80q is %s; the result assumes the declared one, so first correct whichever is wrong",
			span(ttl.Lease), ttl.Key, span(ttl.Sent))})
	}
	if calls.Worked == 0 && calls.RaisedAfterWork > 0 {
		d := ci.Doubt{
			Kind: ci.NeverCompletes, Text: "no call returned normally after its work, so what follows the error was not tested",
		}
		errors := slices.Concat(calls.Errors, calls.FaultErrors)
		if i := slices.IndexFunc(errors, func(e tally.Error) bool { return e.Stage == tally.AfterWork }); i >= 0 {
			d.Text, d.File, d.Line = d.Text+": "+describeError(errors[i]), errors[i].File, errors[i].Line
		}
		all = append(all, d)
	}
	return all
}

// span writes 5m for 5m0s.
func span(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

func describeError(e tally.Error) string {
	if e.File == "" {
		return e.Text
	}
	return e.Text + " (" + lockcode.Site(runtime.Frame{File: e.File, Line: e.Line}) + ")"
}

// Doubts has a line for each sign that an application is not what it declares.
func Doubts(a *ci.Application) (lines []string) {
	for _, d := range a.Doubts {
		lines = append(lines, visible.Line("WARNING: "+a.Implementation+": "+d.Text))
	}
	return lines
}

var stages = map[tally.Stage]string{
	tally.InConstructor: "the constructor", tally.InCall: "a call", tally.AfterWork: "a call that had worked",
	tally.InBackground: "a background task", tally.OnStop: "a call that was told to stop",
	tally.InAcquire: "an acquire", tally.InRelease: "a release", tally.InExtend: "an extension",
}

// handlerOptions shows the user that they were recognized.
func handlerOptions(a *ci.Application, rows []*campaign.Row) []string {
	i := slices.IndexFunc(rows, func(row *campaign.Row) bool { return row.Implementation == a.Implementation })
	if i < 0 {
		return nil
	}
	entry, _ := rows[i].Locks.Lookup(a.Implementation) // it has run
	return declared.OptionsOf(entry.Guarantees.Job).Names
}

// Calls has the times, the counts and the errors.
func Calls(a *ci.Application, rows []*campaign.Row, verbose bool) []string {
	var declared []string
	for _, t := range a.Times {
		declared = append(declared, t.Name+" "+span(t.Value))
	}
	declared = append(declared, handlerOptions(a, rows)...)
	lines := []string{"declared: " + strings.Join(declared, ", "), callCounts(&a.Calls)}
	return append(lines, CallErrors(a, rows, verbose)...)
}

// CallErrors names the lock keys, and lists the errors that the result does not show elsewhere. It is normal that calls
// fail after a fault, so only verbose lists those errors.
func CallErrors(a *ci.Application, rows []*campaign.Row, verbose bool) (lines []string) {
	calls, shown := &a.Calls, shownElsewhere(a, rows)
	lines = []string{lockKeys(calls)}
	for i, e := range slices.Concat(calls.Errors, calls.FaultErrors) {
		when := "without a fault"
		if i >= len(calls.Errors) {
			routine := e.Stage != tally.InBackground && e.Stage != tally.InConstructor
			if when = "after a fault"; routine && !verbose || slices.ContainsFunc(calls.Errors, e.Same) {
				continue
			}
		}
		if text := describeError(e); !strings.Contains(shown, text) {
			lines, shown = append(lines, fmt.Sprintf("error in %s, %s: %s", stages[e.Stage], when, text)), shown+text
		}
	}
	if addresses := strings.Join(calls.Unreachable, ", "); !strings.Contains(shown, addresses) {
		lines = append(lines, "dialed, but not simulated: "+addresses)
	}
	for i := range lines {
		lines[i] = visible.Line(lines[i])
	}
	return lines
}

func shownElsewhere(a *ci.Application, rows []*campaign.Row) string {
	texts := Doubts(a)
	for _, reason := range rows[a.Row].Judgement.Reasons {
		texts = append(texts, reason.Text)
	}
	return strings.Join(texts, "\n")
}

func callCounts(calls *tally.Calls) string {
	if calls.Duties > 0 {
		return fmt.Sprintf("duties: %d; %s ended with an error", calls.Duties, quantity.Plural(calls.Raised, "loop"))
	}
	if calls.Worked+calls.Skipped+calls.Raised+calls.Interrupted == 0 {
		return "no call returned"
	}
	text := fmt.Sprintf("calls: %d worked, %d skipped, %d raised an error", calls.Worked, calls.Skipped, calls.Raised)
	if calls.Interrupted > 0 {
		text += fmt.Sprintf(", %d cancelled or failed by a scenario", calls.Interrupted)
	}
	return text
}
