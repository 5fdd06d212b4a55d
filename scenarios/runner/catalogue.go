package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
)

// Locks is a set of locks that scenarios can run. A nil *Locks is the catalogue of this program.
type Locks struct {
	catalogue *impl.Catalogue
	remotes   map[string]func(Setup) (*Outcome, error) // run the locks that this program does not have
}

var global = &Locks{
	catalogue: impl.NewCatalogue(append(redislock.Entries(), zklock.Entries()...)...),
	remotes:   map[string]func(Setup) (*Outcome, error){},
}

func (l *Locks) lookup(name string) (impl.Entry, error) {
	return cmp.Or(l, global).catalogue.Lookup(name)
}

func (l *Locks) remote(name string) func(Setup) (*Outcome, error) {
	return cmp.Or(l, global).remotes[name]
}

// Catalogue lists every implementation that scenarios can run: those that come with picklock and those of Register.
func Catalogue() *impl.Catalogue { return global.catalogue }

// Register adds a lock from elsewhere to those that scenarios can run, in the place of one with the same name.
func Register(entry impl.Entry) {
	others := slices.DeleteFunc(global.catalogue.List(), func(e impl.Entry) bool { return e.Name == entry.Name })
	global.catalogue = impl.NewCatalogue(append(others, entry)...)
	delete(global.remotes, entry.Name)
}

// RegisterRemote adds a lock that this program does not have: Run hands its setups over to run.
func RegisterRemote(entry impl.Entry, run func(Setup) (*Outcome, error)) {
	Register(entry)
	global.remotes[entry.Name] = run
}

// Lookup finds a lock that a file names.
func Lookup(name string) (impl.Entry, error) {
	entry, err := Catalogue().Lookup(name)
	if err != nil && strings.HasPrefix(name, "Test") {
		err = fmt.Errorf("%s is the lock of a test: name the package of the test with --in", name)
	} else if err != nil && slices.Contains([]string{"python", "node", "java"}, strings.Split(name, "/")[0]) {
		err = fmt.Errorf("%s is not loaded: name the file that defines it with --in", name)
	}
	return entry, err
}
