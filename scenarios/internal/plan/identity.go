package plan

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// Edition numbers the meaning of the enumerated cases. Users' records of passing cases are compared only within one
// edition. Raise it when a case that an unchanged program passed can now fail, as after a change to its script or a
// stricter check. A new role or disturbance needs none, and nor does a new check whose defects have a new name.
const Edition = 1

// Identities has, for each of Cases, a name that survives edits of the program. It is zero for a case at a source line,
// since nothing tells which line that is after an edit.
func (e *Enumeration) Identities() []passing.Case {
	cases, steps := e.Cases(), map[*Step]string{}
	// The first round has the steps of undisturbed runs. The second has those that appear under one of their cases.
	e.nameSteps(steps, func(s *Step) (string, bool) { return s.Role + ": ", s.Under == "" })
	first := map[string]string{}
	for _, c := range cases {
		if name, known := steps[c.Step]; known {
			first[c.Name()] = name + ", " + c.Disturbance() + ", then "
		}
	}
	e.nameSteps(steps, func(s *Step) (string, bool) { return first[s.Under], first[s.Under] != "" })
	all := make([]passing.Case, len(cases))
	for i, c := range cases {
		if c.Step == nil {
			all[i] = passing.Case{Step: c.Role(), Disturbance: Undisturbed}
		} else if name, known := steps[c.Step]; known {
			all[i] = passing.Case{Step: name, Disturbance: c.Disturbance()}
		}
	}
	return all
}

// nameSteps names the steps that have a prefix. Equal requests are numbered with their total, as in "(2 of 3)". If one
// of them comes or goes, all get new names, so that none inherits the results of another.
func (e *Enumeration) nameSteps(names map[*Step]string, prefixOf func(*Step) (string, bool)) {
	equal := map[string][]*Step{}
	for i := range e.Steps {
		s := &e.Steps[i]
		if prefix, has := prefixOf(s); has && !s.Kind.IsLine() {
			name := prefix + s.describe()
			equal[name] = append(equal[name], s)
		}
	}
	for name, steps := range equal { // order-free: each step is in one list
		for i, s := range steps {
			if names[s] = name; len(steps) > 1 {
				names[s] += fmt.Sprintf(" (%d of %d)", i+1, len(steps))
			}
		}
	}
}

var phaseWords = map[Phase]string{
	BeforeWork: "before the work", DuringWork: "during the work", AfterWork: "after the work",
}

// describe says what a step does and when, as in "SET job before the work".
func (s *Step) describe() string {
	command, _, _ := strings.Cut(s.Name, "#")
	if s.Kind == WorkStep {
		return command
	}
	when := phaseWords[s.Phase]
	if s.Behind {
		when = "behind a holder"
	}
	return strings.TrimSpace(command+" "+s.Key) + " " + when
}
