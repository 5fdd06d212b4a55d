package polling

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// policyOf reads options such as "retry=10ms jitter=5%" for a lock that does not pause by default.
func policyOf(options string, random io.Reader) (Policy, error) {
	defaults := Options{Retry: "0s", RetryMax: "0s", Jitter: "0%", Longest: 24 * time.Hour}
	knobs := map[string]string{}
	for option := range strings.FieldsSeq(options) {
		name, value, _ := strings.Cut(option, "=")
		knobs[name] = value
	}
	entry := impl.Entry{Name: "some/lock", Knobs: defaults.Knobs()}
	return defaults.Read(entry, impl.Environment{Random: random}, impl.Settings{Knobs: knobs})
}

func TestPauses(t *testing.T) {
	const ms = time.Millisecond
	draws := []byte{ // none, half and a quarter of the jitter
		0, 0, 0, 0, 0, 0, 0, 0,
		0x80, 0, 0, 0, 0, 0, 0, 0,
		0x40, 0, 0, 0, 0, 0, 0, 0,
	}
	for options, want := range map[string][]time.Duration{
		"":                                    {0, 0, 0},
		"retry=0s retry-max=1s jitter=50%":    {0, 0, 0},
		"retry=8ms":                           {8 * ms, 8 * ms, 8 * ms, 8 * ms},
		"retry=8ms jitter=0":                  {8 * ms, 8 * ms, 8 * ms, 8 * ms},
		"retry=8ms retry-max=20ms":            {8 * ms, 16 * ms, 20 * ms, 20 * ms},
		"retry=8ms retry-max=5ms":             {8 * ms, 5 * ms, 5 * ms, 5 * ms},
		"retry=8ms jitter=100%":               {8 * ms, 4 * ms, 6 * ms},
		"retry=8ms retry-max=32ms jitter=50%": {8 * ms, 12 * ms, 28 * ms},
		"retry=8s retry-max=0s jitter=0.1%":   {8000 * ms, 7996 * ms, 7998 * ms},
		"retry=24h retry-max=24h jitter=100%": {24 * time.Hour, 12 * time.Hour, 18 * time.Hour},
	} {
		p, err := policyOf(options, bytes.NewReader(draws))
		var got []time.Duration
		for pause := p.First; err == nil && len(got) < len(want); pause = p.After(pause) {
			var drawn time.Duration
			drawn, err = p.Draw(pause)
			got = append(got, drawn)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: pauses %v and error %v, want %v", options, got, err, want)
		}
	}
}

func TestBadOptions(t *testing.T) {
	for options, want := range map[string]string{
		"retry=-1ms":              "option retry is",
		"retry=1ms retry-max=5":   "option retry-max is",
		"retry=1ms jitter=1ms":    "a share of the pause",
		"retry=1ms jitter=0.5":    "a share of the pause",
		"retry=1ms jitter=101%":   "a share of the pause",
		"retry=1ms jitter=-1%":    "a share of the pause",
		"retry=1ms jitter=1%..5%": "a share of the pause",
		"jitter=5%":               "also set retry, such as retry=20ms",
		"retry-max=1s":            "also set retry",
		"retry=1ms jitter=5%":     "set Random",
	} {
		_, err := policyOf(options, nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q", options, err, want)
		}
	}
}

func TestFailedDrawIsReported(t *testing.T) {
	p, err := policyOf("retry=1ms jitter=5%", strings.NewReader(""))
	if err != nil {
		t.Fatal(err)
	}
	_, err = p.Draw(p.First)
	if !errors.Is(err, io.EOF) {
		t.Errorf("error %v, want %v", err, io.EOF)
	}
}
