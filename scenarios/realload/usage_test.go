package realload

import "testing"

func TestSaturated(t *testing.T) {
	for _, c := range []struct {
		name          string
		cores         float64
		before, after string
		want          bool
	}{
		{"a core is idle", 0.1, "cpu  1 2 3 40 5 6\n", "cpu  91 2 3 50 105 6\n", false},
		{"other work takes all cores", 0.1, "cpu  1 2 3 40 5 6\n", "cpu  191 2 3 45 10 6\n", true},
		{"the system does not say", 0.1, "", "", false},
		{"the generator takes all cores", 10_000, "", "", true},
	} {
		if got := (Usage{c.cores, parseIdle(c.after) - parseIdle(c.before)}).Saturated(); got != c.want {
			t.Errorf("%s: saturated is %v", c.name, got)
		}
	}
}
