package plots

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// lockSweep has its work in fixed times, so that locks with different leases, and --vary lease, get the same load.
const lockSweep = `name: contention
about: Clients take turns at the lock, without faults.
clients: CLIENTS
program:
  others: [wait 2ms..20ms, lock for 16 leases, write, work 4ms..20ms, write, unlock, repeat]
heal: 0s
until: 5s
`

// sweepLease is the lease of a built-in lock in lockSweep. It is the default of picklock.Lock. A session of 1 s would
// put a knee into the figures at 8 clients, where a fair lock on ZooKeeper begins to confirm it before each grant.
const sweepLease = 10 * time.Second

// jobSweep keeps calling a job, so that there are rivals however long its work takes. The number of rounds, which no
// run reaches, has whole runs measured: a steady state of long work would take days.
const jobSweep = `name: job-calls
about: Machines call the job again and again, without faults.
clients: 3
program:
  others: [wait 0.1..0.3 leases + 0..0.2 longest, run 0.5..1 longest, repeat 1000]
heal: 0s
until: 10 leases + 5 longest
`

// scenarioFor loads a scenario. The default one depends on the subject.
func (s *sweepCommand) scenarioFor(word string, entry impl.Entry) (*scenarios.Scenario, error) {
	in := s.flags.In
	if word != sweepScenario {
		return in.ScenarioFor(word, entry.Name)
	}
	servers, lease := source.ServersOf(entry), sweepLease
	if in.Pkg != nil { // a built-in lock has the lease of the user's locks
		lease = in.Pkg.Locks[0].Lease
	}
	i := slices.IndexFunc(in.Described(), func(d campaign.Description) bool { return d.Name == entry.Name })
	if i >= 0 {
		servers, lease = in.Described()[i].Servers, in.Described()[i].Lease
	}
	switch {
	case entry.Guarantees.IsJob():
		return scenarios.ParseFor("job-calls.yaml", []byte(jobSweep), entry, servers, entry.Lease)
	case entry.Guarantees.IsLoop():
		return nil, cli.Usage("%s is a leader loop: name a scenario for it, such as loop-crash", entry.Name)
	}
	clients := 4 + max(entry.Guarantees.Permits-2, 0) // a semaphore needs more clients than permits
	text := strings.Replace(lockSweep, "CLIENTS", strconv.Itoa(clients), 1)
	return scenarios.ParseFor("contention.yaml", []byte(text), entry, servers, lease)
}

// withReplicas gives a built-in lock the replicas that its option has it wait for. Only the real client can wait.
func withReplicas(s *scenarios.Scenario, lock campaign.NamedLock, sweep *campaign.Sweep) *scenarios.Scenario {
	replicas, err := strconv.Atoi(lock.Options["replicas"])
	if err != nil || replicas <= 0 {
		return s
	}
	sweep.Transport = runner.Wire
	if replicas <= s.Replicas {
		return s
	}
	replicated := *s
	replicated.Replicas = replicas
	replicated.Text = replicated.YAML()
	return &replicated
}
