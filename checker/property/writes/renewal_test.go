package writes_test

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

var at, takes, frees, writesKey = sample.At, sample.Takes, sample.Frees, sample.WritesKey

func renewalOnly(guarantees checker.Guarantees) checker.Options {
	return checker.Options{Properties: []checker.Property{checker.Renewal}, Guarantees: guarantees}
}

func TestInterruptedHolds(t *testing.T) {
	const pause = "1.1s fault info fault node=c1 kind=pause for=2s; "
	visit, end := takes("2.1s", "c2", "3.1s", "deadline=3s")+frees("2.2s", "c2"), at("6s", "c1", "ok", "release", "")
	stated, signalled := takes("1s", "c1", "2s", "deadline=1.9s")+pause, takes("1s", "c1", "2s", "notifies=yes")+pause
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
		v := checker.Check(sample.WithFacts(t, c.script), renewalOnly(checker.Guarantees{Renewed: true}))[0]
		if got := sample.FirstKind(v); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A lock may tie a hold to the context of its acquire. Then the end of that is no loss without a reason.
func TestContextEndsAsTheAcquireReturns(t *testing.T) {
	for script, want := range map[string]bool{
		"1s c1 invoke acquire job\n1s c1 ok acquire job\n1s fault info fault node=c1 kind=cancel_caller": false,
		"0.9s c1 invoke try-acquire job wait=100ms\n1s c1 ok try-acquire job":                            false,
		"0.9s c1 invoke try-acquire job wait=200ms\n1s c1 ok try-acquire job":                            true,
	} {
		h, err := sample.ParseScript(script + "\n1s c1 info lost job")
		if err != nil {
			t.Fatal(err)
		}
		h.Header.Opaque, h.Header.Lease = true, time.Second
		verdicts := checker.Check(h, checker.Options{Guarantees: checker.Guarantees{Renewed: true}})
		if got := checker.Overall(verdicts); (got == checker.Violated) != want {
			t.Errorf("got %v, want a violation: %t, in\n%s", got, want, script)
		}
	}
}
