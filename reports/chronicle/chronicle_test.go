package chronicle

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestFaultLabel(t *testing.T) {
	for _, test := range []struct{ text, machine, want string }{
		{"pause holder for 412.491ms on holder before DEL", "c2", "pause c2 for 0.412 s"},
		{"clock timeserver step +10s at 1s", "timeserver", "clock timeserver step +10.000 s"},
		{"clock timeserver step -2.5s at 1s", "timeserver", "clock timeserver step -2.500 s"},
		{"crash c1 on c1 after SETNX", "c1", "crash c1"},
		{"start partition on n1", "n1", "start partition on n1"},
		{"", "", ""},
	} {
		if got := FaultLabel(test.text, test.machine); got != test.want {
			t.Errorf("%q: got %q, want %q", test.text, got, test.want)
		}
	}
}

// FuzzFaultWords makes sure that no text of a fault, however broken, is more than told as it stands.
func FuzzFaultWords(f *testing.F) {
	for _, seed := range []string{
		"", "pause", "clock", "clock c1", "clock c1 step", "lose reply of", "slow >", "cut a-b", "delay request x>y by z",
	} {
		f.Add(seed, "c1")
		f.Add(seed, "")
	}
	f.Fuzz(func(t *testing.T, text, machine string) {
		_, what := FaultWords(&history.Event{Command: text, Node: machine})
		if what == "" {
			t.Errorf("%q is not told", text)
		}
		FaultLabel(text, machine)
	})
}

func TestNaturalOrder(t *testing.T) {
	for _, test := range []struct {
		a, b string
		want int
	}{
		{"c2", "c10", -1},
		{"c10", "c2", 1},
		{"c2", "c2", 0},
		{"a10", "b2", -1},
		{"c", "c1", -1},
		{"c02", "c2", -1},
		{"", "c1", -1},
		{"c99999999999999999999", "c1", 1},
	} {
		if got := CompareNames(test.a, test.b); (got > 0) != (test.want > 0) || (got < 0) != (test.want < 0) {
			t.Errorf("CompareNames(%q, %q) = %d, want the sign of %d", test.a, test.b, got, test.want)
		}
	}
}

// Most readings are of a clock that is ahead, and the fault that set it has the right one.
func TestZeroOfSkewedClocks(t *testing.T) {
	zero := time.Unix(1000, 0)
	events := []history.Event{{F: history.FaultApplied, Command: "clock c1 offset +2s", Node: "c1", Clock: zero}}
	for at := range time.Duration(3) {
		events = append(events, history.Event{F: history.Acquire, Node: "c1", Time: at, Clock: zero.Add(2*time.Second + at)})
	}
	if got := readClocks(&history.Header{}, events); !got.Known || !got.Zero.Equal(zero) {
		t.Errorf("got %+v, want %v", got, zero)
	}
}
