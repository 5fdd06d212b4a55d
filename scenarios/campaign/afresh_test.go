package campaign

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestRepeatGivesTheErrorOfItsRun(t *testing.T) {
	p := performer{afresh: func(run func()) error { run(); return nil }}
	setup := runner.Setup{Scenario: scenarios.Library()[0], Implementation: "no/such-lock", Seed: 1}
	doubt := p.repeat(setup, &runner.Outcome{}, failure{property: checker.MutualExclusion})
	if !strings.Contains(doubt, setup.Implementation) {
		t.Errorf("the doubt does not name the error: %s", doubt)
	}
}
