package recipe

import (
	"fmt"
	"math"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

func TestSequence(t *testing.T) {
	for _, test := range []struct {
		name   string
		number int32
		ok     bool
	}{
		{"lock-0000000000", 0, true},
		{"lock-0000000017", 17, true},
		{"lock-2147483647", math.MaxInt32, true},
		{"lock--2147483648", math.MinInt32, true},
		{"lock--000000001", -1, true},
		{"lock--1000000000", -1e9, true},
		{"lock--0999999999", 0, false},
		{"lock--000000000", 0, false},
		{"lock-1", 0, false},
		{"lock-00000000017", 0, false},
		{"lock-2147483648", 0, false},
		{"lock--0000000001", 0, false},
		{"lock-+000000001", 0, false},
		{"lock-000000000x", 0, false},
		{"lock-", 0, false},
		{"", 0, false},
		{"a-0000000001", 0, false},
		{"_c_0123456789abcdef0123456789abcdef-lock-0000000001", 0, false},
	} {
		number, ok := Sequence(test.name, "lock-")
		if ok != test.ok || ok && number != test.number {
			t.Errorf("%q: %d, %v", test.name, number, ok)
		}
	}
}

// FuzzSequence: what is read as a number is what the server writes for that number.
func FuzzSequence(f *testing.F) {
	for _, name := range []string{"lock-0000000001", "lock--2147483648", "-0000000001", "x"} {
		f.Add(name, "lock-")
	}
	f.Fuzz(func(t *testing.T, name, prefix string) {
		number, ok := Sequence(name, prefix)
		if ok && fmt.Sprintf("%s%010d", prefix, number) != name {
			t.Errorf("%q after %q is not %d", name, prefix, number)
		}
	})
}

// TestBefore: the order of creation, wherever the counter stands, also past its end.
func TestBefore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.Int32().Draw(t, "first")
		later := rapid.Int32Range(1, math.MaxInt32).Draw(t, "later")
		second := first + later
		if !Before(first, second) || Before(second, first) || Before(first, first) {
			t.Fatalf("%d and then %d", first, second)
		}
	})
}
