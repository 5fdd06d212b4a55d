package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// writeText is the result for people. result is found.Campaign().
func (r *reporter) writeText(ctx context.Context, out io.Writer, found *gate.Result, result *ci.Campaign) {
	writeDoubts(out, result)
	r.writeCounterexamples(out, found)
	r.writeCampaign(ctx, out, found, result)
	r.writeRanking(out, found)
	switch {
	case result.Complete:
		writeConditions(out, found)
		fmt.Fprintln(out, result.Closing()) // scripts read the last line
	case result.Stopped:
		fmt.Fprintf(out, "stopped after %d of %s; correct the error above, and run again\n", result.Seeds,
			quantity.Plural(result.AllSeeds, "seed"))
	default:
		r.writeInterrupted(out, result)
	}
}

func writeConditions(out io.Writer, found *gate.Result) {
	for _, line := range found.ConditionLines() {
		fmt.Fprintln(out, line)
	}
}

// writeCampaign has the rows, and all that is no defect.
func (r *reporter) writeCampaign(ctx context.Context, out io.Writer, found *gate.Result, result *ci.Campaign) {
	decided, rows := found.Result, found.Rows
	own := result.Rows[:len(rows)]
	writeBesides(out, result.Rows[len(rows):])
	own = slices.DeleteFunc(slices.Clone(own), func(row ci.Row) bool { return row.LeftOut && row.Result != ci.NotChecked })
	terse := r.terse(decided)
	noun := summary.RowNoun(rows)
	r.writeRows(out, own, noun, terse)
	repeated := 0
	warned := map[[2]string]bool{} // many scenarios show the same warning
	for _, w := range decided.Warnings {
		warned[[2]string{w.Row.Implementation, "warning " + w.Name}] = r.listsWarnings(decided) ||
			result.Complete && decide.HasIncident(w.Name)
	}
	for _, row := range own {
		if onlyRepeats(row) && !r.verbose {
			repeated++
			continue
		}
		row.Problems = slices.DeleteFunc(slices.Clone(row.Problems), func(p ci.Problem) bool {
			return p.Repeated || p.Kind == string(campaign.KindWarning) && p.Severity == ci.Note && warned[warningKey(&row, p)]
		})
		if terse && explained(row) { // its warnings remain
			row.Problems = slices.DeleteFunc(row.Problems, func(p ci.Problem) bool { return p.Severity != ci.Note })
		}
		listed := explained(row) && (!terse || len(own) > r.mostListed())
		routine := listed || !slices.ContainsFunc(row.Problems, func(p ci.Problem) bool {
			return p.Kind != string(campaign.KindAlso) && p.Kind != string(campaign.KindEndedEarly)
		})
		if !routine || r.verbose || len(own) <= r.mostListed() && !terse {
			r.writeNotes(out, &row)
			for _, p := range row.Problems {
				warned[warningKey(&row, p)] = true
			}
		}
	}
	writeRepeats(out, repeated, noun)
	for _, row := range rows {
		if row.Unstable.Seeds > 0 && ctx.Err() == nil {
			setup := rowSetup(row, row.Unstable.First[0].Seed)
			fmt.Fprintln(out)
			showDivergence(out, setup, filepath.Join(r.out, cli.SeedFolder(r.out, row.Scenario, row.Implementation, setup.Seed)))
		}
	}
	writeCoverage(r.in, out, rows, decided, r.verbose)
	if result.Complete || len(own) > 0 {
		fmt.Fprintln(out)
	}
	if !result.Complete {
		return
	}
	if skipped := result.LeftOut - result.OutOfBudget() - result.NotChecked(); skipped > 0 {
		fmt.Fprintf(out, "%s skipped because of --max-failures\n", quantity.Plural(skipped, "row"))
	}
	if r.in.Pkg == nil && len(rows) > r.mostListed() {
		writeOverview(out, rows)
	}
	if !terse {
		for _, line := range summary.Excused(rows) {
			cli.WriteLine(out, "", line)
		}
	}
	if list := found.WarningList("--strict NAME", r.verbose); list != "" && r.listsWarnings(decided) {
		fmt.Fprintf(out, "\n%s\n\n", list)
	}
	writeCampaignGaps(out, decided)
	r.writeEntries(out, decided)
	r.writeBaselineSummary(out, rows)
	if !r.shard.Whole() {
		fmt.Fprintf(out, "shard %s: checks that need all seeds are left to \"picklock merge\"\n", r.shard)
	}
	if !terse {
		fmt.Fprintf(out, "%s, hash %s\n", quantity.Plural(result.Seeds, "seed"), result.Hash)
	}
}

