package checker

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/internal/sample"
	"github.com/picklock-dev/picklock/checker/timeline"
)

var at, takes, frees, writesKey = sample.At, sample.Takes, sample.Frees, sample.WritesKey

func TestFailingOpen(t *testing.T) {
	for _, c := range []struct {
		declared   bool
		unanswered string
		want       Result
	}{{true, "yes", Holds}, {true, "no", Violated}, {false, "yes", Violated}} {
		h := sample.WithFacts(t, takes("1s", "c1", "2s", "deadline=2s")+"1.1s fault info fault kind=cut from=c2 for=5s; "+
			at("1.2s", "c2", "ok", "acquire", "unanswered="+c.unanswered)+frees("1.5s", "c1")+
			at("1.6s", "c2", "ok", "release", "")+takes("1.7s", "c3", "2.7s", "")+frees("1.8s", "c3"))
		h.Header.Checks.FailsOpen = c.declared
		if v := verdictOn(NewTimeline(h), MutualExclusion); v.Result != c.want {
			t.Errorf("declared %t, unanswered %s: got %v, want %v", c.declared, c.unanswered, v, c.want)
		}
	}
}

func TestWhatAFaultHasCost(t *testing.T) {
	renewed := writesKey("1.25s", "c1", "renews=job@2.25s")
	overlap := func(terms, fault, rival string) string {
		return takes("1s", "c1", "2s", terms) + renewed + "1.4s fault info " + fault + "; " +
			takes(rival, "c2", "9s", "deadline=9s") + at("4s", "c1", "ok", "release", "") + frees("5s", "c2")
	}
	const brief, long = "fault node=redis kind=loading for=200ms", "fault node=redis kind=loading for=1s"
	// The fault has cost the lease, and the holder is to blame only for going on.
	const overdue = Unknown
	for name, c := range map[string]struct {
		script string
		want   Result
	}{
		"an outage until the lease ends": {overlap("attempts=1.5s-1.51s!", long, "2.5s"), overdue},
		"no attempt after a brief one":   {overlap("attempts=1.5s-1.51s!", brief, "2.5s"), Violated},
		"a late attempt after it":        {overlap("attempts=1.5s-1.51s!,2.3s-2.31s", brief, "2.5s"), Violated},
		"one after a later failure":      {overlap("attempts=1.8s-1.81s!,2.3s-2.31s", brief, "2.5s"), overdue},
		"one after a slow reply":         {overlap("attempts=1.5s-2s,2.3s-2.31s", brief, "2.5s"), overdue},
		"a request that it left hanging": {overlap("attempts=1.5s-0s!", brief, "2.5s"), overdue},
		"a pause before the lease ends":  {overlap(signals, "fault node=c1 kind=pause for=2.6s", "2s"), Violated},
		"a pause beyond the lease":       {overlap(signals, "fault node=c1 kind=pause for=2.6s", "2.3s"), Holds},
		"a step that explains it":        {overlap("", "lease-clock kind=clock_step wait=500ms", "1.8s"), Holds},
		"a step that is too small":       {overlap("", "lease-clock kind=clock_step wait=100ms", "1.8s"), Violated},
		"an eviction":                    {overlap("", "lease-clock kind=evict wait=1s", "1.8s"), Holds},
		"an eviction of other keys":      {overlap("", "lease-clock kind=evict wait=1s aside=yes", "1.8s"), Violated},
	} {
		v := verdictOn(NewTimeline(sample.WithFacts(t, c.script)), MutualExclusion)
		got := v.Result
		if got == Violated && v.Violations[0].Overdue != nil {
			got = overdue
		}
		if got != c.want {
			t.Errorf("%s: got %v, want %v (%v stands for an overdue holder)", name, v, c.want, overdue)
		}
	}
}

// The key ends long before the deadline. Of the faults before its write, only a clock step can be the reason.
func TestFaultBeforeAShortLease(t *testing.T) {
	for fault, want := range map[string]Result{
		"kind=clock_step wait=900ms": Holds,
		"kind=clock_step wait=100ms": Violated,
		"kind=evict wait=1s":         Violated,
		"kind=fail_over wait=1s":     Violated,
	} {
		script := "1s c1 invoke acquire job; 1.01s fault info lease-clock " + fault + "; " +
			writesKey("1.02s", "c1", "call=1 creates=job@1.1s") + "1.03s c1 ok acquire job deadline=2s; " +
			takes("1.2s", "c2", "9s", "deadline=9s") + at("1.5s", "c1", "ok", "release", "") + frees("5s", "c2")
		if v := verdictOn(NewTimeline(sample.WithFacts(t, script)), MutualExclusion); v.Result != want {
			t.Errorf("%s: got %v, want %v", fault, v, want)
		}
	}
}

// A paused holder's assumed deadline can pass and then move on, with a new session that does not have the hold.
func TestHoldResumesAfterItsSessionExpired(t *testing.T) {
	const expiry = " fault info lease-clock node=c1 kind=expire_session wait=1s; "
	held := takes("1s", "c1", "2s", "deadline=2s assumed=yes")
	for name, c := range map[string]struct {
		start, assumed string
		want           Result
	}{
		"an assumed deadline":       {held + "1.1s" + expiry, "yes", Holds},
		"a stated deadline":         {held + "1.1s" + expiry, "no", Violated},
		"an expiry before the hold": {"0.5s" + expiry + held, "yes", Violated},
	} {
		script := c.start + "2.2s c1 info renew job deadline=2.8s assumed=" + c.assumed + "; " +
			takes("2.4s", "c2", "3.4s", "deadline=3.4s") + at("2.6s", "c1", "ok", "release", "") + frees("2.7s", "c2")
		if v := verdictOn(NewTimeline(sample.WithFacts(t, script)), MutualExclusion); v.Result != c.want {
			t.Errorf("%s: got %v, want %v", name, v, c.want)
		}
	}
}

func TestFailedQueries(t *testing.T) {
	hold, failed := at("1s", "c1", "ok", "acquire", "deadline=2s"), at("1.5s", "c2", "info", "is-locked", "")
	for script, want := range map[string]Result{
		hold + failed: Violated,
		hold + failed + "1.5s fault info fault node=c2 kind=cancel_caller; ": Holds,
		hold + "1.4s fault info fault node=redis kind=pause; " + failed:      Holds,
	} {
		if v := verdictOn(NewTimeline(sample.OfUsersLock(t, script, 0)), Errors); v.Result != want {
			t.Errorf("%s: got %+v, want %v", script, v, want)
		}
	}
}

func verdictOn(tl *timeline.Timeline, p Property) Verdict {
	return CheckTimeline(tl, Options{Properties: []Property{p}, Guarantees: Guarantees{Renewed: true}})[0]
}

const signals = "notifies=yes"
