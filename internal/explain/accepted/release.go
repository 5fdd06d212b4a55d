package accepted

import (
	_ "embed" // for counted.txt
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// Users do not update their entries. This file has the rules that keep those of releases up to 4511a4a1 valid, which
// do not say which release printed them. examples/internal/gates tests the rules with recorded entries.

// IsExact reports whether an entry was printed after 4511a4a1.
func IsExact(entry impl.KnownDefect) bool { return entry.Needs != "" }

// countedScenarios has a line for each scenario that an entry's count refers to, with the most default seeds that it
// may have. The list never grows, so a scenario that is added to the suite cannot push a count over its limit.
//
//go:embed counted.txt
var countedScenarios string

// additions lists the scenarios that each release has added to the counted ones, the oldest first.
var additions = [][]string{
	{},                                   // 0f9f2e40
	{"extremes"},                         // 136acdfb
	{"steps", "job-steps", "loop-steps"}, // 4511a4a1 and 2dcf3828
	{ // 09924f68, 821d2c2b, ca5355ba, 51a622b8, 7f16eeb2 and 3066aaff
		"cluster-down", "empty-directory", "missed-timeout", "refused-writes", "removed-node", "replica-partition",
		"sequence-overflow", "job-replica-partition", "job-sequence-overflow", "loop-replica-partition",
		"loop-sequence-overflow",
	},
	{"late-start"}, // 006e92f2 and 70aa7684
	{"late-reply", "loop-removed-node"},
}

// Counts reports whether the default seeds of a scenario of the suite are part of an entry's count.
func Counts(scenario string) bool {
	return strings.Contains("\n"+countedScenarios, "\n"+baseName(scenario)+" ")
}

// baseName removes the suffix of a scenario's variants for other kinds of locks.
func baseName(scenario string) string {
	return strings.TrimSuffix(strings.TrimSuffix(scenario, "-read"), "-keys")
}

// Suites returns, for each release, a test of whether its suite had a scenario. An entry for other seeds than the
// default ones counts the whole suite of its release.
func Suites() (suites []func(scenario string) bool) {
	for i := range additions {
		added := slices.Concat(additions[:i+1]...)
		suites = append(suites, func(scenario string) bool {
			return Counts(scenario) || slices.Contains(added, baseName(scenario))
		})
	}
	return suites
}

// form is all that an entry tells of the release that printed it.
type form int

const (
	namesOnly form = iota
	withSignatures
	withNeeds
)

// lastReleases has, for each form, the last release whose names have been corrected since.
var lastReleases = [...]string{namesOnly: "0f9f2e40", withSignatures: "4511a4a1", withNeeds: "2dcf3828"}

func formOf(entry impl.KnownDefect) form {
	if IsExact(entry) {
		return withNeeds
	} else if entry.Signatures != "" {
		return withSignatures
	}
	return namesOnly
}

// CountsSeed reports whether a seed with that former name counts against an entry's limit. It does not if the entry's
// release may have lacked the check that fails it, or counted leaks in another way.
func CountsSeed(entry impl.KnownDefect, formerly string) bool {
	return (formOf(entry) != namesOnly || formerly != unreported) && !acceptsAllLeaks(entry)
}

// PredateOversleep reports whether a lock's entries may all be from 0f9f2e40, whose waiters skipped no attempts. Other
// traces could show a known bug under a name that they do not list.
func PredateOversleep(entries []impl.KnownDefect) bool {
	defects := slices.DeleteFunc(slices.Clone(entries), func(k impl.KnownDefect) bool { return IsWarning(k.Name) })
	return len(defects) > 0 && !slices.ContainsFunc(defects, func(k impl.KnownDefect) bool {
		return formOf(k) != namesOnly
	})
}

// WasOverreported reports whether an earlier release reported a defect for code that does not have it. Its entry must
// not fail for being stale, since the user has fixed nothing. Up to 09924f68 that were leaks, and up to 3066aaff the
// errors of a lock that now gets the warning undeclared-error. 70aa7684 did so for open calls that now get hung-call.
func WasOverreported(name string, warnings []string) bool {
	return name == cause.OfCrash(cause.Leak).Name ||
		name == "errors/needless/acquire" && slices.Contains(warnings, "undeclared-error") ||
		slices.ContainsFunc(warnings, func(warning string) bool { return BecameWarning(name, warning) })
}

// BecameWarning reports whether seeds that had a defect in 70aa7684 can now have only a warning. Its entry then keeps
// that warning from failing a strict test.
func BecameWarning(defect, warning string) bool {
	return warning == "hung-call" && strings.HasPrefix(defect, "stuck/open/")
}

// SignatureFor is the signature of a seed in the form in which an entry lists it.
func SignatureFor(entry impl.KnownDefect, seed cause.Defect) string {
	switch {
	case IsExact(entry) || seed.FormerSignature == "":
		return seed.Signature
	case seed.FormerSignature == cause.NoSignature:
		return ""
	}
	return seed.FormerSignature
}

// coveredFormerly is Covers for an entry that is not exact. One without signatures accepts all.
func coveredFormerly(entry impl.KnownDefect, signature string) bool {
	listed := Split(entry.Signatures)
	isFailure := func(s string) bool { return strings.HasSuffix(s, cause.CommandFailed) }
	if signature == cause.ConnectFailed && slices.ContainsFunc(listed, isFailure) {
		return true // any command can fail in this way
	}
	return entry.Signatures == "" || slices.ContainsFunc(listed, func(s string) bool { return standsFor(s, signature) })
}

// standsFor reports whether a listed signature is the start of another, or is what 136acdfb printed for it.
func standsFor(listed, signature string) bool {
	return startsWith(normal(signature), listed) || listed == withoutFailure(signature)
}

// widenedFormerly reports whether a signature lacks the last words of a listed one, as when a check was dropped.
func widenedFormerly(entry impl.KnownDefect, signature string) bool {
	return slices.ContainsFunc(Split(entry.Signatures), func(s string) bool { return startsWith(s, normal(signature)) })
}

func startsWith(signature, start string) bool {
	own, first := words(signature), words(start)
	return len(first) <= len(own) && slices.Equal(first, own[:len(first)])
}

// withoutFailure is what 136acdfb printed for a signature. It left out the command that failed, and took a failed
// connection for a background request.
func withoutFailure(signature string) string {
	if signature == cause.ConnectFailed {
		return cause.Background
	}
	if method, command, _ := strings.Cut(signature, ":"); strings.HasSuffix(command, cause.CommandFailed) {
		return method
	}
	return signature
}

// Refine returns an entry's signatures with those of some seeds. The seeds' own replace the ones that an earlier
// release has printed for them.
func Refine(entry impl.KnownDefect, seeds ...cause.Defect) string {
	kept, own := Split(entry.Signatures), []string(nil)
	for _, seed := range seeds {
		if own = append(own, seed.Signature); !IsExact(entry) {
			kept = slices.DeleteFunc(kept, func(listed string) bool { return standsFor(listed, SignatureFor(entry, seed)) })
		}
	}
	return Add(strings.Join(kept, separator), own...)
}
