package scenarios

import (
	"cmp"
	"embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/internal/sampling"
)

//go:embed suite/*.yaml jobs/*.yaml loops/*.yaml
var suite embed.FS

// Suite returns the scenarios that a lock with these guarantees must pass, fitted to its backend, its number of servers
// and its lease. Those with the most seeds, which find the most bugs, come first, and those that draw their cases last.
func Suite(lock impl.Entry, servers int, lease time.Duration) []*Scenario {
	return SuiteMatching("", lock, servers, lease)
}

// SuiteMatching returns those of Suite whose names contain a text. It parses only the files that they come from.
func SuiteMatching(part string, lock impl.Entry, servers int, lease time.Duration) []*Scenario {
	mayMatch := func(name string) bool {
		return strings.Contains(name+readVariant, part) || strings.Contains(name+keysVariant, part)
	}
	tested := fitting{Entry: lock, servers: max(servers, 1), lease: lease}
	var all []*Scenario
	for _, s := range embedded(suite, tested.subject().Suite, mayMatch, tested.parse) {
		for _, v := range tested.forKind(s) {
			if !strings.Contains(v.Name, part) {
				continue
			}
			if lock.Library && sampling.Halved(v.Name) {
				v.Seeds /= 2
				v.Text = v.YAML()
			}
			from := *s.origin
			from.suite, v.origin = v.Name, &from
			all = append(all, v)
		}
	}
	drawn := func(s *Scenario) Cases {
		if s.Cases == Enumerated { // short and productive
			return ""
		}
		return s.Cases
	}
	slices.SortStableFunc(all, func(a, b *Scenario) int {
		return cmp.Or(cmp.Compare(drawn(a), drawn(b)), cmp.Compare(b.Seeds, a.Seeds))
	})
	return all
}

// fitting is the lock that a scenario is fitted to.
type fitting struct {
	impl.Entry

	servers int
	lease   time.Duration
}

// requirement is what a word of the key "needs" means.
type requirement struct {
	met func(fitting) bool
	// ofKind marks a scenario as written for one kind of lock, so that forKind derives no variants from it.
	ofKind bool
	// leastLease is the shortest lease that such a scenario takes over from the lock.
	leastLease time.Duration
}

// requirements are the words of the key "needs".
var requirements = map[string]requirement{
	"renewal":       {met: func(l fitting) bool { return l.Guarantees.Renewed }},
	"reentry":       {met: func(l fitting) bool { return l.Guarantees.Reentrant }},
	"clean-up":      {met: func(l fitting) bool { return l.Guarantees.CleansUp }},
	"shared-handle": {met: func(l fitting) bool { return l.Guarantees.SharedHandle }},
	"majority":      {met: func(l fitting) bool { return l.servers > 2 }},
	"one-primary":   {met: func(l fitting) bool { return l.servers == 1 }},
	"redis":         {met: func(l fitting) bool { return l.Backend == RedisMachine }},
	"zookeeper":     {met: func(l fitting) bool { return l.Backend == ZooKeeperMachine }},
	"cluster":       {met: func(l fitting) bool { return l.Guarantees.Cluster }},
	"user-lock":     {met: func(l fitting) bool { return l.Library }},
	"go-lock":       {met: func(l fitting) bool { return l.Library && !l.Guest }},
	"fair":          {met: func(l fitting) bool { return l.Guarantees.Fair }},
	"readers":       {met: func(l fitting) bool { return l.Guarantees.ReadWrite }, ofKind: true},
	// A minute is much longer than the grace, and no shorter than a lease that the lock has built in.
	"permits":   {met: func(l fitting) bool { return l.Guarantees.Permits > 1 }, ofKind: true, leastLease: time.Minute},
	"keys":      {met: func(l fitting) bool { return l.Guarantees.Keys > 0 }, ofKind: true},
	"multi-key": {met: func(l fitting) bool { return l.Guarantees.Keys > 1 }, ofKind: true},
	"extension": {met: func(l fitting) bool { return l.Guarantees.Extends }},
	"queries":   {met: func(l fitting) bool { return l.Guarantees.Queries }},
	"downgrade": {met: func(l fitting) bool { return l.Guarantees.Downgrades }, ofKind: true},

	"lease-per-call":   {met: func(l fitting) bool { return l.Guarantees.LeasePerCall }},
	"permits-per-call": {met: func(l fitting) bool { return l.Guarantees.PermitsPerCall }, ofKind: true},
	"key-per-call":     {met: func(l fitting) bool { return l.Guarantees.KeyPerCall }, ofKind: true},
	// A waiter of such a lock has nothing on the server that it could leave behind, or has promised to remove it.
	"tidy-waiters": {met: func(l fitting) bool {
		g := l.Guarantees
		return g.CleansUp || !g.Fair && !g.ReadWrite && g.Keys < 2
	}},
	// Hundreds of leases must fit into MaxSpan.
	"short-lease": {met: func(l fitting) bool { return l.lease <= 4*time.Minute }},
	// A delay of nearly a second must leave time for a renewal.
	"lease-over-4s": {met: func(l fitting) bool { return l.lease > 4*time.Second }},
}

