package cases

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

// Case is a scenario that is fitted to a lock.
type Case struct {
	// Name is FORM/SITUATION/MOMENT, without the parts that it does not have.
	Name     string
	Moment   moment.Moment
	Scenario *scenarios.Scenario
	// Stage counts the first faults of the scenario, which only prepare for the others.
	Stage int
}

// Group has the cases of one form in one situation.
type Group struct {
	Name string
	// Control is their workload without the fault; nil if they have none.
	Control *Control
	// Survey is the run that shows their moments; nil if the group has a single case.
	Survey *scenarios.Scenario
	// SeedsPerRun says that it takes one of so many seeds.
	SeedsPerRun int
	// SeveralFaults marks a mixed case beside forms. Its costs are not those of one fault.
	SeveralFaults bool

	staged    *scenarios.Scenario
	form      *form // nil for the mixed case
	situation *situation
}

// A situation leaves little to chance, so its cases need few seeds. A program of its own is there for a race.
const seedsPerSituation, seedsPerMixedCase = 10, 3

// Maker makes groups, and parses each workload only once. The zero value is ready to use.
type Maker struct {
	workloads map[workloadKey]*scenarios.Scenario
}

type workloadKey struct {
	text  string
	lease time.Duration
}

// Groups lists the groups of a column for one lock, to which its scenario has been fitted.
func (m *Maker) Groups(c *Column, fitted *scenarios.Scenario, lock string) (all []*Group, err error) {
	plain := withoutFaults(fitted, lock)
	faultless := len(fitted.Alone(lock).Faults)+len(fitted.Swarm)+len(fitted.Targets) == 0
	for i := range c.forms {
		f := &c.forms[i]
		if !f.fits(fitted) {
			continue
		}
		groups, err := m.groupsOf(plain, f)
		if err == nil && !c.BuiltIn {
			err = validate(groups)
		}
		if err != nil {
			err = fmt.Errorf("form %s: %s", f.name.Value, position.ReplaceAllString(err.Error(), ""))
			return nil, fmt.Errorf("%s:%w", c.Word, document.At(f.name, err))
		}
		if !f.drawnOnly {
			all = append(all, groups...)
		}
	}
	own := &Group{Name: mixed, SeedsPerRun: 1, staged: fitted}
	if !faultless {
		own.Control = newControl(mixed, plain, nil)
	}
	if slices.ContainsFunc(all, func(g *Group) bool { return g.Survey != nil }) {
		own.SeedsPerRun, own.SeveralFaults = seedsPerMixedCase, true
	}
	if own.SeveralFaults && slices.ContainsFunc(c.forms, func(f form) bool { return f.draws != "" }) {
		own.SeedsPerRun = seedsPerSituation // the drawn cases vary more
	}
	return append(all, own), nil
}

func withoutFaults(fitted *scenarios.Scenario, lock string) *scenarios.Scenario {
	plain := fitted.Alone(lock)
	plain.Faults, plain.Swarm, plain.Targets = nil, nil, nil
	return plain
}

// position begins an error about a text that was generated, and that the user has never seen.
var position = regexp.MustCompile(`^(:?\d+:\d+|line \d+, column \d+): `)

// samples has a request of each phase.
var samples = []moment.Moment{
	{Phase: moment.Acquire, Number: 1},
	{Phase: moment.Renewal, Number: 1},
	{Phase: moment.Release, Number: 1},
	{Phase: moment.CleanUp, Number: 1},
}

func (m *Maker) groupsOf(s *scenarios.Scenario, f *form) (all []*Group, err error) {
	for i := range f.situations {
		g, err := m.group(*s, f, &f.situations[i])
		if err != nil {
			return nil, err
		}
		if len(g.moments(samples)) > 0 {
			all = append(all, g)
		}
	}
	if all == nil {
		return nil, errors.New(`it has no case; name other moments in "during", or other "situations"`)
	}
	return all, nil
}

func (m *Maker) group(s scenarios.Scenario, f *form, in *situation) (*Group, error) {
	workload, err := m.workload(workloadKey{in.workload, s.Lease})
	if err != nil {
		return nil, err
	}
	s.Clients, s.Programs, s.Replicas = workload.Clients, workload.Programs, max(s.Replicas, f.replicas)
	if f.syncLimit > 0 || f.syncTimeout > 0 {
		s.SyncLimit, s.SyncTimeout = f.syncLimit, f.syncTimeout
	}
	if f.needs == sharedHandle {
		s.Threads = scenarios.SameHandle
	}
	control, err := withFaults(s, in.faults)
	if err != nil {
		return nil, err
	}
	g := &Group{Name: path.Join(f.name.Value, in.name), SeedsPerRun: 1, form: f, situation: in}
	g.staged, err = withFaults(*control, f.stageFaults())
	if f.faults != nil {
		g.Control = newControl(g.Name, control, in)
	}
	if f.hasMoments() {
		g.Survey = g.staged
	}
	if f.hasMoments() || in.name != "" {
		g.SeedsPerRun = seedsPerSituation
	}
	return g, err
}

func (m *Maker) workload(key workloadKey) (s *scenarios.Scenario, err error) {
	if m.workloads == nil {
		m.workloads = map[workloadKey]*scenarios.Scenario{}
	}
	if m.workloads[key] == nil {
		text := fmt.Appendf(nil, "name: workload\nlock: {lease: %s}\n%s", quantity.Literal(key.lease), key.text)
		m.workloads[key], err = scenarios.Parse("", text)
	}
	return m.workloads[key], err
}

func withFaults(s scenarios.Scenario, lines []string) (*scenarios.Scenario, error) {
	s.Faults = slices.Clip(s.Faults)
	templates, err := faults.ParseTemplates(strings.Join(lines, "\n"), s.Lease)
	for _, t := range templates {
		each := t.ForServers(s.ServerMachines())
		if each == nil {
			return nil, fmt.Errorf("fault %q: a minority needs at least three servers", t)
		}
		s.Faults = append(s.Faults, each...)
	}
	return &s, err
}

// validate parses a case of each phase, so that a mistake shows before anything has run.
func validate(groups []*Group) error {
	for _, g := range groups {
		all, err := g.Cases(samples)
		for i := 0; err == nil && i < len(all); i++ {
			_, err = scenarios.Parse("", all[i].Scenario.YAML())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ControlScenario is nil without a control.
func (g *Group) ControlScenario() *scenarios.Scenario {
	if g.Control == nil {
		return nil
	}
	return g.Control.Scenario
}

func (g *Group) moments(requests []moment.Moment) []moment.Moment {
	if g.Survey == nil {
		return []moment.Moment{{}}
	}
	all := slices.Concat(moment.Times, requests)
	return slices.DeleteFunc(all, func(m moment.Moment) bool { return !g.form.applies(g.situation, m) })
}

// Cases makes the cases from the requests that the survey has shown.
func (g *Group) Cases(requests []moment.Moment) (all []Case, err error) {
	if g.form == nil {
		return []Case{{Name: g.Name, Scenario: g.staged}}, nil
	}
	for _, m := range g.moments(requests) {
		c, err := g.caseAt(m)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

func (g *Group) caseAt(m moment.Moment) (c Case, err error) {
	c = Case{Name: path.Join(g.Name, m.String()), Moment: m}
	if g.Control != nil {
		c.Stage = len(g.staged.Faults)
	}
	c.Scenario, err = withFaults(*g.staged, g.form.at(g.situation, m))
	return c, err
}
