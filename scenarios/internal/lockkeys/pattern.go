package lockkeys

import (
	"regexp"
	"slices"
	"strings"
)

// Pattern is a key, or a family of keys.
type Pattern struct {
	// Text has a * for each part that varies.
	Text string

	syntax *regexp.Regexp // nil if Text is the only key
}

// Matches reports whether a key is one of the family.
func (p Pattern) Matches(key string) bool {
	if p.syntax == nil {
		return key == p.Text
	}
	return p.syntax.MatchString(runeForEachByte(key))
}

func (p Pattern) equal(other Pattern) bool {
	if p.syntax == nil || other.syntax == nil {
		return p == other
	}
	return p.syntax.String() == other.syntax.String()
}

// runeForEachByte lets a regular expression match binary keys.
func runeForEachByte(key string) string {
	runes := make([]rune, len(key))
	for i := range runes {
		runes[i] = rune(key[i])
	}
	return string(runes)
}

// builder writes the text and the syntax of a pattern side by side.
type builder struct{ text, syntax string }

func (b *builder) literal(part string) {
	b.text, b.syntax = b.text+part, b.syntax+regexp.QuoteMeta(runeForEachByte(part))
}

func (b *builder) wildcard(syntax string) { b.text, b.syntax = b.text+"*", b.syntax+syntax }

func (b *builder) pattern() Pattern {
	return Pattern{b.text, regexp.MustCompile("(?s)^" + b.syntax + "$")}
}

// Glob is a declared pattern. A * stands for any text, and a ? for one byte.
func Glob(text string) Pattern {
	wildcards := strings.NewReplacer(`\\`, `\\`, `\*`, ".*", `\?`, ".")
	return (&builder{text, wildcards.Replace(regexp.QuoteMeta(runeForEachByte(text)))}).pattern()
}

var (
	token          = regexp.MustCompile(`(?s)[[:alnum:]]+|.`)
	word           = regexp.MustCompile(`^[[:alnum:]]+$`)
	number         = regexp.MustCompile(`\d+`)
	sequentialNode = regexp.MustCompile(`^(/.*/|/)([^/]*)\d{10}$`)
)

// generalize returns the narrowest pattern for the two names that one lock has had.
func generalize(first, second string) Pattern {
	var b builder
	switch x, y := sequentialNode.FindStringSubmatch(first), sequentialNode.FindStringSubmatch(second); {
	case x != nil && y != nil:
		// The nodes of a queue have a directory to themselves, and each client names its own. The root is shared.
		if b.merge(x[1], y[1]); x[1] == "/" {
			b.merge(x[2], y[2])
		}
		b.wildcard(`[^/]*\d{10}`)
	case first == second:
		return Pattern{Text: first}
	default:
		b.merge(first, second)
	}
	return b.pattern()
}

// merge compares two names word by word. If their punctuation differs, only their common ends are kept.
func (b *builder) merge(first, second string) {
	x, y := token.FindAllString(first, -1), token.FindAllString(second, -1)
	if slices.EqualFunc(x, y, func(s, t string) bool { return s == t || word.MatchString(s) && word.MatchString(t) }) {
		for i := range x {
			b.mergeTokens(x[i], y[i])
		}
		return
	}
	for ; len(x) > 0 && len(y) > 0 && x[0] == y[0]; x, y = x[1:], y[1:] {
		b.literal(x[0])
	}
	common := 0
	for common < min(len(x), len(y)) && x[len(x)-1-common] == y[len(y)-1-common] {
		common++
	}
	b.wildcard(".*")
	b.literal(strings.Join(x[len(x)-common:], ""))
}

func (b *builder) mergeTokens(x, y string) {
	switch digits := number.ReplaceAllLiteralString(x, `\d+`); {
	case x == y:
		b.literal(x)
	case digits == number.ReplaceAllLiteralString(y, `\d+`):
		b.wildcard(digits)
	default:
		b.wildcard("[[:alnum:]]+")
	}
}
