package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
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
		if !cause.Matches(r.under, name) {
			continue
		}
		own := r.variants(name)
		if own == nil {
			own = []Variant{{See: r.flaw.Name, Text: "The fix is that of " + r.flaw.Name + "."}}
		}
		own[0].When = r.flaw.Headline
		all = append(all, own...)
	}
	return append(all, Of(name).variants(name)...)
}

// Selector names the variants that a program gets for a defect, as [Select] takes them. It is "" if the name has no
// other.
func (p Program) Selector(name string) string {
	var ids []string
	for _, v := range p.Choose(name) {
		ids = append(ids, strings.TrimPrefix(v.ID, Of(name).id()))
	}
	if len(Variants(name)) < 2 && p.repairOf(name) == Of(name) {
		return ""
	}
	return strings.Join(ids, ",")
}

// Select finds the variants whose IDs a selector lists, with commas between them. Those of the name's own repair need
// only the part after the colon. It returns nil if one does not exist.
func Select(name, selector string) (chosen []Variant) {
	all := threadRace.variants(name)
	for i := range table {
		all = append(all, table[i].variants(name)...)
	}
	for i := range flawRepairs {
		all = append(all, flawRepairs[i].variants(name)...)
	}
	for id := range strings.SplitSeq(selector, ",") {
		i := slices.IndexFunc(all, func(v Variant) bool { return v.ID == id || v.ID == Of(name).id()+id })
		if i < 0 {
			return nil
		}
		chosen = append(chosen, all[i])
	}
	return chosen
}

// id begins the IDs of the repair's variants.
func (r *Repair) id() string { return strings.TrimPrefix(strings.Fields(r.names)[0], "*/") + ":" }

// ThreadRace is the fix that any defect gets if a race between threads explains it.
func ThreadRace() Variant { return threadRace.variants("")[0] }

func (r *Repair) variants(name string) (all []Variant) {
	if r == nil {
		return nil
	}
	isLoop := cause.Matches("leader/*/*", name)
	isJob := cause.Matches("overlap/unlocked/* overlap/outlived/*", name)
	for _, s := range r.steps {
		p := Program{traits: s.needs | ofJob.when(isJob) | ofLock.when(!isJob && !isLoop), language: anyLanguage}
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
	id := r.id() + cmp.Or(strings.Join(keys, "+"), "default")
	return Variant{ID: id, When: p.spell(strings.Join(words, " and ")), Text: p.spell(s.text), Extra: s.extra}
}
