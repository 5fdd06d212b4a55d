package answers_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

var at = sample.At

func check(h *history.History) checker.Verdict {
	options := checker.Options{Properties: []checker.Property{checker.Linearizability}}
	options.Guarantees.Renewed = true
	return checker.Check(h, options)[0]
}

// answered returns the kind of a script's first illegal result, or "".
func answered(t *testing.T, script string, permits int) string {
	t.Helper()
	v := check(sample.OfUsersLock(t, script, permits))
	if v.GaveUp {
		t.Fatalf("got %v, want a decision on\n%s", v, script)
	} else if v.Result != checker.Violated {
		return ""
	}
	return v.Violations[0].Kind
}

func TestAnswers(t *testing.T) {
	hold := at("1s", "c1", "ok", "acquire", "deadline=2s")
	release, failed := at("1.5s", "c1", "ok", "release", ""), at("1.5s", "c1", "info", "release", "")
	rival := at("3s", "c2", "ok", "acquire", "deadline=4s") + at("3.2s", "c2", "ok", "release", "")
	locked := func(when, answer string) string { return at(when, "c3", "ok", "is-locked", "answer="+answer) }
	held := func(when, answer string) string { return at(when, "c1", "ok", "is-held", "answer="+answer) }
	refused := func(when, who string) string { return at(when, who, "fail", "try-acquire", "") }
	for name, c := range map[string]struct{ script, want string }{
		"free during a hold":           {hold + locked("1.4s", "no"), findings.KindIllegalQuery},
		"free just after a grant":      {hold + locked("1.05s", "no"), ""},
		"taken after a release":        {hold + release + locked("1.8s", "yes"), findings.KindIllegalQuery},
		"taken just after a release":   {hold + release + locked("1.55s", "yes"), ""},
		"taken after a failed release": {hold + failed + locked("1.8s", "yes"), ""},
		"taken after the deadline":     {hold + locked("2.5s", "yes"), ""},
		"free, and then taken again":   {hold + locked("2.2s", "no") + locked("2.5s", "yes"), findings.KindIllegalQuery},
		"taken after the next holder":  {hold + rival + locked("3.5s", "yes"), findings.KindIllegalQuery},
		"not mine during my hold":      {hold + held("1.01s", "no"), findings.KindIllegalQuery},
		"mine after the deadline":      {hold + held("2.5s", "yes"), ""},
		"mine after the next holder":   {hold + rival + held("3.5s", "yes"), findings.KindIllegalQuery},
		"mine, but it is another's": {
			at("1s", "c2", "ok", "acquire", "") + held("1.5s", "yes"), findings.KindIllegalQuery,
		},
		"extended after it was free": {
			hold + locked("2.2s", "no") + at("2.5s", "c1", "ok", "extend", "deadline=3.5s"), findings.KindLostExtended,
		},
		"refused during a hold": {hold + refused("1.2s", "c2"), ""},
		"refused after a release": {
			hold + refused("1.2s", "c2") + release + refused("1.8s", "c3"), findings.KindIllegalRefusal,
		},
		"refused after an error":  {at("1s", "c1", "info", "acquire", "") + refused("1.8s", "c2"), ""},
		"refused beside a waiter": {"1s c1 invoke acquire job; " + refused("1.8s", "c2"), ""},
		"refused under its own fault": {
			hold + release + "1.6s fault info fault node=c2 kind=pause; " + refused("2s", "c2"), "",
		},
		"refused under another's fault": {
			hold + release + "1.6s fault info fault node=c1 kind=pause; " + refused("2s", "c2"), findings.KindIllegalRefusal,
		},
		"refused after a try that wrote": {
			hold + "1.2s c2 invoke try-acquire job; 1.2s server info request job call=2; 1.2s c2 fail try-acquire job; " +
				release + refused("1.8s", "c3"), "",
		},
		"free under a server's fault": {hold + "1.1s fault info fault node=redis kind=pause; " + locked("1.4s", "no"), ""},
		"refused beyond its own lease": {
			at("1s", "c1", "ok", "acquire", "deadline=1.2s lease=200ms") + refused("1.8s", "c2"), findings.KindIllegalRefusal,
		},
		"refused beside a fellow thread's section": {hold + rival + refused("3.5s", "c1/7"), ""},
	} {
		if got := answered(t, c.script, 0); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestExcusedAnswersAreCounted(t *testing.T) {
	locked := func(when string) string { return at(when, "c3", "ok", "is-locked", "answer=yes") }
	v := check(sample.OfUsersLock(t, at("1s", "c1", "ok", "acquire", "deadline=2s")+locked("1.3s")+
		"1.4s fault info fault node=redis kind=pause; "+locked("2.5s")+locked("2.6s")+
		at("3s", "c2", "ok", "acquire", "deadline=4s"), 0))
	if v.Result != checker.Holds {
		t.Errorf("got %v, want %v", v, checker.Holds)
	}
	if v.Answers != 1 {
		t.Errorf("got %d checked answers, want 1", v.Answers)
	}
	if v.Excused != 2 {
		t.Errorf("got %d excused answers, want 2", v.Excused)
	}
}

func TestHoldsOfOneClient(t *testing.T) {
	write := at("1s", "c1", "ok", "acquire", "")
	read := at("2s", "c1", "ok", "acquire", "read=yes hold=1")
	downgraded := write + read + at("3s", "c1", "ok", "release", "")
	twoKeys := at("1s", "c1", "ok", "acquire", "keys=a") + at("2s", "c1", "ok", "acquire", "keys=b hold=1") +
		at("3s", "c1", "ok", "release", "keys=a")
	for name, c := range map[string]struct {
		script  string
		permits int
		illegal bool
	}{
		"a reader after a downgrade": {downgraded + at("4s", "c2", "ok", "acquire", "read=yes"), 0, false},
		"a writer after a downgrade": {downgraded + at("4s", "c2", "ok", "acquire", ""), 0, true},
		"a reader after the inner read": {
			write + read + at("3s", "c1", "ok", "release", "read=yes hold=1") + at("4s", "c2", "ok", "acquire", "read=yes"),
			0, true,
		},
		"the released key":     {twoKeys + at("4s", "c2", "ok", "acquire", "keys=a"), 0, false},
		"the other key":        {twoKeys + at("4s", "c2", "ok", "acquire", "keys=b"), 0, true},
		"two permits of three": {write + at("4s", "c2", "ok", "acquire", "permits=2"), 3, false},
		"two permits of two":   {write + at("4s", "c2", "ok", "acquire", "permits=2"), 2, true},
		"one beside all permits": {
			at("1s", "c1", "ok", "acquire", "permits=3") + at("4s", "c2", "ok", "acquire", ""), 3, true,
		},
	} {
		if got := answered(t, c.script, c.permits); (got == findings.KindIllegalAcquire) != c.illegal {
			t.Errorf("%s: got %q, want an illegal acquire: %t", name, got, c.illegal)
		}
	}
}

// An ideal semaphore answers at some instant of each call. Its history is legal, and often not with one query turned.
func TestAnswersOfAnIdealLock(t *testing.T) {
	noticed := 0
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 2))
		permits := 1 + rng.IntN(3)
		lines := idealHistory(rng, permits)
		if got := answered(t, strings.Join(lines, "\n"), permits); got != "" {
			t.Fatalf("seed %d: got %s, want no violation in\n%s", seed, got, strings.Join(lines, "\n"))
		}
		for _, i := range rng.Perm(len(lines)) {
			if turned := strings.NewReplacer("=true", "=false", "=false", "=true").Replace(lines[i]); turned != lines[i] {
				if lines[i] = turned; answered(t, strings.Join(lines, "\n"), permits) != "" {
					noticed++
				}
				break
			}
		}
	}
	if noticed < 150 {
		t.Errorf("%d of 300 wrong answers were noticed, want at least 150", noticed)
	}
}

