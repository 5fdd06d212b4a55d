package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/internal/table"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func newList() *cobra.Command {
	return &cobra.Command{
		Use:   "list [NAME]",
		Short: "List scenarios and locks",
		Long: `List prints the built-in scenarios with their known bugs, and the built-in locks
with their guarantees, options and mutants. NAME filters by substring and also
searches the suite. If it is a scenario's exact name, its file is printed.`,
		Example: `  picklock list
  picklock list dead-record
  picklock list redis/`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			out, name, found := cmd.OutOrStdout(), strings.Join(args, ""), false
			title := "SCENARIOS, with the expected result of each lock\n"
			wanted := func(candidate string) bool {
				if !strings.Contains(candidate, name) {
					return false
				}
				fmt.Fprint(out, title)
				title, found = "", true
				return true
			}
			for _, s := range scenarios.Library() {
				if wanted(s.Name) {
					listScenario(out, s)
				}
				if s.Name == name {
					fmt.Fprintf(out, "\n%s", s.Text)
				}
			}
			title = "\nTHE SUITE, for user-supplied locks\n"
			for _, s := range wholeSuite() {
				if name != "" && wanted(s.Name) {
					fmt.Fprintf(out, "\n%s", s.Text)
				}
			}
			title = "\nLOCKS\n"
			for _, entry := range runner.Catalogue().List() {
				if wanted(entry.Name) {
					listImplementation(out, entry)
				}
			}
			if !found {
				return usage("no scenario and no lock has %q in its name", name)
			}
			return nil
		},
	}
}

// wholeSuite is the suite for locks on Redis, and what it has for those on ZooKeeper or on several servers alone.
func wholeSuite() (all []*scenarios.Scenario) {
	for _, kept := range []struct {
		on      string
		servers int
	}{{scenarios.RedisMachine, 1}, {scenarios.RedisMachine, 3}, {scenarios.ZooKeeperMachine, 1}} {
		lock := impl.Entry{
			Library: true, Backend: kept.on,
			Guarantees: impl.Guarantees{Renewed: true, Reentrant: true, CleansUp: true},
		}
		for _, s := range scenarios.Suite(lock, kept.servers, time.Second) {
			if !slices.ContainsFunc(all, func(other *scenarios.Scenario) bool { return other.Name == s.Name }) {
				all = append(all, s)
			}
		}
	}
	return all
}

func listScenario(out io.Writer, s *scenarios.Scenario) {
	fmt.Fprintf(out, "\n%s\n", s.Name)
	writeWrapped(out, "  ", "", s.About)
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
	fmt.Fprintf(out, "\n%s\n", e.Name)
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
