package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// UnusualName is the condition that the runner lifts for a lock that refuses the name.
const UnusualName = "unusual-name"

const (
	briefHolds     = "brief-holds"
	slowWaiter     = "slow-waiter"
	farClocks      = "far-clocks"
	outage         = "outage"
	longOutage     = "long-outage"
	manyVictims    = "many-victims"
	stalled        = "stalled"
	coalescedReads = "coalesced-reads"
	resentRequest  = "resent-request"
	absentHolder   = "absent-holder"
	earlyLoss      = "early-loss"
)

const (
	// roundTrip is the longest that a request and its reply take at the default latency.
	roundTrip = 4 * time.Millisecond
	// slowRequest is longer than the holds of slowWaiter, and shorter than the timeouts that clients commonly have.
	slowRequest = 30 * time.Millisecond
	// waiterRequests and acquireRequests are how many requests of a waiter, and of an acquire that need not wait, are
	// taken in turn.
	waiterRequests, acquireRequests = 6, 4
	// victims is enough for a delay of one lease each to outlast the heal and the liveness bound.
	victims = 12
	// stallSites is about as many as an acquire and a release have.
	stallSites = 12
	// longestBackOff is the largest cap that common libraries put on their pause between retries.
	longestBackOff = 2 * time.Minute
	// usualName is that of the lock in a scenario that states none.
	usualName = "job"
)

// longOutages lie just beyond the round times at which programs give up: half a minute, one and ten minutes.
var longOutages = []time.Duration{35 * time.Second, 70 * time.Second, 11 * time.Minute}

// unusualNames each have several peculiarities, since every new name takes runs to learn the lock's keys. All are valid
// on ZooKeeper. None has a slash, which would need a parent node there, or a space, which separates the arguments of a
// request in a history.
var unusualNames = []string{
	"{tenant:7}:job",
	`jöb-任务.[a-z]*?%s%d$1(+)'"\,=|#@`,
	strings.Repeat("job_", 60) + "lock-0000000001",
}

