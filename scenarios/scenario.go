package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/sim"
)

// Scenario is a workload on some machines, what goes wrong there, and what is expected of whom.
type Scenario struct {
	Name  string
	About string
	// Source is where it was read from, as the user wrote it: a path, or "" for one that comes with the program.
	Source string
	// Text is the file itself.
	Text []byte
	// origin is set where Text was derived from another file.
	origin *origin
	// units are those of a job or a loop, while its file is read.
	units map[string]time.Duration
	// varying is set while its file is read with other values; see origin.varying.
	varying bool
	// variedFaults are those that variations have set, in their order.
	variedFaults []variedFault

	// BlackBox has a built-in lock checked as a user-supplied one is: by its calls and the effects of its requests,
	// without decoding its data on the server.
	BlackBox bool
	// AsDeployed takes away the help that a CI check gives its clients. A holder stops only if its lock tells it to, and
	// the client libraries keep their defaults.
	AsDeployed bool
	// Unexcused makes the run a measurement. A holder stops only if its lock tells it to, and every overlap is a
	// violation. Sweeps and envelopes set it.
	Unexcused bool
	// DefaultZooKeeper gives ZooKeeper its default tick and sync limit where the scenario allows that, and has the seed
	// draw the phase of the tick and the ages of the sessions. Its key is "timing: 3".
	DefaultZooKeeper bool
	// IdleConnections is how many each go-redis client that picklock makes opens before its first command.
	IdleConnections int

	// Cases, unless it is empty, has each seed draw the workload, the faults and the settings.
	Cases Cases
	// Survey has the steps from which Enumerated cases are made. runner.Enumerate finds them for one program.
	Survey string
	// FixedSeed, unless it is 0, takes the place of each seed, so that a case meets the steps that its survey saw.
	FixedSeed int
	// Midnight, unless it is 0, is the simulated time at which all wall clocks pass midnight in UTC.
	Midnight time.Duration
	// Conditions name the circumstances of production that each seed adds to the settings and the faults.
	Conditions []string

	// Server is the machine that keeps the lock, and so the backend of the implementations that can run: RedisMachine
	// or ZooKeeperMachine.
	Server string
	// Servers is how many of them there are, each by itself. More than one is for locks that count a majority.
	Servers int
	// Replicas is how many replicas each of them has; see ReplicasOf.
	Replicas int
	Lock     string // the lock's name
	Lease    time.Duration
	Clients  int // machines c1, c2, ...
	// MaxSessionTimeout is ZooKeeper's maxSessionTimeout; zero grants the lease. See SessionTimeout.
	MaxSessionTimeout time.Duration
	// SyncLimit is the syncLimit of a ZooKeeper ensemble, in ticks; 0 = two ticks.
	SyncLimit int
	// SyncTimeout is that limit as a time, which does not depend on the session; 0 = SyncLimit applies.
	SyncTimeout time.Duration
	// CounterSticks keeps ZooKeeper's sequence counter at its largest value, as since 3.6. Otherwise it wraps.
	CounterSticks bool
	// ContainerSweep is how often ZooKeeper removes empty container nodes; 0 = every minute.
	ContainerSweep time.Duration
	// Permits is the size of a semaphore; 0 = the one that the lock declares.
	Permits int
	// Identity says how the Owners of the clients differ.
	Identity Identity
	// Random says whether the locks of all clients draw the same random bytes, as machines do that were started from one
	// image and seed: OwnIdentity or SharedIdentity.
	Random Identity
	// PID and Hostname say whether all clients have the same, as in containers: OwnIdentity or SharedIdentity.
	PID, Hostname Identity
	// Pool is the size of go-redis's connection pool in the instrumented build; 0 = more than a lock needs.
	Pool int
	// Threads says what the threads of one machine share.
	Threads Threads
	// Retries is how often the client library of Redis sends a command again when no answer came.
	Retries    int
	TimeServer bool
	Latency    sim.Range
	// Reads says whether replies that arrive back to back reach a client together.
	Reads Reads
	// Profile gives the servers that keep the lock their service times.
	Profile Profile
	// Tick is the resolution of all machine clocks; 0 = nanoseconds.
	Tick time.Duration
	// Strategy is the one that campaigns run its seeds with; "" = strategy.Uniform.
	Strategy string
	// Programs says what each client does, by machine name. "c1/2" is the second thread of c1, which shares the lock
	// object of the first.
	Programs map[string]Program
	// Differ gives single machines other knobs than the implementation's.
	Differ map[string]map[string]string

	// Production gives go-redis its default retries, protocol and timeouts.
	Production bool
	// Targets are the request roles of c1 into which the seeds inject each kind of fault in turn.
	Targets []faults.Call
	// Settle stops a client once it has acquired the lock so many times after the last fault; 0 = never.
	Settle int
	// Aim adapts the scenario to a job that does its work only once: the faults go to the call that works, and the
	// clients settle when nothing is left to do.
	Aim bool
	// Grants stops a run in full flow after so many successful acquires per thread, on average; 0 = never.
	Grants int
	// Warning is the defect that the scenario probes for; "" = none.
	Warning Warning

	// Needs lists, with commas, what a lock must have for the scenario to be part of its suite.
	Needs string
	// Seeds is how many are run where nothing else is said.
	Seeds int

	// Heal is when all faults end; liveness is judged from then on. Until is when clients stop to begin anew. Grace is
	// the longest time for which a wanted lock may be nobody's after Heal; the run ends at the latest Grace after Until.
	Heal, Until, Grace time.Duration

	Faults []faults.Template
	// Swarm is the pool that each seed draws further faults from.
	Swarm           []faults.Kind
	Implementations []Expectation // sorted by name
}

