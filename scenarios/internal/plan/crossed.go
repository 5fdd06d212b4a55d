package plan

import (
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// workloads name the scenarios of the suite whose programs are crossed, one for each way of calling a lock. Those that
// the lock's guarantees leave out of its suite are left out here too.
var workloads = []string{
	"acquire-faults", "cleanup-faults", "retried-unlock", "try-faults", "impatient", "waiter-leaves", "heedless",
	"stampede", "handoff", "waiting-threads", "fair-order", "renewal-faults", "renewal-handover", "reentry-faults",
	"late-reentry", "extend-faults", "keys-threads",
}

// passSize is how many seeds cover all pairs. Each further pass has another array.
const passSize = 104

// crossing is what the crossed cases of one lock are made from.
type crossing struct {
	suite map[string]*scenarios.Scenario
	pass  uint64
	cases []combination // of that pass
}

// crossings saves reading the suite and building an array for each seed.
var crossings = struct {
	sync.Mutex

	of map[tested]*crossing
}{of: map[tested]*crossing{}}

// crossingOf needs crossings to be locked.
func crossingOf(l tested) *crossing {
	x := crossings.of[l]
	if x == nil {
		x = &crossing{suite: map[string]*scenarios.Scenario{}}
		entry := impl.Entry{Library: true, Backend: l.server, Guarantees: l.Guarantees}
		for _, s := range scenarios.Suite(entry, l.servers, l.lease) {
			x.suite[s.Name] = s
		}
		crossings.of[l] = x
	}
	return x
}

// suiteOf returns the lock's suite by name.
func suiteOf(l tested) map[string]*scenarios.Scenario {
	crossings.Lock()
	defer crossings.Unlock()
	return crossingOf(l).suite
}

// combinationOf returns the row of a seed.
func combinationOf(l tested, seed uint64) combination {
	crossings.Lock()
	defer crossings.Unlock()
	x := crossingOf(l)
	if pass := (seed - 1) / passSize; x.cases == nil || x.pass != pass {
		x.pass, x.cases = pass, x.covering(l, pass).build(passSize)
	}
	return x.cases[(seed-1)%passSize]
}

func (x *crossing) covering(l tested, pass uint64) *covering {
	a := &covering{conditions: l.conditions(), stream: sim.NewStream(pass, "crossed")}
	for _, name := range workloads {
		if s := x.suite[name]; s != nil {
			a.workloads = append(a.workloads, s)
		}
	}
	a.faults = targets{topology: a.workloads[0].Topology()}.rows()
	return a
}

// conditions are those that the lock can meet.
func (l tested) conditions() (all []*condition) {
	for i := range conditions {
		if c := &conditions[i]; c.appliesTo(l) {
			all = append(all, c)
		}
	}
	return all
}

// cross makes the case that the covering array has for the seed.
func (d *draft) cross() error {
	c := combinationOf(d.lock, d.seed)
	w := d.variant(suiteOf(d.lock), c.workload.Name, c.conditions)
	d.About = "The workload of " + w.Name + "."
	var rows []row
	if c.fault != (row{}) {
		rows = append(rows, c.fault)
	}
	return d.complete(w.Programs, w.Clients, c.conditions, rows, func() string { return client })
}

// variant returns a copy of a scenario of the suite, or of its variant for readers or keys if the conditions fit that.
func (d *draft) variant(suite map[string]*scenarios.Scenario, name string, under []*condition) *scenarios.Scenario {
	variants := []*scenarios.Scenario{suite[name]}
	for _, suffix := range []string{"-read", "-keys"} {
		v := suite[name+suffix]
		if v != nil && !slices.ContainsFunc(under, func(one *condition) bool { return !one.fitsTo(v) }) {
			variants = append(variants, v)
		}
	}
	return copyOf(pick(d.stream, variants))
}

// adopt gives a drawn case its programs, and the defaults of the keys that its file could not state.
func (d *draft) adopt(programs map[string]scenarios.Program, clients int) {
	s := d.Scenario
	s.Cases, s.Needs, s.Programs, s.Clients, s.Latency, s.TimeServer = "", "", programs, clients, jitter, true
	s.Identity, s.Random, s.PID, s.Hostname = scenarios.OwnIdentity, scenarios.OwnIdentity, scenarios.OwnIdentity,
		scenarios.OwnIdentity
}

// complete makes a case of programs, conditions and rows of the fault-by-role table. victim names each row's client.
func (d *draft) complete(
	programs map[string]scenarios.Program, clients int, under []*condition, rows []row, victim func() string,
) error {
	s, lease := d.Scenario, d.lock.lease
	d.adopt(programs, clients)
	s.Threads, s.Heal, s.Until, s.Grace, s.Settle = scenarios.OwnThreads, 4*lease, 8*lease, s.RecoveryBound(), 1
	for i := range conditions {
		if slices.Contains(under, &conditions[i]) {
			s.Conditions = append(s.Conditions, conditions[i].name)
		}
	}
	if err := d.meetConditions(); err != nil {
		return err
	}
	if s.Heal > 4*lease {
		pace(s, s.Heal/16)
	}
	for _, r := range rows {
		t := targets{servers: s.ServerMachines(), lease: lease, topology: s.Topology()}
		role := pick(d.stream, d.roles())
		d.added = append(d.added, aimedAt(victim(), drawing{t, d.stream}.cell(r, role))...)
	}
	if len(d.added) > 0 {
		return nil
	}
	s.Heal, s.Settle = 0, 4
	// Without faults nothing has to expire, unless a waiter gives up and may leave something behind.
	if s.Lease >= 4*lease && s.Lease == longLease && (d.lock.CleansUp || !givesUp(s)) {
		s.Grace = 40 * time.Second
	}
	return nil
}

// roles are those of the requests that the workload sends, the most frequent ones twice.
func (d *draft) roles() []faults.Call {
	roles := []faults.Call{faults.Acquire, faults.Acquire, faults.OuterRelease, faults.OuterRelease, faults.CleanUp}
	if anyStep(d.Scenario, reenters) {
		roles = append(roles, faults.Reentry, faults.Reentry, faults.InnerRelease, faults.InnerRelease)
	}
	if hasVerb(scenarios.Query)(d.Scenario) {
		roles = append(roles, faults.Query)
	}
	if hasVerb(scenarios.Extend)(d.Scenario) || d.lock.Renewed && worksFor(d.Scenario, d.Lease/2) {
		roles = append(roles, faults.Renewal, faults.Renewal, faults.Renewal)
	}
	return roles
}

// aimedAt moves faults from the table's client to another one.
func aimedAt(victim string, plan faults.Plan) faults.Plan {
	for i := range plan {
		f := &plan[i]
		f.When = slices.Clone(f.When)
		refs := []*faults.NodeRef{&f.Node, &f.Link.From, &f.Link.To}
		for k := range f.When {
			refs = append(refs, &f.When[k].Node)
		}
		for _, ref := range refs {
			if *ref == client {
				*ref = faults.NodeRef(victim)
			}
		}
	}
	return plan
}
