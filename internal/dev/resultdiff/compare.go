package main

import (
	"maps"
	"regexp"
	"slices"
)

// difference is a subject whose results differ.
type difference struct {
	subject string
	kind    kind     // the most important one that differs
	lines   []string // of that kind and all up to warning, with "- " before the old ones and "+ " before the new
}

func compare(before, after results) (all []difference) {
	subjects := maps.Clone(before)
	maps.Copy(subjects, after)
	for _, subject := range slices.Sorted(maps.Keys(subjects)) {
		d, differs := compareSubject(before[subject], after[subject])
		if differs {
			d.subject = subject
			all = append(all, d)
		}
	}
	return all
}

func compareSubject(before, after *[kinds][]string) (d difference, differs bool) {
	switch {
	case before == nil:
		return difference{kind: presence, lines: changedLines(nil, append([]string{"new"}, after[defect]...))}, true
	case after == nil:
		return difference{kind: presence, lines: changedLines(append([]string{"gone"}, before[defect]...), nil)}, true
	}
	d.kind = kinds
	for k := range kinds {
		if slices.Equal(before[k], after[k]) {
			continue
		}
		found := k
		isProse := k == warning || k == counterexample || k == text
		if isProse && slices.EqualFunc(before[k], after[k], equalButForNumbers) {
			found = numbers
		}
		if found < d.kind {
			d = difference{kind: found, lines: changedLines(before[k], after[k])}
		} else if found <= warning {
			d.lines = append(d.lines, changedLines(before[k], after[k])...)
		}
	}
	return d, d.kind < kinds
}

// number does not match the digits in a name, such as c1.
var number = regexp.MustCompile(`\b\d+(\.\d+)?`)

func equalButForNumbers(a, b string) bool {
	return a == b || number.ReplaceAllString(a, "0") == number.ReplaceAllString(b, "0")
}

// changedLines lists the lines that only one side has.
func changedLines(before, after []string) (lines []string) {
	for _, line := range before {
		if !slices.Contains(after, line) {
			lines = append(lines, "- "+line)
		}
	}
	for _, line := range after {
		if !slices.Contains(before, line) {
			lines = append(lines, "+ "+line)
		}
	}
	if len(lines) == 0 {
		return []string{"the same lines, in another order or number"}
	}
	return lines
}
