package plan

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// condition is a circumstance of production that any workload can meet. It is a setting of the scenario, or faults.
type condition struct {
	name string
	// dimension is shared by conditions that exclude each other; "" = it has one to itself.
	dimension string
	// apart is a condition of another dimension that it excludes.
	apart string
	// applies says which locks can meet it, fits which workloads; nil = all. needs puts both into words.
	applies func(tested) bool
	fits    func(*scenarios.Scenario) bool
	needs   string

	// holds finds the setting in a scenario. set makes it where it is missing, and lift takes it back.
	holds func(*scenarios.Scenario) bool
	set   func(*draft)
	lift  func(s *scenarios.Scenario, declared time.Duration)

	// faults returns its faults in the grammar of scenario files, and is recognizes one of them in a plan.
	faults func(*draft) []string
	is     func(*scenarios.Scenario, faults.Fault) bool
}

// The conditions that the runner has to know.
const (
	LongLease    = "long-lease"
	EmptyRestart = "empty-restart"
)

const (
	constantLatency = "constant-latency"
	splitBrain      = "split-brain"
	sharedHandle    = "shared-handle"

	longLease = time.Minute
	// clientTimeout is the shortest that clients of Redis commonly have.
	clientTimeout = 2 * time.Second
	// lastArrival is when a request that was delayed beyond go-redis's timeout of 5 s has arrived.
	lastArrival = 9 * time.Second
)

// jitter is the latency of a scenario that states none.
var jitter = sim.Range{Min: 500 * time.Microsecond, Max: 2 * time.Millisecond}

// allConditions are those that a scenario can name. Their settings are made in this order.
var allConditions = slices.Concat(conditions, extremeConditions, []condition{replicaPartition, counterEnd})

