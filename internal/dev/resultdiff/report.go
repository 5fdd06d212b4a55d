package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Without -v, the kinds from counterexample on have only examples, since a change to the simulation has thousands.
const (
	examplesPerKind = 3
	linesPerSign    = 3
	lineWidth       = 200
)

// report lists each subject under the most important kind in which it differs, and ends with the totals.
func report(differences []difference, verbose bool) string {
	var groups [kinds][]difference
	for _, d := range differences {
		groups[d.kind] = append(groups[d.kind], d)
	}
	var out, totals strings.Builder
	for k, group := range groups {
		if len(group) == 0 {
			continue
		}
		fmt.Fprintf(&totals, "%6d  %s\n", len(group), kindNames[k])
		fmt.Fprintf(&out, "== %s (%d)\n", kindNames[k], len(group))
		for i, d := range group {
			lines := d.lines
			if !verbose && d.kind >= counterexample {
				if i == examplesPerKind {
					fmt.Fprintf(&out, "and %d more; -v lists them\n", len(group)-i)
					break
				}
				lines = shorten(lines)
			}
			fmt.Fprintf(&out, "%s\n    %s\n", d.subject, strings.Join(lines, "\n    "))
		}
		out.WriteString("\n")
	}
	if len(differences) == 0 {
		return "no differences\n"
	}
	return fmt.Sprintf("%sdifferences: %d\n%s", &out, len(differences), &totals)
}

// shorten keeps the first old lines and the first new ones.
func shorten(lines []string) (kept []string) {
	seen := map[byte]int{}
	for _, line := range lines {
		seen[line[0]]++
		if seen[line[0]] <= linesPerSign {
			kept = append(kept, fmt.Sprintf("%.*s", lineWidth, line))
		}
	}
	if len(kept) < len(lines) {
		kept = append(kept, fmt.Sprintf("and %d more lines", len(lines)-len(kept)))
	}
	return kept
}

// coverage says what was read, and what was not.
func coverage(side results, omitted []part) string {
	var out strings.Builder
	counts := map[string]int{}
	for _, subject := range slices.Sorted(maps.Keys(side)) {
		name, _, _ := strings.Cut(subject, ":")
		counts[strings.Fields(name)[0]]++
		if slices.Contains(side[subject][outcome], notRun) {
			fmt.Fprintf(&out, "%s: %s\n", subject, strings.Join(side[subject][outcome], ", "))
		}
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%s %d", name, counts[name]))
	}
	fmt.Fprintf(&out, "results read: %s\n", strings.Join(parts, ", "))
	if len(omitted) > 0 {
		fmt.Fprintf(&out, "parts not selected: %s\n", names(omitted))
	}
	return out.String()
}
