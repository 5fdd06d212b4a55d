package faults

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/sim"
)

func TestTriggerMatchesTheSetThatReplacesACommand(t *testing.T) {
	for request, want := range map[string]string{
		"SETNX job 1": "SETNX", "set job 1 px 100 nx": "SET SETNX", "SET job 1 GET": "SET GETSET",
		"SET job 1 GET NX": "SET SETNX", "SET job nx": "SET", "SET nx 1 XX": "SET", "ZADD job 1 NX": "",
	} {
		var got []string
		for _, pattern := range []string{"SET", "SETNX", "GETSET"} {
			if commandOf(&sim.Message{Args: strings.Fields(request)}).matches(pattern) {
				got = append(got, pattern)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q matches %q, want %q", request, got, want)
		}
	}
}

func TestRequestByCommand(t *testing.T) {
	for text, want := range map[string]string{
		"lose command PING #2 of c1 silent":        "lose command PING #2 of c1 silent",
		"delay reply to command ping of c1 by 1s":  "delay reply to command PING of c1 by 1s",
		"delay command PING of c1 to redis by 1s":  "delay request of c1>redis by 1s on c1 before PING",
		"pause c1 for 1s after command PING of c1": "pause c1 for 1s on c1 after PING",
	} {
		if f, err := Parse(text); err != nil || f.String() != want || f.Check() != nil {
			t.Errorf("%s: got %v, %v", text, f, err)
		}
	}
}