// conditions are those that crossed and generated cases draw. A new row changes the cases of existing seeds.
var conditions = []condition{
	{
		// A lock is never asked for less than the lease that it declares, since its own timeouts may be sized for that.
		name: "short-lease", dimension: "lease",
		holds: func(s *scenarios.Scenario) bool { return worksFor(s, s.Lease*2/3) },
		set: func(d *draft) {
			setWork(d.Scenario, func(r sim.Range) sim.Range {
				whole := d.leases(70, 120)
				return sim.Range{Min: max(r.Min, whole.Min), Max: max(r.Max, whole.Max)}
			})
		},
		lift: func(s *scenarios.Scenario, _ time.Duration) {
			setWork(s, func(r sim.Range) sim.Range { return sim.Range{Min: min(r.Min, s.Lease/4), Max: min(r.Max, s.Lease/4)} })
		},
	},
	{
		name:  constantLatency,
		holds: func(s *scenarios.Scenario) bool { return s.Latency.Min == s.Latency.Max },
		set:   func(d *draft) { d.Latency = sim.Fixed(time.Millisecond) },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.Latency = jitter },
	},
	{
		// It ends at the heal, since a lock need not work on a network that is slower than its timeouts.
		name: "slow-network", faults: slowLinks,
		is: func(_ *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.Slow && isClient(f.Link.From)
		},
	},
	{
		name:  "long-delay",
		holds: func(s *scenarios.Scenario) bool { return s.Heal >= lastArrival },
		set: func(d *draft) {
			more := max(lastArrival-d.Heal, 0)
			d.Heal, d.Until = d.Heal+more, d.Until+more
		},
		faults: func(*draft) []string {
			return []string{
				"delay release #1..2 of c1 by 5.2s..7s", "maybe 1/2 delay release #1..2 of c2 by 5.2s..7s",
				"maybe 1/3 delay winning request of acquire #2..3 of c2 by 5.2s..7s",
			}
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.DelayRequest && f.By > clientTimeout
		},
	},
	{
		name:  "same-pid",
		holds: func(s *scenarios.Scenario) bool { return s.PID == scenarios.SharedIdentity },
		set:   func(d *draft) { d.PID = scenarios.SharedIdentity },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.PID = scenarios.OwnIdentity },
	},
	{
		name:  "same-hostname",
		holds: func(s *scenarios.Scenario) bool { return s.Hostname == scenarios.SharedIdentity },
		set:   func(d *draft) { d.Hostname = scenarios.SharedIdentity },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.Hostname = scenarios.OwnIdentity },
	},
	{
		name: "queries", applies: func(l tested) bool { return l.Queries }, needs: "a lock with Queries",
		holds: hasVerb(scenarios.Query), set: addQueries, lift: dropVerb(scenarios.Query),
	},
	{
		name: "lease-per-call", applies: func(l tested) bool { return l.LeasePerCall }, needs: "a lock with LeasePerCall",
		holds: having(func(step scenarios.Step) bool { return step.Lease > 0 }), set: addLeases,
		lift: func(s *scenarios.Scenario, _ time.Duration) {
			changeSteps(s, func(step *scenarios.Step) bool { step.Lease = 0; return true })
		},
	},
	{
		name:    "permits-per-call",
		applies: func(l tested) bool { return l.PermitsPerCall }, needs: "a lock with PermitsPerCall",
		holds: having(func(step scenarios.Step) bool { return step.Permits > 1 }), set: addPermits,
		lift: func(s *scenarios.Scenario, _ time.Duration) {
			changeSteps(s, func(step *scenarios.Step) bool { step.Permits = 0; return true })
		},
	},
	{
		name: "downgrade", apart: sharedHandle,
		applies: func(l tested) bool { return l.Downgrades }, needs: "a lock with Downgrades",
		holds: hasVerb(scenarios.Downgrade), set: addDowngrades, lift: dropVerb(scenarios.Downgrade),
	},
	{
		name: "many-keys", apart: sharedHandle,
		applies: func(l tested) bool { return l.KeyPerCall }, needs: "a lock with KeyPerCall",
		holds: hasVerb(scenarios.Gather), set: addKeys, lift: dropVerb(scenarios.Gather),
	},
	{
		name: "cancelled-caller",
		faults: func(*draft) []string {
			return []string{
				"cancel caller of c1 in its section #1..2", "maybe 1/2 cancel caller of c2 as timeout at 0.1..2 leases",
				"maybe 1/2 cancel caller of c3 before release #1..2",
			}
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.CancelCaller },
	},
	{
		name: "threads", dimension: "threads",
		holds: hasThreads, set: addThread,
		lift: func(s *scenarios.Scenario, _ time.Duration) { dropThreads(s) },
	},
	{
		name: sharedHandle, dimension: "threads",
		applies: func(l tested) bool { return l.SharedHandle }, fits: canShareHandle,
		needs: "a lock with SharedHandle, and a workload without re-entries, repeated releases, readers or keys",
		holds: func(s *scenarios.Scenario) bool { return s.Threads == scenarios.SameHandle && hasThreads(s) },
		set:   func(d *draft) { addThread(d); d.Threads = scenarios.SameHandle },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.Threads = scenarios.OwnThreads },
	},
	{
		name: "production-client", applies: tested.onRedis, needs: "Redis",
		holds: func(s *scenarios.Scenario) bool { return s.Production },
		set:   func(d *draft) { d.Production = true; d.Grace = max(d.Grace, d.RecoveryBound()) },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.Production = false },
	},
	{
		// Each thread can block a connection and one is left, so only a lock that keeps connections runs out of them.
		name: "small-pool", applies: tested.onRedis, needs: "Redis",
		holds: func(s *scenarios.Scenario) bool { return s.Pool > 0 },
		set:   func(d *draft) { d.Pool = mostThreads(d.Scenario) + 1 },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.Pool = 0 },
	},
	{
		name: "lagging-replica", dimension: "replica", applies: tested.replicates, needs: needsReplicas,
		holds: hasReplicas, set: addReplicas,
		faults: func(d *draft) []string {
			return d.toReplicas("slow %[1]s>%[2]s by 0.2..0.6 leases for 1..2.5 leases at 0..0.1 leases")
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.Slow && isReplica(f.Link.To) },
	},
	{
		name: "cut-off-replica", dimension: "replica", applies: tested.replicates, needs: needsReplicas,
		holds: hasReplicas, set: addReplicas,
		faults: func(d *draft) []string {
			return d.toReplicas("cut %[2]s-%[1]s for 1..2.5 leases silent at 0..0.1 leases")
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.Cut && isReplica(f.Link.From)
		},
	},
	{
		name: splitBrain, applies: tested.replicates, needs: needsReplicas,
		holds: hasReplicas, set: addReplicas, faults: twoPrimaries,
		is: func(s *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.FailOver && f.For > 0 ||
				s.Server == scenarios.ZooKeeperMachine && f.Kind == faults.Cut && isReplica(f.Link.To) && !isClient(f.Link.From)
		},
	},
	{
		// A client of one server pauses before it connects again. In an ensemble it goes straight to the next server.
		name: "replaced-session", applies: func(l tested) bool { return !l.onRedis() }, needs: "ZooKeeper",
		holds: hasReplicas, set: addReplicas,
		faults: func(*draft) []string {
			return []string{
				"expire session of c1 in its section #1..2", "maybe 1/2 expire session of c2 after acquire #1..3 of c2",
			}
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.ExpireSession },
	},
	{
		// The loss of one server matters only to a holder that has a bare majority.
		name:    EmptyRestart,
		applies: func(l tested) bool { return l.servers > 2 && !l.Replicated },
		needs:   "three or more servers without replicas",
		faults: func(*draft) []string {
			return []string{
				"cut c1-minority for 2 leases reset at start", "restart redis1 empty in section #1..2 of c1",
			}
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.Restart && f.Empty },
	},
	{
		// It comes last: the workload and the faults keep the times that they have under the declared lease.
		name: LongLease, dimension: "lease",
		holds: func(s *scenarios.Scenario) bool { return s.Lease >= longLease },
		set:   func(d *draft) { d.Lease = max(d.Lease, longLease); d.Grace = max(d.Grace, d.RecoveryBound()) },
		lift: func(s *scenarios.Scenario, declared time.Duration) {
			if declared > 0 && declared < s.Lease {
				s.Lease = declared
				s.Grace = s.RecoveryBound()
			}
		},
	},
}

