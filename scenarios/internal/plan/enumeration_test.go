package plan

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

var enumeratedJob = impl.Guarantees{Job: impl.Job{Longest: time.Second, Concurrent: true, Invariant: true}}

func stepsScenario() *scenarios.Scenario {
	entry := impl.Entry{Library: true, Backend: scenarios.RedisMachine, Guarantees: enumeratedJob}
	return scenarios.Suite(entry, 1, time.Second)[0]
}

func everyKindOfStep() *Survey {
	var v Survey
	for _, kind := range []StepKind{RequestStep, StoreStep, WorkStep, ThreadStep} {
		for phase := range AfterWork + 1 {
			v.Add(Step{
				Role: "refused", Name: "SET", Source: "job.py:3", Kind: kind, Phase: phase, Request: "acquire #1",
				Behind: true, Leased: true, InCall: true,
			})
		}
	}
	return &v
}

func TestEveryDisturbanceMakesAFile(t *testing.T) {
	met, survey := map[string]bool{}, everyKindOfStep()
	survey.Version, survey.Steps[0].Watches = SurveyVersion, true
	for _, backend := range []string{scenarios.RedisMachine, scenarios.ZooKeeperMachine} {
		writeCases(t, impl.Entry{Library: true, Backend: backend, Guarantees: enumeratedJob}, survey, met)
	}
	for _, g := range []impl.Guarantees{enumeratedJob, {}, {Loop: impl.Loop{Within: time.Second}}} {
		work := Step{Role: styleOf(g).roles[0].name, Name: "work", Kind: WorkStep, Phase: DuringWork, Leased: true}
		entry := impl.Entry{Library: true, Backend: scenarios.RedisMachine, Guarantees: g}
		writeCases(t, entry, &Survey{Version: SurveyVersion, Steps: []Step{work}}, met)
	}
	grant := Step{
		Role: "winner", Name: "SET", Kind: RequestStep, Request: "request #1 of acquire #1", Lock: WritesLock, Leased: true,
		Copies: []string{"request #2 of acquire #1", "request #3 of acquire #1"},
	}
	read := Step{Role: "winner", Name: "GET", Kind: RequestStep, Request: "acquire #2", Leased: true, Begin: 1}
	onThree := impl.Entry{Library: true, Backend: scenarios.RedisMachine, Guarantees: enumeratedJob}
	onThree.Guarantees.Job.Longest /= 2
	writeCases(t, onThree, &Survey{Version: SurveyVersion, Informed: true, Steps: []Step{grant, read}}, met)
	for _, d := range disturbances {
		if !met[d.name] {
			t.Errorf("no case has the disturbance %s", d.name)
		}
	}
	for _, u := range uses {
		if !met["+"+u.name] {
			t.Errorf("no case has the use %s", u.name)
		}
	}
}

// writeCases expects each case to be a valid scenario with a name of its own, and notes its disturbance and its use.
func writeCases(t *testing.T, entry impl.Entry, survey *Survey, met map[string]bool) {
	servers := 1 + len(survey.Steps[0].Copies)
	s := WithSurvey(scenarios.Suite(entry, servers, time.Second)[0], entry.Guarantees, survey.String())
	e, _ := NewEnumeration(s, entry.Guarantees)
	names := map[string]bool{}
	for i, c := range e.Cases() {
		concrete, added, err := Concrete(s, entry.Guarantees, uint64(i+1))
		if err == nil {
			_, err = scenarios.Parse("case", Fixed(concrete, added).YAML())
		}
		if names[c.Name()] = true; err != nil {
			t.Errorf("%s: %v", c.Name(), err)
		}
		disturbance, use, _ := strings.Cut(c.Disturbance(), "+")
		met[disturbance], met["+"+use] = true, true
	}
	if len(names) != s.Seeds {
		t.Errorf("%d seeds on %s have %d names", s.Seeds, entry.Backend, len(names))
	}
}

func TestStepsBeyondTheLimitAreCounted(t *testing.T) {
	var e Enumeration
	for range mostSteps[RequestStep] + 3 {
		e.Add(Step{Kind: RequestStep})
	}
	if e.Omitted != 3 || len(e.Gaps()) != 1 {
		t.Errorf("%d steps were omitted: %v", e.Omitted, e.Gaps())
	}
}

func TestEachCutIsOneGap(t *testing.T) {
	for _, survey := range []Survey{
		{Cut: 2}, {Cut: 1, Spins: true}, {Cut: 1, Unfinished: true}, {NoKey: true}, {NoLeaks: true},
	} {
		if e := (Enumeration{Survey: survey}); len(e.Gaps()) != 1 {
			t.Errorf("%+v: %v", survey, e.Gaps())
		}
	}
}

// FuzzSurvey expects a case or an error from any survey in a file.
func FuzzSurvey(f *testing.F) {
	f.Add(everyKindOfStep().String(), uint64(40))
	f.Add(`{"steps":[{"role":"winner","under":"winner//crash","kind":15,"end":-1}],"lead":-5}`, uint64(12))
	f.Add(`{"steps":[{"role":"nobody"}]}`, uint64(0))
	s := stepsScenario()
	f.Fuzz(func(t *testing.T, survey string, seed uint64) {
		c, _, err := Concrete(WithSurvey(s, enumeratedJob, survey), enumeratedJob, seed)
		if err == nil && (c.Cases != "" || c.Clients < 2) {
			t.Errorf("no concrete case:\n%s", c.Text)
		}
	})
}

func TestCasesFillASemaphore(t *testing.T) {
	for _, permits := range []int{3, impl.MaxPermits} {
		entry := impl.Entry{Backend: scenarios.RedisMachine, Library: true, Guarantees: impl.Guarantees{Permits: permits}}
		s, _, err := Concrete(scenarios.Suite(entry, 1, time.Second)[0], entry.Guarantees, 1)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := scenarios.Parse("case.yaml", s.YAML()); err != nil || s.Clients != permits+1 {
			t.Errorf("%d permits get %d clients (%v)", permits, s.Clients, err)
		}
	}
}