// extremeConditions each put one quantity far from its usual size. Crossed and generated cases do not draw them: a bug
// needs a structure as well as a size, and several extremes at once leave none of a workload's structure.
var extremeConditions = []condition{
	{
		name: briefHolds, dimension: "holds", apart: "short-lease",
		holds: func(s *scenarios.Scenario) bool { return !worksFor(s, roundTrip) },
		set:   func(d *draft) { hurry(d.Scenario, sim.Range{Max: roundTrip / 4}, 3-d.turn%3) },
		lift: func(s *scenarios.Scenario, _ time.Duration) {
			setWork(s, func(sim.Range) sim.Range { return sim.Fixed(max(10*roundTrip, s.Lease/1000)) })
		},
	},
	{
		// A single round, since a later release would hide a lost wake-up.
		name: slowWaiter, dimension: "holds", apart: "short-lease",
		holds: func(s *scenarios.Scenario) bool { return !worksFor(s, slowRequest) },
		set: func(d *draft) {
			sent := time.Duration(d.turn%waiterRequests+1) * roundTrip * 2 / 3
			hurry(d.Scenario, sim.Range{Min: sent + roundTrip, Max: sent + 3*roundTrip}, 1)
			startLater(d.Scenario, "c2", roundTrip)
		},
		faults: func(d *draft) []string {
			return []string{fmt.Sprintf("delay request #%d of acquire of c2 by %v", d.turn%waiterRequests+1, slowRequest)}
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.DelayRequest && f.By <= slowRequest
		},
	},
	{
		name: farClocks,
		faults: func(d *draft) []string {
			return [][]string{
				{"clock c1 offset +20h..+24h", "clock c2 offset -24h..-20h"},
				{"clock c1 step -24h..-2h in its section", "clock c2 step +2h..+24h after acquire #2 or in its section"},
				{"clock c1 offset -3h..-1h", "clock c2 offset +1h..+3h"},
				{"clock c1 step +2h..+24h in its section", "clock c2 step -24h..-2h after acquire #2 or in its section"},
			}[d.turn%4]
		},
		is: func(s *scenarios.Scenario, f faults.Fault) bool {
			return (f.Kind == faults.ClockOffset || f.Kind == faults.ClockStep) && f.By.Abs() > min(10*s.Lease, time.Hour-1)
		},
	},
	{
		// A restarted ZooKeeper keeps the sessions that its clients have given up by then.
		name: outage, dimension: "outage", apart: LongLease,
		faults: func(d *draft) []string {
			return d.allServersDown(d.stream.Duration(d.leases(101, 140)), "in section of c1")
		},
		is: func(s *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.Down && s.Lease <= f.For && f.For < 2*s.Lease
		},
	},
	{
		name: longOutage, dimension: "outage", apart: LongLease,
		holds: func(s *scenarios.Scenario) bool { return s.Heal >= longOutages[0] && s.Grace >= longOutages[0] },
		set:   awaitLongOutage,
		faults: func(d *draft) []string {
			return d.allServersDown(d.longOutage(), [...]string{"at start", "in section of c1"}[d.turn%2])
		},
		is: func(s *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.Down && f.For >= 2*s.Lease },
	},
	{
		name:  manyVictims,
		holds: func(s *scenarios.Scenario) bool { return s.Clients > 4 }, set: addVictims, faults: hitVictims,
		is: func(s *scenarios.Scenario, f faults.Fault) bool {
			return slices.ContainsFunc(lastClients(s), func(c string) bool {
				return slices.Contains(f.Mentions(), faults.NodeRef(c))
			})
		},
	},
	{
		// The stalls are short, so that one which begins just before the heal ends well within the liveness bound.
		name: stalled, faults: stalls,
		is: func(_ *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.Stall },
	},
	{
		name:  UnusualName,
		holds: func(s *scenarios.Scenario) bool { return strings.TrimPrefix(s.Lock, "/") != usualName },
		set:   func(d *draft) { rename(d.Scenario, unusualNames[d.turn%len(unusualNames)]) },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { rename(s, usualName) },
	},
	{
		name:  coalescedReads,
		holds: func(s *scenarios.Scenario) bool { return s.Reads == scenarios.CoalescedReads },
		set:   func(d *draft) { d.Reads = scenarios.CoalescedReads },
		lift:  func(s *scenarios.Scenario, _ time.Duration) { s.Reads = scenarios.SeparateReads },
	},
	{
		// The pause lets the lease run out before the client notices the reset, whatever its timeouts are.
		name: resentRequest, apart: LongLease,
		faults: func(d *draft) []string {
			request := fmt.Sprintf("request #%d of acquire of c1", d.turn%acquireRequests+1)
			return []string{"lose reply to " + request, "pause c1 for 1.2..1.5 leases after " + request}
		},
		is: func(_ *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.LoseReply && f.When[0].Call == faults.Acquire
		},
	},
	{
		// In a single round all clients have made equally many calls, and the holder may come back to a free lock.
		name: absentHolder, apart: LongLease,
		holds: hasOneTurn, set: func(d *draft) { takeOneTurn(d, d.Lease/4) },
		faults: func(*draft) []string { return []string{"pause c1 for 1.5..1.8 leases in its section"} },
		is:     func(s *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.Pause && f.For > s.Lease },
	},
	{
		// The rivals have come and gone before the holder next asks the server, and long before its deadline.
		name: earlyLoss, apart: LongLease, holds: hasOneTurn, set: visitBriefly, faults: endFirstHold,
		is: func(_ *scenarios.Scenario, f faults.Fault) bool {
			return f.Kind == faults.Evict || f.Kind == faults.ExpireSession
		},
	},
}

// stalls stop c1 at a few sites, so that its other goroutines overtake, or briefly at many, so that whatever else
// happens finds it between two steps.
func stalls(d *draft) (lines []string) {
	if d.turn%2 == 1 {
		return []string{
			"stall c1 before site #1..4 for 0.01..0.15 leases", "maybe 2/3 stall c1 before site #3..10 for 0.01..0.15 leases",
			"maybe 1/2 stall c1 before site #8..24 for 0.01..0.15 leases",
		}
	}
	for site := 1; site <= stallSites; site++ {
		lines = append(lines, fmt.Sprintf("stall c1 before site #%d for 0.002..0.03 leases", site))
	}
	return lines
}

// hurry makes all clients start within a round trip, and gives them a few rounds of short holds. They do not write,
// which would take a round trip too.
func hurry(s *scenarios.Scenario, hold sim.Range, rounds int) {
	dropVerb(scenarios.Write)(s, 0)
	for _, name := range scenarios.ProgramNames(s.Programs) {
		p := s.Programs[name]
		p.Steps, p.Rounds = slices.Clone(p.Steps), rounds
		for i, depth := range depths(p) {
			switch step := &p.Steps[i]; {
			case works(*step, depth):
				step.For = hold
			case step.Verb == scenarios.Wait:
				step.For = sim.Range{Max: roundTrip}
			}
		}
		s.Programs[name] = p
	}
}

func hasOneTurn(s *scenarios.Scenario) bool { return s.Programs[client].Rounds == 1 }

