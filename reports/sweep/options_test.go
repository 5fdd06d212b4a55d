package sweep

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
)

// runWithOptions is a run of a lock whose options are written as in "retry=5ms jitter=0%".
func runWithOptions(lock, varied, options string) measure.SweepRun {
	w := &measure.Workload{Options: map[string]string{}}
	for option := range strings.FieldsSeq(options) {
		name, value, _ := strings.Cut(option, "=")
		w.Options[name] = value
	}
	if w.Options[jitterOption] != "" {
		w.Pause = "retry"
	}
	name, value, _ := strings.Cut(varied, "=")
	return measure.SweepRun{Implementation: lock, Quantity: name, Value: value, Workload: w}
}

func TestCaptionWordsThePolling(t *testing.T) {
	for want, runs := range map[string][]measure.SweepRun{
		"no pause": {runWithOptions("a", "clients=2", "retry=0s retry-max=0s jitter=0%")},
		"a fixed pause of retry=5ms (a), a pause of retry=10ms that doubles up to retry-max=160ms and is shortened by a " +
			"random share of up to jitter=50% (b)": {
			runWithOptions("a", "clients=2", "retry=5ms retry-max=0s jitter=0%"),
			runWithOptions("b", "clients=2", "retry=10ms retry-max=160ms jitter=50%"),
			runWithOptions("queue", "clients=2", "retry=50ms retry-max=1s"),
		},
		"a pause of retry=5ms that is shortened by a random share of up to jitter": {
			runWithOptions("a", "jitter=0%", "retry=5ms retry-max=0s jitter=0%"),
			runWithOptions("a", "jitter=9%", "retry=5ms retry-max=0s jitter=9%"),
		},
		"a fixed pause of retry=1ms..2ms": { // as if it were given in leases
			runWithOptions("a", "lease=1s", "retry=1ms retry-max=0s jitter=0%"),
			runWithOptions("a", "lease=2s", "retry=2ms retry-max=0s jitter=0%"),
		},
	} {
		if got := totalsOf(runs).Load(); !strings.Contains(got, "Between two attempts: "+want+".") {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestCaptionHasEachSettingThatDiffers(t *testing.T) {
	runs := []measure.SweepRun{
		runWithOptions("a", "clients=2", "drift=1 renew=off tokens=clock"),
		runWithOptions("b", "clients=2", "drift=1 renew=on"),
	}
	runs[1].Profile = "slow"
	totals := totalsOf(runs)
	totals.Labels = map[string]string{"b": "Mine", "drift": "allowance"}
	alone := totals.Only(func(c *Cell) bool { return c.Lock == "a" }) // as in its heat map
	for _, test := range []struct{ text, want, not string }{
		{totals.Load(), "Options: renew=off tokens=clock (a), renew=on (Mine).", "drift"},
		{totals.Load(), "Service times: profile slow; none for a.", "Whole runs"},
		{totals.Method(), "Options of all locks: drift=1.", "Service times"},
		{totals.LabelsNote(), `"Mine" is b; "allowance" is drift.`, "is a"},
		{alone.Load(), "Options: renew=off tokens=clock.", "drift"},
	} {
		if !strings.Contains(test.text, test.want) || strings.Contains(test.text, test.not) {
			t.Errorf("want %q and no %q in: %s", test.want, test.not, test.text)
		}
	}
}
