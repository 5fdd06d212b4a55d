package checker

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// withFacts reads a script as a run that has recorded the effects of writes and the fates of requests. The lease is 1s.
func withFacts(t *testing.T, script string, change ...func(*history.Checks)) *timeline.Timeline {
	t.Helper()
	h, err := sample.ParseScript("0s fault info start\n" + strings.ReplaceAll(script, "; ", "\n"))
	if err != nil {
		t.Fatal(err)
	}
	h.Header = history.Header{
		Opaque: true, Renews: true, Lease: time.Second, LockKeys: []string{"job"},
		Checks: &history.Checks{Grace: 5 * time.Second, Leased: true, Effects: true, Traffic: true},
	}
	for _, f := range change {
		f(h.Header.Checks)
	}
	return NewTimeline(h)
}

// kindOf is that of the first violation of a property, or "".
func kindOf(tl *timeline.Timeline, p Property) string {
	if v := verdictOn(tl, p); v.Result == Violated {
		return v.Violations[0].Kind
	}
	return ""
}

func writesKey(when, who, fields string) string {
	return when + " server info request job command=SET node=" + who + " " + fields + "; "
}

// takes is an acquire that creates the lock key.
func takes(when, who, expiry, fields string) string {
	return when + " " + who + " invoke acquire job; " + writesKey(when, who, "creates=job@"+expiry) +
		when + " " + who + " ok acquire job " + fields + "; "
}

func frees(when, who string) string {
	return when + " " + who + " invoke release job; " + writesKey(when, who, "removes=job") +
		when + " " + who + " ok release job; "
}

