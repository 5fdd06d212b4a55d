package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/mechanism"
)

// Variant is one piece of advice in the table of fixes.
type Variant struct {
	// ID is the first name of its repair and the keys of its conditions, as in "overlap/deleted/release:script".
	// It does not depend on the wording or on the order of the table.
	ID string
	// When completes "if ..."; "" if the variant needs nothing.
	When string
	Text string
	// Extra says that it follows another variant.
	Extra bool
	// See is set in place of ID if the fix is that of another name.
	See string
}

// anyLanguage is the language of a program that stands for all.
const anyLanguage = "any"

// Variants lists the fixes that a defect or a warning can get, in the order in which they are tried.
func Variants(name string) (all []Variant) {
	for _, r := range flawRepairs {
		if !r.under.Includes(name) {
			continue
		}
		own := r.variants(name)
		if own == nil {
			own = []Variant{{See: r.flaw.Kind.Name, Text: "The fix is that of " + r.flaw.Kind.Name + "."}}
		}
		own[0].When = r.flaw.Headline
		all = append(all, own...)
	}
	return append(all, RepairOf(name).variants(name)...)
}

// Selector names the variants that a program gets for a defect, as [SelectVariants] takes them. It is "" if the
// name has no other.
func (p Program) Selector(name string) string {
	var ids []string
	for _, v := range p.Choose(name) {
		ids = append(ids, strings.TrimPrefix(v.ID, RepairOf(name).prefix()))
	}
	if len(Variants(name)) < 2 && p.repairOf(name) == RepairOf(name) {
		return ""
	}
	return strings.Join(ids, ",")
}

// SelectVariants finds the variants whose IDs a selector lists, with commas between them. Those of the name's own
// repair need only the part after the colon. It returns nil if one does not exist.
func SelectVariants(name, selector string) (chosen []Variant) {
	var all []Variant
	for _, r := range allRepairs() {
		all = append(all, r.variants(name)...)
	}
	for id := range strings.SplitSeq(selector, ",") {
		i := slices.IndexFunc(all, func(v Variant) bool { return v.ID == id || v.ID == RepairOf(name).prefix()+id })
		if i < 0 {
			return nil
		}
		chosen = append(chosen, all[i])
	}
	return chosen
}

func allRepairs() []*Repair {
	all := []*Repair{&threadRace}
	for _, k := range slices.Concat(table, warnings) {
		if !slices.Contains(all, k.Repair) {
			all = append(all, k.Repair)
		}
	}
	for _, m := range mechanism.All() {
		all = append(all, patternRepairs[m.Name])
	}
	for _, r := range generalRepairs {
		all = append(all, r.Repair)
	}
	for i := range flawRepairs {
		all = append(all, &flawRepairs[i].Repair)
	}
	return all
}

// prefix begins the IDs of the repair's variants.
func (r *Repair) prefix() string { return r.id + ":" }

// ThreadRaceFix is the fix that any defect gets if a race between threads explains it.
func ThreadRaceFix() Variant { return threadRace.variants("")[0] }

func (r *Repair) variants(name string) (all []Variant) {
	if r == nil {
		return nil
	}
	program := isLock
	if LeaderClass.Includes(name) {
		program = 0
	} else if AnyOf(OverlapUnlocked, OverlapOutlived).Includes(name) {
		program = isJob
	}
	for _, s := range r.steps {
		p := Program{traits: s.needs | program, language: anyLanguage}
		all = append(all, r.variant(s, p))
	}
	return all
}

func (r *Repair) variant(s step, p Program) Variant {
	var keys, words []string
	for _, t := range traitWords {
		if s.needs.has(t.traits) {
			keys, words = append(keys, t.key), append(words, t.words)
		}
	}
	if s.shown != nil {
		keys, words = append(keys, s.shown.key), append(words, s.shown.words)
	}
	slices.Sort(keys)
	if s.extra {
		keys = append([]string{"also"}, keys...)
	}
	id := r.prefix() + cmp.Or(strings.Join(keys, "+"), "default")
	return Variant{ID: id, When: p.spell(strings.Join(words, " and ")), Text: p.spell(s.text), Extra: s.extra}
}
