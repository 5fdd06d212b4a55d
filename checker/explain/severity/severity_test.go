package severity

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

func TestLevels(t *testing.T) {
	for _, test := range []struct {
		s         Severity
		level     Level
		belowHigh bool
	}{
		{Severity{Effect: Duplicate, Needs: NoFault}, Critical, false},
		{Severity{Effect: Crash}, Critical, false},
		{Severity{Effect: Blocked, Needs: OneFault}, High, false},
		{Severity{Effect: Delayed, Delay: 24 * time.Hour, Needs: FailedCall}, High, false},
		{Severity{Effect: Duplicate, Needs: SevereFault}, Medium, true},
		{Severity{Effect: Delayed, Delay: time.Minute, Needs: NoFault}, Medium, true},
		{Severity{Effect: Delayed, Delay: time.Minute, Needs: FailedCall}, Low, true},
		{Severity{Effect: Delayed, Delay: time.Minute, Lease: time.Second, Needs: FailedCall}, High, false},
		{Severity{Effect: Delayed, Delay: time.Minute, Lease: 30 * time.Second, Needs: FailedCall}, Low, true},
		{Severity{Effect: Delayed, Needs: FailedCall, Beside: WrongData}, Low, false},
		{Severity{Effect: Leak}, Low, true},
		{Severity{}, "", false},
		{Severity{Effect: "of a later release", Needs: SevereFault}, "", false},
	} {
		if s := test.s; s.Level() != test.level || s.Below(High) != test.belowHigh || s.Below("") || s.Below(Low) {
			t.Errorf("%+v has the level %q, and Below(High) is %v", s, s.Level(), s.Below(High))
		}
	}
}

func TestEffects(t *testing.T) {
	h := &history.History{Events: []history.Event{
		{Time: 8, Process: 1, F: history.Acquire, Type: history.OK},
		{Time: 10, F: history.WorkloadEnd},
		{Time: 11, Process: 2, F: history.Acquire, Type: history.OK}, // a probe
	}}
	broken := []cause.Violated{{Violation: checker.Violation{Kind: findings.KindBrokenInvariant}}}
	for _, test := range []struct {
		kind   string
		to     time.Duration
		others []cause.Violated
		want   Severity
	}{
		{findings.KindStuck, 8, nil, Severity{Effect: Delayed, Delay: 6}},
		{findings.KindStuck, 10, nil, Severity{Effect: Blocked}},
		{findings.KindPending, 8, nil, Severity{Effect: Blocked}},
		{findings.KindOverlap, 8, broken, Severity{Effect: Duplicate, Beside: WrongData}},
		{"a new kind", 8, nil, Severity{Effect: Unprotected}},
	} {
		v := checker.Violation{Kind: test.kind, From: 2, To: test.to, Processes: []int{2}}
		if got := Of(h, v, nil, test.others); got != test.want {
			t.Errorf("%s until %d: got %+v, want %+v", test.kind, test.to, got, test.want)
		}
	}
}

func TestEased(t *testing.T) {
	of := func(effect Effect, needs Precondition) Severity { return Severity{Effect: effect, Needs: needs} }
	for _, test := range []struct{ seed, smaller, want Severity }{
		{of(Blocked, SevereFault), of(Blocked, OneFault), of(Blocked, OneFault)},
		{of(Blocked, OneFault), of(Blocked, SeveralFaults), of(Blocked, OneFault)},
		{of(Delayed, SeveralFaults), of(Blocked, Preemption), of(Delayed, Preemption)},
		{of(Duplicate, SeveralFaults), of(Unprotected, OneFault), of(Unprotected, OneFault)},
		{of(Blocked, SeveralFaults), of(Delayed, OneFault), of(Blocked, SeveralFaults)},
	} {
		if got := test.seed.Eased(test.smaller); got != test.want {
			t.Errorf("%+v with %+v: got %+v", test.seed, test.smaller, got)
		}
	}
}

func TestRestated(t *testing.T) {
	seed := Severity{Effect: Duplicate, Needs: OneFault, Fault: "a lost request"}
	outage := Severity{Effect: Duplicate, Needs: OneFault, Fault: "an outage"}
	for name, test := range map[string]struct {
		run, want  Severity
		keepsLevel bool
	}{
		"another fault":  {outage, outage, true},
		"a lower level":  {Severity{Effect: Duplicate, Needs: SevereFault}, seed, false},
		"a worse effect": {Severity{Effect: WrongData, Needs: NoFault}, Severity{Effect: Duplicate, Needs: NoFault}, true},
		"by another violation": {
			Severity{Effect: Delayed, Needs: OneFault, Fault: "an outage", Beside: Duplicate}, outage, true,
		},
	} {
		if got, kept := seed.Restated(test.run); got != test.want || kept != test.keepsLevel {
			t.Errorf("%s: got %+v and %t, want %+v and %t", name, got, kept, test.want, test.keepsLevel)
		}
	}
}
