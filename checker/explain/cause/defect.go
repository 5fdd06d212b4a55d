package cause

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Defect is what the seeds that fail for one reason have in common.
type Defect struct {
	// Name is "violation/cause/detail". It has no lines or functions, so moving code does not change it.
	Name string
	// About is the headline of its flaw.
	About string
	// Source is the line of the lock to look at first; zero if none is known.
	Source evidence.Frame `json:",omitzero"`
	// Signature tells apart the bugs that share a name. It has the lock's method, the blamed command and the one that
	// the call sent before it, such as "Lock: SET after GET". That of a job or a loop has the entry point and the key.
	Signature string `json:",omitempty"`
}

// Site renders the source as "lock.go:45", and an unknown one as "".
func (d Defect) Site() string {
	if d.Source.File == "" {
		return ""
	}
	return visible.Line(lockcode.FileName(d.Source.File) + ":" + strconv.Itoa(d.Source.Line))
}

// Defect names the cause of a violation. Facts that fit no name are grouped by the kind of violation.
func (c Cause) Defect(p checker.Property, v checker.Violation) Defect {
	class := classOf(p, v.Kind)
	name := string(class.Unnamed()) + "/" + v.Kind
	if c.Kind != nil {
		name = c.Kind.nameIn(class)
	}
	about := cmp.Or(c.Headline(), v.Text)
	return Defect{Name: name, About: about, Source: c.Source, Signature: cmp.Or(c.Exact, Unattributed)}
}

// OfPattern is the defect of a built-in lock, whose decoded data shows a bug pattern.
func OfPattern(p checker.Property, v checker.Violation, name, about string) Defect {
	name = string(classOf(p, v.Kind)) + "/" + pattern + "/" + name
	return Defect{Name: name, About: about, Signature: Unattributed}
}

// The ways in which a lock fails without a history, for OfCrash.
const (
	DataRace = "data-race"
	Leak     = "leak"
)

// OfCrash is the defect of a run that has no violation to explain: lockcode.Spin, DataRace or Leak. Any other kind
// says that the process died.
func OfCrash(kind string) Defect {
	k, _ := nameOf(nil, []Clause{{Fact: Aborted, Event: &history.Event{Command: kind}}})
	return Defect{Name: k.Name, About: k.About, Signature: Unattributed}
}

// Violated is a violation with its property.
type Violated struct {
	Property  checker.Property
	Violation checker.Violation
}

// MostCandidates is how many violations of each property are tried for a name.
const MostCandidates = 4

// Candidates orders the violations by which a run may be named: overlaps and stuck locks by their time, and then the
// others, which mostly follow from those. It takes at most so many of each property; 0 = all.
func Candidates(verdicts []checker.Verdict, counts func(checker.Property) bool, most int) (all []Violated) {
	for _, verdict := range verdicts {
		if !verdict.Skipped && (counts == nil || counts(verdict.Property)) {
			taken := map[bool]int{}
			for _, v := range verdict.Violations {
				isOverdue := v.Overdue != nil
				taken[isOverdue]++
				if most == 0 || taken[isOverdue] <= most {
					all = append(all, Violated{verdict.Property, v})
				}
			}
		}
	}
	// A run that also skips a period is named by its other violations.
	isSkip := func(x Violated) bool { return x.Property == checker.EveryPeriod }
	if slices.ContainsFunc(all, func(x Violated) bool { return !isSkip(x) }) {
		all = slices.DeleteFunc(all, isSkip)
	}
	rank := func(x Violated) int {
		if x.Violation.Overdue != nil { // one defect of all such runs must not hide their others
			return 2
		}
		switch x.Violation.Kind {
		case findings.KindOverlap, findings.KindTwoLeaders, findings.KindStuck, findings.KindBlocked, findings.KindKeyOrder:
			return 0
		}
		return 1
	}
	slices.SortStableFunc(all, func(a, b Violated) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(a.Violation.From, b.Violation.From))
	})
	return all
}
