package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/fixes"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/terms"
	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
)

func newExplain() *cobra.Command {
	var only explainFilter
	cmd := &cobra.Command{
		Use:   "explain [NAME...]",
		Short: "Say why a defect happens and how to fix it",
		Long: `Explain prints the reason for a defect or a warning, and the variants of its
fix, with when each applies. Common defects come with a broken and a repaired
example. The end of a name is enough if only one name has it. Without a NAME,
it lists them all.

A NAME can also be a bug pattern, such as R1 or loser-enters, or a term of the
output, such as excused, a property, a scenario or a condition.
"picklock explain terms" lists the terms.`,
		Example: `  picklock explain overlap/deleted/release
  picklock explain no-ttl hung-call
  picklock explain R1
  picklock explain excused`,
		RunE: func(cmd *cobra.Command, args []string) error { return explain(cmd, args, only) },
	}
	cmd.Flags().StringVar(&only.server, "server", "", "show only the code for this `server`: redis or zookeeper")
	cmd.Flags().StringVar(&only.variant, "variant", "", "show only this `variant` of the fix: a fix_id of result.json")
	return cmd
}

// explainFilter narrows an explanation to one failure. Empty fields leave nothing out.
type explainFilter struct{ server, variant string }

func explain(cmd *cobra.Command, args []string, only explainFilter) error {
	if !slices.Contains([]string{"", scenarios.RedisMachine, scenarios.ZooKeeperMachine}, only.server) {
		return cli.Usage("--server %q: want redis or zookeeper", only.server)
	}
	all := slices.Sorted(slices.Values(cause.Names()))
	for _, warning := range scenarios.Warnings() {
		all = append(all, string(warning))
	}
	if len(args) == 0 {
		fmt.Fprintln(cmd.OutOrStdout(), strings.Join(all, "\n"))
	}
	glossary := allTerms()
	if phrase := strings.Join(args, " "); len(meanings(glossary, phrase)) > 0 {
		args = []string{phrase}
	}
	var pages []string
	for _, word := range args {
		var page strings.Builder
		name, err := completeName(word, all)
		if err == nil && only.variant != "" && cause.SelectVariants(name, only.variant) == nil {
			return cli.Usage("--variant %q: %s has no such fix; copy a fix_id of the result, or omit it", only.variant, name)
		}
		if err == nil {
			writeExplanation(&page, name, only)
		}
		writePattern(&page, word)
		writeMeanings(&page, word, meanings(glossary, word))
		isEnding := slices.ContainsFunc(all, endsIn(word))
		if page.Len() == 0 && !isEnding {
			writeMeanings(&page, word, meanings(scenarioTerms(word), word))
		} else if page.Len() > 0 && isEnding && err != nil {
			table.Wrap(&page, "Also: ", "      ", err.Error())
		}
		if page.Len() == 0 {
			return err
		}
		pages = append(pages, page.String())
	}
	fmt.Fprint(cmd.OutOrStdout(), strings.Join(pages, "\n"))
	return nil
}

// allTerms adds a term that lists the others.
func allTerms() []terms.Term {
	all := terms.All()
	var names []string
	for _, t := range all {
		names = append(names, t.Names[0])
	}
	slices.Sort(names)
	return append(all, terms.Term{Names: []string{"terms"}, Meaning: strings.Join(slices.Compact(names), ", ") + "."})
}

// scenarioTerms has the scenarios that a word may name, also as a plural or with spaces for hyphens.
func scenarioTerms(word string) (all []terms.Term) {
	part := strings.TrimSuffix(strings.ReplaceAll(strings.ToLower(strings.TrimSpace(word)), " ", "-"), "s")
	for _, s := range slices.Concat(scenarios.LibraryMatching(part), source.WholeSuite(part), functionSuites(part)) {
		all = append(all, terms.Term{Names: []string{s.Name}, Meaning: "A scenario. " + s.About})
	}
	return all
}

func meanings(glossary []terms.Term, word string) (all []string) {
	for _, t := range glossary {
		if t.Is(strings.ToLower(strings.TrimSpace(word))) && !slices.Contains(all, t.Meaning) {
			all = append(all, t.Meaning)
		}
	}
	return all
}