const needsReplicas = "ZooKeeper, or a lock that is Replicated"

func conditionNamed(name string) *condition {
	if i := slices.IndexFunc(allConditions, func(c condition) bool { return c.name == name }); i >= 0 {
		return &allConditions[i]
	}
	return nil
}

func (c *condition) appliesTo(l tested) bool           { return c.applies == nil || c.applies(l) }
func (c *condition) fitsTo(s *scenarios.Scenario) bool { return c.fits == nil || c.fits(s) }

func (c *condition) excludes(other *condition) bool {
	return c.name != other.name && c.dimension != "" && c.dimension == other.dimension ||
		c.apart == other.name || other.apart == c.name
}

// present reports whether a run with these faults is under the condition.
func (c *condition) present(s *scenarios.Scenario, plan faults.Plan) bool {
	return (c.holds == nil || c.holds(s)) &&
		(c.is == nil || slices.ContainsFunc(plan, func(f faults.Fault) bool { return c.is(s, f) }))
}

// Present lists those of the scenario's conditions that are left of it and of the plan.
func Present(s *scenarios.Scenario, plan faults.Plan) []string {
	return slices.DeleteFunc(slices.Clone(s.Conditions), func(name string) bool {
		c := conditionNamed(name)
		return c == nil || !c.present(s, plan)
	})
}

// Lift returns a scenario and a plan without one of their conditions. declared is the lock's lease, or zero.
func Lift(name string, s *scenarios.Scenario, plan faults.Plan, declared time.Duration) (
	*scenarios.Scenario, faults.Plan,
) {
	c, lifted := conditionNamed(name), copyOf(s)
	if c.lift != nil {
		c.lift(lifted, declared)
	}
	if c.is != nil {
		plan = slices.DeleteFunc(slices.Clone(plan), func(f faults.Fault) bool { return c.is(s, f) })
	}
	lifted.Conditions = Present(lifted, plan)
	return lifted, plan
}
