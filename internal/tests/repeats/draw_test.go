package repeats

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// subject is a built-in lock with the scenarios that it can run.
type subject struct {
	*testing.T
	impl.Entry

	servers        int
	library, suite []*scenarios.Scenario
	searches       []*cases.Search
}

// sources are the places that runs come from. Each fills in the scenario of a setup.
var sources = []struct {
	name string
	draw func(*subject, *rand.Rand, *runner.Setup)
	run  operation
}{
	{"suite", (*subject).fromSuite, checked},
	{"library", (*subject).fromLibrary, checked},
	{"table", (*subject).fromTable, runner.Record},
	{"sweep", (*subject).fromSweep, checked},
}

var library = sync.OnceValue(scenarios.Library)

func newSubject(t *testing.T, lock impl.Entry) *subject {
	s := &subject{T: t, Entry: lock, servers: 1}
	if lock.Servers {
		s.servers = 3
	}
	asUsers := lock
	asUsers.Library = true // some scenarios are only for a user's lock
	s.suite = scenarios.Suite(asUsers, s.servers, time.Second)
	s.suite = slices.DeleteFunc(s.suite, func(scenario *scenarios.Scenario) bool {
		return scenario.Cases == scenarios.Enumerated && lock.TimeServer // those cases have no time server
	})
	for _, scenario := range library() {
		_, isStated := scenario.Expects(lock.Name)
		// The original's test would take a fifth of the time. The stage "determinism" of .ci/run repeats it.
		if isStated && scenario.Name != "reentrant-test" {
			s.library = append(s.library, scenario)
		}
	}
	columns, err := cases.Read(nil)
	s.must(err)
	for _, column := range columns {
		s.addColumn(column)
	}
	return s
}

func (s *subject) addColumn(column *cases.Column) {
	scenario, err := scenarios.ParseFor(column.Word, column.Text, s.Entry, s.servers, 10*time.Second)
	if err != nil || scenario.Server != s.Backend || !column.AppliesTo(scenario, s.Guarantees) {
		return // the column is for the other server
	}
	scenario.BlackBox, scenario.AsDeployed = true, true
	search, err := new(cases.Maker).Search(column.For(s.Guarantees), scenario, s.Name)
	s.must(err)
	if search != nil {
		s.searches = append(s.searches, search)
	}
}

func (s *subject) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatalf("%s: %v", s.Name, err)
	}
}

func pick[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func (s *subject) blackBox(name string) *scenarios.Scenario {
	i := slices.IndexFunc(s.suite, func(scenario *scenarios.Scenario) bool { return scenario.Name == name })
	scenario := *s.suite[i]
	scenario.BlackBox = true
	return &scenario
}

// fromSuite gives half of its runs to the scenarios that draw their cases, since those have the most threads.
func (s *subject) fromSuite(random *rand.Rand, setup *runner.Setup) {
	name := pick(random, "crossed", "generated", pick(random, s.suite...).Name, pick(random, s.suite...).Name)
	setup.Scenario = s.blackBox(name)
}

func (s *subject) fromLibrary(random *rand.Rand, setup *runner.Setup) {
	setup.Scenario = pick(random, s.library...)
	setup.Strategy = pick(random, strategy.Names()...)
	setup.Transport = pick(random, runner.Direct, runner.Wire)
}

func (s *subject) fromTable(random *rand.Rand, setup *runner.Setup) {
	search := pick(random, s.searches...)
	setup.Oversleep = runner.OversleepOf(&scenarios.Scenario{}, setup.Seed)
	setup.Oversleep.Brief = true
	setup.Scenario = search.Waiter
	survey, err := runner.Record(s.T, *setup)
	s.must(err)
	drawn, _, err := search.Case(search.Draw(setup.Seed, survey.Moments))
	s.must(err)
	setup.Scenario = drawn.Scenario
}

// fromSweep measures a scenario with faults, or contention until a number of grants.
func (s *subject) fromSweep(random *rand.Rand, setup *runner.Setup) {
	if random.IntN(4) > 0 {
		setup.Scenario = pick(random, s.library...).Measured()
		return
	}
	clients := scenarios.Variation{Quantity: "clients", Value: fmt.Sprint(pick(random, 2, 4, 8, 16))}
	i := slices.IndexFunc(s.suite, func(scenario *scenarios.Scenario) bool { return scenario.Name == "contention" })
	varied, err := s.suite[i].VaryFor(s.Entry, clients)
	s.must(err)
	setup.Scenario = varied.Measured()
	setup.Scenario.Heal, setup.Scenario.Until = 0, scenarios.MaxSpan/2
	setup.Scenario.Grants = measure.WithWarmUp(4)
}
