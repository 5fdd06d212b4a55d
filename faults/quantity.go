package faults

import (
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// measure is a kind of number in a fault: how it is written and between which bounds it makes sense.
//
// Bounds are intervals and never depend on another number of the fault. Therefore everything that lies between two
// valid faults of the same shape is valid too, which is what lets a Template draw each number by itself.
type measure struct {
	such          string // what to expect, with an example
	least, most   int64
	duration      bool   // drawn on a readable grain, see grain
	fractional    bool   // counted in billionths
	signed        bool   // always written with its sign
	before, after string // what stands around the number
}

// maxDuration bounds every duration of a fault.
const maxDuration = int64(quantity.LongestSpan)

// The quantities of the grammar.
var (
	// length is how long something takes; nothing takes no time.
	length = measure{such: "a duration such as 2s", least: 1, most: maxDuration, duration: true}
	// instant is a time since the start of the run.
	instant = measure{such: "a time such as 2s", least: 0, most: maxDuration, duration: true}
	// spread is a size without direction; none means that the effect ends.
	spread = measure{such: "a duration such as 5ms", least: 0, most: maxDuration, duration: true}
	// unit is what a clock counts that should count milliseconds; one of less would show a time that no clock can.
	unit = measure{
		such: "a duration such as 1s, from 1ms to 1h", least: int64(time.Millisecond), most: int64(time.Hour), duration: true,
	}
	// shift is a signed duration. Zero is allowed: an offset of zero sets a clock right, and a range may span it.
	shift = measure{
		such: "a signed duration such as +2s", least: -maxDuration, most: maxDuration, duration: true, signed: true,
	}
	// rate is parts per million, from half speed to double speed. A clock that stands still is no clock.
	rate = measure{
		such: "whole parts per million such as +200ppm or +0.02%", least: -500_000, most: 1_000_000, signed: true,
		after: quantity.PPM,
	}
	// count is what a signed 32-bit counter can show.
	count = measure{such: "a number such as 2147483640", least: -1 << 31, most: 1<<31 - 1}
	// ordinal counts from one.
	ordinal = measure{such: "a number such as #2", least: 1, most: 1_000_000, before: "#"}
)

func (q measure) parse(text string) (int64, bool) {
	if q.duration {
		d, err := quantity.ParseDuration(text)
		return int64(d), err == nil
	}
	if percent, isPercent := strings.CutSuffix(text, quantity.Percent); isPercent && q.after == quantity.PPM {
		const billionthsPerPPM = quantity.Billion / 10_000
		value, ok := quantity.ParseBillionths(percent)
		return value / billionthsPerPPM, ok && value%billionthsPerPPM == 0
	}
	text, begins := strings.CutPrefix(text, q.before)
	text, ends := strings.CutSuffix(strings.ToLower(text), q.after)
	if q.fractional {
		value, ok := quantity.ParseBillionths(text)
		return value, ok && ends
	}
	value, err := strconv.ParseInt(text, 10, 64)
	return value, begins && ends && err == nil && (q.signed || text[0] != '+')
}

func (q measure) print(value int64) string {
	text := q.before + strconv.FormatInt(value, 10) + q.after
	if q.duration {
		text = quantity.Literal(time.Duration(value))
	} else if q.fractional {
		text = quantity.Billionths(value) + q.after
	}
	if q.signed && value >= 0 {
		return "+" + text
	}
	return text
}

// text writes one value, or a range where the ends differ.
func (q measure) text(low, high int64) string {
	if low == high {
		return q.print(low)
	}
	// The mark of an ordinal belongs to the whole range: #1..3.
	return q.print(low) + rangeMark + strings.TrimPrefix(q.print(high), "#")
}

// rangeMark separates the ends of a range.
const rangeMark = ".."

// number reads a value, or an end of a range where the text is a template.
func (p *parser) number(q measure) int64 {
	token := p.token()
	isRange := strings.Contains(token.text, rangeMark)
	if isRange && !p.template {
		p.fail(token, fmt.Sprintf("%q is a range, which only a template may have: "+
			"write one value", visible.Short(token.written)))
	}
	first, second, err := quantity.Ends(token.text)
	if err != nil {
		p.fail(token, err.Error())
	}
	if strings.HasPrefix(first, "#") && !strings.HasPrefix(second, "#") {
		second = "#" + second
	}
	low, ok := q.parse(first)
	switch {
	case !ok && isRange:
		p.fail(token, fmt.Sprintf("the range %q does not begin with %s", visible.Short(token.written), q.such))
	case !ok:
		p.reject(q.such)
	}
	high, ok := q.parse(second)
	if !ok {
		p.fail(token, fmt.Sprintf("the range %q does not end with %s", visible.Short(token.written), q.such))
	}
	if low > high {
		p.fail(token, fmt.Sprintf("the range %q ends before it begins", visible.Short(token.written)))
	}
	if low < q.least || high > q.most {
		p.fail(token, fmt.Sprintf("%q is out of bounds: it must lie between %s and %s",
			visible.Short(token.written), q.print(q.least), q.print(q.most)))
	}
	p.advance()
	if p.greatest {
		return high
	}
	return low
}

// minDraws is how many different values a range should at least offer to a draw.
const minDraws = 1000

// grain returns the step on which a duration between low and high is drawn: the coarsest of a millisecond, a
// microsecond and a nanosecond that meets both ends and still offers enough values. Drawn faults stay readable so.
func grain(low, high int64) int64 {
	for _, unit := range []time.Duration{time.Millisecond, time.Microsecond} {
		step := int64(unit)
		if low%step == 0 && high%step == 0 && (high-low)/step >= minDraws {
			return step
		}
	}
	return 1
}

// InLeases writes the durations of a text that are given in leases, such as "1 lease" or "0.1..0.9 leases", as plain
// ones. Any other text stays as it is.
func InLeases(text string, lease time.Duration) string {
	if !strings.Contains(strings.ToLower(text), "lease") {
		return text
	}
	var words []string
	for _, token := range inLeases(split(text), lease) {
		words = append(words, token.text)
	}
	return strings.Join(words, " ")
}

// inLeases makes one word of each number, or range, and the unit "leases" behind it. Without a lease that is no
// duration.
func inLeases(tokens []token, lease time.Duration) []token {
	var settled []token
	for _, t := range tokens {
		unit := strings.ToLower(t.text)
		if last := len(settled) - 1; last >= 0 && (unit == "lease" || unit == "leases") {
			number := &settled[last]
			if text, ok := ofLeases(number.text, lease); ok {
				number.written += " " + t.text
				if number.text = text; lease == 0 {
					number.text = number.written
				}
				continue
			}
		}
		settled = append(settled, t)
	}
	return settled
}

// ofLeases turns a number of leases, or a range, into the text of a duration.
func ofLeases(number string, lease time.Duration) (string, bool) {
	if _, _, err := quantity.Ends(number); err != nil {
		return number, true // left as written for the parser to report
	}
	ends := strings.Split(number, rangeMark)
	for i, end := range ends {
		d, ok := multiple(end, lease)
		if !ok {
			return "", false
		}
		if ends[i] = quantity.Literal(d); end[0] == '+' {
			ends[i] = "+" + ends[i]
		}
	}
	return strings.Join(ends, rangeMark), true
}

// multiple multiplies a lease by a decimal number, in whole nanoseconds.
func multiple(number string, lease time.Duration) (time.Duration, bool) {
	const longest = 20
	if len(number) > longest || strings.Trim(number, "+-.0123456789") != "" {
		return 0, false
	}
	factor, ok := new(big.Rat).SetString(number)
	if !ok {
		return 0, false
	}
	factor.Mul(factor, new(big.Rat).SetInt64(int64(lease)))
	d := new(big.Int).Quo(factor.Num(), factor.Denom())
	return time.Duration(d.Int64()), d.IsInt64()
}
