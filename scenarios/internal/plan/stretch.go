package plan

import (
	"slices"
	"sync"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// stretch is an extreme condition with the workloads in which it can matter.
type stretch struct {
	condition string
	// seeds is its share of a pass. They take the workloads in turn.
	seeds int
	// workloads name scenarios of the suite. Those that a lock lacks are left out, so one must apply to every lock.
	workloads []string
	// ownFaults keeps the faults that those scenarios state, and faults adds others.
	ownFaults bool
	faults    []string
	// beside are further conditions, for the locks that can meet them.
	beside []string
	// last puts its seeds at the end of a pass. A defect is then shown by a cheaper seed if one has it, and a new row
	// leaves the other cases of the first pass as they are.
	last bool
}

// stretches is the table of the extreme cases. Any change to it changes the cases of existing seeds.
var stretches = []stretch{
	{condition: farClocks, seeds: 4, workloads: []string{"full-lease-faults", "renewal-faults"}},
	{condition: longOutage, seeds: 3, workloads: []string{"full-lease-faults"}, last: true},
	{condition: briefHolds, seeds: 10, workloads: []string{"handoff", "stampede", "waiting-threads", "shared-handle"}},
	{condition: manyVictims, seeds: 4, workloads: []string{"full-lease-faults"}},
	{condition: UnusualName, seeds: 3, workloads: []string{"waiter-leaves"}},
	{condition: slowWaiter, seeds: 2 * waiterRequests, workloads: []string{"handoff"}},
	{condition: outage, seeds: 6, workloads: []string{"acquire-faults", "renewal-faults", "fair-order"}},
	{
		condition: resentRequest, seeds: acquireRequests, workloads: []string{"cleanup-faults"},
		beside: []string{"short-lease", "production-client"},
	},
	{ // Replies queue up behind a late one.
		condition: coalescedReads, seeds: 10, workloads: []string{"thread-faults", "renewal-handover", "keys-threads"},
		faults: []string{
			"delay reply to release #1..2 of c1 by 0.1..0.4 leases", "delay reply to renewal #1..2 of c1 by 0.1..0.3 leases",
			"delay reply to request #1..4 of acquire of c2 by 0.1..0.4 leases",
		},
	},
	{ // A stall beside a cancellation,
		condition: stalled, seeds: 8, workloads: []string{"thread-faults", "renewal-handover"},
		faults: append(slices.Repeat([]string{"cancel call of c1 at 0.02..3.5 leases"}, 12),
			"cancel call of c1 after request #1..3 of acquire #1..3"),
		beside: []string{"cancelled-caller"},
	},
	{ // beside a second key or thread,
		condition: stalled, seeds: 6, workloads: []string{"key-per-call", "keys-threads", "heedless"},
	},
	{ // and beside a loss.
		condition: stalled, seeds: 10, workloads: []string{"early-expiry", "eviction", "session-expiry"}, ownFaults: true,
		beside: []string{"threads"},
	},
	{ // Machines that are alike differ least in their first hold.
		condition: absentHolder, seeds: 4, workloads: []string{"overstay", "slow-renewal"}, last: true,
		beside: []string{"same-pid", "same-hostname"},
	},
	{condition: earlyLoss, seeds: 2, workloads: []string{"renewal-faults", "extend-faults", "overstay"}, last: true},
}

// share is the nth seed of a stretch in a pass.
type share struct {
	*stretch

	nth int
}

// shares are the seeds of a pass. The stretches alternate, so that a few seeds already reach different extremes.
var shares = sync.OnceValue(func() (all []share) {
	for i := range stretches {
		for nth := range stretches[i].seeds {
			all = append(all, share{&stretches[i], nth})
		}
	}
	place := func(s share) int {
		if s.last {
			return len(all)
		}
		return s.nth
	}
	slices.SortStableFunc(all, func(a, b share) int { return place(a) - place(b) })
	return all
})

// turnsRepeat is a multiple of the number of variants of every condition.
const turnsRepeat = 5040

// stretch makes the extreme case of the seed.
func (d *draft) stretch() error {
	size := uint64(len(shares()))
	x, suite := shares()[(d.seed-1)%size], suiteOf(d.lock)
	names := slices.DeleteFunc(slices.Clone(x.workloads), func(name string) bool { return suite[name] == nil })
	n := int((d.seed-1)/size%turnsRepeat)*x.seeds + x.nth
	w := d.variant(suite, names[n%len(names)], nil)
	d.turn = n / len(names)

	d.adopt(w.Programs, w.Clients)
	d.About = "The workload of " + w.Name + "."
	d.Lease, d.Threads, d.Heal, d.Until, d.Grace, d.Settle = w.Lease, w.Threads, w.Heal, w.Until, w.Grace, 1
	under := conditionNamed(x.condition)
	if under.faults != nil && d.Heal == 0 {
		d.Heal = d.Until / 2
	}
	for _, name := range x.beside {
		if conditionNamed(name).appliesTo(d.lock) {
			d.Conditions = append(d.Conditions, name)
		}
	}
	d.Conditions = append(d.Conditions, x.condition)
	if err := d.meetConditions(); err != nil {
		return err
	}
	if x.ownFaults {
		d.added = append(d.added, Draw(w, scenarios.Expectation{}, d.seed, strategy.Uniform).Faults...)
	}
	return d.inject("beside", x.faults)
}