// writeBesides gives each regression case and failed test a line.
func writeBesides(out io.Writer, rows []ci.Row) {
	for _, row := range rows {
		verdict := "FAILED"
		if row.Passed {
			verdict = "as pinned"
		}
		fmt.Fprintf(out, "%s: %s, %s: %s\n", verdict, row.File, row.Implementation, row.Problems[0].Text)
	}
}

// writeDoubts comes before the defects, which a wrong declaration may have caused.
func writeDoubts(out io.Writer, result *ci.Campaign) {
	for _, a := range result.Applications {
		for _, warning := range summary.Doubts(&a) {
			fmt.Fprintf(out, "%s\n\n", warning)
		}
	}
}

// onlyRepeats reports whether a row has a problem that was shown for an earlier one, and no other failure.
func onlyRepeats(row ci.Row) bool {
	return slices.ContainsFunc(row.Problems, func(p ci.Problem) bool { return p.Repeated }) &&
		!slices.ContainsFunc(row.Problems, func(p ci.Problem) bool { return !p.Repeated && p.Severity != ci.Note })
}

func writeRepeats(out io.Writer, rows int, noun string) {
	if rows > 0 {
		fmt.Fprintf(out, "\n%s did not pass for the same reason; -v lists them\n", quantity.Plural(rows, "more "+noun))
	}
}

func (r *reporter) writeBaselineSummary(out io.Writer, rows []*campaign.Row) {
	if r.baseline == nil || len(r.baseline.Known) == 0 && len(r.baseline.Defects) > 0 {
		return
	}
	tried, occurred := 0, 0
	for _, row := range rows {
		for _, k := range row.Known {
			if row.Ran > 0 {
				tried++
			}
			if row.Shows(k.What) {
				occurred++
			}
		}
	}
	text := fmt.Sprintf("%s: %d of %d known violations occurred", r.baseline.Source, occurred, tried)
	if rest := len(r.baseline.Known) - tried; rest > 0 {
		text += fmt.Sprintf(", %d more in rows that were not run", rest)
	}
	cli.WriteLine(out, "baseline ", text)
}

// warningKey is a warning's lock and name. What follows the name differs between scenarios.
func warningKey(row *ci.Row, p ci.Problem) [2]string {
	name, _, _ := strings.Cut(p.Text, ":")
	return [2]string{row.Implementation, name}
}

// writeInterrupted says how far an interrupted campaign has come, and how it goes on.
func (r *reporter) writeInterrupted(out io.Writer, result *ci.Campaign) {
	so := "so the result is unknown"
	if !result.Unknown() {
		so = fmt.Sprintf("%d failed", result.Failed)
	}
	words := r.resumeWords(r.out)
	if r.failOn != "" {
		words = append(words, "--fail-on", string(r.failOn))
	}
	if r.recording {
		words = append(words, "--record")
	}
	if r.baseline != nil {
		words = append(words, "--baseline", r.baseline.Source)
	}
	if r.newBaseline != "" {
		words = append(words, "--write-baseline", r.newBaseline)
	}
	fmt.Fprintf(out, "interrupted after %d of %s, %s; resume with: %s\n", result.Seeds,
		quantity.Plural(result.AllSeeds, "seed"), so, r.in.Again(words...))
}

// mostListed is the number of rows above which those that passed are only counted.
func (r *reporter) mostListed() int {
	if r.in.Pkg != nil { // the list of defects says it all, and a job's suite is short
		return 5
	}
	return 20
}

