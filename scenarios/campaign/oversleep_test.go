package campaign

import (
	"testing"

	"github.com/picklock-dev/picklock/impl"
)

func TestGatesOfEarlierReleasesAreSpared(t *testing.T) {
	const lock = "redis/getset"
	bare := impl.KnownDefect{Name: "stuck/leaked/no-ttl"}
	signed := impl.KnownDefect{Name: "overlap/deleted/release", Signatures: "Unlock: DEL"}
	for _, test := range []struct {
		entries []impl.KnownDefect
		spared  bool
	}{
		{nil, false},
		{[]impl.KnownDefect{{Name: "busy-waiting"}}, false},
		{[]impl.KnownDefect{bare, signed}, false},
		{[]impl.KnownDefect{bare}, true},
	} {
		c, baseline := Campaign{Implementations: []string{lock}, Oversleep: true}, &Baseline{}
		for _, entry := range test.entries {
			baseline.Defects = append(baseline.Defects, KnownDefect{KnownDefect: entry, Implementation: lock})
		}
		if c.SpareEarlierGates(baseline); (len(c.Sparing) > 0) != test.spared {
			t.Errorf("%v: spared are %v", test.entries, c.Sparing)
		}
	}
}