// needs are the requirements that the scenario names.
func (s *Scenario) needs() (all []requirement) {
	for _, word := range commaList(s.Needs) {
		all = append(all, requirements[word])
	}
	return all
}

// commaList splits "a, b" into its words.
func commaList(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

func readNeeds(s *Scenario, text string) error {
	needs := commaList(strings.ToLower(text))
	for _, need := range needs {
		if requirements[need].met == nil {
			return fmt.Errorf("needs %q: want %s", need, quantity.Choice(slices.Sorted(maps.Keys(requirements))))
		}
	}
	s.Needs = strings.Join(needs, ", ")
	return nil
}

// parse reads a scenario of the suite for this lock. It returns nil if the scenario does not apply.
func (l fitting) parse(name string, source []byte) (*Scenario, error) {
	return origin{name: name, source: source, lock: &l, suite: name}.read()
}

func (l fitting) meets(needs string) bool {
	return !slices.ContainsFunc(commaList(needs), func(need string) bool { return !requirements[need].met(l) })
}

// supplyServers sets a key about the servers that a file leaves to the lock.
func (l fitting) supplyServers(s *Scenario, key string) {
	switch key {
	case "server":
		s.Server = cmp.Or(l.Backend, s.Server)
	case "servers":
		s.Servers = l.servers
	case "replicas":
		if l.Guarantees.Replicated {
			if s.Replicas = 1; l.Backend == ZooKeeperMachine {
				s.Replicas = 2
			}
		}
	}
}

// supply sets a key that a file of the suite leaves to the lock. Later keys depend on it, so this cannot wait for fit.
func (l fitting) supply(s *Scenario, key string) {
	switch l.supplyServers(s, key); key {
	case "lock":
		for _, need := range s.needs() {
			s.Lease = max(s.Lease, need.leastLease)
		}
	case "grace":
		s.Grace = cmp.Or(l.Guarantees.Loop.Within, s.RecoveryBound())
	}
}

// fit removes what cannot happen to this lock.
func (l fitting) fit(s *Scenario) {
	unrealistic := func(k faults.Kind) bool { return !k.Realistic(s.Topology()) }
	s.Faults = slices.DeleteFunc(s.Faults, func(t faults.Template) bool { return unrealistic(t.Low().Kind) })
	s.Swarm = slices.DeleteFunc(s.Swarm, unrealistic)
}

// The client library's part of the recovery bound.
const (
	redisGrace      = 3 * time.Second
	productionGrace = 25 * time.Second // four attempts of 5 s, each on another half-open connection
	zooKeeperGrace  = time.Second      // and nine sessions: so long go-zookeeper waits for a lost handshake
)

// RecoveryBound is how long a lock may take to recover once all faults are over: the leases that dead clients have left
// behind, and the longest timeout of the client library.
func (s *Scenario) RecoveryBound() time.Duration {
	switch {
	case s.Server == ZooKeeperMachine:
		return ZooKeeperBound(s.Lease)
	case s.Production, s.AsDeployed:
		return 2*s.Lease + productionGrace
	}
	return 2*s.Lease + redisGrace
}

// ZooKeeperBound is how long a lock on ZooKeeper may take to recover from a connection that broke silently.
func ZooKeeperBound(session time.Duration) time.Duration { return 9*session + zooKeeperGrace }
