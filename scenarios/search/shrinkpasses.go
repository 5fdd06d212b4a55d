package search

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// dropFaults leaves faults out.
func (r *shrinking) dropFaults() {
	minimize(len(r.best.Plan), func(kept []int) bool {
		c := r.best.clone()
		c.Plan = pick(r.best.Plan, kept)
		return r.tryAny(c)
	})
}

// dropDecisions leaves decisions out.
func (r *shrinking) dropDecisions() {
	if len(r.best.Decisions) == 0 {
		return
	}
	minimize(len(r.best.Decisions), func(kept []int) bool {
		return r.change(func(c *candidate) { c.Decisions = pick(c.Decisions, kept) })
	})
	if len(r.best.Decisions) == 0 {
		r.change(func(c *candidate) { c.Decisions = nil })
	}
}

func pick[T any](all []T, kept []int) []T {
	some := make([]T, 0, len(kept))
	for _, i := range kept {
		some = append(some, all[i])
	}
	return some
}

// minimize looks for a part of n things that cannot do without any single one of them: it leaves out runs of them, of
// half the length each time (after ddmin, Zeller and Hildebrandt 2002). works is given what is kept, by rising places
// among what there is at that time, and takes it over where that is enough.
func minimize(n int, works func(kept []int) bool) {
	for size, removed := n, false; n > 0; removed = false {
		for from := 0; from < n; {
			kept := make([]int, 0, n)
			for i := range n {
				if i < from || i >= from+size {
					kept = append(kept, i)
				}
			}
			if works(kept) {
				n, removed = len(kept), true
			} else {
				from += size
			}
		}
		if size == 1 && !removed {
			return
		}
		size = max(size/2, 1)
	}
}

// idleProgram is that of a client which has nothing to do.
var idleProgram = scenarios.Program{Steps: []scenarios.Step{{Verb: scenarios.Wait}}, Rounds: 1}

// idle says that a program does nothing.
func idle(p scenarios.Program) bool {
	return !slices.ContainsFunc(p.Steps, func(s scenarios.Step) bool { return s.Verb != scenarios.Wait })
}

// dropClients gives clients nothing to do, further threads before first ones, and leaves the last machines out.
func (r *shrinking) dropClients() {
	names := scenarios.ProgramNames(r.best.Scenario.Programs)
	for _, name := range slices.Backward(names) {
		if p := r.best.Scenario.Programs[name]; idle(p) && p.Rounds == 1 && len(p.Steps) == 1 {
			continue
		}
		c := r.best.clone()
		if strings.Contains(name, "/") {
			delete(c.Scenario.Programs, name)
		} else {
			c.Scenario.Programs[name] = idleProgram
		}
		r.tryAny(c)
	}
	for r.best.Scenario.Clients > 1 {
		last := scenarios.Client(r.best.Scenario.Clients)
		if !idle(r.best.Scenario.Programs[last]) || !r.try(r.best.without(last)) {
			return
		}
	}
}

// without leaves a machine out, with the faults and decisions that name it; nil if that is not possible.
func (c *candidate) without(machine string) *candidate {
	d := c.clone()
	for _, program := range d.Scenario.ThreadsOf(machine) {
		delete(d.Scenario.Programs, program)
	}
	d.Scenario.Clients--
	d.Scenario.Differ = withoutKey(d.Scenario.Differ, machine)
	d.Plan = slices.DeleteFunc(d.Plan, func(f faults.Fault) bool {
		return slices.Contains(f.Mentions(), faults.NodeRef(machine))
	})
	d.Decisions = slices.DeleteFunc(d.Decisions, func(d strategy.Decision) bool {
		return machineOf(d.From) == machine || d.To == machine
	})
	return d
}

// withoutKey leaves the map itself as it is.
func withoutKey[V any](m map[string]V, key string) map[string]V {
	rest := maps.Clone(m)
	delete(rest, key)
	return rest
}

// machineOf is the machine of a thread.
func machineOf(thread string) string {
	machine, _, _ := strings.Cut(thread, "/")
	return machine
}

// renumber closes the gap that a client with nothing to do leaves: the last machine takes its name.
func (r *shrinking) renumber() {
	for i := 1; i < r.best.Scenario.Clients; i++ {
		if name := scenarios.Client(i); r.best.isIdle(name) {
			c := r.best.clone()
			last := scenarios.Client(c.Scenario.Clients)
			r.tryAny(c.without(name).rename(last, name))
		}
	}
}

