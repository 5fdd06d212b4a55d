package accepted

import (
	_ "embed" // for counted.txt
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// An entry does not say which release printed it, and users do not update theirs. This file has every rule that keeps
// an earlier release's entries valid. examples/internal/gates tests them with recorded entries.

// countedScenarios has a line for each scenario that an entry's count refers to, with the most default seeds that it
// may have. The list never grows, so a scenario that is added to the suite cannot push a count over its limit.
//
//go:embed counted.txt
var countedScenarios string

// additions lists the scenarios that each release has added to the counted ones, the oldest first.
var additions = [][]string{
	{},                                   // 0f9f2e40
	{"extremes"},                         // 136acdfb
	{"steps", "job-steps", "loop-steps"}, // 4511a4a1
}

// Counts reports whether the default seeds of a scenario of the suite are part of an entry's count.
func Counts(scenario string) bool {
	file := strings.TrimSuffix(strings.TrimSuffix(scenario, "-read"), "-keys") // its variants for other kinds of locks
	return strings.Contains("\n"+countedScenarios, "\n"+file+" ")
}

// Suites returns, for each release, a test of whether its suite had a scenario. An entry for other seeds than the
// default ones counts the whole suite of its release.
func Suites() (suites []func(scenario string) bool) {
	for i := range additions {
		added := slices.Concat(additions[:i+1]...)
		suites = append(suites, func(scenario string) bool { return Counts(scenario) || slices.Contains(added, scenario) })
	}
	return suites
}

// predatesSignatures reports whether an entry may be from 0f9f2e40, which wrote none.
func predatesSignatures(entry impl.KnownDefect) bool { return entry.Signatures == "" }

// Inherits reports whether an entry accepts the seeds that 0f9f2e40 gave the name formerly.
func Inherits(entry impl.KnownDefect, formerly string) bool {
	return predatesSignatures(entry) && entry.Name == formerly
}

// Corrected reports whether an entry accepts a seed whose cause has been corrected since 136acdfb, which gave it the
// name previously. The seed's signature is that of another request now, and is not compared.
func Corrected(entry impl.KnownDefect, previously string) bool { return entry.Name == previously }

// CountsSeed reports whether a seed with that former name counts against an entry's limit. It does not if the entry's
// release may have lacked the check that fails it.
func CountsSeed(entry impl.KnownDefect, formerly string) bool {
	return !predatesSignatures(entry) || formerly != cause.Unreported
}

// Owner names the entry for which a seed counts. If both its name and an earlier one are accepted,
// either may be right, and preferFormer decides.
func Owner(entries []impl.KnownDefect, seed cause.Defect, preferFormer bool) string {
	named := func(k impl.KnownDefect) bool { return k.Name == seed.Name && Covers(k, seed.Signature) }
	if slices.ContainsFunc(entries, func(k impl.KnownDefect) bool { return Corrected(k, seed.Previously) }) &&
		(preferFormer || !slices.ContainsFunc(entries, named)) {
		return seed.Previously
	}
	inherits := func(k impl.KnownDefect) bool { return Inherits(k, seed.Formerly) }
	claims := func(k impl.KnownDefect) bool { return named(k) && (!predatesSignatures(k) || !preferFormer) }
	if slices.ContainsFunc(entries, inherits) && !slices.ContainsFunc(entries, claims) {
		return seed.Formerly
	}
	return seed.Name
}

// PredateOversleep reports whether a lock's entries may all be from 0f9f2e40, whose waiters skipped no attempts. Other
// traces could show a known bug under a name that they do not list.
func PredateOversleep(entries []impl.KnownDefect) bool {
	defects := slices.DeleteFunc(slices.Clone(entries), func(k impl.KnownDefect) bool { return IsWarning(k.Name) })
	return len(defects) > 0 && !slices.ContainsFunc(defects, func(k impl.KnownDefect) bool {
		return !predatesSignatures(k)
	})
}

// OnlyOfLocks reports whether a job or a loop can no longer have a defect that 136acdfb reported for it. Its entry is
// then not stale, since the user has fixed nothing.
func OnlyOfLocks(name string) bool { return name == cause.OfCrash(cause.Leak).Name }

// formerSignature is what 136acdfb printed for a signature. It left out the command that failed, and took a failed
// connection for a background request.
func formerSignature(signature string) string {
	if signature == cause.ConnectFailed {
		return cause.Background
	}
	if method, command, _ := strings.Cut(signature, ":"); strings.HasSuffix(command, cause.CommandFailed) {
		return method
	}
	return signature
}

// Refine replaces the signatures of 136acdfb in a list by the more exact ones that have occurred in their place.
func Refine(list string, occurred ...string) string {
	kept, exact := Split(list), []string(nil)
	for _, s := range occurred {
		if former := formerSignature(s); slices.Contains(Split(list), former) && !slices.Contains(occurred, former) {
			kept, exact = slices.DeleteFunc(kept, func(listed string) bool { return listed == former }), append(exact, s)
		}
	}
	if exact == nil {
		return list
	}
	return Add(strings.Join(kept, separator), exact...)
}
