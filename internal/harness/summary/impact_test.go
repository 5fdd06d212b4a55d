package summary

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestImpactAgreesWithTheEntry(t *testing.T) {
	d := decide.Defect{Row: &campaign.Row{Scenario: &scenarios.Scenario{}, Implementation: "redis/getset"}}
	d.Severity = severity.Severity{Effect: severity.Blocked, Needs: severity.SeveralFaults, Fault: "several faults"}
	for needs, want := range map[string]string{
		accepted.NeedsFault:   `seen with several faults, which an entry counts as "a fault"`,
		accepted.NeedsNoFault: "seen with several faults; a milder effect was seen without any fault",
	} {
		d.Needs = needs
		if got := Impact(d); !strings.HasSuffix(got, want) {
			t.Errorf("an entry that needs %s: %q", needs, got)
		}
	}
}