// takeOneTurn gives each client a single round, and c1 a head start.
func takeOneTurn(d *draft, ahead time.Duration) {
	for _, name := range scenarios.ProgramNames(d.Programs) {
		p := d.Programs[name]
		p.Rounds = 1
		d.Programs[name] = p
	}
	for i := 2; i <= d.Clients; i++ {
		startLater(d.Scenario, scenarios.Client(i), ahead)
	}
}

// visitBriefly lets c1 acquire at once, and gives each other client one short hold soon afterwards.
func visitBriefly(d *draft) {
	own := d.Programs[client]
	hurry(d.Scenario, sim.Range{Min: roundTrip, Max: 2 * roundTrip}, 1)
	first := max(slices.IndexFunc(own.Steps, func(step scenarios.Step) bool { return step.Verb != scenarios.Wait }), 0)
	d.Programs[client] = linked(own, slices.Clone(own.Steps[first:]))
	takeOneTurn(d, d.Lease/10)
}

func endFirstHold(d *draft) (lines []string) {
	if d.Server == scenarios.ZooKeeperMachine {
		return []string{"expire session of c1 in its section"}
	}
	for _, server := range d.ServerMachines() {
		lines = append(lines, "evict * on "+server+" in section of c1")
	}
	return lines
}

// startLater delays all threads of a client.
func startLater(s *scenarios.Scenario, machine string, by time.Duration) {
	for _, name := range s.ThreadsOf(machine) {
		if p, exists := s.Programs[name]; exists {
			s.Programs[name] = linked(p, append([]scenarios.Step{{Verb: scenarios.Wait, For: sim.Fixed(by)}}, p.Steps...))
		}
	}
}

func rename(s *scenarios.Scenario, name string) {
	if s.Lock = name; s.Server == scenarios.ZooKeeperMachine {
		s.Lock = "/" + name
	}
}

func (d *draft) allServersDown(span time.Duration, when string) (lines []string) {
	for _, server := range d.ServerMachines() {
		for _, machine := range append(d.ReplicasOf(server), server) {
			lines = append(lines, fmt.Sprintf("down %s for %s %s", machine, literal(span), when))
		}
	}
	return lines
}

// literal writes a drawn duration for a fault, within the bounds of the grammar.
func literal(span time.Duration) string {
	return quantity.Literal(min(span.Round(time.Microsecond), scenarios.MaxSpan))
}

// longOutage is long for a lock with any lease.
func (d *draft) longOutage() time.Duration {
	return longOutages[d.turn%len(longOutages)] + 2*d.lock.lease
}

// awaitLongOutage moves the heal behind the outage. The grace grows too, since a client that doubles its pause after
// each error may sleep for as long again.
func awaitLongOutage(d *draft) {
	span := d.longOutage()
	most := scenarios.MaxSpan
	if d.Until > most { // an application with a long lease
		most = quantity.LongestSpan
	}
	d.Heal, d.Until = min(d.Heal+span, most), min(d.Until+span, most)
	d.Grace = min(d.Grace+min(span, longestBackOff), most)
	pace(d.Scenario, span/8)
}

// addVictims adds clients that ask for the lock once, in the way of the second client and soon after the start.
func addVictims(d *draft) {
	like := d.Programs[scenarios.Client(min(d.Clients, 2))]
	first := max(slices.IndexFunc(like.Steps, func(step scenarios.Step) bool { return step.SkipTo > 0 }), 0)
	p := linked(scenarios.Program{Rounds: 1}, []scenarios.Step{
		{Verb: scenarios.Wait, For: d.leases(6, 9)},
		{Verb: scenarios.Lock, Read: like.Steps[first].Read, Keys: like.Keys()},
		{Verb: scenarios.Work, For: d.leases(1, 2)},
		{Verb: scenarios.Unlock},
	})
	for range victims {
		d.Clients++
		d.Programs[scenarios.Client(d.Clients)] = p
	}
}

// lastClients are the victims, among which the first two clients never are.
func lastClients(s *scenarios.Scenario) (names []string) {
	for i := max(s.Clients-victims, 2) + 1; i <= s.Clients; i++ {
		names = append(names, scenarios.Client(i))
	}
	return names
}

// hitVictims gives all victims the same fault at the same time.
func hitVictims(d *draft) (lines []string) {
	formats := []string{
		"crash %s silent", "cancel call of %s", "cut %s-" + d.ServerMachines()[0] + " for 0.1 leases reset",
		"pause %s for 1.5 leases",
	}
	at := " at " + literal(d.stream.Duration(d.leases(15, 40)))
	for _, victim := range lastClients(d.Scenario) {
		lines = append(lines, fmt.Sprintf(formats[d.turn%len(formats)], victim)+at)
	}
	return lines
}
