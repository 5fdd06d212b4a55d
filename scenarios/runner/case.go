package runner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// testCase is a Setup with nothing left to draw or look up.
type testCase struct {
	setup       Setup
	seed        uint64              // as given; that of the setup is replaced by the scenario's FixedSeed
	scenario    *scenarios.Scenario // set by use
	rules       rules
	entry       impl.Entry
	policy      policy
	expectation scenarios.Expectation
	drawn       plan.Case // zero for a fixed plan
	eventLimit  int
	lockSlot    int // in a Redis Cluster, see findLockSlot
	footprint   footprint
	// isPreliminary marks a run that finds the footprint. Its pauses grow, although nobody oversleeps.
	isPreliminary bool
	// isKeyExperiment marks a run that finds lock keys. It leaves a client that spins to the runs of the workload.
	isKeyExperiment bool
	// replacesFaulty marks a rerun without some faults. It keeps the probes that follow a fault, or it could pass for
	// want of them.
	replacesFaulty bool
	// keepsContexts marks a rerun in which no step ends the context of its acquire.
	keepsContexts bool
	// recordsRecovery says that the calls of the recovery check are recorded, because it has failed before.
	recordsRecovery bool
	// clockOffset is added to all wall clocks.
	clockOffset time.Duration
	// evidenceAt, if set, ends the evidence then.
	evidenceAt time.Duration
	// route and explorer are those of an Exploration.
	route    *trail.Route
	explorer *strategy.Explorer
}

func newCase(setup Setup) (*testCase, error) {
	entry, err := setup.Locks.lookup(setup.Implementation)
	if err != nil {
		return nil, err
	}
	if setup.Transport, err = ParseTransport(string(cmp.Or(setup.Transport, Direct))); err != nil {
		return nil, err
	}
	if setup.Strategy == "" && !setup.FixedPlan && setup.Scenario.Strategy == strategy.Mixed {
		setup.Strategy = strategy.Mixed
	}
	setup.Strategy = strategy.ForSeed(setup.Strategy, setup.Seed)
	concrete, added, err := plan.Concrete(setup.Scenario, entry.Guarantees, setup.Seed)
	if err != nil {
		return nil, err
	}
	c := &testCase{setup: setup, entry: entry}
	c.use(concrete)
	c.policy = policyFor(&entry, concrete, c.rules)
	c.seed, c.setup.Seed = setup.Seed, cmp.Or(uint64(concrete.FixedSeed), setup.Seed)
	c.setup.Transport = cmp.Or(c.policy.transport, setup.Transport)
	c.setup.Oversleep.Brief = setup.Oversleep.Brief && c.mayBeBrief()
	if timesLock(concrete) {
		c.setup.Oversleep = setup.Oversleep.Sparing()
	}
	if setup.WorkloadOnly {
		c.policy.preliminary, c.policy.afterwards = noExperiments, endThere
	}
	c.expectation, _ = setup.Scenario.Expects(setup.Implementation)
	c.entry.TimeServer = entry.AsksTimeServer(c.expectation.Knobs)
	if c.eventLimit, err = eventLimit(); err != nil {
		return nil, err
	}
	if setup.Strategy != "" && setup.Decisions == nil && !setup.Everything {
		if err := strategy.Check(setup.Strategy); err != nil {
			return nil, err
		}
	}
	if err := c.fits(); err != nil {
		return nil, err
	}
	if setup.FixedPlan {
		return c, faults.Validate(setup.Plan, c.scenario.Machines())
	}
	c.drawn = plan.Draw(c.scenario, c.expectation, c.setup.Seed, setup.Strategy)
	c.setup.Plan = slices.Concat(setup.Plan, c.drawn.Faults, added)
	c.drawn.Targeted += len(added)
	return c, nil
}

// fits reports why the lock cannot run in the scenario.
func (c *testCase) fits() error {
	s, name := c.scenario, c.setup.Implementation
	switch lacks := s.Lacks(c.entry.Guarantees); {
	case c.entry.Backend != s.Server:
		return fmt.Errorf("%s keeps its lock on %s and scenario %s has %s", name, c.entry.Backend, s.Name, s.Server)
	case s.Servers > 1 && !c.entry.Servers:
		return fmt.Errorf("%s keeps its lock on one server and scenario %s has %d", name, s.Name, s.Servers)
	case s.Misfit(c.entry.Guarantees) != "":
		return fmt.Errorf("scenario %s does not fit %s: %s", s.Name, name, s.Misfit(c.entry.Guarantees))
	case c.rules.locksOnly && (c.entry.Guarantees.IsJob() || c.entry.Guarantees.IsLoop()):
		return fmt.Errorf("scenario %s: as-deployed is for locks, and %s is none; remove the key", s.Name, name)
	case c.rules.onlyExclusion && c.entry.Guest:
		return fmt.Errorf("scenario %s ends the context of an acquire, and %s has none; remove %q and %q", s.Name, name,
			"and cancel", "and time out")
	case lacks != "":
		return fmt.Errorf("scenario %s needs a lock that declares %s, and %s does not", s.Name, lacks, c.entry.Name)
	case c.entry.TimeServer && !s.TimeServer:
		return fmt.Errorf("%s needs a time server and scenario %s has none", name, s.Name)
	}
	if err := c.entry.Validate(impl.Settings{Name: s.Lock, Lease: s.Lease, Knobs: c.expectation.Knobs}); err != nil {
		return fmt.Errorf("scenario %s: %w", s.Name, err)
	}
	return nil
}

// schedule makes the schedule of a run; nil where messages take what is drawn.
func (s *Setup) schedule() *strategy.Schedule {
	switch {
	case s.Everything:
		schedule := strategy.Follow(s.Decisions)
		schedule.Everything()
		return schedule
	case s.Decisions != nil:
		return strategy.Follow(s.Decisions)
	case s.Strategy == "":
		return nil
	}
	return strategy.New(s.Strategy, s.Seed)
}
