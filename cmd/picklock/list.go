package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

func newList() *cobra.Command {
	verbose := false
	cmd := &cobra.Command{
		Use:   "list [NAME]",
		Short: "List locks and scenarios, or print one",
		Long: `List prints a line for each built-in lock and scenario whose name contains NAME.

The exact name of a scenario prints only its file. If a built-in scenario has
the same name as one of the suite, write suite/NAME for the latter. The exact
name of a lock prints its guarantees, options and mutants.`,
		Example: `  picklock list
  picklock list dead-record > mine.yaml
  picklock list redis/getset
  picklock list zk- --verbose`,
		Args: cli.OptionalArgument("one name"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return list(cmd.OutOrStdout(), strings.Join(args, ""), verbose)
		},
	}
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "show expected results, guarantees, options and mutants")
	return cmd
}

// listed is a scenario or a lock.
type listed struct {
	section, name, about string
	file                 []byte // of a scenario
	details              func(io.Writer)
}

// isVariantOf reports whether the suite has derived the item from another, for readers or for several keys.
func (l listed) isVariantOf(other listed) bool {
	return l.section == suiteSection && l.about == other.about && strings.HasPrefix(l.name, other.name+"-")
}

const suiteSection = "THE SUITE, for user-supplied locks"

// allListed may leave out the scenarios whose names lack a text, since parsing them all takes a second.
func allListed(part string) (all []listed) {
	for _, e := range runner.Catalogue().List() {
		all = append(all, listed{"LOCKS", e.Name, e.About, nil, func(out io.Writer) { listImplementation(out, e) }})
	}
	add := func(section string, some []*scenarios.Scenario) {
		for _, s := range some {
			all = append(all, listed{section, s.Name, s.About, s.Text, func(out io.Writer) { listScenario(out, s) }})
		}
	}
	add("SCENARIOS, for built-in locks", scenarios.LibraryMatching(part))
	add(suiteSection, source.WholeSuite(part))
	add(functionSection, functionSuites(part))
	for _, s := range cases.BuiltIn() {
		details := func(out io.Writer) {
			fmt.Fprintln(out, s.Source)
			writeWrapped(out, "  ", "", s.About)
		}
		all = append(all, listed{"THE COLUMNS of compare", s.Source, s.About, s.Text, details})
	}
	return all
}

func list(out io.Writer, name string, verbose bool) error {
	if text, err := scenarios.LibraryText(name); err == nil && !verbose {
		_, err = out.Write(text)
		return err
	}
	if word, ofTable := strings.CutPrefix(name, cases.Prefix); ofTable && cases.IsCase(word) {
		text, err := cases.File(word)
		if err == nil {
			_, err = out.Write(text)
		}
		return err
	}
	name, ofSuite := strings.CutPrefix(name, "suite/")
	items := slices.DeleteFunc(allListed(name), func(item listed) bool {
		return !strings.Contains(item.name, name) || ofSuite && item.section != suiteSection
	})
	if len(items) == 0 {
		return cli.Usage("no scenario and no lock has %q in its name", name)
	}
	if i := slices.IndexFunc(items, func(item listed) bool { return item.name == name }); i >= 0 && !verbose {
		if items[i].file == nil {
			items[i].details(out)
			return nil
		}
		_, err := out.Write(items[i].file)
		return err
	}
	all := slices.Clone(items)
	items = slices.DeleteFunc(items, func(item listed) bool { return slices.ContainsFunc(all, item.isVariantOf) })
	for i, item := range items {
		if i == 0 {
			fmt.Fprintln(out, item.section)
		} else if item.section != items[i-1].section {
			fmt.Fprintf(out, "\n%s\n", item.section)
		}
		if verbose {
			fmt.Fprintln(out)
			item.details(out)
		} else {
			fmt.Fprintln(out, clipped(fmt.Sprintf("%-26s %s", item.name, strings.Join(strings.Fields(item.about), " "))))
		}
	}
	return nil
}

