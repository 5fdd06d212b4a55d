package plan

import (
	"slices"
	"testing"
)

func TestLikelyKindsExist(t *testing.T) {
	for _, k := range likely {
		if !slices.ContainsFunc(disturbances, func(d disturbance) bool { return d.name == k.disturbance && d.at&k.at != 0 }) {
			t.Errorf("no case is of the kind %+v", k)
		}
	}
}
