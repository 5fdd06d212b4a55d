package history

import (
	"testing"
	"time"
)

func TestSpanPassesOnAClock(t *testing.T) {
	const s = time.Second
	at := func(t, shows time.Duration) Reading { return Reading{Time: t, Shows: time.Unix(0, 0).Add(shows)} }
	for name, test := range map[string]struct {
		readings []Reading
		want     time.Duration
	}{
		"right":            {nil, 11 * s},
		"a jump ahead":     {[]Reading{at(4*s, 4*s), at(4*s, 7*s)}, 8 * s},
		"a jump past it":   {[]Reading{at(4*s, 4*s), at(4*s, 70*s)}, 4 * s},
		"ahead, then back": {[]Reading{at(4*s, 4*s), at(4*s, 70*s), at(5*s, 71*s), at(5*s, 5*s)}, 4 * s},
		"an earlier jump":  {[]Reading{at(s, s), at(s, 70*s)}, 11 * s},
		"a jump back":      {[]Reading{at(4*s, 4*s), at(4*s, s)}, 14 * s},
		"twice as fast":    {[]Reading{at(0, 0), at(100*s, 200*s)}, 6 * s},
		"slow for a while": {[]Reading{at(0, 0), at(5*s, 2500*time.Millisecond)}, 13 * s},
		"jitter":           {[]Reading{{Error: s}}, 9 * s},
	} {
		clock := Clock{Readings: test.readings}
		if got := clock.Passes(s, 10*s); got != test.want {
			t.Errorf("%s: 10 s from 1 s are over at %v, want %v", name, got, test.want)
		}
	}
}

func TestBoundUnderPacketLoss(t *testing.T) {
	for name, test := range map[string]struct {
		resends Resends
		want    time.Duration
	}{
		"none":                {nil, 30},
		"before and after":    {Resends{{From: 1, To: 10, Closed: true}, {From: 31, To: 40}}, 30},
		"within":              {Resends{{From: 20, To: 25}}, 35},
		"at the start":        {Resends{{From: 5, To: 15}}, 35},
		"within the addition": {Resends{{From: 20, To: 25}, {From: 33, To: 40}}, 42},
		"a closed connection": {Resends{{From: 20, To: 25, Closed: true}}, 45},
	} {
		if got := test.resends.Due(10, 20); got != test.want {
			t.Errorf("%s: a bound of 20 from 10 is over at %d, want %d", name, got, test.want)
		}
	}
}