// clipped ends a line that is too long after its last word that fits.
func clipped(line string) string {
	const more = " ..."
	if len(line) <= table.Width {
		return line
	}
	return line[:max(strings.LastIndex(line[:table.Width-len(more)+1], " "), 0)] + more
}

const functionSection = "THE SUITES for jobs and leader loops"

// functionSuites has their scenarios whose names contain a text. Their files keep their units, so that a copy fits any
// application.
func functionSuites(part string) (all []*scenarios.Scenario) {
	job, loop := impl.Job{Longest: time.Second}, impl.Loop{Within: 3 * time.Second}
	for _, g := range []impl.Guarantees{{Job: job}, {Loop: loop}} {
		for _, backend := range []string{scenarios.RedisMachine, scenarios.ZooKeeperMachine} {
			application := impl.Entry{Library: true, Backend: backend, Guarantees: g}
			all = append(all, scenarios.SuiteMatching(part, application, 1, time.Second)...)
		}
	}
	for _, s := range all {
		s.Text = s.Template()
	}
	slices.SortStableFunc(all, func(a, b *scenarios.Scenario) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(all, func(a, b *scenarios.Scenario) bool { return a.Name == b.Name })
}

func listScenario(out io.Writer, s *scenarios.Scenario) {
	fmt.Fprintf(out, "%s\n", s.Name)
	writeWrapped(out, "  ", "", s.About)
	if len(s.Implementations) == 0 {
		fmt.Fprintf(out, "  %s; needs %s\n", quantity.Plural(s.Seeds, "seed"), cmp.Or(s.Needs, "nothing"))
	}
	var rows [][]string
	for _, e := range s.Implementations {
		rows = append(rows, []string{"    " + e.Implementation, expectationText(e)})
	}
	table.Text(out, nil, rows)
}

// expectationText says in a few words what must come out.
func expectationText(e scenarios.Expectation) string {
	var parts []string
	for _, find := range e.Find {
		parts = append(parts, find.What+" in "+quantity.Plural(find.Within, "seed"))
	}
	if len(parts) > 0 {
		return "must find " + strings.Join(parts, ", ")
	}
	return "holds"
}

func listImplementation(out io.Writer, e impl.Entry) {
	fmt.Fprintf(out, "%s\n", e.Name)
	writeWrapped(out, "  ", "", e.About)
	writeWrapped(out, "  ", "  ", "guarantees: "+guaranteesText(e.Guarantees))
	if len(e.Knobs) > 0 {
		fmt.Fprintln(out, "  options:")
	}
	for _, knob := range e.Knobs {
		writeWrapped(out, "    ", "  ", fmt.Sprintf("%s (default %s): %s", knob.Name, knob.Default, knob.About))
	}
	if len(e.Ablations) > 0 {
		fmt.Fprintf(out, "  mutants (quote the names in a shell):\n")
	}
	for _, a := range e.Ablations {
		writeWrapped(out, "    ", "  ", fmt.Sprintf("%s!%s: %s", e.Name, a.Name, a.About))
	}
}

func guaranteesText(p impl.Guarantees) string {
	guarantees := []string{"mutual exclusion"}
	for _, guarantee := range []struct {
		made bool
		text string
	}{
		{p.Reentrant, "reentrancy"},
		{p.Leased, "a lease"},
		{p.Fenced, "fencing tokens"},
		{p.NotifiesLoss, "loss notification"},
		{p.Fair, "fairness"},
		{p.Replicated, "holds that survive a failover"},
	} {
		if guarantee.made {
			guarantees = append(guarantees, guarantee.text)
		}
	}
	return strings.Join(guarantees, ", ")
}

// writeWrapped writes an indented paragraph whose continuation lines are indented by hang more.
func writeWrapped(out io.Writer, indent, hang, text string) {
	table.Wrap(out, indent, indent+hang, text)
}
