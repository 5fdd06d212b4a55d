package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// libraryFolder is where the scenarios that come with the program lie in its source.
const libraryFolder = "scenarios/library"

// tell keeps and tells the result of a campaign, and of the other rows before it: in words, in files and as an exit
// code.
func (r *reporter) tell(cmd *cobra.Command, rows []*campaign.Row, others []ci.Row) error {
	if err := r.updateBaseline(rows); err != nil {
		return err
	}
	options := r.deciding()
	options.Besides = concludeBesides(others)
	decided := decide.Rows(new(testing.T), rows, options)
	if err := r.writeRecord(cmd.ErrOrStderr(), rows, decided); err != nil {
		return err
	}
	gone := r.rememberFailures(cmd.ErrOrStderr(), rows, decided.Defects)
	violations, err := r.keepRuns(cmd, rows)
	if err != nil {
		return cli.Internal(err)
	}
	examples, err := r.keepDefects(cmd, rows, decided, violations)
	if err != nil {
		return cli.Internal(err)
	}
	result := r.resultOf(rows, violations, decided)
	r.addDefects(result, rows, decided.Defects, examples)
	addBesides(result, others)
	printed := false
	text := func(out io.Writer) {
		printed, out = true, &paragraphs{out: out}
		writeDoubts(out, result)
		r.writeCounterexamples(out, decided.Defects, examples)
		r.writeText(cmd.Context(), out, rows, result, decided)
		if r.writeRanking(out, rows, decided.Defects, gone); result.Complete {
			fmt.Fprintln(out, result.Closing()) // scripts read the last line
		} else {
			r.writeInterrupted(out, result)
		}
	}
	if err := ci.Write(cmd.OutOrStdout(), r.formats, result, text); err != nil {
		return cli.Internal(fmt.Errorf("--result-format %w", err))
	}
	if !printed { // JSON has only the first line of a crash's report
		r.in.WriteCrash(cmd.ErrOrStderr(), decided.Crash)
	}
	if err := r.keepResult(result, true); err != nil {
		return err
	}
	return cli.Exit(result.ExitCode)
}

func (r *reporter) deciding() decide.Options {
	return decide.Options{
		Locks: r.in.Described(), OwnSeeds: r.ownSeeds, Records: r.recorded(),
		PlainBuild: r.in.Pkg != nil && !r.in.Pkg.Clocks,
	}
}

// keepResult writes the result to the folder of the campaign, and brings the index up to date if asked to.
func (r *reporter) keepResult(result *ci.Campaign, indexed bool) error {
	err := disk.Replace(r.shard.Folder(r.out), disk.File{
		Name: index.ResultFile, Write: func(w io.Writer) error { return ci.WriteJSON(w, result) },
	})
	if err == nil && indexed {
		err = index.Write(r.out)
	}
	if err != nil {
		return cli.Internal(cli.Cause(err))
	}
	return nil
}

// resultOf is the result of the rows in the form that the formats of continuous integration have in common.
func (r *reporter) resultOf(
	rows []*campaign.Row, violations map[*campaign.Row]*keptRun, decided decide.Result,
) *ci.Campaign {
	result := &ci.Campaign{Schema: ci.Schema, Version: artifact.Version(), Complete: decided.Complete, Rows: []ci.Row{}}
	var counted []*campaign.Row
	result.Applications = applicationsOf(rows)
	seen := causes{}
	for _, row := range rows {
		if !row.Shard.Whole() {
			result.Shard = row.Shard.String()
		}
		standing := r.deciding().Standing(row)
		own := rowOf(r.in, row, standing, violations[row])
		if r.verbose { // otherwise equal campaigns give equal bytes
			own.Seconds = float64(row.Elapsed.Microseconds()) / 1e6
		}
		result.Seeds += own.Ran
		result.AllSeeds += own.Wanted
		switch {
		case own.LeftOut:
			result.LeftOut++
		case own.Passed:
			result.Passed++
		default:
			result.Failed++
		}
		if standing != decide.Unfinished && standing != decide.Skipped {
			counted = append(counted, row)
			seen.markRepeated(row, own.Problems)
		}
		result.Rows = append(result.Rows, own)
	}
	result.Gaps, result.Checked = gapsOf(rows, decided.Gaps), checkedIn(r.in, rows)
	result.Hash = fmt.Sprintf("%016x", campaign.Hash(counted))
	result.Result, result.ExitCode = decided.Conclusion.String(), cli.ExitCode(decided.Conclusion)
	return result
}

