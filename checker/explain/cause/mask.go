package cause

import (
	"regexp"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// A signature must not change with the values that a test happens to use, so they are masked in keys and messages.
const (
	placeholder = "{id}"
	masked      = "\x00" // stands for the placeholder until all values are found

	mostKeyRunes, mostMessageWords = 60, 8
)

var (
	// generated matches a UUID, whose groups can lack digits, and any other word with a digit.
	generated    = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[\pL\d]*\d[\pL\d]*`)
	maskedValues = regexp.MustCompile(`\x00([^\pL\s\x00]*\x00)*`)
	// sequentialNode is the last part of a path. Each client library names such nodes in its own way.
	sequentialNode = regexp.MustCompile(`^(/.*)/[^/]*\d{10}$`)
)

// mask replaces the inputs and the generated values in a text. Inputs come longest first, and count as whole words:
// the input "a" turns "balance:a:2024-01-31" into "balance:{id}".
func mask(text string, inputs []string) string {
	for _, input := range inputs {
		word := regexp.MustCompile(`(?i)(^|[^\pL\d])` + regexp.QuoteMeta(strings.ToValidUTF8(input, "?")) + `($|[^\pL\d])`)
		for range 2 { // neighbors share a separator, so one pass skips every second one
			text = word.ReplaceAllString(text, "${1}"+masked+"${2}")
		}
	}
	return maskedValues.ReplaceAllString(generated.ReplaceAllString(text, masked), placeholder)
}

// keyPattern is a key as a signature has it: one word without values.
func keyPattern(key string, inputs []string) string {
	words := strings.Fields(mask(sequentialNode.ReplaceAllString(key, "$1"), inputs))
	if len(words) == 0 {
		return `""`
	}
	pattern := []rune(strings.Join(words, "_"))
	return string(pattern[:min(len(pattern), mostKeyRunes)])
}

// KeyPattern is a key as one printable word, without its generated values.
func KeyPattern(key string) string { return visible.Line(keyPattern(key, nil)) }

// gist is the start of a message without values. It ends before the first quotation, list or other printed data.
func gist(message string, inputs []string) string {
	if i := strings.IndexAny(message, "[({\"'`="); i >= 0 {
		message = message[:i]
	}
	words := strings.Fields(strings.ReplaceAll(mask(message, inputs), "-"+placeholder, placeholder))
	return strings.TrimRight(strings.Join(words[:min(len(words), mostMessageWords)], " "), " ,;:.")
}