// Expectation is what must come out for one implementation: nothing is violated, or else what Find lists is found. A
// lock that is known to break may violate whatever else follows from that.
type Expectation struct {
	Implementation string
	Knobs          map[string]string
	// Faults replaces the scenario's, for a lock whose commands are others; nil = the scenario's.
	Faults []faults.Template
	// Find lists what some seed among the first Within must show.
	Find []MustFind
	Why  string
	// Allow lists the properties that may be violated, and "leaks" if goroutines may be left behind.
	// It is nil if the scenario has no such list.
	Allow []checker.Property `json:",omitzero"`
	// OptionsOnly says that the entry only sets Knobs. The lock is checked like one that the scenario does not list.
	OptionsOnly bool `json:",omitzero"`
}

// Allows reports whether Allow lists the property or its group.
func (e Expectation) Allows(p checker.Property) bool {
	return slices.ContainsFunc(e.Allow, func(allowed checker.Property) bool { return checker.Covers(allowed, p) })
}

// MustFind is a property that must be seen violated, or a mechanism that must be recognised, by its name or its R
// number.
type MustFind struct {
	What   string
	Within int
}

// IsBlackBox reports whether the scenario checks a lock without decoding its data on the server.
func (s *Scenario) IsBlackBox(lock impl.Entry) bool { return lock.Library || s.BlackBox }

// Expects finds the expectation for an implementation.
func (s *Scenario) Expects(implementation string) (Expectation, bool) {
	for _, e := range s.Implementations {
		if e.Implementation == implementation {
			return e, !e.OptionsOnly
		}
	}
	return Expectation{}, false
}

// Client names the i-th client machine, from 1.
func Client(i int) string { return "c" + strconv.Itoa(i) }

// Machines names all machines: servers first, then clients.
func (s *Scenario) Machines() []string {
	machines := s.ServerMachines()
	for _, server := range s.ServerMachines() {
		machines = append(machines, s.ReplicasOf(server)...)
	}
	machines = append(machines, StoreMachine)
	if s.TimeServer {
		machines = append(machines, TimeServerMachine)
	}
	for i := 1; i <= s.Clients; i++ {
		machines = append(machines, Client(i))
	}
	return machines
}

// ServerMachines names the machines that keep the lock.
func (s *Scenario) ServerMachines() []string {
	if s.Servers <= 1 {
		return []string{s.Server}
	}
	var names []string
	for i := 1; i <= s.Servers; i++ {
		names = append(names, fmt.Sprintf("%s%d", s.Server, i))
	}
	return names
}

