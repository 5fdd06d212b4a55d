package requests

import (
	"testing"
	"time"
)

func TestLeaseStart(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	for name, c := range map[string]struct {
		servers int
		writes  []Write
		want    int64
	}{
		"no write":                    {1, nil, 9},
		"the TTL beats a later write": {1, []Write{{0, "a", Leased, at(1)}, {0, "a", Changed, at(2)}}, 1},
		"the latest TTL":              {1, []Write{{0, "a", Leased, at(1)}, {0, "a", Leased, at(2)}}, 2},
		"the first key to expire":     {1, []Write{{0, "a", Leased, at(1)}, {0, "b", Leased, at(2)}}, 1},
		"an undone attempt": {
			1, []Write{{0, "a", Leased, at(1)}, {0, "a", Removed, at(2)}, {0, "b", Changed, at(3)}}, 3,
		},
		"a majority": {
			3, []Write{{0, "a", Leased, at(1)}, {1, "a", Leased, at(2)}, {2, "a", Leased, at(3)}}, 2,
		},
		"a bare majority": {3, []Write{{0, "a", Leased, at(1)}, {2, "a", Leased, at(3)}}, 1},
		"a minority":      {5, []Write{{4, "a", Leased, at(3)}}, 3},
	} {
		var l Lease
		l.Asked(at(9))
		for _, w := range c.writes {
			l.Wrote(w)
		}
		if got := l.Start(c.servers); !got.Equal(at(c.want)) {
			t.Errorf("%s: the lease starts at %d, want %d", name, got.Unix(), c.want)
		}
	}
}
