package compare

import (
	"cmp"
	"slices"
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
	// declaredLease is 0 for a built-in lock. defaultLease says that it is only the default of the lock's language.
	declaredLease time.Duration
	defaultLease  bool
}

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
	if c.addsLockers {
		all, err = c.withLockers(all)
	}
	slices.SortStableFunc(all, func(a, b lock) int { return cmp.Compare(a.family, b.family) })
	return all, err
}

// withLockers adds the Locker of each server that one of the locks uses.
func (c *command) withLockers(users []lock) ([]lock, error) {
	all := users
	for _, name := range []string{"redis/locker", "zk/locker"} {
		locker, err := c.describe(source.NamedLock{Name: name})
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(users, locker.sharesServer) {
			all = append(all, locker)
		}
	}
	return all, nil
}

func (l lock) sharesServer(other lock) bool { return l.entry.Backend == other.entry.Backend }

func (c *command) describe(name source.NamedLock) (l lock, err error) {
	l = lock{NamedLock: name, servers: 1, lease: cmp.Or(c.lease, builtInLease)}
	l.entry, err = c.flags.In.Locks.Lookup(name.Name)
	if err != nil {
		return l, err
	}
	described := c.flags.In.Described()
	if i := slices.IndexFunc(described, func(d campaign.Description) bool { return d.Name == name.Name }); i >= 0 {
		l.servers, l.lease = described[i].Servers, cmp.Or(c.lease, described[i].Lease)
		l.declaredLease, l.defaultLease = described[i].Lease, described[i].DefaultLease
		return l, nil
	}
	if l.entry.Servers {
		l.servers = quorumServers
	}
	l.family, l.about = introduce(name)
	return l, nil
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
