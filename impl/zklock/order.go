package zklock

import (
	"strconv"
	"strings"
)

// sequence reads the number that the server appended to prefix. It returns false for a name that the server has not
// made so.
//
// The server counts in 32 bits with a sign and writes at least ten characters, the minus among them.
func sequence(name, prefix string) (number int32, ok bool) {
	digits, ok := strings.CutPrefix(name, prefix)
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseInt(digits, 10, 32)
	const width = 10
	padded := len(digits) == width && digits[0] != '+' && (digits[0] != '-' || n < 0)
	return int32(n), err == nil && (padded || len(digits) == width+1 && n <= -1e9)
}

// withoutID returns a name of the form ID-PREFIX-NUMBER without its id, and any other name unchanged.
func withoutID(name, prefix string) string {
	const idLength, numberLength = 32, 10
	if len(name) > idLength+len(prefix)+numberLength && name[idLength] == '-' {
		return name[idLength+1:]
	}
	return name
}

// before reports whether the server gave out a before b: the way from a up to b is shorter than the way down. That
// holds also where the counter has passed its end in between, as long as fewer than 2^31 numbers lie between the oldest
// node and the newest.
func before(a, b int32) bool { return a-b < 0 }

// numbered reports whether a name of any prefix may end in a number of the server.
func numbered(name string) bool {
	return name != "" && strings.ContainsRune("0123456789", rune(name[len(name)-1]))
}