func idealHistory(rng *rand.Rand, permits int) (lines []string) {
	var clients [4]struct {
		phase, holds, wants int
		f, result           string
	}
	taken := 0
	for step := range 90 {
		n, now := rng.IntN(len(clients)), time.Duration(step)*150*time.Millisecond
		c := &clients[n]
		switch c.phase {
		case 0:
			c.f, c.wants = []string{"is-locked", "is-held", "try-acquire"}[rng.IntN(3)], 0
			if c.f == "try-acquire" && c.holds > 0 {
				c.f = "release"
			} else if c.f == "try-acquire" {
				c.wants = 1 + rng.IntN(permits)
			}
			lines = append(lines, fmt.Sprintf("%v c%d invoke %s job permits=%d", now, n, c.f, c.wants))
		case 1:
			switch c.result = "ok " + c.f + " job"; {
			case c.f == "is-locked":
				c.result += fmt.Sprint(" answer=", taken == permits)
			case c.f == "is-held":
				c.result += fmt.Sprint(" answer=", c.holds > 0)
			case c.f == "release":
				taken, c.holds = taken-c.holds, 0
			case taken+c.wants > permits:
				c.result = "fail try-acquire job"
			default:
				taken, c.holds = taken+c.wants, c.wants
			}
		default:
			lines = append(lines, fmt.Sprintf("%v c%d %s", now, n, c.result))
		}
		c.phase = (c.phase + 1) % 3
	}
	return lines
}
