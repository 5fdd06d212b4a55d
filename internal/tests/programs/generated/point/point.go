// Package point describes programs by lists of words, and knows the truth about each.
package point

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// mostBugs is how many bugs a point can have.
const mostBugs = 2

// Point is a set of words, written with dots, as in "handler.hash.poll.metrics.bug-plaindel". It is immutable.
type Point struct {
	has map[string]bool // of every word that exists
}

// Words lists all words in the order in which a point is written.
func Words() (all []string) {
	for _, d := range dimensions {
		for _, w := range d.words {
			all = append(all, w.name)
		}
	}
	for _, b := range bugs {
		all = append(all, b.Word)
	}
	return all
}

func empty() Point {
	p := Point{map[string]bool{}}
	for _, w := range Words() {
		p.has[w] = false
	}
	return p
}

// Parse reads a point, and refuses one whose truth is not known.
func Parse(text string) (Point, error) {
	p := empty()
	for w := range strings.SplitSeq(text, ".") {
		if _, exists := p.has[w]; !exists {
			return Point{}, fmt.Errorf("point %q: unknown word %q: see words.go and bugs.go", text, w)
		}
		p.has[w] = true
	}
	if misfit := p.misfit(); misfit != "" {
		return Point{}, fmt.Errorf("point %q: %s: see words.go and bugs.go", text, misfit)
	}
	return p, nil
}

// Has reports whether the point has any of the words. It panics for a word that does not exist, since a misspelling
// would silently turn a broken program into a correct one.
func (p Point) Has(words ...string) (found bool) {
	for _, w := range words {
		has, exists := p.has[w]
		if !exists {
			panic("unknown word " + w)
		}
		found = found || has
	}
	return found
}

// List returns the point's words in order.
func (p Point) List() []string {
	return slices.DeleteFunc(Words(), func(w string) bool { return !p.has[w] })
}

func (p Point) String() string { return strings.Join(p.List(), ".") }

func (p Point) with(word string) Point {
	q := Point{maps.Clone(p.has)}
	q.has[word] = true
	return q
}

// Without returns the point without some words. The result need not be valid.
func (p Point) Without(words ...string) Point {
	q := Point{maps.Clone(p.has)}
	for _, w := range words {
		if q.Has(w) {
			q.has[w] = false
		}
	}
	return q
}

// Bugs are the point's bugs. A point without any is correct.
func (p Point) Bugs() []Bug {
	return slices.DeleteFunc(slices.Clone(bugs), func(b Bug) bool { return !p.has[b.Word] })
}

// Twin is the point with its bugs repaired.
func (p Point) Twin() Point {
	for _, b := range p.Bugs() {
		p = p.Without(b.Word)
	}
	return p
}

// Valid reports whether the words fit together, so that the truth is known.
func (p Point) Valid() bool { return p.misfit() == "" }

// misfit says why the point is not valid; "" if it is.
func (p Point) misfit() string {
	for i, d := range dimensions {
		chosen := slices.DeleteFunc(slices.Clone(d.words), func(w word) bool { return !p.has[w.name] })
		switch {
		case len(chosen) > 1:
			return chosen[0].name + " and " + chosen[1].name + " exclude each other"
		case len(chosen) == 0 && i == 0:
			return "it has no subject"
		case len(chosen) == 1 && !chosen[0].fits(p):
			return chosen[0].name + " does not fit the other words"
		}
	}
	if all := p.Bugs(); len(all) > mostBugs {
		return "it has too many bugs"
	} else if len(all) == mostBugs && !independent(all[0], all[1]) {
		return "its bugs are not independent"
	}
	for _, b := range p.Bugs() {
		if !b.realIn(p) {
			return b.Word + " need not be a bug beside the other words"
		}
	}
	if language := p.Language(); language != "" {
		for _, w := range p.List() {
			if w != language && !slices.Contains(portable, w) {
				return w + " is only written in Go"
			}
		}
	}
	return ""
}