// writeRows lists the rows; of many only those that are not as expected, unless all are asked for.
func (r *reporter) writeRows(out io.Writer, rows []ci.Row, noun string, terse bool) {
	passed, failed, notChecked := 0, 0, 0
	if all := len(rows); all > r.mostListed() && !r.verbose || terse {
		rows = slices.DeleteFunc(slices.Clone(rows), func(row ci.Row) bool { return row.Passed })
		passed = all - len(rows)
		rows = slices.DeleteFunc(rows, func(row ci.Row) bool { return row.Result == ci.NotChecked })
		notChecked = all - passed - len(rows)
		rows = slices.DeleteFunc(rows, explained)
		failed = all - passed - notChecked - len(rows)
	}
	var cells [][]string
	for _, row := range rows {
		if onlyRepeats(row) && !r.verbose {
			continue
		}
		seeds := fmt.Sprint(row.Ran)
		if row.Ran < row.Wanted {
			seeds += fmt.Sprintf(" of %d", row.Wanted)
		}
		cells = append(cells, []string{
			row.Result, row.Scenario, row.Implementation, seeds, gravest(row.Found()), gravest(row.Violated()),
		})
	}
	table.Text(out, []string{"RESULT", "SCENARIO", "IMPLEMENTATION", "SEEDS", "FOUND", "VIOLATED"}, cells)
	if terse { // the last line has the counts
		return
	}
	if failed > 0 {
		fmt.Fprintf(out, "%s failed by the listed defects alone; -v lists them\n", quantity.Plural(failed, noun))
	}
	if notChecked > 0 {
		fmt.Fprintf(out, "%s not checked; -v lists them\n", quantity.Plural(notChecked, noun))
	}
	if passed > 0 {
		fmt.Fprintf(out, "%s as expected; -v lists them\n", quantity.Plural(passed, noun))
	}
}

// explained reports whether a row fails, and by nothing but defects. The last line says if the campaign ended early.
func explained(row ci.Row) bool {
	return !row.Passed && !row.LeftOut && !slices.ContainsFunc(row.Problems, func(p ci.Problem) bool {
		return p.Severity != ci.Note && len(p.Defects) == 0 && p.Kind != string(campaign.KindInterrupted)
	}) && slices.ContainsFunc(row.Problems, func(p ci.Problem) bool { return len(p.Defects) > 0 })
}

// gravest is the first of a list, with how many more there are.
func gravest(words []string) string {
	switch len(words) {
	case 0:
		return "-"
	case 1:
		return words[0]
	}
	return fmt.Sprintf("%s and %d more", words[0], len(words)-1)
}

// writeNotes says what is the matter with a row that did not come out as expected, and how to see it.
func (r *reporter) writeNotes(out io.Writer, row *ci.Row) {
	if len(row.Problems) > 0 {
		fmt.Fprintf(out, "\n%s, %s: %s\n", visible.Line(row.Scenario), row.Implementation, row.Result)
	}
	for _, p := range row.Problems {
		if p.Sentence != "" {
			cli.WriteLine(out, "  ", p.Sentence)
		}
		cli.WriteLine(out, "  ", p.Text)
		if p.Command != "" {
			fmt.Fprintf(out, "    %s\n", p.Command)
		}
		if p.Folder != "" {
			cli.WriteLine(out, "    ", "written to "+filepath.Join(r.out, filepath.FromSlash(p.Folder)))
		}
	}
}

var divergenceKind = outdir.Kind{
	Name: "divergence", Files: []string{"run-1.jsonl", "run-2.jsonl"},
	Recognize: outdir.ByMainFile("run-1.jsonl", `{"index":`),
}

// showDivergence runs a setup until two runs differ, prints where they part and keeps both traces in dir.
func showDivergence(out io.Writer, setup runner.Setup, dir string) {
	const tries = 50
	one, other, difference, err := search.Diverge(new(testing.T), setup, tries)
	switch {
	case err != nil:
		cli.WriteLine(out, "", err.Error())
		return
	case difference == "":
		fmt.Fprintf(out, "seed %d ran the same way %d times in one process, so the difference is rare or needs the runs "+
			"before it: repeat your whole command with --twice --jobs 1\n", setup.Seed, tries+1)
		return
	}
	fmt.Fprintf(out, "seed %d of %s: %s\n", setup.Seed, setup.Implementation, difference)
	dir = outdir.Free(dir, divergenceKind.Check)
	err = divergenceKind.WriteFiles(dir, disk.File{Name: "run-1.jsonl", Write: one.Trace.WriteJSONL},
		disk.File{Name: "run-2.jsonl", Write: other.Trace.WriteJSONL})
	if err != nil {
		cli.WriteLine(out, "", "the traces could not be saved: "+err.Error())
		return
	}
	cli.WriteLine(out, "", "both traces are in "+dir)
}
