package faults

import "testing"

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
