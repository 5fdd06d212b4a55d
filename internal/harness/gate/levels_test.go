package gate

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// The lost reply alone breaks the lock. The pause and the clock step have no part in that.
const needlessFaults = `name: needless
seeds: 1
server: zookeeper
clients: 2
lock: {lease: 4s}
program:
  c1: [wait 1s, lock, work 1s, unlock]
  c2: [wait 2s, lock, work 1s, unlock]
faults: |
  pause c1 for 100ms at 100ms
  clock c1 step 1s at 300ms
  lose reply to acquire #1 of c1
heal: 4s
until: 8s
`

func TestLevelFollowsFromTheFaultsThatAreNeeded(t *testing.T) {
	long.ForChange(t)
	s, err := scenarios.Parse("needless.yaml", []byte(needlessFaults))
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		shrink time.Duration
		failOn severity.Level
		want   severity.Precondition
		fails  bool
	}{
		"as found":   {0, "", severity.SevereFault, true},
		"shrunk":     {time.Hour, "", severity.OneFault, true},
		"not waived": {0, severity.High, severity.OneFault, true},
		"waived":     {0, severity.Critical, severity.OneFault, false},
	} {
		o := optionsOf(t, true)
		o.ShrinkBudget, o.Campaign = test.shrink, campaign.Campaign{
			Scenarios: []*scenarios.Scenario{s}, Implementations: []string{"zk/fair"}, NameDefects: true, FailOn: test.failOn,
		}
		r := run(t, o)
		if len(r.Defects) != 1 {
			t.Fatalf("%s: %d defects", name, len(r.Defects))
		}
		if d := r.Defects[0]; d.Severity.Needs != test.want || d.Fails() != test.fails {
			t.Errorf("%s: %s is %s with %+v", name, d.Name, d.Status, d.Severity)
		}
	}
}
