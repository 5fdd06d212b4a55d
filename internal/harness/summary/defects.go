package summary

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// under returns the defects that are listed under one.
func under(all []decide.Defect, d decide.Defect) []decide.Defect {
	return slices.DeleteFunc(slices.Clone(all), func(other decide.Defect) bool { return !other.IsUnder(d) })
}

// Defects ranks the defects that are not accepted, each with its effect and its fix. It is empty if there is none.
// verbose adds counts and signatures.
func Defects(all []decide.Defect, rows []*campaign.Row, verbose bool) string {
	heads := slices.DeleteFunc(slices.Clone(all), func(d decide.Defect) bool { return !d.Open() || d.Under != "" })
	if len(heads) == 0 {
		return ""
	}
	seeds, several := 0, false
	for _, row := range rows {
		seeds, several = seeds+row.Ran, several || row.Implementation != rows[0].Implementation
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%s in %s", quantity.Plural(len(heads), "defect"), quantity.Plural(seeds, "seed"))
	if failed := failedByDefects(rows); failed > len(heads) {
		fmt.Fprintf(&text, "; %d %ss fail", failed, RowNoun(rows))
	}
	endedEarly := slices.ContainsFunc(rows, func(row *campaign.Row) bool { return row.Ran < row.OwnSeeds().Len() })
	canRise := func(d decide.Defect) bool { return d.Severity.Level() != severity.Critical && d.Severity.Level() != "" }
	if endedEarly && slices.ContainsFunc(heads, canRise) {
		text.WriteString("; the run ended early, so a level can still rise")
	} else if campaign.FirstCatch(rows) != nil {
		text.WriteString("; the run stopped at the first")
	}
	text.WriteString("\n")
	for i, d := range heads {
		title := d.Name
		if several {
			title += "  " + d.Row.Implementation
		}
		fmt.Fprintf(&text, "\n%d. %s\n", i+1, visible.Line(title+"  "+About(d)))
		for _, line := range details(d, verbose) {
			fmt.Fprintf(&text, "   %s\n", visible.Line(line))
		}
		writeFaultless(&text, d, all)
		if Fix(d) != "" {
			table.Wrap(&text, "   fix: ", "        ", Fix(d))
		}
		if _, code := repair.CodeFor(d.Name, d.Row.Scenario.Server == scenarios.ZooKeeperMachine); code != "" {
			fmt.Fprintf(&text, "   code: %s\n", visible.Line(explainCommand(d)))
		}
		writeConsequences(&text, d, under(all, d), verbose)
	}
	if seeds >= manySeeds && failsNearlyAll(rows, seeds) {
		text.WriteString("\nNearly every seed fails, and each is named by one defect. More can show once these are fixed.\n")
	}
	return strings.TrimSuffix(text.String(), "\n")
}

const manySeeds = 10

func failsNearlyAll(rows []*campaign.Row, seeds int) bool {
	failing := 0
	for _, row := range rows {
		named := 0
		for _, d := range row.Defects {
			named += d.Seeds
		}
		failing += min(named, row.Ran)
	}
	return 10*failing >= 9*seeds
}

func details(d decide.Defect, verbose bool) (lines []string) {
	if line := rating(d); d.Status == decide.Waived {
		lines = append(lines, fmt.Sprintf("%s (passes: below %s)", line, d.Row.FailOn))
	} else if line != "" {
		lines = append(lines, line)
	}
	if d.Status == decide.Regressed {
		lines = append(lines, "a regression: the case "+d.Row.CaseOf(d.Seed)+" used to pass")
	}
	if verbose {
		lines = append(lines, bookkeeping(d))
	}
	return lines
}

// isFaultless reports whether a defect was seen with a fault, although its seed fails without any too.
func isFaultless(d decide.Defect) bool {
	return d.Faultless != nil && d.Described().Severity.Needs.IsFault()
}

// writeFaultless says how the seed of a defect fails without its faults, if that has another name.
func writeFaultless(out io.Writer, d decide.Defect, all []decide.Defect) {
	if !isFaultless(d) || d.Faultless.Name == d.Name {
		return
	}
	plain := decide.Defect{Defect: *d.Faultless}
	fmt.Fprintf(out, "   %s\n", visible.Line("without a fault: "+plain.Name+"  "+About(plain)))
	isListed := slices.ContainsFunc(all, func(other decide.Defect) bool {
		return other.Open() && other.Name == plain.Name && other.Row.Implementation == d.Row.Implementation
	})
	if plain.Fix != "" && plain.Fix != Fix(d) && !isListed {
		table.Wrap(out, "      its fix: ", "      ", plain.Fix)
	}
}

// writeConsequences lists the defects under one. That its fix removes them is an inference, so each keeps its own.
func writeConsequences(out io.Writer, d decide.Defect, consequences []decide.Defect, verbose bool) {
	var lines []string
	fixes := []string{"", Fix(d)}
	for _, other := range consequences {
		line := "also shows as " + other.Name
		if !cause.HasCause(other.Name) {
			line = "this or another bug shows as " + other.Name
		}
		if other.Source != "" && other.Source != d.Source {
			line += " (" + other.Source + ")"
		}
		if other.Severity.Compare(d.Described().Severity) < 0 && other.Severity.Level() != d.Described().Severity.Level() {
			line += ", which is " + rating(other)
		}
		if verbose {
			line += ", " + bookkeeping(other)
		}
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
			fmt.Fprintf(out, "   %s\n", visible.Line(line))
		}
		if fix := Fix(other); !slices.Contains(fixes, fix) {
			fixes = append(fixes, fix)
			table.Wrap(out, "      if that remains: ", "      ", fix)
		}
	}
}

