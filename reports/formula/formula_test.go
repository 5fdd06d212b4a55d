package formula

import (
	"math"
	"strings"
	"testing"
)

var (
	names  = []string{"clients", "latency", "skew c2", "latch-delay", "x"}
	values = []float64{3, 0.004, 0.5, 0.25, 3}
)

func TestValues(t *testing.T) {
	for text, want := range map[string]float64{
		"1 - (1 - 4*latency/100ms)^(clients-1)": 1 - 0.84*0.84,
		"2^3^2":                                 512,
		"-x^2":                                  -9,
		"8/2/2":                                 2,
		"x--1":                                  4,
		"skew c2-latch-delay":                   0.25,
		"5% + 1 ms + 1e-3":                      0.052,
		"max(min(x, 2), sqrt(9) * ln(exp(2)))":  6,
	} {
		f, err := Parse(text, names)
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := f(values); math.Abs(got-want) > 1e-12 {
			t.Errorf("%s is %v, want %v", text, got, want)
		}
	}
}

func TestMistakes(t *testing.T) {
	for _, text := range []string{
		"", "2x", "x(2)", "lease", "0,5", "x**2", "(x", "exp", "min(1)", "1..2", "x % 2", "nan", "x; x", "os.exit()",
		strings.Repeat("1+", longestFormula) + "1",
	} {
		if _, err := Parse(text, names); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("1 - max(1 - 4*latency/100ms, 5%)^(clients-1)")
	f.Fuzz(func(t *testing.T, text string) {
		parsed, err := Parse(text, names)
		if err == nil {
			parsed(values)
		} else if strings.Contains(err.Error(), "\n") {
			t.Errorf("the error has several lines: %v", err)
		}
	})
}
