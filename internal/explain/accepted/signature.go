package accepted

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// An entry lists its signatures in one string, which keeps the exported entry types comparable.
const separator = ";"

// normal is a signature as an entry spells it. Its commands come from the lock, and may contain anything.
func normal(signature string) string {
	return visible.Line(strings.Join(strings.Fields(strings.ReplaceAll(signature, separator, ",")), " "))
}

// Split returns the signatures in a list.
func Split(list string) (signatures []string) {
	for s := range strings.SplitSeq(list, separator) {
		if s = strings.Join(strings.Fields(s), " "); s != "" {
			signatures = append(signatures, s)
		}
	}
	return signatures
}

// Add extends a list by the signatures that it does not cover. The result is sorted, and no item covers another.
func Add(list string, signatures ...string) string {
	all := Split(list)
	for _, s := range signatures {
		all = append(all, normal(s))
	}
	// A signature comes before those that it covers.
	slices.SortStableFunc(all, func(a, b string) int { return slices.Compare(words(a), words(b)) })
	var kept []string
	for _, s := range all {
		if s != "" && !covered(kept, s) {
			kept = append(kept, s)
		}
	}
	return strings.Join(kept, separator+" ")
}

// covered reports whether a signature is listed, or adds words to a listed one. "Unlock: DEL" covers "Unlock: DEL after
// GET": a further check narrows a bug, whereas a dropped one widens it.
func covered(listed []string, signature string) bool {
	own := words(signature)
	return slices.ContainsFunc(listed, func(s string) bool {
		start := words(s)
		return len(start) <= len(own) && slices.Equal(start, own[:len(start)])
	})
}

// synonyms are commands that a client library, or another version of it, sends for the same operation.
var synonyms = map[string]string{
	"SETNX": "SET", "SETEX": "SET", "PSETEX": "SET", "UNLINK": "DEL", "HMSET": "HSET",
	"EXPIRE": "PEXPIRE", "EXPIREAT": "PEXPIREAT", "CREATE2": "CREATE",
}

// words is a signature as it is compared.
func words(signature string) []string {
	all := strings.Fields(signature)
	for i, word := range all {
		all[i] = cmp.Or(synonyms[word], word)
	}
	return all
}

// Covers reports whether an entry accepts a signature of its name. An entry without signatures accepts all. A seed
// without one gives no sign of another bug.
func Covers(entry impl.KnownDefect, signature string) bool {
	listed := Split(entry.Signatures)
	isFailure := func(s string) bool { return strings.HasSuffix(s, cause.CommandFailed) }
	if signature == cause.ConnectFailed && slices.ContainsFunc(listed, isFailure) {
		return true // any command can fail in this way
	}
	return entry.Signatures == "" || signature == "" || covered(listed, normal(signature)) ||
		slices.Contains(listed, formerSignature(signature))
}

// Widens reports whether a signature lacks the last words of a listed one, as when a check was dropped.
func Widens(entry impl.KnownDefect, signature string) bool {
	return slices.ContainsFunc(Split(entry.Signatures), func(s string) bool {
		return covered([]string{normal(signature)}, s)
	})
}