// rename gives a machine another name, which is free.
func (c *candidate) rename(from, to string) *candidate {
	d := c.clone()
	for _, program := range c.Scenario.ThreadsOf(from) {
		if p, there := c.Scenario.Programs[program]; there {
			delete(d.Scenario.Programs, program)
			d.Scenario.Programs[to+strings.TrimPrefix(program, from)] = p
		}
	}
	if knobs, there := d.Scenario.Differ[from]; there {
		d.Scenario.Differ = withoutKey(d.Scenario.Differ, from)
		d.Scenario.Differ[to] = knobs
	}
	d.strike(to, from)
	for i := range d.Decisions {
		decision := &d.Decisions[i]
		if machineOf(decision.From) == from {
			decision.From = to + strings.TrimPrefix(decision.From, from)
		}
		if decision.To == from {
			decision.To = to
		}
	}
	return d
}

// dropRounds lets programs run less often.
func (r *shrinking) dropRounds() {
	for _, name := range scenarios.ProgramNames(r.best.Scenario.Programs) {
		p := r.best.Scenario.Programs[name]
		limit := p.Rounds
		if limit == 0 || limit > mostRounds {
			limit = mostRounds + 1
		}
		for rounds := 1; rounds < limit; rounds++ {
			c := r.best.clone()
			p.Rounds = rounds
			c.Scenario.Programs[name] = p
			if r.tryAny(c) {
				break
			}
		}
	}
}

// dropSteps leaves steps of programs out: sections as a whole, then the acquire and release around one, then single
// steps.
func (r *shrinking) dropSteps() {
	for _, name := range scenarios.ProgramNames(r.best.Scenario.Programs) {
		r.dropStepsOf(name)
	}
}

func (r *shrinking) dropStepsOf(name string) {
	for i := 0; i < len(r.best.Scenario.Programs[name].Steps); {
		if !r.dropStep(name, i) {
			i++
		}
	}
	for i, step := range r.best.Scenario.Programs[name].Steps {
		r.simplifyStep(name, i, step)
	}
}

// dropStep leaves out what begins at a step.
func (r *shrinking) dropStep(name string, i int) bool {
	p := r.best.Scenario.Programs[name]
	if len(p.Steps) == 1 {
		return false
	}
	leave := func(places ...int) bool {
		q := scenarios.Program{Rounds: p.Rounds}
		for k, step := range p.Steps {
			if !slices.Contains(places, k) {
				q.Steps = append(q.Steps, step)
			}
		}
		if len(q.Steps) == 0 || q.Link() != nil {
			return false
		}
		c := r.best.clone()
		c.Scenario.Programs[name], c.retimed = q, p.Steps[i].Verb == scenarios.Wait
		return r.tryAny(c)
	}
	switch p.Steps[i].Verb {
	case scenarios.Unlock:
		return false // it goes with its acquire
	case scenarios.Lock, scenarios.Try:
		end := p.Steps[i].SkipTo - 1
		section := make([]int, 0, end-i+1)
		for k := i; k <= end; k++ {
			section = append(section, k)
		}
		return leave(section...) || leave(i, end)
	default:
		return leave(i)
	}
}

// simplifyStep writes a step in a plainer way: no insisting on an answer, as few levels as it takes.
func (r *shrinking) simplifyStep(name string, i int, step scenarios.Step) {
	replace := func(s scenarios.Step) bool { return r.try(r.best.withStep(name, i, s)) }
	if step.Retry {
		plain := step
		plain.Retry = false
		if replace(plain) {
			step = plain
		}
	}
	for _, plain := range []func(*scenarios.Step){
		func(s *scenarios.Step) { s.Lease = 0 }, func(s *scenarios.Step) { s.Permits = 0 },
	} {
		simpler := step
		if plain(&simpler); simpler != step && replace(simpler) {
			step = simpler
		}
	}
	if step.Verb == scenarios.Nest || step.Verb == scenarios.Gather {
		for levels := int64(1); levels <= step.Levels[1]; levels++ {
			plain := step
			plain.Levels = [2]int64{levels, levels}
			if plain != step && replace(plain) {
				return
			}
		}
	}
}

