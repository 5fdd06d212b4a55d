package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// tested is all that the drawn cases of a lock depend on.
type tested struct {
	impl.Guarantees

	server  string
	servers int
	lease   time.Duration
}

func (l tested) onRedis() bool    { return l.server == scenarios.RedisMachine }
func (l tested) replicates() bool { return l.Replicated || !l.onRedis() }

// Concrete returns the scenario that a seed runs, with the faults that it adds to the scenario's own. Only a scenario
// that draws its cases or names conditions differs from seed to seed. The result, with its faults, gives itself again.
func Concrete(s *scenarios.Scenario, g impl.Guarantees, seed uint64) (*scenarios.Scenario, faults.Plan, error) {
	if s.Cases == "" && len(s.Conditions) == 0 {
		return s, nil, nil
	}
	d := &draft{
		Scenario: copyOf(s), lock: tested{g, s.Server, s.Servers, s.Lease}, seed: seed,
		stream: sim.NewStream(seed, "case"), drawn: s.Cases != "", turn: int((seed - 1) % turnsRepeat),
	}
	var err error
	switch s.Cases {
	case scenarios.Crossed:
		err = d.cross()
	case scenarios.Extreme:
		err = d.stretch()
	case scenarios.Generated:
		err = d.generate()
	case scenarios.Enumerated:
		err = d.enumerate()
	default:
		err = d.meetConditions()
	}
	if err != nil {
		return nil, nil, fmt.Errorf("scenario %s: %w", s.Name, err)
	}
	// The workload may be that of another scenario.
	d.BlackBox, d.AsDeployed, d.Unexcused = s.BlackBox, s.AsDeployed, s.Unexcused
	d.DefaultZooKeeper = s.DefaultZooKeeper
	d.Text = d.YAML()
	return d.Scenario, d.added, nil
}

// draft is a case under construction. Its times are in the lease of the lock, whichever the scenario ends up with.
type draft struct {
	*scenarios.Scenario

	lock   tested
	seed   uint64
	stream *sim.Stream
	added  faults.Plan
	// drawn says that the workload is not that of a file, in which what is stated stays.
	drawn bool
	// turn picks the variant of a condition. It rises by one from each seed with that condition to the next.
	turn int
}

// copyOf makes a scenario whose programs can be replaced.
func copyOf(s *scenarios.Scenario) *scenarios.Scenario {
	c := *s
	c.Programs = maps.Clone(s.Programs)
	return &c
}

func (d *draft) leases(fromPercent, toPercent time.Duration) sim.Range {
	return sim.Range{Min: d.lock.lease * fromPercent / 100, Max: d.lock.lease * toPercent / 100}
}

// meetConditions makes the settings of the scenario's conditions, and draws those of their faults that it lacks.
func (d *draft) meetConditions() error {
	if err := d.checkConditions(); err != nil {
		return err
	}
	var under []*condition
	for i := range allConditions {
		if c := &allConditions[i]; slices.Contains(d.Conditions, c.name) {
			if under = append(under, c); c.set != nil && (d.drawn || c.holds == nil || !c.holds(d.Scenario)) {
				c.set(d)
			}
		}
	}
	var own faults.Plan
	for _, t := range d.Faults {
		own = append(own, t.Low())
	}
	for _, c := range under {
		if c.faults == nil || c.present(d.Scenario, own) {
			continue
		}
		if d.Heal == 0 {
			return fmt.Errorf("condition %s injects faults, and the heal at 0s ends them at once; heal later", c.name)
		}
		if err := d.inject(c.name, c.faults(d)); err != nil {
			return fmt.Errorf("condition %s: %w", c.name, err)
		}
	}
	return nil
}

func (d *draft) checkConditions() error {
	for _, name := range d.Conditions {
		c := conditionNamed(name)
		if c == nil {
			var names []string
			for i := range allConditions {
				names = append(names, allConditions[i].name)
			}
			return fmt.Errorf("condition %q: want %s", name, quantity.Choice(names))
		}
		if !c.appliesTo(d.lock) || !c.fitsTo(d.Scenario) {
			return fmt.Errorf("condition %s needs %s; remove it", name, c.needs)
		}
		for _, other := range d.Conditions {
			if o := conditionNamed(other); o != nil && c.excludes(o) {
				return fmt.Errorf("conditions %s and %s exclude each other; remove one", name, other)
			}
		}
	}
	return nil
}

// inject draws faults from a stream of their own. Those of a client that the scenario lacks are left out.
func (d *draft) inject(label string, lines []string) error {
	stream := sim.NewStream(d.seed, "condition/"+label)
	templates, err := faults.ParseTemplates(strings.Join(lines, "\n"),
		min(max(d.lock.lease, time.Millisecond), longestLease))
	for _, general := range templates {
		for _, t := range general.ForServers(d.ServerMachines()) {
			if fault, in := t.Draw(stream); in && faults.Validate(faults.Plan{fault}, d.Machines()) == nil {
				d.added = append(d.added, fault)
			}
		}
	}
	return err
}

func isClient(machine faults.NodeRef) bool  { return strings.HasPrefix(string(machine), "c") }
func isReplica(machine faults.NodeRef) bool { return strings.Contains(string(machine), "replica") }

// slowLinks slows every client's way to the servers, and with several to a majority of them.
func slowLinks(d *draft) (lines []string) {
	servers := d.ServerMachines()[:d.Servers/2+1]
	if d.Server == scenarios.ZooKeeperMachine {
		servers = d.Ensemble()
	}
	by := d.stream.Duration(d.leases(1, 6)).Round(time.Microsecond)
	for i := 1; i <= min(d.Clients, 4); i++ {
		for _, server := range servers {
			lines = append(lines, fmt.Sprintf("slow %s-%s by %s for %s at start", scenarios.Client(i), server,
				quantity.Literal(by), quantity.Literal(min(d.Heal, 3*d.lock.lease))))
		}
	}
	return lines
}

func hasReplicas(s *scenarios.Scenario) bool { return s.Replicas > 0 }

func addReplicas(d *draft) {
	if d.Replicas = 1; d.Server == scenarios.ZooKeeperMachine {
		d.Replicas = 2
	}
}

// toReplicas writes a fault for the link between each server and its first replica. On Redis, where clients do not talk
// to replicas, that matters only once the replica is promoted.
func (d *draft) toReplicas(format string) (lines []string) {
	for _, server := range d.ServerMachines() {
		lines = append(lines, fmt.Sprintf(format, server, d.ReplicasOf(server)[0]))
	}
	if d.lock.onRedis() && !slices.Contains(d.Conditions, splitBrain) {
		lines = append(lines, "maybe 1/1 fail over server in section #1..2 of c1")
	}
	return lines
}

// twoPrimaries has a server go on in its role after it has been replaced.
func twoPrimaries(d *draft) (lines []string) {
	if d.lock.onRedis() {
		return []string{"maybe 1/1 fail over server while the old one goes on for 0.5..2 leases in section #1..2 of c1"}
	}
	at := quantity.Literal(d.stream.Duration(d.leases(5, 50)).Round(time.Microsecond))
	for _, follower := range d.ReplicasOf(d.Server) {
		lines = append(lines, fmt.Sprintf("cut %s-%s for 1.5..2.5 leases silent at %s", d.Server, follower, at))
	}
	return lines
}
