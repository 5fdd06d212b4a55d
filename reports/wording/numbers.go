package wording

import (
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Duration renders a round number of seconds in the unit that suits it.
func Duration(s float64) string {
	unit := "s"
	for _, smaller := range []string{"ms", "µs", "ns"} {
		if s > 0.9999 {
			break
		}
		s, unit = s*1000, smaller
	}
	return Count(s) + " " + unit
}

// Count writes a number with up to six significant digits.
func Count(n float64) string { return strconv.FormatFloat(n, 'g', 6, 64) }

// Seconds writes nanoseconds as seconds, for a CSV file.
func Seconds(ns int64) string { return quantity.Decimal(time.Duration(ns), 9) }

// Integer writes a whole number.
func Integer(n int64) string { return strconv.FormatInt(n, 10) }

// Decimal writes a number with a fixed number of decimals.
func Decimal(x float64, digits int) string { return strconv.FormatFloat(x, 'f', digits, 64) }

// IfKnown leaves a table's cell empty if its value is not known.
func IfKnown(cell string, known bool) string {
	if !known {
		return ""
	}
	return cell
}
