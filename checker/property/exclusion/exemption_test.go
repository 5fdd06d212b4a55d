package exclusion_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// takeover has c1 acquire at 1s with a lease of 10s. Then come a fault, the grant to c2, and the end of c1's hold.
type takeover struct{ terms, fault, grant, end string }

func (x takeover) timeline(t *testing.T, change ...func(*history.Header)) *timeline.Timeline {
	t.Helper()
	h, err := sample.ParseScript(fmt.Sprintf(`
		1s c1 invoke acquire job
		1s server info request job node=c1 command=SET
		1s c1 ok acquire job %s
		1s c1 info lead job
		1s c2 invoke acquire job
		%s
		%[3]s c2 ok acquire job deadline=99s assumed=yes
		%[3]s c2 info lead job
		%[4]s c1 info step-down job
		%[4]s c1 invoke release job
		90s c2 invoke release job`, x.terms, strings.ReplaceAll(x.fault, ";", "\n"), x.grant, x.end))
	if err != nil {
		t.Fatal(err)
	}
	h.Header = history.Header{Lease: 10 * time.Second, Opaque: true, Renews: true}
	for _, f := range change {
		f(&h.Header)
	}
	return checker.NewTimeline(h)
}

func verdictOn(tl *timeline.Timeline, p checker.Property) checker.Verdict {
	return checker.CheckTimeline(tl,
		checker.Options{Properties: []checker.Property{p}, Guarantees: checker.Guarantees{Renewed: true}})[0]
}

const signals = "notifies=yes"

// TestExemptions tests each row twice: a correct lock needs it, and a lock that overstays it fails.
func TestExemptions(t *testing.T) {
	early := func(kind string) [2]takeover {
		fault := "2s fault info lease-clock wait=10s kind=" + kind
		return [2]takeover{
			{signals, fault + ";2.5s server info request job node=c2 command=SET call=4", "3s", "12s"},
			{signals, fault + ";2.5s server info request job node=c2 command=SET call=4", "3s", "13s"},
		}
	}
	const (
		pause = "2s fault info fault node=c1 kind=pause for=12s"
		stall = "10.5s fault info fault node=c1 kind=stall for=1s"
		cut   = "2s fault info fault kind=cut from=c1 for="
	)
	cases := map[string][2]takeover{
		"server-clock": early("clock_step"), "session-expiry": early("expire_session"), "removal": early("remove"),
		"eviction": early("evict"), "failover": early("fail_over"), "empty-restart": early("restart"),
		"stale-session":  early("stale_session"),
		"pause":          {{signals, pause, "11s", "14s"}, {signals, pause, "11s", "25s"}},
		"stall":          {{signals, stall, "11s", "11.5s"}, {signals, stall, "11s", "13s"}},
		"no-loss-signal": {{"", cut + "20s", "10.95s", "11.1s"}, {"", cut + "20s", "10.95s", "11.2s"}},
	}
	for i, row := range exclusion.Limitations() {
		if row.Name == "fails-open" {
			continue // see TestFailingOpen
		}
		t.Run(row.Name, func(t *testing.T) {
			correct, overstays := cases[row.Name][0], cases[row.Name][1]
			properties := []checker.Property{checker.MutualExclusion}
			if correct.terms == signals {
				properties = append(properties, checker.OneLeader)
			}
			for _, p := range properties {
				if v := verdictOn(correct.timeline(t), p); v.Result != checker.Holds || v.Exempted != 1 || v.Limit != row.Text {
					t.Errorf("correct lock: %d exempted, %v", v.Exempted, v)
				} else if !v.ByExcuse || v.Label() != "excused" {
					t.Errorf("correct lock: the excuse is not told: %v", v)
				}
				if v := verdictOn(overstays.timeline(t), p); v.Result != checker.Violated {
					t.Errorf("lock that overstays: %v", v)
				}
			}
			exclusion.RemoveExemption(t, i)
			if v := verdictOn(correct.timeline(t), checker.MutualExclusion); v.Result != checker.Violated {
				t.Errorf("correct lock without the row: %v", v)
			}
		})
	}
}

