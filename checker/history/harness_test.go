package history

import (
	"slices"
	"strings"
	"testing"
)

func TestEventsOfTheHarnessAreKnown(t *testing.T) {
	h, err := Decode(strings.NewReader(`{"schema":"picklock-history/1","seed":1}
{"index":1,"time":0,"process":"nemesis","type":"info","f":"allowance","command":"session"}
{"index":2,"time":0,"process":"nemesis","type":"ok","f":"probe","command":"acquire"}
{"index":3,"time":0,"process":1,"type":"invoke","f":"probe"}
`))
	if want := []Ignored{{Line: 4, Operation: Probe}}; err != nil || !slices.Equal(h.Ignored, want) {
		t.Errorf("ignored %v, error %v; want only the client's operation, %v", h.Ignored, err, want)
	}
}

func TestEventsOfALoopAreKnownInItsHistory(t *testing.T) {
	const events = `
{"index":1,"time":0,"process":1,"type":"info","f":"duty"}
{"index":2,"time":0,"process":1,"type":"info","f":"stop"}
{"index":3,"time":0,"process":1,"type":"info","f":"return"}
`
	for subject, want := range map[string]int{`"loop":{}`: 0, `"seed":1`: 3} {
		h, err := Decode(strings.NewReader(`{"schema":"picklock-history/1",` + subject + "}" + events))
		if err != nil || len(h.Ignored) != want {
			t.Errorf("with %s it ignores %v, error %v; want %d operations", subject, h.Ignored, err, want)
		}
	}
}