func writeMeanings(page *strings.Builder, word string, meanings []string) {
	if len(meanings) == 0 {
		return
	}
	if page.Len() > 0 {
		fmt.Fprintln(page)
	}
	fmt.Fprintf(page, "%s\n\n", visible.Line(word))
	for _, meaning := range meanings {
		table.Wrap(page, "Term: ", "      ", meaning)
	}
}

func endsIn(word string) func(name string) bool {
	return func(name string) bool { return strings.HasSuffix(name, "/"+strings.ToLower(strings.TrimSpace(word))) }
}

func completeName(word string, all []string) (string, error) {
	name := strings.ToLower(strings.TrimSpace(word))
	if slices.Contains(all, name) || cause.Known(name) {
		return name, nil
	}
	ending := slices.DeleteFunc(slices.Clone(all), func(full string) bool { return !endsIn(word)(full) })
	switch len(ending) {
	case 0:
		return "", cli.Usage("no defect, warning or bug pattern is named %q; %s", word,
			cmp.Or(near.Meant(name, all), `copy the name from the output, or see "picklock explain terms"`))
	case 1:
		return ending[0], nil
	}
	return "", cli.Usage("%q ends several names: choose one of %s", word, strings.Join(ending, ", "))
}

func writeExplanation(out io.Writer, name string, only explainFilter) {
	fmt.Fprintf(out, "%s\n\n", visible.Line(name))
	if kind := cause.Lookup(name); kind != nil && kind.About != "" {
		table.Wrap(out, "What: ", "      ", strings.ToUpper(kind.About[:1])+kind.About[1:]+".")
	}
	table.Wrap(out, "Why:  ", "      ", cause.RepairOf(name).Why)
	if only.variant == "" {
		writeVariants(out, cause.Variants(name))
	} else {
		var texts []string
		for _, v := range cause.SelectVariants(name, only.variant) {
			texts = append(texts, v.Text)
		}
		table.Wrap(out, "Fix:  ", "      ", strings.Join(texts, " "))
	}
	writeExcerpts(out, name, only.server)
	if example := fixes.Example(name); example != "" && only.server != scenarios.ZooKeeperMachine {
		fmt.Fprintf(out, "\nAn example in Python, in which m.work stands for the work and m.store for a database:\n\n%s",
			example)
	}
}

// writePattern explains a bug pattern, also if it is written as the output has it: "(R1)" or "loser-enters@3".
func writePattern(page *strings.Builder, word string) {
	word, _, _ = strings.Cut(strings.ReplaceAll(word, " (", "@"), "@")
	m, isPattern := mechanism.Named(strings.Trim(word, " ()"))
	if !isPattern {
		return
	}
	if page.Len() > 0 {
		fmt.Fprintln(page)
	}
	fmt.Fprintf(page, "%s, a bug pattern\n\n", m)
	table.Wrap(page, "What: ", "      ", strings.ToUpper(m.About[:1])+m.About[1:]+".")
	table.Wrap(page, "Fix:  ", "      ", m.Fix)
	if names := cause.DefectsOf(m); len(names) > 0 {
		table.Wrap(page, "Also: ", "      ", "In your own lock, its defect is "+quantity.Choice(names)+".")
	}
}

func writeExcerpts(out io.Writer, name, only string) {
	for _, server := range []string{"Redis", "ZooKeeper"} {
		file, code := repair.CodeFor(name, server == "ZooKeeper")
		if code == "" || only != "" && !strings.EqualFold(only, server) {
			continue
		}
		fmt.Fprintf(out, "\nA tested lock on %s avoids it like this (%s):\n\n", server, file)
		for line := range strings.SplitSeq(strings.ReplaceAll(code, "\t", "    "), "\n") {
			fmt.Fprintln(out, strings.TrimRight("    "+line, " "))
		}
	}
}

func writeVariants(out io.Writer, variants []cause.Variant) {
	if len(variants) == 0 {
		return
	}
	if len(variants) == 1 && variants[0].When == "" {
		table.Wrap(out, "Fix:  ", "      ", variants[0].Text)
		return
	}
	fmt.Fprintln(out, "Fix:  A run gets the first of these that applies to it.")
	for _, v := range variants {
		heading := "If " + v.When + ":"
		switch {
		case v.Extra:
			heading = "In addition, if " + v.When + ":"
		case v.When == "":
			heading = "Otherwise:"
		}
		fmt.Fprintln(out)
		table.Wrap(out, "      ", "      ", heading)
		table.Wrap(out, "        ", "        ", v.Text)
	}
}
