package summary

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestFoldedDefectKeepsItsOwnFix(t *testing.T) {
	const head = "stuck/leaked/no-ttl"
	row := &campaign.Row{Scenario: &scenarios.Scenario{}, Implementation: "redis/getset"}
	defect := func(name, under, fix string) decide.Defect {
		d := decide.Defect{Row: row, Status: decide.New, Under: under}
		d.Name, d.Fix = name, fix
		return d
	}
	text := Defects([]decide.Defect{
		defect(head, "", "First."), defect("stuck/leaked/crash", head, "First."),
		defect("stuck/leaked/refreshed", head, "Second."), defect("stuck/unknown/stuck", head, ""),
	}, []*campaign.Row{row}, false)
	const want = `   fix: First.
   code: picklock explain stuck/leaked/no-ttl --server redis
   also shows as stuck/leaked/crash
   also shows as stuck/leaked/refreshed
      if that remains: Second.
   this or another bug shows as stuck/unknown/stuck`
	if !strings.HasSuffix(text, want) {
		t.Errorf("got\n%s\nwant it to end with\n%s", text, want)
	}
}
