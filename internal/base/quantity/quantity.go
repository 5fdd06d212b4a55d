package quantity

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Seconds renders simulated time as "10.004 s", rounded to the millisecond.
func Seconds(d time.Duration) string { return Decimal(d, 3) + " s" }

// Span renders two ends of an interval, "from 10.004 s to 12.310 s", with as many decimals as it takes to tell
// them apart, and an instant as "at 10.004 s".
func Span(from, to time.Duration) string {
	if from == to {
		return "at " + Seconds(from)
	}
	for _, digits := range []int{3, 6} {
		if a, b := Decimal(from, digits), Decimal(to, digits); a != b {
			return fmt.Sprintf("from %s s to %s s", a, b)
		}
	}
	return fmt.Sprintf("from %s s to %s s", Decimal(from, 9), Decimal(to, 9))
}

// Length renders how long something lasted, with more decimals where it lasted less than a millisecond.
func Length(d time.Duration) string {
	for _, digits := range []int{3, 6} {
		if text := Decimal(d, digits); d == 0 || text != Decimal(0, digits) {
			return text + " s"
		}
	}
	return Decimal(d, 9) + " s"
}

// Decimal renders d in seconds with the given number of decimals, rounding half away from zero.
func Decimal(d time.Duration, digits int) string {
	sign, ns := "", uint64(d)
	if d < 0 {
		sign, ns = "-", -ns
	}
	unit := uint64(1)
	for range 9 - digits {
		unit *= 10
	}
	ticks, perSecond := (ns+unit/2)/unit, uint64(time.Second)/unit
	return sign + strconv.FormatUint(ticks/perSecond, 10) + fmt.Sprintf(".%0*d", digits, ticks%perSecond)
}

// Plural renders a count with its noun: "1 level", "2 levels".
func Plural[N int | int64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// List renders names as a sentence has them: "c1", "c1 and c2", "c1, c2 and c3".
func List(names []string) string {
	if len(names) == 0 {
		return "nobody"
	}
	return join(names, " and ")
}

// Choice renders what there is to choose from: "c1", "c1 or c2", "c1, c2 or c3".
func Choice(names []string) string { return join(names, " or ") }

func join(names []string, conjunction string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + conjunction + names[last]
}

// Literal writes a duration as faults and scenarios have it, the shortest text that time.ParseDuration reads: "1.5s",
// "90us", "1m", "2h30m".
func Literal(d time.Duration) string {
	text := strings.Replace(d.String(), "µs", "us", 1)
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}
