// Package terms explains the words of the gate's output that name no defect or warning.
package terms

import (
	_ "embed"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
)

// Term is a word with one of its meanings.
type Term struct {
	// Names has the word and its other forms.
	Names   []string
	Meaning string
}

// Each line has names, a tab and a meaning. A test writes conditions.tsv from the tables in docs/internals/cases.md.
var (
	//go:embed words.tsv
	words string
	//go:embed conditions.tsv
	conditions string
)

var results = [][2]string{
	{"two holders", "more clients relied on the lock at once than it admits"},
	{"not linearizable", "no lock whose holds can expire can have given the grants of an overlap"},
	{"stale-write", "the resource accepted a write of one hold after a write of a later hold"},
	{"stuck", "a client waited in vain after the faults, although nobody held the lock"},
	{"token-refused", "the resource rejected a write of the rightful holder, since an earlier one had a higher token"},
}

// All lists the terms. A name can occur in several.
func All() (all []Term) {
	for line := range strings.Lines(words + conditions) {
		names, meaning, _ := strings.Cut(strings.TrimSpace(line), "\t")
		all = append(all, Term{strings.Split(names, ", "), meaning})
	}
	race := "A race between the threads of one process. " + cause.ThreadRaceFix().Text
	all = append(all, Term{[]string{"thread-race"}, race})
	for _, p := range append(checker.Properties(), checker.Liveness) {
		all = append(all, Term{[]string{string(p)}, "A property that picklock checks: " + checker.About(p) + "."})
	}
	for _, m := range results {
		meaning := "A result of compare, sweep and envelope, with nothing excused: " + m[1] + "."
		all = append(all, Term{[]string{m[0]}, meaning})
	}
	for _, l := range checker.Limitations() {
		all = append(all, Term{[]string{l.Name}, "A limitation, which excuses an overlap: " + l.Text + "."})
	}
	return all
}

// Is reports whether a word names the term. A plural counts, and a hyphen is the same as a space.
func (t Term) Is(word string) bool {
	word = strings.ReplaceAll(word, "-", " ")
	for _, name := range t.Names {
		if name = strings.ReplaceAll(name, "-", " "); word == name || word == name+"s" {
			return true
		}
	}
	return false
}