// ReplicasOf names the replicas of a server: replica1 and so on, or redis3.replica1 where there are several servers.
func (s *Scenario) ReplicasOf(server string) []string {
	var names []string
	for i := 1; i <= s.Replicas; i++ {
		name := fmt.Sprintf("replica%d", i)
		if s.Servers > 1 {
			name = server + "." + name
		}
		names = append(names, name)
	}
	return names
}

// Ensemble names the machines that keep the lock together: a server with its replicas.
func (s *Scenario) Ensemble() []string { return append([]string{s.Server}, s.ReplicasOf(s.Server)...) }

// The names of the server machines. Where several keep the lock they are numbered: redis1, redis2, ...
const (
	RedisMachine      = "redis"
	ZooKeeperMachine  = "zookeeper"
	StoreMachine      = "store"
	TimeServerMachine = "timeserver"
)

// ThreadsOf lists the programs of a machine: its own, then those of its further threads, in order.
func (s *Scenario) ThreadsOf(machine string) []string {
	names := []string{machine}
	for name := range s.Programs { // order-free: they are sorted
		if rest, of := strings.CutPrefix(name, machine); of && strings.HasPrefix(rest, "/") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// FaultsFor are the scenario's faults for an implementation.
func (s *Scenario) FaultsFor(e Expectation) []faults.Template {
	if e.Faults != nil {
		return e.Faults
	}
	return s.Faults
}

// DefaultSeeds are as many as the scenario says, or more when the expectation needs them to be judged.
func (s *Scenario) DefaultSeeds(e Expectation) Seeds {
	n := s.Seeds
	for _, find := range e.Find {
		n = max(n, find.Within)
	}
	return SeedsUpTo(n)
}

// Word is how the user names the scenario: its name, or the path of its file.
func (s *Scenario) Word() string { return cmp.Or(s.Source, s.Name) }

// Alone is a copy of the scenario that states one implementation only, and expects nothing of it.
func (s *Scenario) Alone(implementation string) *Scenario {
	c := *s
	e, _ := s.Expects(implementation)
	c.Implementations = []Expectation{{Implementation: implementation, Knobs: e.Knobs}}
	if e.Faults != nil {
		c.Faults = e.Faults
	}
	return &c
}

// mostServers bounds how many Redis machines keep one lock.
const mostServers = 15

// mostReplicas is how many replicas each can have.
const mostReplicas = 5

// mostClients is how many clients a scenario can have.
const mostClients = 1000

// Identity says by what the locks of different clients tell them apart.
type Identity string

// The identities that clients can have.
const (
	OwnIdentity Identity = "own"
	// SharedIdentity gives all clients one Owner, as cloned machines have it.
	SharedIdentity Identity = "shared"
	// PrefixIdentity gives each client an Owner whose text begins with that of the client before.
	PrefixIdentity Identity = "prefixes"
)

// maxPrefixes is how many clients can each have an identity whose text begins with that of the one before.
const maxPrefixes = 18

// Threads says what the threads of one client machine have in common.
type Threads string

// The ways in which threads can share.
const (
	// OwnThreads are owners of their own: each has its handle, or its part of an object that serves several
	// (impl.Shared).
	OwnThreads Threads = "own"
	// SameIdentity gives each thread a handle of its own and all of them one Owner, as where owners are told apart by
	// their process alone.
	SameIdentity Threads = "identity"
	// SameHandle has all threads use the handle of the first, and its Owner.
	SameHandle Threads = "handle"
)

// AreOwners says that each thread is an owner of its own.
func (t Threads) AreOwners() bool { return t != SameIdentity && t != SameHandle }

// Reads says how a client's connection hands over what has arrived.
type Reads string

// The ways to read.
const (
	// SeparateReads give each reply a read of its own.
	SeparateReads Reads = ""
	// CoalescedReads return all replies that have queued up, as TCP does.
	CoalescedReads Reads = "coalesced"
)
