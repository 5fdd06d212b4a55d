package plan

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// crashes identifies the steps that have a case with a crash.
func crashes(steps ...Step) (names []string) {
	e, _ := NewEnumeration(stepsScenario(), enumeratedJob)
	for i, s := range steps {
		s.Role, s.Kind, s.Source = "winner", RequestStep, fmt.Sprint("job.py:", i)
		e.Add(s)
	}
	for _, c := range e.Identities() {
		if c.Disturbance == "crash" {
			names = append(names, c.Step)
		}
	}
	return names
}

func TestIdentitySurvivesOtherRequests(t *testing.T) {
	get, cleanup := Step{Name: "GET", Key: "job"}, Step{Name: "DEL", Key: "job", Under: "winner/GET/lost-reply"}
	before := crashes(get, cleanup)
	cleanup.Under = "winner/GET#2/lost-reply"
	if after := crashes(Step{Name: "GET", Key: "settings"}, get, cleanup); !slices.Equal(after[1:], before) {
		t.Errorf("%q became %q", before, after)
	}
	if twice := crashes(get, get); twice[0] == twice[1] || slices.Contains(twice, before[0]) {
		t.Errorf("one of %q can inherit the results of %q", twice, before[0])
	}
}

// caseDigests has a hash of the scripts of each role and disturbance, for each subject.
func caseDigests(t *testing.T) (lines []string) {
	scripts := map[string][]byte{}
	for _, g := range []impl.Guarantees{
		enumeratedJob,
		{Renewed: true, Reentrant: true, Extends: true, ReadWrite: true},
		{Loop: impl.Loop{Within: 3 * time.Second}},
	} {
		for _, backend := range []string{scenarios.RedisMachine, scenarios.ZooKeeperMachine} {
			suite := scenarios.Suite(impl.Entry{Library: true, Backend: backend, Guarantees: g}, 1, time.Second)
			s := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Cases == scenarios.Enumerated })]
			e, _ := NewEnumeration(s, g)
			e.Version = SurveyVersion
			for _, step := range everyKindOfStep().Steps {
				step.Role, step.Watches = e.roles()[1].name, true
				e.Steps = append(e.Steps, step)
			}
			for _, c := range e.Cases() {
				name, script := c.Disturbance(), e.wholeScript(c)
				if c.Step == nil {
					name = c.Role()
				}
				scripts[name] = fmt.Appendln(scripts[name], script.programs, script.faults, script.heal, script.until)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(scripts)) {
		lines = append(lines, fmt.Sprintf("%s %.6x\n", name, sha256.Sum256(scripts[name])))
	}
	t.Log("the digests are:\n" + strings.Join(lines, ""))
	return lines
}

// A changed case could fail a program whose record lists it as passing.
func TestChangedCasesGetANewEdition(t *testing.T) {
	digests := caseDigests(t)
	pinned, err := os.ReadFile(fmt.Sprintf("testdata/edition-%d.txt", Edition))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(pinned)) {
		if !slices.Contains(digests, line) {
			t.Errorf("the cases of %s have changed: raise Edition, and pin its digests", strings.Fields(line)[0])
		}
	}
}
