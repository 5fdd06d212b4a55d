package wording

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
)

func TestFaultSentence(t *testing.T) {
	for _, test := range [][2]string{
		{"crash c1 on c1 after SETNX", "c1 crashes right after its first SETNX"},
		{"crash c1 on c2 before * #12 or at 2s", "c1 crashes just before c2's 12th request or at 2 s"},
		{
			"pause holder for 0.5..2 leases in its section #3",
			"the holder is paused for 500 ms to 2 s in its 3rd critical section (drawn for each seed)",
		},
		{"maybe 1/3 clock c2 offset +300ms", "with probability 1/3, from the start, c2's clock is set 300 ms ahead"},
		{
			"clock c2 step -1s..+1s at 1s",
			`at 1 s, anything from "c2's clock jumps back by 1 s" ` +
				`to "c2's clock jumps forward by 1 s" (drawn for each seed)`,
		},
		{
			"lose reply of c1>redis on c1 after GETSET",
			"at c1's first GETSET, c1's GETSET is executed by redis, but the reply is lost",
		},
		{
			"cut c1-redis for 1s silent at deadline of c1 -5ms",
			"5 ms before c1's first lease ends, there is a partition between c1 and redis for 1 s",
		},
		{
			"expire session of c1 before release",
			"just before the first request of c1's first release, the server expires c1's session",
		},
		{"remove job on redis at 1s", "at 1 s, on redis, a third party removes job"},
		{"drawn from crash and pause", "drawn from crash and pause"},
	} {
		fault, want := test[0], test[1]
		if got := FaultSentence(fault, time.Second); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", fault, got, want)
		}
	}
}

func TestVariedFaultWords(t *testing.T) {
	for varied, want := range map[string]string{
		"pause c1 for ? at 1s": "length of c1's pause", "pause c2": "length of c2's pause", "skew c2": "c2's clock offset",
		"drift c2": "c2's clock drift", "crash holder at ?": "time of the holder's crash", "retry": "retry",
		"crash c1 on c1 after GET #?": "occurrence that triggers c1's crash", "why?": "why?",
		"oom redis for ? at 1s": `length of redis's "oom" fault`,
	} {
		if got := variedFaultWords(varied); got != want {
			t.Errorf("%s: got %q, want %q", varied, got, want)
		}
	}
}

func TestEveryPropertyHasPlainWords(t *testing.T) {
	for _, p := range checker.Properties() {
		if violationWords[p] == "" {
			t.Errorf("violationWords lacks %s", p)
		}
	}
}
