package quantity

import (
	"math"
	"math/big"
	"regexp"
	"strings"
)

// The units of an Amount.
const (
	Time    = "s"
	Leases  = "leases"
	Percent = "%"
	PPM     = "ppm"
)

// Billion is the number of billionths in one, and of nanoseconds in a second.
const Billion = 1_000_000_000

// Amount is the value of a varied quantity: a number or a range, with its unit. A time counts in seconds.
type Amount struct {
	Low, High *big.Rat
	Unit      string // "" for a plain number
}

var (
	plainNumber = regexp.MustCompile(
		`^([+-]?(\d{1,30}(\.\d{0,30})?|\.\d{1,30})([eE][+-]?\d{1,3})?|(0|[1-9]\d{0,8})/[1-9]\d{0,8})$`)
	countedUnit = regexp.MustCompile(`(?i)\s*(leases?|ppm|%)$`)
	leadingUnit = regexp.MustCompile(`^ ?(%|\pL+)`)
)

// ParseAmount reads a value such as 3, 1/4, 200ms, 0.5 leases, 5%, 200ppm, or a range such as 1..3ms.
func ParseAmount(text string) (Amount, bool) {
	first, second, err := Ends(strings.TrimSpace(text))
	if err != nil {
		return Amount{}, false
	}
	low, lowUnit := parseEnd(first)
	high, unit := parseEnd(second)
	if low == nil || high == nil || lowUnit != "" && lowUnit != unit {
		return Amount{}, false
	}
	return Amount{low, high, unit}, true
}

// parseEnd returns nil for a text that is no number.
func parseEnd(text string) (number *big.Rat, unit string) {
	suffix := countedUnit.FindString(text)
	digits := strings.TrimSuffix(text, suffix)
	if plainNumber.MatchString(digits) {
		number, _ = new(big.Rat).SetString(digits)
		return number, unitNamed(suffix)
	}
	d, err := ParseDuration(text)
	if err != nil {
		return nil, ""
	}
	return big.NewRat(int64(d), Billion), Time
}

// unitNamed returns the usual spelling of a unit; "" if the word is none.
func unitNamed(word string) string {
	switch word = strings.ToLower(strings.TrimSpace(word)); word {
	case "lease", Leases:
		return Leases
	case Percent, PPM:
		return word
	}
	return units[word]
}

// CutUnit splits a text such as "ms at 2s" into its leading unit and the rest. The unit is "" if there is none.
func CutUnit(text string) (unit, rest string) {
	word := leadingUnit.FindString(text)
	unit = unitNamed(word)
	if unit == "" {
		return "", text
	}
	return unit, text[len(word):]
}

// ImpliedUnit is the unit of a varied quantity's plain numbers, such as "ms" for "pause c1 for ?ms at 2s".
func ImpliedUnit(varied string) string {
	_, after, isFault := strings.Cut(varied, "?")
	switch {
	case isFault:
		unit, _ := CutUnit(after)
		return unit
	case strings.HasPrefix(varied, "drift "):
		return PPM
	case varied == "readers":
		return Percent
	}
	return ""
}

// WithImpliedUnit gives a plain number the ImpliedUnit of its quantity. Any other value stays as it is.
func WithImpliedUnit(value, varied string) string {
	amount, numeric := ParseAmount(value)
	if !numeric || amount.Unit != "" {
		return value
	}
	return WithUnit(value, ImpliedUnit(varied))
}

// WithUnit writes a number with its unit, as a scenario has it.
func WithUnit(number, unit string) string {
	if unit == Leases {
		return number + " " + unit
	}
	return number + unit
}

// Middle is the number itself, or the middle of a range.
func (a Amount) Middle() *big.Rat {
	sum := new(big.Rat).Add(a.Low, a.High)
	return sum.Quo(sum, big.NewRat(2, 1))
}

// IsRange reports whether the ends differ.
func (a Amount) IsRange() bool { return a.Low.Cmp(a.High) != 0 }

// IsZero reports whether both ends are zero, which is the same in every unit.
func (a Amount) IsZero() bool { return a.Low.Sign() == 0 && a.High.Sign() == 0 }

// Times multiplies the middle. The result is not exact if it was truncated, or limited to 64 bits.
func (a Amount) Times(factor int64) (n int64, exact bool) {
	product := new(big.Rat).Mul(a.Middle(), big.NewRat(factor, 1))
	whole := new(big.Int).Quo(product.Num(), product.Denom())
	if !whole.IsInt64() {
		return int64(whole.Sign()) * math.MaxInt64, false
	}
	return whole.Int64(), product.IsInt()
}
