package pace

import (
	"testing"
	"time"
)

func TestLogIsNeitherSilentNorFlooded(t *testing.T) {
	for length, most := range map[time.Duration]int{9 * time.Second: 0, time.Minute: 5, time.Hour: 25} {
		lines, last, log := 0, time.Duration(0), NewLog(time.Time{})
		for now := last; now <= length; now += time.Second {
			if now-last > longestGap || lines == 0 && now > firstGap {
				t.Fatalf("no line between %v and %v", last, now)
			}
			if log.Due(time.Time{}.Add(now), "") {
				lines, last = lines+1, now
			}
		}
		if lines > most {
			t.Errorf("%d lines in %v, want at most %d", lines, length, most)
		}
	}
}