func bookkeeping(d decide.Defect) string {
	text := fmt.Sprintf("in %s, such as %d of %s", quantity.Plural(d.Seeds, "seed"), d.Seed, d.Row.Scenario.Name)
	if d.Signatures != "" {
		text += "; signatures: " + d.Signatures
	}
	return text
}

// rating is that of the described seed.
func rating(d decide.Defect) string {
	d.Defect = d.Described()
	if d.Severity.Level() == "" {
		return ""
	}
	return string(d.Severity.Level()) + ": " + Impact(d)
}

// Impact says what a defect does, and with which faults that was seen. It is "" for a warning.
func Impact(d decide.Defect) string {
	tested := decide.SubjectOf([]*campaign.Row{d.Row})
	if isFaultless(d) {
		return d.Severity.DescribeEffect(tested) + "; its seed also fails without any fault"
	}
	text := d.Severity.Describe(tested)
	// The severity is that of the worst seed, whereas the entry has the least that any seed had.
	switch worst := d.Severity.Needs; {
	case d.Needs == accepted.NeedsNoFault && worst.Compare(severity.OneFault) >= 0:
		text += "; a milder effect was seen without any fault"
	case d.Needs == accepted.NeedsFault && worst == severity.SevereFault:
		text += "; a milder effect was seen without a severe fault"
	case d.Needs == accepted.NeedsFault && worst == severity.SeveralFaults:
		text += `, which an entry counts as "a fault"`
	}
	return text
}

// Fix says what to change. Without the facts of a run, as for a warning, it goes by what the program declares.
func Fix(d decide.Defect) string {
	subject, zooKeeper := decide.SubjectOf([]*campaign.Row{d.Row}), d.Row.Scenario.Server == scenarios.ZooKeeperMachine
	return cmp.Or(d.Fix, cause.Declared(d.Row.Implementation, subject, zooKeeper).Fix(d.Name))
}

func failedByDefects(rows []*campaign.Row) (failed int) {
	for _, row := range rows {
		if slices.ContainsFunc(row.Judgement.Reasons, func(r campaign.Reason) bool {
			return r.Conclusion != campaign.AsExpected && len(r.Defects) > 0
		}) {
			failed++
		}
	}
	return failed
}

// RowNoun is what a reader would call one of some rows.
func RowNoun(rows []*campaign.Row) string {
	if slices.ContainsFunc(rows, func(row *campaign.Row) bool { return row.Implementation != rows[0].Implementation }) {
		return "row"
	}
	return "scenario"
}

// NextStep is the one thing to do after a failure. It is empty if no defect fails a lock by occurring.
func NextStep(all []decide.Defect) string {
	showing := decide.Showing(all)
	if len(showing) == 0 {
		return ""
	}
	first, place := showing[0], ""
	if first.Source != "" {
		place = " (" + first.Source + ")"
	}
	return visible.Line("next: fix defect 1" + place + " and run again; for the reason, see: " + explainCommand(first))
}

// explainCommand leaves out the code for the other server.
func explainCommand(d decide.Defect) string {
	command, server := "picklock explain "+d.Name, cmp.Or(d.Row.Scenario.Server, scenarios.RedisMachine)
	if _, other := repair.CodeFor(d.Name, server != scenarios.ZooKeeperMachine); other != "" {
		command += " --server " + server
	}
	return command
}

// About is a defect's cause with its source line.
func About(d decide.Defect) string {
	if d.Source == "" {
		return d.About
	}
	return d.About + " (" + d.Source + ")"
}

// DefectLine is a defect in one line.
func DefectLine(d decide.Defect) string {
	return fmt.Sprintf("%s in %s: %s", d.Name, quantity.Plural(d.Seeds, "seed"), About(d))
}
