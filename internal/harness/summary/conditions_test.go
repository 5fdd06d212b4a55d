package summary

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func passOf(name string, g impl.Guarantees, seen campaign.Tally) Summary {
	row := &campaign.Row{Implementation: name, Scenario: &scenarios.Scenario{Name: "contention"}, Tally: seen}
	return Summary{
		Result: decide.Result{Rows: []*campaign.Row{row}},
		Locks:  []campaign.Description{{Name: name, Guarantees: g, Lease: 8 * time.Second, Confined: true}},
	}
}

func TestConditionsApplyToTheProgram(t *testing.T) {
	var (
		assumed  = campaign.Tally{Leniency: tally.Leniency{AssumedDeadline: true, Limitations: []string{"failover"}}}
		informed = campaign.Tally{Leniency: tally.Leniency{Informed: true}}
		both     = campaign.Tally{Leniency: tally.Leniency{AssumedDeadline: true, Informed: true}}
		unstable = campaign.Tally{Unstable: campaign.Remarks{Seeds: 1}}
		job      = func(j impl.Job) impl.Guarantees {
			j.Longest = 2 * time.Minute
			return impl.Guarantees{Job: j}
		}
	)
	expected := passOf("TestLock", impl.Guarantees{}, campaign.Tally{Properties: []tally.Property{{Violated: 1}}})
	expected.Rows[0].Expectation.Find = []scenarios.MustFind{{What: "mutual-exclusion"}}
	for _, c := range []struct {
		pass       Summary
		has, lacks string
	}{
		{passOf("TestLock", impl.Guarantees{}, assumed), "must end within 7.9s", "loss signal"},
		{passOf("TestLock", impl.Guarantees{}, assumed), "such as a pause of the process or a failover", "evicted"},
		{passOf("TestLock", impl.Guarantees{}, informed), "deadline or loss signal", "7.9s"},
		{passOf("TestLock", impl.Guarantees{SharedHandle: true}, unstable), "did not repeat", "not checked"},
		{passOf("python/Lock", impl.Guarantees{}, informed), "`shared_handle`", "did not repeat"},
		{passOf("python/Job", job(impl.Job{}), campaign.Tally{}), "declare `every`", "two holders"},
		{passOf("python/Job", job(impl.Job{Every: time.Hour}), campaign.Tally{}), "within 2m", "`every`"},
		{passOf("TestLock", impl.Guarantees{}, both), "in any case within 7.9s", "deadline"},
		{passOf("TestJob", job(impl.Job{}), campaign.Tally{}), "within 2m", "lease"},
		{passOf("TestJob", impl.Guarantees{Job: impl.Job{Longest: time.Second}}, campaign.Tally{}), "lease of 8s", "2m"},
		{expected, "breaks a guarantee in contention", "accepted"},
		{passOf("TestJob", job(impl.Job{Concurrent: true}), campaign.Tally{}), "declare `Every`", "`Concurrent`"},
		{passOf("TestPay", job(impl.Job{Invariant: true}), campaign.Tally{}), "declare `Concurrent`", "`Every`"},
	} {
		lines := c.pass.ConditionLines()
		text := strings.Join(lines, "\n")
		if len(lines) > 4 || !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("want %q and not %q in at most four lines, got:\n%s", c.has, c.lacks, text)
		}
	}
}

func TestAPassNamesItsWarnings(t *testing.T) {
	s := passOf("TestLock", impl.Guarantees{}, campaign.Tally{
		Leniency: tally.Leniency{Limitations: []string{"eviction", "pause", "stale-session"}},
	})
	strengths := map[string]decide.Strength{"stale-session": decide.Serious, "no-lock-delay": decide.Common}
	for name, strength := range strengths {
		s.Warnings = append(s.Warnings, decide.Warning{Defect: decide.Defect{Name: name, Row: s.Rows[0]}, Strength: strength})
	}
	got := strings.Join(s.ConditionLines(), "\n") + "\n"
	for _, want := range []string{
		"a pause of the process or an evicted key; only a fencing token",
		"a network fault can cause that too, until you fix stale-session\n",
		"picklock explain stale-session\n",
	} {
		if !strings.Contains(got, want) || strings.Contains(got, "no-lock-delay") {
			t.Errorf("got:\n%swant %q, and not no-lock-delay", got, want)
		}
	}
}

func TestAPassOnZooKeeperSaysIfLongHoldsWereNotChecked(t *testing.T) {
	for _, renews := range []bool{false, true} {
		s := passOf("TestLock", impl.Guarantees{Renewed: renews}, campaign.Tally{})
		s.Locks[0].Backend = scenarios.ZooKeeperMachine
		if got := strings.Join(s.ConditionLines(), "\n"); strings.Contains(got, "declare `Renews`") == renews {
			t.Errorf("Renews is %v, and want it asked for only if it is missing; got:\n%s", renews, got)
		}
	}
}

func TestAPassSaysThatNothingWasConfined(t *testing.T) {
	for _, c := range []struct {
		confined, unconfinable bool
		want                   string
	}{
		{true, false, ""},
		{true, true, "since this system does not allow it"},
		{false, false, "since the test turns that off"},
	} {
		s := passOf("TestLock", impl.Guarantees{}, campaign.Tally{})
		s.Locks[0].Confined, s.Locks[0].Unconfinable = c.confined, c.unconfinable
		_, rest, _ := strings.Cut(strings.Join(s.ConditionLines(), "\n"), "condition: nothing was confined, ")
		if got, _, _ := strings.Cut(rest, ";"); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestOnlyAPassHasConditions(t *testing.T) {
	s := passOf("TestLock", impl.Guarantees{}, campaign.Tally{})
	s.Conclusion = campaign.Inconclusive
	if lines := s.ConditionLines(); lines != nil {
		t.Errorf("an unknown result has %q", lines)
	}
}

func TestLocksShareTheirConditions(t *testing.T) {
	s := Join(passOf("A", impl.Guarantees{}, campaign.Tally{}),
		passOf("B", impl.Guarantees{SharedHandle: true}, campaign.Tally{}))
	lines := s.ConditionLines()
	if len(lines) != 2 || !strings.HasPrefix(lines[0], "condition: two holders") ||
		!strings.HasPrefix(lines[1], "condition of A: not checked") {
		t.Errorf("got %q", lines)
	}
}

func TestEveryLimitationHasItsOccasion(t *testing.T) {
	for _, l := range checker.Limitations() {
		if occasions[l.Name] == "" {
			t.Errorf("%s has no words in occasions", l.Name)
		}
	}
}
