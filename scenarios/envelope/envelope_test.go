package envelope

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// paper is a threshold that can be derived from lease, latency and drift.
type paper struct {
	name, scenario, implementation string
	vary, from, to                 string
	property                       checker.Property
	leases                         []time.Duration
	bound                          func(lease, latency time.Duration) int64 // nil = no value breaks the lock
	tolerance                      func(lease, latency time.Duration) int64
}

func oneLatency(_, latency time.Duration) int64 { return int64(latency) }

var papers = []paper{
	{
		"skew against lease", "envelope-clock", "redis/getset", "clock timeserver step +? at 1s", "0s", "20s", "",
		[]time.Duration{4 * time.Second, 10 * time.Second},
		func(lease, latency time.Duration) int64 {
			const waits = 2 * time.Second
			return int64(lease + 2*time.Millisecond - waits - 6*latency)
		}, oneLatency,
	},
	{
		"pause against lease, validity off", "envelope-pause", "redis/setnx-px!no-validity-check", "pause c1", "0s",
		"1900ms", "",
		[]time.Duration{time.Second, 2 * time.Second},
		func(lease, latency time.Duration) int64 {
			const works = 500 * time.Millisecond
			return int64(lease + time.Millisecond + 3*latency - works)
		}, oneLatency,
	},
	{
		"pause against lease, validity on", "envelope-pause", "redis/setnx-px", "pause c1", "0s", "1900ms", "",
		[]time.Duration{500 * time.Millisecond, time.Second},
		nil, nil,
	},
	{
		"drift against allowance", "envelope-drift", "redis/setnx-px", "drift c1", "0", "50000", "",
		[]time.Duration{2 * time.Second, 4 * time.Second},
		func(lease, latency time.Duration) int64 {
			believes, lasts := lease-lease/100-2*time.Millisecond, lease+time.Millisecond+6*latency
			return int64(1e6 * (lasts - believes) / lasts)
		},
		func(lease, latency time.Duration) int64 { return int64(1e6 * latency / lease) },
	},
}

// sessionPaper is exact only with the gate's view, in which the server's first tick is at time 0.
var sessionPaper = paper{
	"pause against session time-out", "envelope-session", "zk/go-zookeeper", "pause c1", "0s", "10s",
	checker.MutualExclusion,
	[]time.Duration{2 * time.Second, 4 * time.Second},
	func(timeout, latency time.Duration) int64 {
		tick := timeout / 4
		ends := ((9*latency+timeout)/tick + 1) * tick
		return int64(ends - 11*latency)
	}, oneLatency,
}

// anyTickPaper is the same for a measurement, whose seeds draw the phase of the tick. At the worst phase the session
// ends as soon as its timeout has passed, and one of 100 seeds comes within a twentieth of a tick of that.
func anyTickPaper() paper {
	p := sessionPaper
	p.bound = func(timeout, latency time.Duration) int64 { return int64(timeout - 2*latency + timeout/160) }
	p.tolerance = func(timeout, latency time.Duration) int64 { return int64(latency + timeout/160) }
	return p
}

// TestEnvelopeAgreesWithPaper checks measured thresholds against derived ones, to within one latency.
func TestEnvelopeAgreesWithPaper(t *testing.T) {
	long.ForRelease(t)
	for _, p := range papers {
		p.checkAll(t, Envelope{Seeds: scenarios.SeedsUpTo(1)})
	}
	sessionPaper.checkAll(t, Envelope{Seeds: scenarios.SeedsUpTo(1), GateView: true})
	anyTick := anyTickPaper()
	anyTick.checkAll(t, Envelope{Seeds: scenarios.SeedsUpTo(100)})
}

func (p *paper) checkAll(t *testing.T, e Envelope) {
	t.Helper()
	for _, lease := range p.leases {
		for _, latency := range []time.Duration{time.Millisecond, 4 * time.Millisecond} {
			p.check(t, e, lease, latency)
		}
	}
}