func TestGrants(t *testing.T) {
	const outage = "1.2s fault info fault node=redis kind=down for=9s; "
	held, bare := takes("1s", "c1", "2s", ""), at("1.5s", "c1", "ok", "acquire", "")
	for name, c := range map[string]struct{ script, want string }{
		"nothing written":     {bare, findings.KindUngranted},
		"after its release":   {held + frees("1.1s", "c1") + bare, findings.KindUngranted},
		"an assumed past end": {at("1.5s", "c1", "ok", "acquire", "deadline=1s assumed=yes"), findings.KindUngranted},
		"a stated past end":   {at("1.5s", "c1", "ok", "acquire", "deadline=1s"), ""},
		"passed on by a thread": {
			held + at("1.1s", "c1", "ok", "release", "") + at("1.5s", "c1/7", "ok", "acquire", ""), "",
		},
		"after a failed release and the expiry": {
			held + outage + at("1.3s", "c1", "info", "release", "") + at("3s", "c1", "ok", "acquire", ""),
			findings.KindUngranted,
		},
		"handed over by a release": {
			held + "1.1s c2 invoke acquire job; 1.2s c1 invoke release job; " +
				writesKey("1.2s", "c1", "renews=job@2.2s call=5") + "1.2s c1 ok release job; 1.3s c2 ok acquire job", "",
		},
		"only another key, and no answer": {
			"1s c1 invoke acquire job; " + writesKey("1s", "c1", "creates=seen") + outage +
				"3s c1 ok acquire job unanswered=yes", findings.KindUngranted,
		},
		"written and undone": {
			"1s c1 invoke acquire job; " + writesKey("1s", "c1", "creates=job@2s") + writesKey("1s", "c1", "removes=job") +
				"1.1s c1 ok acquire job", findings.KindUngranted,
		},
	} {
		if got := kindOf(withFacts(t, c.script), Linearizability); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFailingOpen(t *testing.T) {
	for _, c := range []struct {
		declared   bool
		unanswered string
		want       Result
	}{{true, "yes", Holds}, {true, "no", Violated}, {false, "yes", Violated}} {
		tl := withFacts(t, takes("1s", "c1", "2s", "deadline=2s")+"1.1s fault info fault kind=cut from=c2 for=5s; "+
			at("1.2s", "c2", "ok", "acquire", "unanswered="+c.unanswered)+frees("1.5s", "c1")+
			at("1.6s", "c2", "ok", "release", "")+takes("1.7s", "c3", "2.7s", "")+frees("1.8s", "c3"),
			func(checks *history.Checks) { checks.FailsOpen = c.declared })
		if v := verdictOn(tl, MutualExclusion); v.Result != c.want {
			t.Errorf("%+v: %v", c, v)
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
		v := verdictOn(withFacts(t, c.script), MutualExclusion)
		got := v.Result
		if got == Violated && v.Violations[0].Overdue != nil {
			got = overdue
		}
		if got != c.want {
			t.Errorf("%s: %v", name, v)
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
		if v := verdictOn(withFacts(t, script), MutualExclusion); v.Result != want {
			t.Errorf("%s: %v", fault, v)
		}
	}
}

func TestInterruptedHolds(t *testing.T) {
	const pause = "1.1s fault info fault node=c1 kind=pause for=2s; "
	visit, end := takes("2.1s", "c2", "3.1s", "deadline=3s")+frees("2.2s", "c2"), at("6s", "c1", "ok", "release", "")
	stated, signalled := takes("1s", "c1", "2s", "deadline=1.9s")+pause, takes("1s", "c1", "2s", signals)+pause
	const moved = "3.2s c1 info renew job deadline=4.1s; "
	for name, c := range map[string]struct{ script, want string }{
		"a later deadline":         {stated + visit + moved + end, findings.KindLostExtended},
		"the same without a rival": {stated + moved + end, ""},
		"no signal":                {signalled + visit + end, findings.KindLossUnsignalled},
		"a signal after the pause": {signalled + visit + "3.2s c1 info lost job; " + end, ""},
		"no way to signal":         {takes("1s", "c1", "2s", "") + pause + visit + end, ""},
		"a renewal of another's key": {
			takes("1s", "c1", "2s", "") + pause + "2.5s c2 invoke acquire job; " +
				writesKey("2.5s", "c2", "creates=job@3.5s call=5") + "2.5s c2 ok acquire job; " +
				writesKey("3.1s", "c1", "renews=job@4.1s call=1") + end, findings.KindForeignRenewal,
		},
		"a renewal of a key that it shares": {
			takes("1s", "c1", "2s", "") + pause + "2.5s c2 invoke acquire job; " +
				writesKey("2.5s", "c2", "creates=job@3.5s call=5") + "2.5s c2 ok acquire job; " +
				writesKey("3.1s", "c1", "renews=job call=1") + writesKey("3.1s", "c1", "renews=job@4.1s call=1") + end, "",
		},
	} {
		if got := kindOf(withFacts(t, c.script), Renewal); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnswersAndKeys(t *testing.T) {
	const cut = "1.3s fault info fault kind=cut from=c2 for=100ms; "
	used := takes("1s", "c1", "2s", "deadline=2s") + frees("1.1s", "c1")
	refused := func(when, fields string) string { return at(when, "c2", "fail", "try-acquire", fields) }
	leftover := "1.2s fault info fault kind=lose_reply from=c3; 1.2s c3 invoke acquire job; " +
		writesKey("1.2s", "c3", "creates=job@2.2s") + "1.3s c3 info acquire job; "
	for name, c := range map[string]struct{ script, want string }{
		"beside a mere waiter": {used + "1.2s c3 invoke acquire job; " + refused("1.8s", ""), findings.KindIllegalRefusal},
		"during its own fault": {used + cut + refused("1.35s", ""), ""},
		"after its own fault":  {used + cut + refused("1.8s", ""), findings.KindIllegalRefusal},
		"a failed request":     {used + cut + refused("1.8s", "unanswered=yes"), ""},
		"beside a leftover":    {used + leftover + refused("2s", ""), ""},
		"after the leftover":   {used + leftover + refused("2.5s", ""), findings.KindIllegalRefusal},
		"after an expiry":      {takes("1s", "c1", "2s", "deadline=2s") + refused("2.5s", ""), findings.KindIllegalRefusal},
		"after a failover":     {used + "1.3s fault info fault node=redis kind=fail_over; " + refused("2s", ""), ""},
	} {
		if got := kindOf(withFacts(t, c.script), Linearizability); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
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
		if v := verdictOn(withFacts(t, script), MutualExclusion); v.Result != c.want {
			t.Errorf("%s: %v", name, v)
		}
	}
}

func verdictOn(tl *timeline.Timeline, p Property) Verdict {
	return CheckTimeline(tl, Options{Properties: []Property{p}, Guarantees: Guarantees{Renewed: true}})[0]
}

const signals = "notifies=yes"
