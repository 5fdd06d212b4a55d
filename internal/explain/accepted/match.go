package accepted

import (
	"slices"
	"strings"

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
	case hadName(seed, entry.Name, formOf(entry)) && (!IsExact(entry) || mayHaveListed(entry, seed)):
		return Renamed
	case entry.Name == seed.Name:
		return OtherSignature
	}
	return OtherName
}

func hadName(seed cause.Defect, name string, in form) bool {
	return slices.ContainsFunc(aliasesOf(seed), func(a alias) bool { return in <= a.upTo && cause.Matches(a.name, name) })
}

// mayHaveListed keeps aliases from widening new entries, which look like those of 2dcf3828. A correction changes
// neither the entry point nor the key. Under the same name, it only gives a background request its call.
func mayHaveListed(entry impl.KnownDefect, seed cause.Defect) bool {
	own, agree := parse(normal(seed.Signature)), func(x, y string) bool { return x == "" || y == "" || x == y }
	return anyListed(entry, func(listed parts) bool {
		return listed.mistake == "" && agree(listed.entry, own.entry) && agree(listed.key, own.key) &&
			(entry.Name != seed.Name || strings.HasPrefix(listed.action, cause.Background))
	})
}

// Owner names the entry for which a seed counts. If one release can have printed both the entry with its name and one
// with an alias, either may be right, and preferFormer decides. Of several aliases, that with the most seeds is taken.
func Owner(entries []impl.KnownDefect, seed cause.Defect, preferFormer bool) string {
	own := slices.IndexFunc(entries, func(k impl.KnownDefect) bool { return Match(k, seed) == Listed })
	owner := impl.KnownDefect{Name: seed.Name, Seeds: -1}
	for _, k := range entries {
		mayOwn := own < 0 || preferFormer && hadName(seed, k.Name, formOf(entries[own]))
		if mayOwn && Match(k, seed) == Renamed && k.Seeds > owner.Seeds {
			owner = k
		}
	}
	return owner.Name
}
