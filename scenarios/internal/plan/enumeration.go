package plan

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
)

// Undisturbed stands in place of a disturbance in the first case of each role.
const Undisturbed = "undisturbed"

// Enumeration makes the cases of one program from its survey.
type Enumeration struct {
	Survey

	scenario *scenarios.Scenario
	lock     tested
	style    style
	options  declared.Options
}

// NewEnumeration reads the survey of a scenario. Without one, there are only the undisturbed cases.
func NewEnumeration(s *scenarios.Scenario, g impl.Guarantees) (*Enumeration, error) {
	e := &Enumeration{scenario: s, lock: tested{g, s.Server, s.Servers, s.Lease}, style: styleOf(g)}
	e.options = declared.OptionsOf(g.Job)
	if s.Survey != "" {
		if err := json.Unmarshal([]byte(s.Survey), &e.Survey); err != nil {
			return nil, fmt.Errorf("survey: %w; remove the key, and it is made again", err)
		}
	}
	if e.Version < 0 || e.Version > SurveyVersion {
		return nil, fmt.Errorf("survey: version %d is unknown here; remove the key, and it is made again", e.Version)
	}
	for _, step := range e.Steps {
		if step.Role != newPeriod && !slices.ContainsFunc(e.roles(), func(r role) bool { return r.name == step.Role }) {
			return nil, fmt.Errorf("survey: there is no role %q here; remove the key, and it is made again", step.Role)
		}
	}
	return e, nil
}

// roles has those of the subject, once for each entry point.
func (e *Enumeration) roles() (all []role) {
	var entries []string
	for _, call := range e.calls() {
		entry, _, _ := strings.Cut(call, " ")
		if slices.Contains(entries, entry) {
			continue
		}
		entries = append(entries, entry)
		for _, r := range e.style.roles {
			if r.call = call; entry != "" {
				r.name = entry + "/" + r.name
			}
			if r.needs == nil || r.needs(e.lock) {
				all = append(all, r)
			}
		}
	}
	return all
}

// IsPeriodic reports whether the program is a job with a period.
func (e *Enumeration) IsPeriodic() bool { return e.lock.Job.Every > 0 }

func (e *Enumeration) calls() []string { return e.options.Calls }

// StepCase is one step under one disturbance, or a role without any.
type StepCase struct {
	// Step is nil in an undisturbed case.
	Step *Step

	role        role
	disturbance *disturbance
	use         *use // nil in most cases
	// rivalCall is that of the role, or another one of the job's calls.
	rivalCall string
}

// Role names the part that the actor plays.
func (c StepCase) Role() string { return c.role.name }

// Disturbance names what happens at the step.
func (c StepCase) Disturbance() string {
	if c.Step == nil {
		return Undisturbed
	}
	if c.use != nil {
		return c.disturbance.name + "+" + c.use.name
	}
	if c.rivalCall != c.role.call {
		return c.disturbance.name + " as " + c.rivalCall
	}
	return c.disturbance.name
}

// Name has no line or time, unless the step is a line. So it stays when code is moved.
func (c StepCase) Name() string {
	if c.Step == nil {
		return c.Role() + "/" + Undisturbed
	}
	return c.Role() + "/" + c.Step.Name + "/" + c.Disturbance()
}

// Reveals reports whether the program may take new steps in this case, which then get cases of their own.
func (c StepCase) Reveals() bool {
	return c.Step != nil && c.Step.Under == "" && c.Step.Kind != ThreadStep && c.disturbance.reveals && c.use == nil
}

// Races reports whether the case is about what another machine sends during a gap.
func (c StepCase) Races() bool { return c.Step != nil && c.Step.Request != "" && c.disturbance.races }

// Fails reports whether the actor's work fails.
func (c StepCase) Fails() bool { return path.Base(c.role.name) == failing }

// Lines is the kind of step that the lines at which a thread can stall are in a base run; 0 if they are none.
func (e *Enumeration) Lines(c StepCase) StepKind {
	switch {
	case c.Step != nil:
		return 0
	case c.role.preempts:
		return ThreadStep
	case isLock(e, c) && !c.role.afterCrash:
		return LineStep
	}
	return 0
}

// OwnWork reports whether the work is a step of a base run. It is the same step in most roles of an entry point.
func (e *Enumeration) OwnWork(c StepCase) bool {
	return c.Step == nil && (c.role.ownWork || !slices.ContainsFunc(e.Steps, func(s Step) bool {
		return s.Kind == WorkStep && path.Dir(s.Role) == path.Dir(c.Role())
	}))
}