func (p *paper) check(t *testing.T, e Envelope, lease, latency time.Duration) {
	t.Helper()
	s := *mustLoad(t, p.scenario)
	s.Lease, s.Latency = lease, sim.Fixed(latency)
	axis := mustParse(t, p.vary, p.from, p.to)
	m := axis.Magnitude
	if axis.Step = int64(100 * time.Microsecond); !m.Duration() {
		axis.Step = 10
	}
	e.Scenario, e.Implementation, e.Property = &s, p.implementation, cmp.Or(p.property, checker.MutualExclusion)
	bound, err := e.Bisect(t.Context(), axis)
	if err != nil {
		t.Fatalf("%s: %v", p.name, err)
	}
	if p.bound == nil {
		if bound.Broke != nil {
			t.Errorf("%s: it breaks at %s, and no value should break it", p.name, m.ValueText(bound.Broke.Value))
		}
		return
	}
	if bound.Held == nil || bound.Broke == nil || len(bound.Against) > 0 {
		t.Fatalf("%s, lease %v, latency %v: held %v, broke %v, against %v", p.name, lease, latency, bound.Held, bound.Broke,
			bound.Against)
	}
	want, allowed := p.bound(lease, latency), p.tolerance(lease, latency)
	t.Logf("%s: lease %v, latency %v: in theory %s, found %s to %s", p.name, lease, latency, m.ValueText(want),
		m.ValueText(bound.Held.Value), m.ValueText(bound.Broke.Value))
	if off := bound.Broke.Value - want; off > allowed+axis.Step || -off > allowed+axis.Step {
		t.Errorf("%s: lease %v, latency %v: in theory it breaks from %s, and it does from %s", p.name, lease, latency,
			m.ValueText(want), m.ValueText(bound.Broke.Value))
	}
}

func TestGrid(t *testing.T) {
	s := mustLoad(t, "envelope-clock")
	axis := func(text, from, to string, points int) Axis {
		a := mustParse(t, text, from, to)
		a.Points = points
		return a
	}
	e := Envelope{
		Scenario: s, Implementation: "redis/getset", Seeds: scenarios.SeedsUpTo(2), Property: checker.MutualExclusion,
	}
	x, y := axis("clock timeserver step +? at 1s", "2s", "8s", 3), axis("lease", "4s", "8s", 3)
	cells, err := e.Grid(t.Context(), x, y)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range cells {
		if want := c.X >= c.Y-int64(2*time.Second); c.Ran != 2 || c.Violated != map[bool]int{true: 2}[want] {
			t.Errorf("step %v, lease %v: %d of %d", time.Duration(c.X), time.Duration(c.Y), c.Violated, c.Ran)
		}
		got = append(got, x.Magnitude.ValueText(c.X)+"/"+y.Magnitude.ValueText(c.Y))
	}
	if want := "2s/4s 5s/4s 8s/4s 2s/6s 5s/6s 8s/6s 2s/8s 5s/8s 8s/8s"; strings.Join(got, " ") != want {
		t.Errorf("the cells are %v, want %s", got, want)
	}
}

