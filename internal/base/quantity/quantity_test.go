package quantity

import (
	"testing"
	"time"
)

func TestSeconds(t *testing.T) {
	for _, test := range []struct {
		d    time.Duration
		want string
	}{
		{0, "0.000 s"},
		{10004 * time.Millisecond, "10.004 s"},
		{-1820 * time.Millisecond, "-1.820 s"},
		{1499999, "0.001 s"},
		{1500000, "0.002 s"},
	} {
		if got := Seconds(test.d); got != test.want {
			t.Errorf("Seconds(%d) = %q, want %q", test.d, got, test.want)
		}
	}
	if got := Length(1234); got != "0.000001 s" {
		t.Errorf("length of 1234 ns is %q", got)
	}
	if got := Span(time.Second, time.Second); got != "at 1.000 s" {
		t.Errorf("an instant is %q", got)
	}
	if got := Span(time.Second, time.Second+400); got != "from 1.000000000 s to 1.000000400 s" {
		t.Errorf("span of 400 ns is %q", got)
	}
}
