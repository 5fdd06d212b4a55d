package live

import (
	"testing"
	"time"
)

func TestLogIsNeitherSilentNorFlooded(t *testing.T) {
	for length, most := range map[time.Duration]int{9 * time.Second: 0, time.Minute: 5, time.Hour: 25} {
		lines, last := 0, time.Duration(0)
		for now := last; now <= length; now += time.Second {
			if now-last > longestGap || lines == 0 && now > FirstGap {
				t.Fatalf("no line between %v and %v", last, now)
			}
			if Due(now, now-last) {
				lines, last = lines+1, now
			}
		}
		if lines > most {
			t.Errorf("%d lines in %v, want at most %d", lines, length, most)
		}
	}
}