// withStep replaces one step.
func (c *candidate) withStep(name string, i int, step scenarios.Step) *candidate {
	d := c.clone()
	p := d.Scenario.Programs[name]
	p.Steps = slices.Clone(p.Steps)
	step.SkipTo = p.Steps[i].SkipTo
	p.Steps[i] = step
	d.Scenario.Programs[name] = p
	return d
}

// dropTriggers leaves only one of the moments at which a fault may strike.
func (r *shrinking) dropTriggers() {
	for i := range r.best.Plan {
		when := r.best.Plan[i].When
		for k := 0; k < len(when) && len(when) > 1; k++ {
			if r.change(func(c *candidate) { c.Plan[i].When = faults.When{when[k]} }) {
				break
			}
		}
	}
}

// plain takes out of the scenario what is not needed: the time server, replicas, what clients share, other knobs.
func (r *shrinking) plain() {
	entry, err := r.best.Locks.Lookup(r.best.Implementation)
	if err == nil && !entry.TimeServer {
		r.change(func(c *candidate) { c.Scenario.TimeServer = false })
	}
	r.withoutReplicas()
	if r.best.Scenario.IsBlackBox(entry) {
		r.change((*candidate).patient)
	}
	r.change(func(c *candidate) { c.Scenario.Identity = scenarios.OwnIdentity })
	r.change(func(c *candidate) { c.Scenario.Random = scenarios.OwnIdentity })
	r.change(func(c *candidate) { c.Scenario.Retries = 0 })
	r.change(func(c *candidate) { c.Scenario.Threads = scenarios.OwnThreads })
	for _, machine := range slices.Sorted(maps.Keys(r.best.Scenario.Differ)) {
		r.change(func(c *candidate) { c.Scenario.Differ = withoutKey(c.Scenario.Differ, machine) })
	}
	for _, knob := range slices.Sorted(maps.Keys(r.best.Scenario.Implementations[0].Knobs)) {
		r.change(func(c *candidate) {
			e := c.Scenario.Implementations[0]
			e.Knobs = withoutKey(e.Knobs, knob)
			c.Scenario.Implementations = []scenarios.Expectation{e}
		})
	}
	r.change(func(c *candidate) { c.Seed, c.Scenario.FixedSeed = 1, 0 })
	r.change(func(c *candidate) { c.Scenario.Midnight = 0 })
}

// withoutReplicas leaves as few replicas as it takes. An ensemble has an even number, and one server may do in its
// place.
func (r *shrinking) withoutReplicas() {
	least, step := 0, 1
	if r.best.Scenario.Server == scenarios.ZooKeeperMachine {
		step = 2
		if r.best.Scenario.Replicas > 0 {
			r.change((*candidate).alone)
		}
	}
	if slices.ContainsFunc(r.best.Plan, func(f faults.Fault) bool { return f.Kind == faults.FailOver }) {
		least = step
	}
	for r.best.Scenario.Replicas > least && r.change(func(c *candidate) { c.Scenario.Replicas -= step }) {
	}
}

// alone has whatever happened to a replica happen to the server.
func (c *candidate) alone() {
	c.strike(c.Scenario.Server, c.Scenario.Ensemble()...)
	c.Scenario.Replicas = 0
}

// strike has faults strike a machine in the place of others.
func (c *candidate) strike(machine string, others ...string) {
	for i := range c.Plan {
		f := &c.Plan[i]
		refs := []*faults.NodeRef{&f.Node, &f.Link.From, &f.Link.To}
		for k := range f.When {
			refs = append(refs, &f.When[k].Node)
		}
		for _, ref := range refs {
			if slices.Contains(others, string(*ref)) {
				*ref = faults.NodeRef(machine)
			}
		}
	}
}

// patient has everybody wait for the lock as long as it takes.
func (c *candidate) patient() {
	for name, p := range c.Scenario.Programs { // order-free: each program is changed by itself
		p.Steps = slices.Clone(p.Steps)
		for i := range p.Steps {
			if step := &p.Steps[i]; step.Verb == scenarios.Lock {
				step.Timed, step.For = false, sim.Range{}
			}
		}
		c.Scenario.Programs[name] = p
	}
}

// number is one number of a candidate that can be made smaller or rounder.
type number struct {
	value    int64
	duration bool
	set      func(c *candidate, value int64)
	// most is a declared limit that rounding must not exceed; 0 = none.
	most time.Duration
}

