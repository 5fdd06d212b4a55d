package runner

import (
	"errors"
	"testing"

	"github.com/picklock-dev/picklock/checker"
)

// A cause may blame a stall only if the rerun without it is known to pass.
func TestRerunWithoutVerdictDoesNotPass(t *testing.T) {
	for _, c := range []struct {
		name    string
		verdict checker.Verdict
		err     error
		want    bool
	}{
		{name: "no violation", want: true},
		{name: "property not declared", verdict: checker.Verdict{Skipped: true}, want: true},
		{name: "violation", verdict: checker.Verdict{Violations: []checker.Violation{{}}}},
		{name: "checker gave up", verdict: checker.Verdict{GaveUp: true}},
		{name: "run failed", err: errors.New("hung")},
	} {
		var outcome Outcome
		outcome.Verdicts, outcome.Err = []checker.Verdict{c.verdict}, c.err
		if got := outcome.Passes(); got != c.want {
			t.Errorf("%s: passes() = %t, want %t", c.name, got, c.want)
		}
	}
}
