package runner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
)

// Locks is an immutable set of locks that scenarios can run. A nil *Locks is the catalogue of this program: the
// built-in locks and those of Register.
type Locks struct {
	catalogue *impl.Catalogue
	remotes   map[string]Remote // run the locks that this program does not have
	learned   *sync.Map         // a cache, see footprint
	surveys   *sync.Map         // a cache too, see Enumerate
}

// Remote performs the operations of this package in another program, which has the lock.
type Remote interface {
	Run(Setup) (*Outcome, error)
	Record(Setup) (*Recorded, error)
	Survey(SurveyRequest) (Surveyed, error)
	Explore(Exploration) (*Explored, error)
}

var global = &Locks{
	catalogue: impl.NewCatalogue(append(redislock.Entries(), zklock.Entries()...)...),
	learned:   &sync.Map{}, surveys: &sync.Map{},
}

// Catalogue lists the locks.
func (l *Locks) Catalogue() *impl.Catalogue { return cmp.Or(l, global).catalogue }

// With returns the set with one more lock, which replaces one of the same name.
func (l *Locks) With(entry impl.Entry) *Locks { return l.WithRemote(entry, nil) }

// WithRemote is With for a lock that this program does not have: each operation on it goes to remote.
func (l *Locks) WithRemote(entry impl.Entry, remote Remote) *Locks {
	others := slices.DeleteFunc(l.Catalogue().List(), func(e impl.Entry) bool { return e.Name == entry.Name })
	remotes := map[string]Remote{}
	maps.Copy(remotes, cmp.Or(l, global).remotes)
	remotes[entry.Name] = remote
	return &Locks{impl.NewCatalogue(append(others, entry)...), remotes, &sync.Map{}, &sync.Map{}}
}

// Lookup finds a lock that a file names.
func (l *Locks) Lookup(name string) (impl.Entry, error) {
	entry, err := l.lookup(name)
	if err != nil && strings.HasPrefix(name, "Test") {
		err = fmt.Errorf("%s is the lock of a test: name the package of the test with --in", name)
	} else if err != nil && slices.Contains([]string{"python", "node", "java"}, strings.Split(name, "/")[0]) {
		err = fmt.Errorf("%s is not loaded: name the file that defines it with --in", name)
	}
	return entry, err
}

func (l *Locks) lookup(name string) (impl.Entry, error) { return l.Catalogue().Lookup(name) }

// footprint returns the cached footprint of a key, or else has it found.
func (l *Locks) footprint(key footprintKey, find func() (footprint, error)) (footprint, error) {
	cache := cmp.Or(l, global).learned
	if f, has := cache.Load(key); has {
		return f.(footprint), nil
	}
	f, err := find()
	if err == nil {
		cache.Store(key, f)
	}
	return f, err
}

func (l *Locks) remote(name string) Remote {
	return cmp.Or(l, global).remotes[name]
}

// Catalogue lists the catalogue of this program.
func Catalogue() *impl.Catalogue { return global.Catalogue() }

// Register adds a lock to the catalogue of this program. Unlike [Locks.With] it is not safe for concurrent use.
func Register(entry impl.Entry) { global = global.With(entry) }

// RegisterRemote is Register for a lock that this program does not have; see [Locks.WithRemote].
func RegisterRemote(entry impl.Entry, remote Remote) {
	global = global.WithRemote(entry, remote)
}

// Lookup finds a lock that a file names in the catalogue of this program.
func Lookup(name string) (impl.Entry, error) { return global.Lookup(name) }
