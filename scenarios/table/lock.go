package table

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/usage"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// quorumServers is what a built-in lock for several servers gets. A user's lock declares its own.
const quorumServers = 3

// Lock is the subject of a row.
type Lock struct {
	campaign.NamedLock

	Entry             impl.Entry
	family            family
	About             string
	servers, replicas int
	lease             time.Duration
	// declaredLease is 0 for a built-in lock. defaultLease says that it is only the default of the lock's language.
	declaredLease time.Duration
	defaultLease  bool
}

// locks lists the rows, family by family.
func (req *Request) locks() (all []Lock, err error) {
	named := req.Named
	if len(named) == 0 {
		named = defaultLocks()
	}
	for _, name := range named {
		l, err := req.describe(name)
		switch g := l.Entry.Guarantees; {
		case err != nil:
			return nil, err
		case g.IsJob() || g.IsLoop():
			req.Note(name.Name + " is left out: compare takes locks, not jobs or loops")
		case slices.ContainsFunc(all, func(other Lock) bool { return other.String() == l.String() }):
			return nil, usage.Errorf("--impl: %s is named twice", l)
		default:
			all = append(all, l)
		}
	}
	if len(all) == 0 {
		return nil, usage.Errorf("there is no lock to compare; test a job or a loop with \"picklock run\"")
	}
	if req.AddLockers {
		all, err = req.withLockers(all)
	}
	slices.SortStableFunc(all, func(a, b Lock) int { return cmp.Compare(a.family, b.family) })
	return all, err
}

// withLockers adds the Locker of each server that one of the locks uses.
func (req *Request) withLockers(users []Lock) ([]Lock, error) {
	all := users
	for _, name := range []string{"redis/locker", "zk/locker"} {
		locker, err := req.describe(campaign.NamedLock{Name: name})
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(users, locker.sharesServer) {
			all = append(all, locker)
		}
	}
	return all, nil
}

func (l Lock) sharesServer(other Lock) bool { return l.Entry.Backend == other.Entry.Backend }

func (req *Request) describe(name campaign.NamedLock) (l Lock, err error) {
	l = Lock{NamedLock: name, servers: 1, lease: cmp.Or(req.Lease, builtInLease)}
	l.Entry, err = req.Locks.Lookup(name.Name)
	if err != nil {
		return l, err
	}
	described := req.UsersLocks
	if i := slices.IndexFunc(described, func(d campaign.Description) bool { return d.Name == name.Name }); i >= 0 {
		l.servers, l.lease = described[i].Servers, cmp.Or(req.Lease, described[i].Lease)
		l.declaredLease, l.defaultLease = described[i].Lease, described[i].DefaultLease
		return l, nil
	}
	if l.Entry.Servers {
		l.servers = quorumServers
	}
	l.family, l.About = introduce(name)
	return l, nil
}

// Parse fits a scenario file to the lock, unless it states the other kind of server.
func (l Lock) Parse(word string, text []byte) (*scenarios.Scenario, error) {
	s, err := scenarios.ParseFor(word, text, l.Entry, l.servers, l.lease)
	if err != nil {
		bare := impl.Entry{Backend: l.Entry.Backend}
		if s, err := scenarios.ParseFor(word, text, bare, 1, l.lease); err == nil && s.Server != l.Entry.Backend {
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