func TestMagnitudes(t *testing.T) {
	s := mustLoad(t, "paused-holder")
	e := Envelope{Scenario: s, Implementation: "redis/getset"}
	for _, test := range []struct{ text, value, want string }{
		{"pause holder", "1500ms", "maybe 1/2 pause holder for 1.5s at 50ms..300ms"},
		{"pause c2", "700ms", "maybe 1/2 pause c2 for 700ms on c2 after GETSET"},
		{"skew c3", "1.73s", "clock c3 offset +1.73s at start"},
		{"drift  c3", "200ppm", "clock c3 drift +200ppm at start"},
		{"drift server", "50%", "clock redis drift +500000ppm at start"},
		{"pause c3 for ? at 1s", "0.5 leases", "pause c3 for 250ms at 1s"},
		{"clock c3 drift -?ppm", "200", "clock c3 drift -200ppm at start"},
		{"slow c1>redis by ? for 900ms at 1s", "5ms", "slow c1>redis by 5ms for 900ms at 1s"},
		{"crash c1 on c1 before GET #?", "3", "crash c1 on c1 before GET #3"},
	} {
		axis := mustParse(t, test.text, test.value, test.value)
		c, err := e.scenarioAt(axis.Magnitude.at(axis.To))
		if err != nil {
			t.Errorf("%s: %v", test.text, err)
			continue
		}
		found := 0
		for _, template := range c.Faults {
			if template.String() == test.want {
				found++
			}
		}
		if found != 1 {
			t.Errorf("%s with %s gives the faults %v, want %q among them", test.text, test.value, c.Faults, test.want)
		}
		if again, err := scenarios.Parse("x.yaml", c.YAML()); err != nil || len(again.Faults) != len(c.Faults) {
			t.Errorf("%s: the scenario is no file: %v", test.text, err)
		}
	}
	m := mustParse(t, "pause holder", "0", "1s").Magnitude
	if c, err := e.scenarioAt(m.at(0)); err != nil || len(c.Faults) != len(s.Faults)-1 {
		t.Errorf("a pause of no length leaves the scenario %v (%v)", c, err)
	}
}

// TestSharedQuantities varies what sweep varies.
func TestSharedQuantities(t *testing.T) {
	const lock = "redis/getset-classic"
	e := Envelope{Scenario: mustLoad(t, "dead-record"), Implementation: lock}
	for _, test := range []struct{ text, value, want string }{
		{"lease", "1s", "wait 800ms..1.02s"},
		{"work", "7ms", "work 7ms"},
		{"clients", "5", "clients: 5"},
		{"retry", "9ms", "retry: 9ms"},
	} {
		axis := mustParse(t, test.text, test.value, test.value)
		if s, err := e.scenarioAt(axis.Magnitude.at(axis.To)); err != nil {
			t.Error(err)
		} else if !strings.Contains(string(s.Text), test.want) {
			t.Errorf("%s=%s gives no %q:\n%s", test.text, test.value, test.want, s.Text)
		}
	}
}

func TestConfidence(t *testing.T) {
	probes := []*Probe{{Tested: 0}, {Tested: 20}, {Tested: 40}, {Tested: 3, Broke: true}}
	if seeds, rate := Confidence(probes); seeds != 20 || math.Abs(rate-0.1611) > 1e-4 {
		t.Errorf("%d seeds bound the rate at %v, want 20 and 0.1611", seeds, rate)
	}
}

func mustParse(t *testing.T, name, from, to string) Axis {
	t.Helper()
	axis, err := ParseAxis(name, from, to, "")
	if err != nil {
		t.Fatal(err)
	}
	return axis
}

// Each value between the ends has their unit, and is one that a scenario can state.
func TestValuesKeepTheirUnit(t *testing.T) {
	for _, test := range []struct{ name, from, to, third, step string }{
		{"drift c1", "0", "50%", "16.6666%", "0.005%"},
		{"drift c1", "0.01%", "0%", "0.0033%", "0.0001%"},
		{"drift c1", "0", "200", "66ppm", "1ppm"},
		{"readers", "0", "75", "25%", "1%"},
		{"loss", "0", "3 %", "1%", "0.0002%"},
		{"work", "0s", "1.5 leases", "0.5 leases", "0.0001 leases"},
		{"pause c1 for ?ms at 1s", "0", "300", "100ms", "20us"},
		{"lease", "1 s", "4SEC", "2s", "200us"},
		{"margin", "0", "1.0", "0.333333333", "0.0001"},
		{"margin", "0", "1", "0", "1"},
	} {
		axis := mustParse(t, test.name, test.from, test.to)
		axis.Points = 4
		third, step := axis.Magnitude.ValueText(axis.value(1)), axis.Magnitude.ValueText(axis.step())
		if third != test.third || step != test.step {
			t.Errorf("%+v: a third of the way is %s, and the step %s", test, third, step)
		}
	}
}

