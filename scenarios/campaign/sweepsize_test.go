package campaign

import (
	"slices"
	"strings"
	"testing"
)

func TestSweepOfTooManyPointsIsRefused(t *testing.T) {
	sweep := sweepIn(t, "dead-record", "clients=3", "", "redis/getset")
	sweep.Variations = append(sweep.Variations, slices.Repeat(variations(t, "lease=1s"), mostPoints+1))
	if _, err := sweep.Check(); err == nil || !strings.Contains(err.Error(), "more than 10000 points") {
		t.Errorf("got %v", err)
	}
}