// roundNumbers looks for the smallest round value of every number: of those of one digit first, then of those near what
// it is now.
func (r *shrinking) roundNumbers() {
	for i := 0; ; i++ {
		all := r.best.numbers()
		if i >= len(all) || r.enough() {
			return
		}
		n := all[i]
		for _, value := range n.simpler() {
			if r.change(func(c *candidate) { n.set(c, value); c.retimed = true }) {
				break
			}
		}
	}
}

// numbers lists the numbers of a candidate: of its faults, of its programs, of its decisions, and its latency.
func (c *candidate) numbers() []number {
	var all []number
	for i := range c.Plan {
		for k, n := range faults.Numbers(&c.Plan[i]) {
			if *n.Value != 0 {
				all = append(all, number{*n.Value, n.Duration, func(c *candidate, value int64) {
					*faults.Numbers(&c.Plan[i])[k].Value = value
				}, 0})
			}
		}
	}
	for _, name := range scenarios.ProgramNames(c.Scenario.Programs) {
		for i, step := range c.Scenario.Programs[name].Steps {
			if step.For == (sim.Range{}) || step.For.Min != step.For.Max {
				continue
			}
			all = append(all, number{int64(step.For.Min), true, func(c *candidate, value int64) {
				changed := c.Scenario.Programs[name].Steps[i]
				changed.For = sim.Fixed(time.Duration(value))
				c.Scenario = c.withStep(name, i, changed).Scenario
			}, c.longest(step.Verb != scenarios.Wait)})
		}
	}
	for i, decision := range c.Decisions {
		all = append(all, number{int64(decision.Takes), true, func(c *candidate, value int64) {
			c.Decisions[i].Takes = time.Duration(value)
		}, c.longest(decision.What == strategy.Work)})
	}
	return all
}

// longest is the limit that a job declares for its work. It is 0 for any other span.
func (c *candidate) longest(isWork bool) time.Duration {
	entry, err := c.Locks.Lookup(c.Implementation)
	if err != nil || !isWork {
		return 0
	}
	return entry.Guarantees.Job.Longest
}

// simpler lists the values that are simpler than a number, the simplest first: of one digit 1, 2 or 5, rising, then
// what the number is with one, two and three digits. Signs stay.
func (n number) simpler() []int64 {
	size, sign := n.value, int64(1)
	if size < 0 {
		size, sign = -size, -1
	}
	var values []int64
	add := func(value int64) {
		isBeyond := n.most > 0 && value > max(size, int64(n.most))
		if value <= 2*size && !isBeyond && !slices.Contains(values, sign*value) && value != size {
			values = append(values, sign*value)
		}
	}
	for _, value := range series(n.smallest(size), size) {
		add(value)
	}
	for digits := 1; digits <= 3; digits++ {
		unit := unitOf(size, digits)
		add(size / unit * unit)
		add((size/unit + 1) * unit)
	}
	own := digitsOf(size)
	return slices.DeleteFunc(values, func(value int64) bool {
		magnitude := value * sign
		return digitsOf(magnitude) > own || digitsOf(magnitude) == own && magnitude > size
	})
}

// smallest is where the series of round values begins: times below a millisecond are only of interest next to others.
func (n number) smallest(size int64) int64 {
	if n.duration && size >= int64(time.Millisecond) {
		return int64(time.Millisecond)
	}
	return 1
}

// series lists 1, 2 and 5 times the powers of ten from one value to another.
func series(from, to int64) []int64 {
	var values []int64
	for power := from; power <= to && power > 0; power *= 10 {
		for _, factor := range []int64{1, 2, 5} {
			if factor*power <= to {
				values = append(values, factor*power)
			}
		}
	}
	return values
}

// unitOf is the power of ten that is the last of so many digits.
func unitOf(value int64, digits int) int64 {
	unit := int64(1)
	for len(strconv.FormatInt(value/unit, 10)) > digits {
		unit *= 10
	}
	return unit
}

// digitsOf counts the digits of a number up to the zeros at its end.
func digitsOf(value int64) int { return len(strings.TrimRight(strconv.FormatInt(value, 10), "0")) }

// roundest is the value of the fewest digits in a range, the smallest of these.
func roundest(from, to time.Duration) time.Duration {
	for digits := 1; digits < 19; digits++ {
		unit := unitOf(int64(to), digits)
		if up := (int64(from) + unit - 1) / unit * unit; up <= int64(to) {
			return time.Duration(up)
		}
	}
	return from
}
