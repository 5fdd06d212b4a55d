package quantity

import (
	"strings"
	"time"
)

// ParseBillionths reads a decimal number without a unit, such as 0.25, as a fixed-point number.
func ParseBillionths(text string) (n int64, ok bool) {
	d, err := time.ParseDuration(text + "s")
	return int64(d), err == nil && strings.Trim(text, "+-.0123456789") == ""
}

// Billionths is the inverse of ParseBillionths.
func Billionths(n int64) string {
	return strings.TrimSuffix(strings.TrimRight(Decimal(time.Duration(n), 9), "0"), ".")
}
