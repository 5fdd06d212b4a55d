package accepted

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/visible"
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
	kept, all := []string(nil), Split(list)
	for _, s := range signatures {
		all = append(all, cause.ForEachKey(s)...)
	}
	for _, s := range all {
		if s = normal(s); s != "" && !slices.ContainsFunc(kept, func(k string) bool { return parse(k).covers(parse(s)) }) {
			kept = append(slices.DeleteFunc(kept, func(k string) bool { return parse(s).covers(parse(k)) }), s)
		}
	}
	slices.SortStableFunc(kept, func(a, b string) int { return slices.Compare(words(a), words(b)) })
	return strings.Join(kept, separator+" ")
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

// parts are those of a signature such as "pay(): DEL after GET on lock:{id}".
type parts struct {
	entry  string // "pay()"; "" = it names no entry point
	action string // "pay(): DEL after GET"
	key    string // "lock:{id}"; "" = it names none
	// mistake is "" if it names none.
	mistake cause.Mistake
}

func parse(signature string) (p parts) {
	signature, p.mistake = cause.CutMistake(signature)
	if !strings.HasPrefix(signature, cause.Invariant) && !strings.HasPrefix(signature, cause.FatalError) {
		signature, p.key, _ = strings.Cut(signature, cause.KeyMark)
	}
	first, _, _ := strings.Cut(signature, " ")
	if first = strings.TrimSuffix(first, ":"); strings.HasSuffix(first, cause.EntryMark) {
		p.entry = first
	}
	p.action = strings.Join(words(signature), " ")
	return p
}

// covers reports whether another signature is the same, or narrower. "Unlock: DEL" covers "Unlock: DEL after GET": a
// further check narrows a bug, whereas a dropped one widens it. A signature without a key covers every key, and a
// method with only its colon covers every command.
func (p parts) covers(other parts) bool {
	return p.coversMistake(other) && (p.key == "" || p.key == other.key) && (p.action == other.action ||
		strings.HasPrefix(other.action, p.action+" after ") ||
		strings.HasSuffix(p.action, ":") && strings.HasPrefix(other.action, p.action+" "))
}

// coversMistake is true of all mistakes for a signature that names none.
func (p parts) coversMistake(other parts) bool { return p.mistake == "" || p.mistake == other.mistake }

// anyListed reports whether a signature of an entry passes a test.
func anyListed(entry impl.KnownDefect, test func(parts) bool) bool {
	return slices.ContainsFunc(Split(entry.Signatures), func(s string) bool { return test(parse(s)) })
}

// Covers reports whether an entry accepts the signature of a seed with its name.
func Covers(entry impl.KnownDefect, seed cause.Defect) bool { return len(Uncovered(entry, seed)) == 0 }

// Uncovered lists what an entry's signatures lack for a seed. An entry without signatures lacks none, and a seed that
// blames no call gives no sign of another bug.
func Uncovered(entry impl.KnownDefect, seed cause.Defect) []string {
	if entry.Signatures == "" || seed.Signature == "" || seed.Signature == cause.Unattributed {
		return nil
	}
	return slices.DeleteFunc(cause.ForEachKey(seed.Signature), func(signature string) bool {
		own := parse(normal(signature))
		return anyListed(entry, func(listed parts) bool {
			// Any command can fail for want of a connection.
			return listed.covers(own) || listed.entry == own.entry && strings.HasSuffix(own.action, cause.ConnectFailed) &&
				strings.HasSuffix(listed.action, cause.CommandFailed) && listed.coversMistake(own)
		})
	})
}

// CoversPlace is Covers, whichever mistakes the entry lists.
func CoversPlace(entry impl.KnownDefect, seed cause.Defect) bool {
	places := Split(entry.Signatures)
	for i := range places {
		places[i], _ = cause.CutMistake(places[i])
	}
	entry.Signatures = strings.Join(places, separator)
	return Covers(entry, seed)
}

// MayBeRelated reports whether a seed that an entry does not cover can still show the accepted bug. It cannot if it has
// dropped a check of a listed signature, or if none has its entry point, key and mistake.
func MayBeRelated(entry impl.KnownDefect, seed cause.Defect) bool {
	if cause.IsLeakSignature(seed.Signature) { // different goroutines can wait at one line of a helper
		return false
	}
	return !slices.ContainsFunc(Uncovered(entry, seed), func(signature string) bool {
		own := parse(normal(signature))
		place := own
		place.mistake = ""
		return anyListed(entry, place.covers) || !anyListed(entry, func(listed parts) bool {
			return listed.entry == own.entry && listed.key == own.key && listed.coversMistake(own)
		})
	})
}
