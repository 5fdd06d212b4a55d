package campaign

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
)

func TestNeedsAreThoseOfTheWorstInjectedFault(t *testing.T) {
	const lease = time.Second
	for want, kinds := range map[string][]faults.Fault{ // order-free: each is checked alone
		accepted.NeedsNoFault: {{Kind: faults.Gap, For: lease}, {Kind: faults.EndWait}, {Kind: faults.EndWork}},
		accepted.NeedsFault:   {{Kind: faults.Crash}, {Kind: faults.LoseReply}, {Kind: faults.Pause, For: lease / 2}},
		accepted.NeedsSevereFault: {
			{Kind: faults.Pause, For: lease},
			{Kind: faults.DelayRequest, By: lease},
			{Kind: faults.Evict},
			{Kind: faults.ExpireSession},
			{Kind: faults.Restart, Empty: true},
			{Kind: faults.FailOver},
			{Kind: faults.ClockStep, By: -lease},
		},
	} {
		for _, f := range kinds {
			plan := faults.Plan{{Kind: faults.Evict}, f, {Kind: faults.Gap}}
			if got := needsOf(plan, []int{0, 1, 1}, lease); got != want {
				t.Errorf("%s needs %s, want %s", f.Kind, got, want)
			}
		}
	}
}
