package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

const variedScenario = `name: varied
lock: {lease: 200ms}
clients: 2
program:
  others: [wait 1ms, lock, work 1ms, unlock]
faults: clock c1 offset -5ms
`

// varyText applies each value of a text to variedScenario.
func varyText(t *testing.T, text string) (all []*Scenario, _ error) {
	t.Helper()
	s, err := Parse("varied.yaml", []byte(variedScenario))
	if err != nil {
		t.Fatal(err)
	}
	values, err := ParseVariations(text)
	if err != nil {
		return nil, err
	}
	for _, v := range values {
		varied, err := s.VaryFor(impl.Entry{Name: "some/lock", Knobs: []impl.Knob{{Name: "retry"}}}, v)
		if err != nil {
			return nil, err
		}
		all = append(all, varied)
	}
	return all, nil
}

func TestVariedFaultsTakeTheValuesOfAScenario(t *testing.T) {
	for text, want := range map[string][]string{
		"skew c2=+1s,-100ms,0s":                {"clock c2 offset -100ms", "clock c2 offset +0s", "clock c2 offset +1s"},
		"skew c2=-1s..1s":                      {"clock c2 offset -1s..+1s"},
		"skew c2=0.5 leases,-1 lease":          {"clock c2 offset -200ms", "clock c2 offset +100ms"},
		"skew c1=7ms":                          {"clock c1 offset -7ms"},
		"clock c1 offset +?=-7ms,7ms":          {"clock c1 offset -7ms", "clock c1 offset +7ms"},
		"drift c2=100..300ppm,-200ppm":         {"clock c2 drift -200ppm", "clock c2 drift +100ppm..+300ppm"},
		"drift c2=0.02%,-1 %":                  {"clock c2 drift -10000ppm", "clock c2 drift +200ppm"},
		"clock c2 drift +?ppm=10..20%":         {"clock c2 drift +100000ppm..+200000ppm"},
		"pause c2 for ? at 1 lease=2 leases":   {"pause c2 for 400ms at 200ms"},
		"pause c2 for ? leases at 1s=1.5,0.25": {"pause c2 for 50ms at 1s", "pause c2 for 300ms at 1s"},
	} {
		all, err := varyText(t, text)
		var got []string
		for _, s := range all {
			got = append(got, strings.TrimSuffix(s.Faults[len(s.Faults)-1].Certain().String(), " at start"))
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s gives %q (%v), want %q", text, got, err, want)
		}
	}
}

func TestAValueRunsWithTheSignOfItsAxis(t *testing.T) {
	for _, c := range []struct{ stated, vary, want, direction string }{
		{"offset -500ms..+500ms", "skew c1=1s", "offset +1s", ""},
		{"offset -500ms..+500ms", "skew c1=-1s", "offset -1s", ""},
		{"offset -1s..+1ms", "skew c1=1s", "offset +1s", ""},
		{"offset +0s..+1s", "skew c1=1s", "offset +1s", ""},
		{"offset -2s..-1s", "skew c1=1s", "offset -1s", "behind"},
		{"offset -2s..+0s", "skew c1=1s", "offset -1s", "behind"},
		{"drift -100ppm..+100ppm", "drift c1=5ppm", "drift +5ppm", ""},
		{"drift -100ppm..+100ppm", "drift c1=-5ppm", "drift -5ppm", ""},
		{"drift -100ppm", "drift c1=5ppm", "drift -5ppm", "slow"},
	} {
		s, err := Parse("signed.yaml", []byte(strings.Replace(variedScenario, "offset -5ms", c.stated, 1)))
		if err != nil {
			t.Fatal(err)
		}
		values, err := ParseVariations(c.vary)
		if err != nil {
			t.Fatal(err)
		}
		varied, err := s.Vary("some/lock", values...)
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		direction := values[0].Quantity.Direction(s, "some/lock")
		if len(varied.Faults) != 1 || !strings.Contains(varied.Faults[0].String(), c.want) || direction != c.direction {
			t.Errorf("%+v: the faults are %v, and the direction %q", c, varied.Faults, direction)
		}
	}
}

func TestVariedTimesInLeases(t *testing.T) {
	for text, read := range map[string]func(*Scenario) string{
		"work=0.5 leases":    func(s *Scenario) string { return s.Programs["c1"].Steps[2].For.Max.String() },
		"think=0..0.5 lease": func(s *Scenario) string { return s.Programs["c1"].Steps[0].For.Max.String() },
		"latency=0.5 leases": func(s *Scenario) string { return s.Latency.Min.String() },
		"retry=0.5 leases":   func(s *Scenario) string { return s.Implementations[0].Knobs["retry"] },
	} {
		all, err := varyText(t, text)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := read(all[0]), (100 * time.Millisecond).String(); got != want {
			t.Errorf("%s gives %s, want %s", text, got, want)
		}
	}
}

func TestImpossibleVariationsNameWhatWasMeant(t *testing.T) {
	for text, want := range map[string]string{
		"skew c9=1s":           `no machine "c9"; there are`,
		"crash rediss at ?=1s": `did you mean "redis"?`,
		"skew=1s":              `did you mean "skew c2"?`,
		"skwe c1=1s":           `did you mean "skew c1"?`,
		"client=2":             `did you mean "clients"?`,
		"network=1ms":          `did you mean "latency"?`,
		"skew c1=-1s":          `vary "clock c1 offset +?`,
		"work=1ms,1 lease":     "all of them in leases, or none",
		"lease=2 leases":       "want durations above zero",
		"drift c1=50,1%":       "all of them in %, or none",
		"drift c1=0.00001%":    "whole parts per million",
		"skew minority=1s":     "needs at least three servers",
		"work=-1ms":            "want durations",
	} {
		if _, err := varyText(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %s", text, err, want)
		}
	}
}
