package cause

import (
	"strings"
)

// Repair is one change to a program. Names share one only if that change removes them all.
type Repair struct {
	// id begins the IDs of its variants. It is set only for a repair that several kinds share.
	id    string
	steps []step
	// Why is the reason for which the program fails without the change.
	Why string
}

// RepairOf finds the repair of a defect or a warning; nil if there is no such name.
func RepairOf(name string) *Repair {
	if k := Lookup(name); k != nil {
		return k.Repair
	}
	if _, detail, isPattern := strings.Cut(name, "/"+pattern+"/"); isPattern && patternRepairs[detail] != nil {
		return patternRepairs[detail]
	}
	for _, r := range generalRepairs {
		if r.names.Includes(name) {
			return r.Repair
		}
	}
	return nil
}

// step is advice for a program with certain traits. Options stand in braces, as Go spells them, and the words of
// [Program.spell] in brackets.
type step struct {
	needs traits
	// shown is a further condition on the facts of a run; nil = none.
	shown *sign
	text  string
	// extra steps follow the first other one that fits.
	extra bool
	// mistake is set for all other steps of a repair, or for none if they only word one change in several ways.
	mistake Mistake
}

func on(needs traits, text string) step   { return step{needs: needs, text: text} }
func otherwise(text string) step          { return on(0, text) }
func only(text string) []step             { return []step{otherwise(text)} }
func also(needs traits, text string) step { return step{needs: needs, text: text, extra: true} }

// given is a step that only a run can justify.
func given(shown *sign, text string) step { return step{shown: shown, text: text} }

// besides makes a step an extra one.
func (s step) besides() step {
	s.extra = true
	return s
}

func (p Program) suits(s step) bool {
	return p.has(s.needs) && (s.shown == nil || p.facts != nil && s.shown.holds(*p.facts))
}

func (s step) fixes(m Mistake) step {
	s.mistake = m
	return s
}

// MistakeOf says which of the bugs with a name the facts show. It is "" if one change fixes them all.
func MistakeOf(name string, f Facts) Mistake {
	r := RepairOf(name)
	if r == nil || len(r.steps) == 0 || r.steps[0].mistake == "" {
		return ""
	}
	p := Observed(f)
	for _, s := range r.steps {
		if p.suits(s) {
			return s.mistake
		}
	}
	return ""
}

// Fix says what to change in a program that has a defect or a warning. It is "" if no advice fits.
func (p Program) Fix(name string) string {
	if RepairOf(name) == nil {
		return ""
	}
	var texts []string
	for _, v := range p.Choose(name) {
		texts = append(texts, v.Text)
	}
	return strings.Join(texts, " ")
}

// Choose returns the variants that make up Fix: the first that suits the program, and then the extra ones that do.
func (p Program) Choose(name string) (chosen []Variant) {
	r := p.repairOf(name)
	if r == nil {
		return nil
	}
	for _, s := range r.steps {
		unavailable := p.has(builtIn) && option.MatchString(s.text)
		if p.suits(s) && !unavailable && s.extra == (len(chosen) > 0) {
			chosen = append(chosen, r.variant(s, p))
		}
	}
	return chosen
}

// repairOf prefers what the facts of a run show to what its name says.
func (p Program) repairOf(name string) *Repair {
	if p.facts == nil {
		return RepairOf(name)
	}
	if p.race != nil {
		return &threadRace
	}
	flaw := p.facts.FlawBeyond(name)
	if flaw == nil {
		return RepairOf(name)
	}
	for i := range flawRepairs {
		if r := &flawRepairs[i]; r.flaw == flaw && r.steps != nil {
			return &r.Repair
		}
	}
	if flaw.Kind == nil {
		return nil
	}
	return flaw.Kind.Repair
}