// Cases lists the cases in the order of their seeds.
func (e *Enumeration) Cases() (all []StepCase) {
	roles := map[string]role{}
	for _, r := range e.roles() {
		all, roles[r.name] = append(all, StepCase{role: r}), r
	}
	all = append(all, e.cross(disturbances, roles)...)
	all = slices.Concat(all, e.usedCases(all), e.cross(preemptions, roles))
	if e.Version > 1 && len(all) > rankingLimit {
		all = repeatsLast(all)
	}
	return append(all, e.PeriodCases()...)
}

// cross has each step meet each row of a table that applies to it.
func (e *Enumeration) cross(table []disturbance, roles map[string]role) (all []StepCase) {
	for _, secondRound := range []bool{false, true} {
		for i := range table {
			for k := range e.Steps {
				c := StepCase{Step: &e.Steps[k], role: roles[e.Steps[k].Role], disturbance: &table[i]}
				if (c.Step.Under != "") != secondRound || BeginsPeriod(c.Step.Role) || !c.disturbance.meets(e, c) {
					continue
				}
				for _, c.rivalCall = range e.calls() {
					if c.rivalCall == c.role.call || c.disturbance.eachCall {
						all = append(all, c)
					}
				}
			}
		}
	}
	return all
}

// CaseOf returns the case of a seed. Later passes through the cases have other random numbers and latencies.
func (e *Enumeration) CaseOf(seed uint64) (c StepCase, pass uint64) {
	all := e.Cases()
	n := uint64(len(all))
	return all[(seed-1)%n], (seed - 1) / n
}

// BaseRun is a case without its rival and its later calls. Up to each step it is the same run as that step's cases.
func (e *Enumeration) BaseRun(c StepCase) (*scenarios.Scenario, faults.Plan, error) {
	d, s := &draft{Scenario: copyOf(e.scenario), lock: e.lock}, e.script(c)
	s.programs[Rival] = []string{wait(time.Nanosecond)}
	s.heal = max(s.heal+2*s.lease, s.horizon)
	s.until = s.heal
	err := s.write(d, 0)
	return d.Scenario, d.added, err
}

func (e *Enumeration) script(c StepCase) *script {
	s := newScript(e)
	s.ownCall, s.rivalCall = c.role.call, cmp.Or(c.rivalCall, c.role.call)
	if c.use != nil && c.use.past != nil {
		c.Step = s.begin(c)
	}
	s.step = c.Step
	var disturbed []StepCase // the case in which the step has appeared, and then its own
	if c.Step != nil {
		disturbed = append(slices.DeleteFunc(e.Cases(), func(first StepCase) bool {
			return first.Step == nil || first.Name() != c.Step.Under
		}), c)
	}
	if slices.ContainsFunc(disturbed, s.outlastsLoss) {
		s.ownWork, s.rivalWork = s.long, s.long
		s.horizon += s.long
	}
	if c.Step != nil && (c.disturbance.holdsOn || c.use != nil && c.use.holdsOn) {
		s.holdOn()
	}
	if c.Step != nil && c.Step.Kind == LineStep && c.Step.Phase == BeforeWork {
		s.ownWork = s.gap / 4 // the release overtakes a thread that the acquire has started
	}
	c.role.cast(s)
	for _, one := range disturbed {
		s.disturb(one)
	}
	return s
}

// enumerate makes the case of the seed.
func (d *draft) enumerate() error {
	e, err := NewEnumeration(d.Scenario, d.lock.Guarantees)
	if err != nil {
		return err
	}
	c, pass := e.CaseOf(d.seed)
	d.About = "The case " + c.Name() + "."
	return e.wholeScript(c).write(d, pass)
}

func (e *Enumeration) wholeScript(c StepCase) *script {
	s := e.script(c)
	if BeginsPeriod(c.Role()) { // further calls would make up for one that was skipped
		return s
	}
	if s.startRival(s.step); c.use != nil && c.use.sequel != nil {
		c.use.sequel(s, c)
	}
	e.style.finish(s)
	return s
}

// WholeRun is a case with its rival and its later calls.
func (e *Enumeration) WholeRun(c StepCase) (*scenarios.Scenario, faults.Plan, error) {
	d := &draft{Scenario: copyOf(e.scenario), lock: e.lock}
	err := e.wholeScript(c).write(d, 0)
	return d.Scenario, d.added, err
}

// WithSurvey returns a copy of a scenario with a survey, and with one seed for each case. The scenario's own seeds are
// the limit.
func WithSurvey(s *scenarios.Scenario, g impl.Guarantees, survey string) *scenarios.Scenario {
	c := *s
	c.Survey = survey
	if e, err := NewEnumeration(&c, g); err == nil { // a run reports the error
		c.Seeds = min(c.Seeds, len(e.Cases()))
	}
	c.Text = c.YAML()
	return &c
}
