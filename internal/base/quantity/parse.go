package quantity

import (
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// units maps the accepted spellings of time units to those of time.ParseDuration.
var units = map[string]string{
	"ns": "ns", "nsec": "ns", "nanosecond": "ns", "nanoseconds": "ns",
	"us": "us", "µs": "us", "μs": "us", "usec": "us", "microsecond": "us", "microseconds": "us",
	"ms": "ms", "msec": "ms", "millis": "ms", "millisecond": "ms", "milliseconds": "ms",
	"s": "s", "sec": "s", "secs": "s", "second": "s", "seconds": "s",
	"m": "m", "min": "m", "mins": "m", "minute": "m", "minutes": "m",
	"h": "h", "hr": "h", "hrs": "h", "hour": "h", "hours": "h",
}

var unitWord = regexp.MustCompile(`[\s\pZ]*\pL+[\s\pZ]*`)

// ParseDuration is time.ParseDuration that also accepts "200 ms", "200MS" and "1min".
func ParseDuration(text string) (time.Duration, error) {
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	d, err := time.ParseDuration(unitWord.ReplaceAllStringFunc(strings.TrimSpace(text), func(word string) string {
		if unit, known := units[strings.ToLower(strings.TrimSpace(word))]; known {
			return unit
		}
		return word
	}))
	if err != nil {
		return 0, fmt.Errorf("duration %q: want a number with a unit, such as 500ms or 1.5s", text)
	}
	return d, nil
}

// Ends splits a range such as "1ms..2ms". A single value is both ends. In "1..2ms" the unit applies to both.
func Ends(text string) (low, high string, err error) {
	low, high, isRange := strings.Cut(text, "..")
	if !isRange {
		return text, text, nil
	}
	if strings.HasPrefix(high, ".") {
		return "", "", fmt.Errorf("the range %.60q is ambiguous: write two dots, and a digit before a decimal point", text)
	}
	low, high = strings.TrimSpace(low), strings.TrimSpace(high)
	if unit := strings.TrimSpace(strings.TrimLeft(high, numeric)); isNumber(low) && isUnit(unit) {
		low += unit
	}
	return low, high, nil
}

const numeric = "+-.0123456789"

func isNumber(word string) bool { return word != "" && strings.Trim(word, numeric) == "" }

func isUnit(word string) bool {
	return units[strings.ToLower(word)] != "" || strings.EqualFold(word, "ppm") || word == "%"
}

// Continues reports whether next belongs to the quantity that word begins, as in "200 ms" and "1s .. 2s".
func Continues(word, next string) bool {
	const longest = 100 // keeps joining linear in the length of the line
	if len(word) > longest || !strings.ContainsAny(word[:1], numeric+"#") {
		return false
	}
	if strings.HasSuffix(word, "..") {
		return strings.ContainsAny(next[:1], numeric+"#")
	}
	unit, _, _ := strings.Cut(next, "..")
	return unit == "" || unicode.IsDigit(rune(word[len(word)-1])) && isUnit(unit)
}

// Fields is strings.Fields that makes one word of each quantity.
func Fields(text string) []string {
	var words []string
	for word := range strings.FieldsSeq(text) {
		if last := len(words) - 1; last >= 0 && Continues(words[last], word) {
			words[last] += word
		} else {
			words = append(words, word)
		}
	}
	return words
}

var shortNumber = regexp.MustCompile(`^[+-]?\d{1,30}(\.\d{0,30})?([eE][+-]?\d{1,2})?$`)

// Whole reads a 64-bit integer exactly, even if it is written as 1.0 or 2e9.
func Whole(text string) (int64, bool) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil || !shortNumber.MatchString(text) {
		return n, err == nil
	}
	n, ok := new(big.Rat).SetString(text)
	if !ok {
		return 0, false
	}
	return n.Num().Int64(), n.IsInt() && n.Num().IsInt64()
}

// Scaled multiplies a decimal number by a factor without a rounding error, and cuts off the fraction of the product.
func Scaled(text string, factor int64) (int64, bool) {
	if !shortNumber.MatchString(text) {
		return 0, false
	}
	n, _ := new(big.Rat).SetString(text)
	product := new(big.Int).Mul(n.Num(), big.NewInt(factor))
	product.Quo(product, n.Denom())
	return product.Int64(), product.IsInt64()
}

// ParseTime reads an RFC 3339 time. It also accepts a space for the T and an offset without a colon.
func ParseTime(text string) (time.Time, error) {
	text = strings.Replace(text, " ", "T", 1)
	if t, err := time.Parse("2006-01-02T15:04:05Z0700", text); err == nil {
		return t, nil
	}
	return time.Parse(time.RFC3339, text)
}
