package main

import (
	"regexp"
	"strings"
)

// kind is an aspect of a result. The most important comes first.
type kind int

const (
	outcome kind = iota // passed or failed, and the exit code
	verdict
	defect
	signature
	warning
	presence // no reader records it: only one side has the subject
	counterexample
	text
	numbers
	file
	hash
	kinds
)

var kindNames = [kinds]string{
	"outcome", "verdict", "defect", "signature", "warning", "on one side only", "counterexample", "text",
	"times and counts", "other files", "hash",
}

// results maps each subject, such as a row, a cell or a saved run, to its lines of each kind.
type results map[string]*[kinds][]string

func (r results) add(subject string, k kind, lines string) {
	if r[subject] == nil {
		r[subject] = new([kinds][]string)
	}
	for line := range strings.Lines(lines) {
		line = strings.Join(strings.Fields(directories.ReplaceAllString(line, "$1")), " ")
		if line != "" {
			r[subject][k] = append(r[subject][k], line)
		}
	}
}

// directories matches those in the name of a source file or a package of picklock, which a move changes.
var directories = regexp.MustCompile(
	`(?:[\w.@-]*/)+([\w-]+\.(?:go|py|[cm]?js|java)\b)|github\.com/picklock-dev/picklock/(?:[\w-]+/)*`)
