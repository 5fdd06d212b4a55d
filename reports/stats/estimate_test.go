package stats

import (
	"math"
	"testing"
)

func TestConfidenceInterval(t *testing.T) {
	e := Spread{}.With(1).With(2).With(6).Estimate() // the standard error is sqrt(7/3)
	if e.Value != 3 || e.Low != 0 || math.Abs(e.High-9.573) > 0.001 || e.Least != 1 || e.Greatest != 6 {
		t.Errorf("the estimate is %+v", e)
	}
	if got := studentT(30); math.Abs(got-2.042) > 0.001 {
		t.Errorf("t for 30 degrees of freedom is %v", got)
	}
}

func TestLateGrantDoesNotStandForTimeouts(t *testing.T) {
	var finished, timedOut Histogram
	finished.Add(10, 80)
	finished.Add(101, 1)
	timedOut.Add(100, 19)
	if ns, atLeast := Percentile(&finished, &timedOut, 990); ns != 101 || !atLeast {
		t.Errorf("the 99th percentile is %d, a lower bound: %v", ns, atLeast)
	}
}
