package accepted

import (
	"slices"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// Fit says how well an entry matches a seed. From Renamed on, the entry accepts it.
type Fit int

// The fits, from the worst to the best.
const (
	OtherName      Fit = iota
	OtherSignature     // the name matches, and no listed signature does
	Renamed            // the entry's release can have given the seed that name, with the signature of another request
	Listed
)

// Match compares an entry with a seed.
func Match(entry impl.KnownDefect, seed cause.Defect) Fit {
	switch {
	case entry.Name == seed.Name && Covers(entry, seed):
		return Listed
	case hadName(seed, entry.Name, formOf(entry)) && (!IsExact(entry) || sharesEntryPoint(entry, seed)):
		return Renamed
	case entry.Name == seed.Name:
		return OtherSignature
	}
	return OtherName
}

func hadName(seed cause.Defect, name string, in form) bool {
	return slices.ContainsFunc(aliasesOf(seed), func(a alias) bool { return in <= a.upTo && cause.Matches(a.name, name) })
}

// sharesEntryPoint is also true if a listed signature names none.
func sharesEntryPoint(entry impl.KnownDefect, seed cause.Defect) bool {
	own := parse(normal(seed.Signature)).entry
	return anyListed(entry, func(listed parts) bool { return own == "" || listed.entry == "" || listed.entry == own })
}

// Owner names the entry for which a seed counts. If one release can have printed both the entry with its name and one
// with an alias, either may be right, and preferFormer decides.
func Owner(entries []impl.KnownDefect, seed cause.Defect, preferFormer bool) string {
	own := slices.IndexFunc(entries, func(k impl.KnownDefect) bool { return Match(k, seed) == Listed })
	for _, k := range entries {
		if Match(k, seed) == Renamed && (own < 0 || preferFormer && hadName(seed, k.Name, formOf(entries[own]))) {
			return k.Name
		}
	}
	return seed.Name
}
