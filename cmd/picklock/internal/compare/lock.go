package compare

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// quorumServers is what a built-in lock for several servers gets. A user's lock declares its own.
const quorumServers = 3

// lock is the subject of a row.
type lock struct {
	source.NamedLock

	entry             impl.Entry
	family            family
	about             string
	servers, replicas int
	lease             time.Duration
	// declaredLease is 0 for a built-in lock.
	declaredLease time.Duration
}

type family int

const (
	usersLocks family = iota
	lockers
	soundDesigns
	plainRecipes
	faultyLocks
)

var familyHeadings = [...]string{
	usersLocks: "Your locks", lockers: "The Lockers, for production", soundDesigns: "Other sound designs",
	plainRecipes: "Common recipes, without safeguards", faultyLocks: "Faulty on purpose",
}

// builtInRows are the default rows. The column failover has two replicas.
var builtInRows = []struct {
	name, replicas string
	family         family
	about          string
}{
	{"redis/locker", "", lockers, "redislock.Locker"},
	{"redis/locker", "1", lockers, "waits for one replica"},
	{"redis/locker", "2", lockers, "waits for all replicas"},
	{"zk/locker", "", lockers, "zklock.Connect"},
	{"redis/setnx-px", "", soundDesigns, "SET NX PX with tokens"},
	{"redis/pubsub", "", soundDesigns, "SET NX PX with pub/sub"},
	{"redis/getset-repaired", "", soundDesigns, "GETSET lock, made atomic"},
	{"redis/redlock", "", soundDesigns, "three servers, no tokens"},
	{"zk/fair-repaired", "", soundDesigns, "queue with tokens"},
	{"zk/herd", "", soundDesigns, "queue that wakes all waiters"},
	{"redis/getset-classic", "", plainRecipes, "SETNX, GET and GETSET"},
	{"zk/go-zookeeper", "", plainRecipes, "the client library's zk.Lock"},
	{"zk/polling", "", plainRecipes, "one ephemeral node"},
	{"redis/getset", "", faultyLocks, "reentrant GETSET lock"},
	{"zk/fair", "", faultyLocks, "queue with unchecked waits"},
}

const replicasOption = "replicas"

// locks lists the rows, family by family.
func (c *command) locks(cmd *cobra.Command) (all []lock, err error) {
	named := c.flags.Named
	if len(named) == 0 {
		named = defaultLocks()
	}
	for _, name := range named {
		l, err := c.describe(name)
		switch g := l.entry.Guarantees; {
		case err != nil:
			return nil, err
		case g.IsJob() || g.IsLoop():
			cli.WriteLine(cmd.ErrOrStderr(), "note: ", name.Name+" is left out: compare takes locks, not jobs or loops")
		case slices.ContainsFunc(all, func(other lock) bool { return other.String() == l.String() }):
			return nil, cli.Usage("--impl: %s is named twice", l)
		default:
			all = append(all, l)
		}
	}
	if len(all) == 0 {
		return nil, cli.Usage("there is no lock to compare; test a job or a loop with \"picklock run\"")
	}
	slices.SortStableFunc(all, func(a, b lock) int { return cmp.Compare(a.family, b.family) })
	return all, nil
}

func defaultLocks() (all []source.NamedLock) {
	for _, r := range builtInRows {
		name := source.NamedLock{Name: r.name}
		if r.replicas != "" {
			name.Options = map[string]string{replicasOption: r.replicas}
		}
		all = append(all, name)
	}
	return all
}

func (c *command) describe(name source.NamedLock) (l lock, err error) {
	l = lock{NamedLock: name, servers: 1, lease: cmp.Or(c.lease, builtInLease)}
	l.entry, err = c.flags.In.Locks.Lookup(name.Name)
	if err != nil {
		return l, err
	}
	described := c.flags.In.Described()
	if i := slices.IndexFunc(described, func(d campaign.Description) bool { return d.Name == name.Name }); i >= 0 {
		l.servers, l.lease = described[i].Servers, cmp.Or(c.lease, described[i].Lease)
		l.declaredLease = described[i].Lease
		return l, nil
	}
	if l.entry.Servers {
		l.servers = quorumServers
	}
	l.family, l.about = introduce(name)
	return l, nil
}

// introduce says what a built-in lock is.
func introduce(name source.NamedLock) (f family, about string) {
	if strings.Contains(name.Name, "!") {
		return faultyLocks, "lacks a safeguard"
	}
	for i, known := range defaultLocks() {
		if known.String() == name.String() {
			return builtInRows[i].family, builtInRows[i].about
		} else if known.Name == name.Name {
			f = builtInRows[i].family
		}
	}
	return f, "with options"
}

// parse fits a scenario file to the lock, unless it states the other kind of server.
func (l lock) parse(word string, text []byte) (*scenarios.Scenario, error) {
	s, err := scenarios.ParseFor(word, text, l.entry, l.servers, l.lease)
	if err != nil {
		bare := impl.Entry{Backend: l.entry.Backend}
		if s, err := scenarios.ParseFor(word, text, bare, 1, l.lease); err == nil && s.Server != l.entry.Backend {
			return s, nil
		}
		return nil, err
	}
	if s.Replicas < l.replicas {
		s.Replicas = l.replicas
		s.Text = s.YAML()
	}
	return s.WithOptions(l.Name, l.Options), nil
}