func TestMagnitudeErrors(t *testing.T) {
	e := Envelope{Scenario: mustLoad(t, "dead-record"), Implementation: "redis/getset"}
	for _, test := range []struct{ text, from, to, step, want string }{
		{"", "1s", "2s", "", `"" cannot be varied`},
		{"weather", "1s", "2s", "", `no option named "weather"`},
		{"wind c1", "1s", "2s", "", `"wind c1" cannot be varied`},
		{"pause c1", "1s", "2s", "", `scenario dead-record has no such fault, so its trigger is unknown; write it in full`},
		{"skew c9", "1s", "2s", "", `there is no machine "c9"`},
		{"pause c1 for ? at ?", "1s", "2s", "", "want one ?"},
		{"pause c1 fro ? at 1s", "1s", "2s", "", "with 1s it is not a valid fault: column 10"},
		{"lease", "5", "2s", "", "want durations"},
		{"lease", "-25h", "2s", "", "want durations"},
		{"lease", "soon", "2s", "", "want durations"},
		{"lease", "1s", "2s", "5%", "want the unit of the other values"},
		{"clients", "2", "8%", "", "want numbers"},
		{"drift c1", "200", "5%", "", "all of them in %"},
		{"drift c1", "0", "1s", "", "expected whole parts per million"},
		{"drift c1", "0", "1%", "0.00001%", "want a multiple of 0.0001%"},
		{"latency", "1ms..2ms", "5ms", "", "want one number"},
		{"margin", "0.1", "200ms", "", "want the unit of the other values"},
		{"maybe ? crash c2 at 1ms", "1/4", "1/2", "", `"maybe ?/100"`},
	} {
		axis, err := ParseAxis(test.text, test.from, test.to, test.step)
		if err == nil {
			_, err = e.Notes([]Axis{axis})
		}
		if err == nil || !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%+v: the error is %v", test, err)
		}
	}
}

func TestBeside(t *testing.T) {
	e := Envelope{Scenario: mustLoad(t, "envelope-clock"), Implementation: "redis/getset"}
	for vary, want := range map[string]int{
		"skew timeserver": 1, "clock timeserver step +? at 1s": 0, "clock timeserver step +? on c1 after GETSET": 1,
		"skew c1": 0, "pause c1 for ? at 2s": 0, "lease": 0,
	} {
		notes, err := e.Notes([]Axis{mustParse(t, vary, "1s", "2s")})
		other := func(note string) bool { return !strings.Contains(note, "clock timeserver step +8s at 1s") }
		if err != nil || len(notes) != want || slices.ContainsFunc(notes, other) {
			t.Errorf("beside %q stays %q (%v), want %d faults", vary, notes, err, want)
		}
	}
}

func TestSameMagnitude(t *testing.T) {
	e := Envelope{Scenario: mustLoad(t, "envelope-pause"), Implementation: "redis/setnx-px"}
	for _, test := range []struct {
		a, b string
		want bool
	}{
		{"lease", "latency", false},
		{"lease", "skew c1", false},
		{"skew c1", "clock c1 offset +?", true},
		{"skew c1", "skew c2", false},
		{"skew c1", "clock c1 jitter ?", false},
		{"skew redis", "skew server", true},
		{"pause c1", "pause c1 for ? on c1 after EVAL", true},
		{"pause c1", "pause c1 for ? on c1 after EVAL #2", false},
		{"pause c1", "pause c1 for ? at 2s", false},
	} {
		_, err := e.Notes([]Axis{mustParse(t, test.a, "1ms", "2ms"), mustParse(t, test.b, "1ms", "2ms")})
		if (err != nil) != test.want || err != nil && !strings.Contains(err.Error(), "the same fault") {
			t.Errorf("%q and %q: the error is %v, want one: %v", test.a, test.b, err, test.want)
		}
	}
}

func mustLoad(t *testing.T, name string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
