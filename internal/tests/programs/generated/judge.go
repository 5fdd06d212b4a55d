// Package generated tests picklock with programs whose truth is known by construction. See README.md.
package generated

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/program"
)

// Verdict is what a user's test would end with.
type Verdict string

// The verdicts.
const (
	Pass    Verdict = "pass"
	Fail    Verdict = "fail"
	Unknown Verdict = "unknown"
)

// Result is what picklock says about one program.
type Result struct {
	Verdict Verdict
	// Doubt is the kind of reason for which the verdict is unknown.
	Doubt   string
	Defects []Defect
	// LockKeys are those of the first seed of each scenario, and of the counterexamples.
	LockKeys []string
	// Report is for people, and is not judged.
	Report string
}

// Defect is a defect with what its cause cites.
type Defect struct {
	Name, Scenario string
	Files, Keys    []string
	// Refuted says which facts of the cause the run does not support.
	Refuted error
}

// Kind is a way in which a result can be wrong.
type Kind string

// The kinds of mistakes, and what their details are.
const (
	FalseAlarm Kind = "false-alarm" // the defect
	Miss       Kind = "miss"
	NoVerdict  Kind = "unknown"     // the doubt
	TwinFails  Kind = "twin-fails"  // the program fails, but its twin does not pass either
	WrongKey   Kind = "wrong-key"   // the role of a key that is taken for the lock
	MissingKey Kind = "missing-key" // the role of a correct program's lock that is not found
	WrongName  Kind = "wrong-name"  // the defect
	WrongBlame Kind = "wrong-blame" // the role of the harmless key that a cause cites, or "code"
	FalseCause Kind = "false-cause" // the defect
	Differs    Kind = "differs"     // "verdict" or "keys", from those of the Go program
)

// Mistake is one difference between a result and the truth.
type Mistake struct {
	Kind   Kind
	Detail string
}

func (m Mistake) String() string { return strings.TrimSuffix(string(m.Kind)+"="+m.Detail, "=") }

// Mistakes are those of one result, sorted.
type Mistakes []Mistake

func (all Mistakes) String() string {
	var texts []string
	for _, m := range all {
		texts = append(texts, m.String())
	}
	return strings.Join(texts, " ")
}

// Has reports whether there is a mistake of any of the kinds.
func (all Mistakes) Has(kinds ...Kind) bool {
	return slices.ContainsFunc(all, func(m Mistake) bool { return slices.Contains(kinds, m.Kind) })
}

// Judge compares the result of a point with its truth. resultOf is asked for the point, and where that is needed for
// its twin and for the same point in Go.
func Judge(p point.Point, resultOf func(point.Point) Result) (all Mistakes) {
	r := resultOf(p)
	switch broken := len(p.Bugs()) > 0; {
	case r.Verdict == Unknown:
		all = append(all, Mistake{NoVerdict, r.Doubt})
	case r.Verdict == Pass && broken:
		all = append(all, Mistake{Kind: Miss})
	case r.Verdict == Pass:
	case !broken:
		for _, d := range r.Defects {
			all = append(all, Mistake{FalseAlarm, d.Name})
		}
	case resultOf(p.Twin()).Verdict != Pass:
		all = append(all, Mistake{Kind: TwinFails})
	default:
		all = causeMistakes(p, r.Defects)
	}
	all = append(all, keyMistakes(p, r.LockKeys)...)
	if language := p.Language(); language != "" {
		all = append(all, differences(r, resultOf(p.Without(language)))...)
	}
	slices.SortFunc(all, func(a, b Mistake) int { return cmp.Compare(a.String(), b.String()) })
	return slices.Compact(all)
}

func causeMistakes(p point.Point, defects []Defect) (all Mistakes) {
	for _, d := range defects {
		if !slices.ContainsFunc(p.Bugs(), func(b point.Bug) bool { return b.NamedBy(d.Name) }) {
			all = append(all, Mistake{WrongName, d.Name})
		}
		if d.Refuted != nil {
			all = append(all, Mistake{FalseCause, d.Name})
		}
		before := len(all)
		for _, role := range rolesOf(d.Keys) {
			if role.Use == program.Harmless {
				all = append(all, Mistake{WrongBlame, role.Name})
			}
		}
		if len(all) == before && slices.ContainsFunc(d.Files, program.IsHarmless) {
			all = append(all, Mistake{WrongBlame, "code"})
		}
	}
	return all
}

// keyMistakes asks only a correct program for all its locks, since nothing proves a key that keeps nobody out. A
// library on ZooKeeper has none, since its session dates its holds.
func keyMistakes(p point.Point, keys []string) (all Mistakes) {
	roles := rolesOf(keys)
	for _, role := range roles {
		if !program.KeepsOut(p, role) {
			all = append(all, Mistake{WrongKey, role.Name})
		}
	}
	if len(p.Bugs()) > 0 || p.OnZooKeeper() && p.IsLibrary() {
		return all
	}
	for _, lock := range program.Locks(p) {
		if !slices.Contains(roles, program.Role{Name: lock, Use: program.Lock}) {
			all = append(all, Mistake{MissingKey, lock})
		}
	}
	return all
}

func differences(r, inGo Result) (all Mistakes) {
	if r.Verdict != inGo.Verdict {
		all = append(all, Mistake{Differs, "verdict"})
	}
	if !slices.Equal(rolesOf(r.LockKeys), rolesOf(inGo.LockKeys)) {
		all = append(all, Mistake{Differs, "keys"})
	}
	return all
}

func rolesOf(keys []string) (roles []program.Role) {
	for _, key := range keys {
		roles = append(roles, program.RoleOf(key))
	}
	slices.SortFunc(roles, func(a, b program.Role) int { return cmp.Compare(a.Name, b.Name) })
	return slices.Compact(roles)
}
