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
