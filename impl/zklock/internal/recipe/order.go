package recipe

import (
	"math"
	"strconv"
	"strings"
)

// Sequence reads the number that the server appended to prefix. It returns false for a name that the server has not
// made so.
//
// The server counts in 32 bits with a sign and writes at least ten characters, the minus among them.
func Sequence(name, prefix string) (number int32, ok bool) {
	digits, ok := strings.CutPrefix(name, prefix)
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseInt(digits, 10, 32)
	const width = 10
	padded := len(digits) == width && digits[0] != '+' && (digits[0] != '-' || n < 0)
	return int32(n), err == nil && (padded || len(digits) == width+1 && n <= -1e9)
}

// WithoutID returns a name of the form ID-PREFIX-NUMBER without its id, and any other name unchanged.
func WithoutID(name, prefix string) string {
	const idLength, numberLength = 32, 10
	if len(name) > idLength+len(prefix)+numberLength && name[idLength] == '-' {
		return name[idLength+1:]
	}
	return name
}

// Before reports whether the server gave out a before b: the way from a up to b is shorter than the way down. That
// holds also where the counter has passed its end in between, as long as fewer than 2^31 numbers lie between the oldest
// node and the newest.
func Before(a, b int32) bool { return a-b < 0 }

// Ordered reports whether a number gives its node's place in the queue. ZooKeeper's counter stays at 2147483647 once
// it gets there. Creates that overlap then get negative numbers, which repeat too.
func Ordered(number int32) bool { return number >= 0 && number < math.MaxInt32 }
