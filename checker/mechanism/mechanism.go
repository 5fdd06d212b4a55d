package mechanism

import (
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Mechanism is one known way in which a lock with a record on a server fails.
type Mechanism struct {
	Name string // "loser-enters"
	Ref  string // "R1", the number in the list of mechanisms of the published lock
	// About is what happens, in one line.
	About string
	// Fix says what to change in a lock that shows it.
	Fix string
}

// String is the name with its code, as in "loser-enters (R1)".
func (m Mechanism) String() string { return m.Name + " (" + m.Ref + ")" }

// Named finds a mechanism by its name or its number.
func Named(word string) (Mechanism, bool) {
	for _, m := range All() {
		if strings.EqualFold(word, m.Name) || strings.EqualFold(word, m.Ref) {
			return m, true
		}
	}
	return Mechanism{}, false
}

// Known reports whether a word is the name or the number of a mechanism.
func Known(word string) bool {
	_, known := Named(word)
	return known
}

// Is reports whether a word means the mechanism with this number.
func Is(number, word string) bool {
	m, known := Named(word)
	return known && m.Ref == number
}

// Finding is a violation explained.
type Finding struct {
	Mechanism Mechanism
	Property  checker.Property
	Violation checker.Violation
	// Events are the indices of the facts and calls that show the mechanism, in rising order.
	Events []int64
	Text   string // one sentence
}

// maxViolations bounds how many violations of one property are explained; they are ordered by time, and later ones
// mostly follow from the first.
const maxViolations = 20

// Find explains the violations of mutual exclusion and of liveness, in the order of the verdicts. Each mechanism is
// reported once, with the first violation that it explains.
func Find(tl *timeline.Timeline, verdicts []checker.Verdict) []Finding {
	var locks map[string]*lock // made when there is something to explain
	var found []Finding
	seen := map[string]bool{}
	for _, v := range verdicts {
		for i, violation := range v.Violations {
			if i == maxViolations {
				break
			}
			if locks == nil {
				locks = index(tl)
			}
			for _, f := range explain(tl, locks[violation.Key], v.Property, violation) {
				if f != nil && !seen[f.Mechanism.Name] {
					seen[f.Mechanism.Name] = true
					f.Property, f.Violation = v.Property, violation
					found = append(found, *f)
				}
			}
		}
	}
	return found
}

func explain(tl *timeline.Timeline, l *lock, property checker.Property, v checker.Violation) []*Finding {
	switch {
	case l == nil:
		return nil
	case !l.isOpaque():
		return []*Finding{l.decoded(property, v)}
	case property == checker.MutualExclusion, v.Kind == findings.KindStuck:
		return l.inferred(tl, v)
	}
	return nil
}

// decoded explains a violation by the lock's records. It returns nil for what no mechanism explains.
func (l *lock) decoded(property checker.Property, v checker.Violation) *Finding {
	switch {
	case v.Kind == findings.KindErrors && l.isQueue():
		return l.uselessHandle(v)
	case property == checker.MutualExclusion && l.isQueue():
		return l.outOfTurn(v)
	case v.Kind == findings.KindStuck && l.isQueue():
		return l.asleep(v)
	case property == checker.MutualExclusion:
		return l.overlap(v)
	case v.Kind == findings.KindStuck:
		return l.stuck(v)
	case v.Kind == findings.KindRemains:
		return l.remains(v)
	default:
		return nil
	}
}
