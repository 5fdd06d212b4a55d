package guest

import (
	"testing"
	"time"
)

func TestParsePS(t *testing.T) {
	for line, want := range map[string]struct {
		cpu      time.Duration
		runnable bool
	}{
		"R+     1:02.50\n": {62500 * time.Millisecond, true},
		"Ss 01:00:03\n":    {time.Hour + 3*time.Second, false},
		"U 0:00.01":        {10 * time.Millisecond, true},
		"R soon":           {},
		"":                 {},
	} {
		if cpu, runnable := parsePS(line); cpu != want.cpu || runnable != want.runnable {
			t.Errorf("%q: got %v, %t; want %v", line, cpu, runnable, want)
		}
	}
}
