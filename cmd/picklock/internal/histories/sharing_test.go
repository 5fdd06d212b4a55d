package histories_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

// sequence expands calls such as "0 acquire ok, 1 release info". Process 9 has another owner than the rest.
func sequence(t *testing.T, calls string) (h noisyHistory) {
	t.Helper()
	for text := range strings.SplitSeq(calls, ", ") {
		words := strings.Fields(text)
		process, err := strconv.Atoi(words[0])
		if err != nil {
			t.Fatal(err)
		}
		request := map[string]any{"process": process, "f": words[1], "owner": process / 9}
		h = append(h, noisyCall{100 * len(h), request, map[string]any{"type": words[2]}})
	}
	return h
}

func TestProcessesOfOneOwner(t *testing.T) {
	const (
		holds, violated, asks = cli.ExitExpected, cli.ExitViolation, cli.ExitUsage
		reentrant             = "--guarantee reentrant"
		rival                 = ", 9 acquire ok, 9 release ok"
	)
	for _, test := range []struct {
		name, calls, flags string
		want               int
	}{
		{"handoff", "0 acquire ok, 1 release ok" + rival, "", holds},
		{"handoff of unknown outcome", "0 acquire ok, 1 release info" + rival, "", holds},
		{"pool", "0 acquire ok, 1 release ok, 1 acquire ok, 0 release ok" + rival, "", holds},
		{"retry by another", "0 acquire ok, 0 release info, 1 release ok" + rival, "", holds},
		{"handoff and own hold", "0 acquire ok, 1 release ok, 0 acquire ok, 0 release ok" + rival, "", holds},
		{
			"handoff and retry", "0 acquire ok, 1 release ok, 0 acquire ok, 0 release info, 0 release fail" + rival,
			reentrant, holds,
		},
		{"handoff beside a timeout", "0 acquire ok, 1 acquire info, 2 release ok, 1 release fail" + rival, "", holds},
		{"handoff that had no effect", "0 acquire ok, 1 release info, 0 release ok, 1 acquire ok", "", holds},
		{
			"refused sibling", "0 acquire ok, 1 try-acquire fail, 1 release info, 1 acquire info, 0 release ok" + rival,
			reentrant, holds,
		},
		{"stolen", "0 acquire ok, 1 release ok" + rival + ", 0 release fail", "", violated},
		{"stolen by a timeout", "0 acquire ok, 1 release info" + rival + ", 0 release fail", "", violated},
		{"stolen beside a watchdog", "0 acquire ok, 2 renew ok, 1 release ok" + rival + ", 0 release fail", "", violated},
		{
			"stolen and re-entered", "0 acquire ok, 1 release ok" + rival + ", 0 acquire ok, 0 release ok, 0 release fail",
			reentrant, violated,
		},
		{"handoff and cleanup", "0 acquire ok, 1 release ok, 9 acquire ok, 0 try-acquire fail, 0 release fail", "", asks},
		{"handoff and timeout", "0 acquire ok, 1 release ok" + rival + ", 2 acquire info, 0 release ok" + rival, "", asks},
		{"stolen after a refusal", "0 acquire ok, 0 acquire fail, 1 release ok" + rival + ", 0 release fail", "", violated},
		{
			"stolen after a cleanup",
			"0 acquire ok, 1 release ok, 0 acquire fail, 0 release fail, 0 acquire ok, 1 release ok" + rival +
				", 0 release fail", "", violated,
		},
		{"two holders", "0 release info, 1 acquire ok, 0 acquire ok", "", violated},
		{"two holders or a re-entry", "1 acquire ok, 0 acquire ok", reentrant, asks},
		{"refusal beside a watchdog", "0 acquire ok, 2 renew ok, 1 try-acquire fail", reentrant, asks},
		{"refused release beside a watchdog", "0 acquire ok, 1 release fail, 2 renew ok", "", asks},
		{
			"re-entry after a retried handoff", "0 acquire ok, 1 release info, 0 release ok, 1 acquire ok, 0 acquire ok",
			reentrant, asks,
		},
		{"refusal or handoff", "0 acquire ok, 1 try-acquire fail, 1 release info, 2 release fail", reentrant, asks},
	} {
		code, output := check(sequence(t, test.calls).String(), test.flags)
		if code != test.want {
			t.Errorf("%s: exit code %d, want %d\n%s", test.name, code, test.want, output)
		}
	}
}
