package accepted

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// unreported is the former name of a seed that passed in 0f9f2e40.
const unreported = "none"

// alias is a name, or a pattern, that the releases up to one form of entries can have given a seed.
type alias struct {
	upTo form
	name string
}

// aliasesOf reads those of a seed. A stored result of 2dcf3828 or earlier has only the two single names.
func aliasesOf(seed cause.Defect) (all []alias) {
	for text := range strings.FieldsSeq(seed.Aliases) {
		release, name, _ := strings.Cut(text, ":")
		all = append(all, alias{form(slices.Index(lastReleases[:], release)), name})
	}
	if all == nil {
		all = []alias{{withSignatures, seed.Previously}, {namesOnly, seed.Formerly}}
	}
	return slices.DeleteFunc(all, func(a alias) bool { return a.name == "" })
}

func withAliases(seed cause.Defect, all []alias) cause.Defect {
	slices.SortStableFunc(all, func(a, b alias) int { return cmp.Compare(a.upTo, b.upTo) })
	var texts []string
	seed.Formerly, seed.Previously = "", ""
	for i, a := range all {
		if slices.Contains(all[:i], a) {
			continue
		} else if texts = append(texts, lastReleases[a.upTo]+":"+a.name); strings.Contains(a.name, "*") {
			continue
		}
		if a.name != seed.Name {
			seed.Formerly = cmp.Or(seed.Formerly, a.name)
		}
		if a.upTo > namesOnly {
			seed.Previously = cmp.Or(seed.Previously, a.name)
		}
	}
	seed.Aliases = strings.Join(texts, " ")
	return seed
}

// WithAliases adds the earlier names of a defect.
func WithAliases(seed cause.Defect, f cause.Facts) cause.Defect {
	var all []alias
	if former := f.FormerName(); former != "" {
		all = append(all, alias{withNeeds, former})
	}
	for upTo := withNeeds; upTo > namesOnly || upTo == namesOnly && !ofApplication(f); upTo-- {
		later := append(slices.Clone(all), alias{name: seed.Name})
		for _, r := range renamings[upTo] {
			if !slices.ContainsFunc(later, func(a alias) bool { return cause.Matches(r.now, a.name) }) || !r.when(f) {
				continue
			}
			for was := range strings.FieldsSeq(r.was) {
				if was == sameName {
					all = append(all, alias{upTo, seed.Name})
				} else if name := formerName(f, was); name != seed.Name {
					all = append(all, alias{upTo, name})
				}
			}
		}
	}
	return withAliases(seed, all)
}

// OfPattern adds the earlier names of a defect that is named after a bug pattern. byFacts is its name without that.
func OfPattern(seed, byFacts cause.Defect, f cause.Facts) cause.Defect {
	if !takenForZooKeeper(f) {
		return seed
	}
	return withAliases(seed, append(aliasesOf(WithAliases(seed, f)), alias{withNeeds, byFacts.Name}))
}

// OfRun picks the violation that names a run: the first with a cause, or else the first. Earlier releases chose in the
// same way among their own names, so what they would have chosen instead becomes an alias.
func OfRun(candidates []cause.Violated, name func(cause.Violated) cause.Defect) (chosen int, seed cause.Defect) {
	var all []alias
	searching := withNeeds // the latest form whose release may have found no cause yet
	for i := 0; i < len(candidates) && searching >= namesOnly; i++ {
		next := name(candidates[i])
		if i == 0 || !cause.HasCause(seed.Name) && cause.HasCause(next.Name) {
			lackedCause := func(a alias) bool { return a.upTo == withNeeds && !cause.HasCause(a.name) }
			if i > 0 && slices.ContainsFunc(aliasesOf(next), lackedCause) {
				all = append(all, alias{withNeeds, seed.Name})
			}
			chosen, seed = i, next
		} else if next.Name != seed.Name && cause.HasCause(next.Name) {
			all = append(all, alias{searching, next.Name})
		}
		unnamed := namesOnly - 1
		for _, a := range aliasesOf(next) {
			if a.upTo = min(a.upTo, searching); !cause.HasCause(a.name) {
				unnamed = max(unnamed, a.upTo)
			}
			if i == chosen || cause.HasCause(a.name) {
				all = append(all, a)
			}
		}
		if cause.HasCause(next.Name) {
			searching = unnamed
		}
	}
	reported := func(v cause.Violated) bool { return v.Violation.Kind != checker.KindForeignRenewal }
	if seed = withAliases(seed, all); !slices.ContainsFunc(candidates, reported) {
		seed.Formerly = unreported
	}
	return chosen, seed
}