func rowOf(in *source.LockSource, row *campaign.Row, standing decide.Standing, violation *keptRun) ci.Row {
	file := filepath.ToSlash(row.Scenario.Word())
	if row.Scenario.Word() == row.Scenario.Name {
		file = libraryFolder + "/" + row.Scenario.Name + ".yaml"
	}
	r := ci.Row{
		Scenario: row.Scenario.Name, Implementation: row.Implementation, Transport: string(row.Transport),
		Result: save.ResultWord(row, standing), Passed: standing == decide.Passed,
		LeftOut: standing != decide.Passed && standing != decide.Failed,
		Seeds:   row.Seeds.String(), Wanted: row.OwnSeeds().Len(), Ran: row.Ran,
		Hash: fmt.Sprintf("%016x", row.Hash), File: file, Line: lineOf(row),
		// Empty lists, which are [] in JSON and not null.
		Properties: append([]tally.Property{}, row.Properties...),
		Mechanisms: append([]tally.Mechanism{}, row.Mechanisms...),
		Faults:     append([]tally.Fault{}, row.Faults...), Drawn: row.Drawn, Problems: []ci.Problem{},
		Cases: row.Cases, Omissions: row.Omissions(),
	}
	for _, k := range row.Known {
		r.Known = append(r.Known, ci.Known{Find: k.What, Reason: k.Reason, Shown: row.Shows(k.What)})
	}
	for _, reason := range grouped(row.Judgement.Reasons) {
		r.Problems = append(r.Problems, problemOf(in, row, reason, violation))
	}
	return r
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

func problemOf(in *source.LockSource, row *campaign.Row, reason campaign.Reason, violation *keptRun) ci.Problem {
	p := ci.Problem{
		Kind: string(reason.Kind), Property: string(reason.Property), Severity: source.Severity(reason.Conclusion),
		Text: reason.Text, Weight: int(reason.Conclusion), Defects: reason.Defects,
	}
	if p.File, p.Line = cli.InRepository(reason.File, reason.Line); len(reason.Seeds) > 0 {
		p.Seeds, p.Command = reason.Seeds.String(), reproduce(in, row, reason)
	}
	if violation != nil && reason.Kind == campaign.KindViolated {
		violation.describe(&p)
	}
	return p
}

// reproduce is the command that shows what a reason is about.
func reproduce(in *source.LockSource, row *campaign.Row, reason campaign.Reason) string {
	violated := reason.Kind == campaign.KindViolated
	words := []string{"run", row.Scenario.Word()}
	if violated {
		words[0] = "hunt"
	}
	words = append(words, "--impl", in.Written(row.Implementation, row.Scenario), "--seeds", reason.Seeds.String())
	if violated {
		words = append(words, "--property", string(reason.Property), "--strategy", row.Strategy)
	} else if reason.Kind == campaign.KindWarning && len(reason.Defects) > 0 { // otherwise the command would pass
		words = append(words, "--strict", strings.Join(reason.Defects, ","))
	}
	if row.Transport != runner.Direct {
		words = append(words, "--transport", string(row.Transport))
	}
	own, _ := row.Locks.Lookup(row.Implementation) // the command has no baseline
	if in.Pkg != nil && (!row.Oversleep || row.Sparing && len(own.Known) == 0) && row.Scenario.Source == "" {
		words = append(words, "--oversleep=false")
	}
	if reason.Conclusion == campaign.NotDeterministic {
		words = append(words, "--twice")
	}
	return in.Again(words...)
}

// writeText has the rows, and all that is no defect.
func (r *reporter) writeText(
	ctx context.Context, out io.Writer, rows []*campaign.Row, result *ci.Campaign, decided decide.Result,
) {
	own := result.Rows[:len(rows)]
	writeBesides(out, result.Rows[len(rows):])
	own = slices.DeleteFunc(slices.Clone(own), func(row ci.Row) bool { return row.LeftOut && row.Result != ci.NotChecked })
	terse := r.terse(decided)
	r.writeRows(out, own, terse)
	repeated := 0
	warned := map[[2]string]bool{} // many scenarios show the same warning
	for _, w := range decided.Warnings {
		warned[[2]string{w.Row.Implementation, "warning " + w.Name}] = result.Complete // it has had its counterexample
	}
	for _, w := range decide.ShownOnRequest(rows) {
		warned[[2]string{w.Row.Implementation, "warning " + string(w.Name)}] = true // see writeExcused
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
	writeRepeats(out, repeated)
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
	r.writeExcused(out, rows, terse)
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
	words := []string{"run", "--resume"}
	if r.out != cli.OutputFolder {
		words = append(words, "--out", r.out)
	}
	if !r.shard.Whole() {
		words = append(words, "--shard", r.shard.String())
	}
	if r.failOn != "" {
		words = append(words, "--fail-on", string(r.failOn))
	}
	if r.recording {
		words = append(words, "--record")
	}
	if r.baseline != nil {
		words = append(words, "--baseline", r.baseline.Source)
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
func (r *reporter) writeRows(out io.Writer, rows []ci.Row, terse bool) {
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
		fmt.Fprintf(out, "%s failed by the listed defects alone; -v lists them\n", quantity.Plural(failed, "row"))
	}
	if notChecked > 0 {
		fmt.Fprintf(out, "%s not checked; -v lists them\n", quantity.Plural(notChecked, "row"))
	}
	if passed > 0 {
		fmt.Fprintf(out, "%s as expected; -v lists them\n", quantity.Plural(passed, "row"))
	}
}

// explained reports whether a row fails, and by nothing but defects.
func explained(row ci.Row) bool {
	return !row.Passed && !row.LeftOut && !slices.ContainsFunc(row.Problems, func(p ci.Problem) bool {
		return p.Severity != ci.Note && len(p.Defects) == 0
	})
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

// showDivergence runs a setup until two runs differ, prints where they part and keeps both traces in dir.
func showDivergence(out io.Writer, setup runner.Setup, dir string) {
	const tries = 50
	one, other, difference, err := search.Diverge(new(testing.T), setup, tries)
	switch {
	case err != nil:
		cli.WriteLine(out, "", err.Error())
		return
	case difference == "":
		fmt.Fprintf(out, "seed %d ran the same way %d times in one process; the difference was not reproduced\n",
			setup.Seed, tries+1)
		return
	}
	fmt.Fprintf(out, "seed %d of %s: %s\n", setup.Seed, setup.Implementation, difference)
	err = disk.Replace(dir, disk.File{Name: "run-1.jsonl", Write: one.Trace.WriteJSONL},
		disk.File{Name: "run-2.jsonl", Write: other.Trace.WriteJSONL})
	if err != nil {
		cli.WriteLine(out, "", "the traces could not be saved: "+err.Error())
		return
	}
	cli.WriteLine(out, "", "both traces are in "+dir)
}