func TestOverdueHolder(t *testing.T) {
	const cut = "2s fault info fault kind=cut from=c1 for=20s"
	pause := func(at string) string { return cut + ";" + at + " fault info fault node=c1 kind=pause for=1s" }
	for name, c := range map[string]struct {
		fault     string
		fenced    bool
		isOverdue bool
	}{
		"partitioned":             {cut, false, true},
		"paused within the lease": {pause("5s"), false, false},
		"paused after it":         {pause("11.5s"), false, true},
		"fenced":                  {cut, true, false},
	} {
		tl := takeover{"", c.fault, "12.6s", "60s"}.timeline(t, func(h *history.Header) {
			if c.fenced {
				h.Job = &history.Job{Fenced: true}
			}
		})
		v := verdictOn(tl, checker.MutualExclusion)
		if (v.Result == checker.Violated) != c.isOverdue || c.isOverdue && v.Violations[0].Overdue.Received != time.Second {
			t.Errorf("%s: %v", name, v)
		}
	}
}

func TestNotExempt(t *testing.T) {
	const fault = "2s fault info fault "
	const staleSession = "2s fault info lease-clock kind=stale_session wait=9s"
	for name, x := range map[string]takeover{
		"step of the holder's wall clock": {signals, fault + "node=c1 kind=clock_step", "11s", "12s"},
		"stale session with a deadline":   {"deadline=9s", staleSession, "3s", "4s"},
		"pause of another machine":        {signals, fault + "node=c2 kind=pause for=8s", "11s", "12s"},
		"pause with a stated deadline":    {"deadline=13s", fault + "node=c1 kind=pause for=12s", "11s", "14s"},
		"pause that the heal ended":       {signals, fault + "node=c1 kind=pause for=30s;3s fault info healed", "11s", "20s"},
		"stall in a fresh lease":          {signals, fault + "node=c1 kind=stall for=1s", "2.5s", "3s"},
		"partition with a loss signal":    {signals, fault + "kind=cut from=c1 for=20s", "11s", "12s"},
		"partition of another client":     {"", fault + "kind=cut from=c2 for=5s", "11s", "12s"},
		"partition before the lease ends": {"", fault + "kind=cut from=c1 for=20s", "5s", "12s"},
		"short stall of a silent lock":    {"", fault + "node=c1 kind=stall for=1s", "11s", "14s"},
		"one failed renewal":              {"", fault + "kind=lose_request from=c1", "11s", "12s"},
		"more than the server's step":     {"deadline=11s", "2s fault info lease-clock kind=clock_step wait=1s", "9s", "12s"},
		"expiry of another session": {
			signals,
			"2s fault info lease-clock kind=expire_session wait=10s node=c2", "3s", "4s",
		},
	} {
		if v := verdictOn(x.timeline(t), checker.MutualExclusion); v.Result != checker.Violated {
			t.Errorf("%s: %v", name, v)
		}
	}
	failover := takeover{signals, "2s fault info lease-clock kind=fail_over wait=10s", "3s", "4s"}
	replicated := failover.timeline(t, func(h *history.Header) { h.Replicated = true })
	if v := verdictOn(replicated, checker.MutualExclusion); v.Result != checker.Violated {
		t.Errorf("failover of a replicated lock: %v", v)
	}
}

func TestLeaseThatIsOlderThanItsHold(t *testing.T) {
	h, err := sample.ParseScript(`
		1s fault info lease-clock kind=clock_step wait=8s
		2s c1 invoke acquire job
		2s c1 ok acquire job notifies=yes
		2s c2 invoke acquire job
		3s c2 ok acquire job notifies=yes
		4s c1 invoke release job
		15s c2 invoke release job`)
	if err != nil {
		t.Fatal(err)
	}
	for _, session := range []bool{false, true} {
		h.Header = history.Header{
			Lease: 10 * time.Second, Opaque: true, Renews: true, Checks: &history.Checks{SessionLease: session},
		}
		if v := verdictOn(checker.NewTimeline(h), checker.MutualExclusion); (v.Result == checker.Violated) == session {
			t.Errorf("SessionLease %v: %v", session, v)
		}
	}
}

func TestLossIsFinal(t *testing.T) {
	x := takeover{signals, "2s c1 info lost job;3s c1 info renew job deadline=13s", "4s", "5s"}
	if v := verdictOn(x.timeline(t), checker.MutualExclusion); v.Label() != "holds" || v.Exempted != 0 {
		t.Error(v)
	}
}

func TestDisagreementIsAnInternalError(t *testing.T) {
	blind := func(*timeline.Lock) bool { return false }
	v := exclusion.DecideHolds(takeover{"", "", "3s", "4s"}.timeline(t), blind)
	if !v.Disagreement || !v.GaveUp || v.Result != checker.Unknown {
		t.Errorf("%+v", v)
	}
}
