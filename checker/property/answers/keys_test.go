package answers_test

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

var takes, frees, writesKey = sample.Takes, sample.Frees, sample.WritesKey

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
		if got := sample.FirstKind(check(sample.WithFacts(t, c.script))); got != c.want {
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
		if got := sample.FirstKind(check(sample.WithFacts(t, c.script))); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
