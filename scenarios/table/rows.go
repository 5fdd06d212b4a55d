package table

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

type family int

const (
	usersLocks family = iota
	publishedLocks
	lockers
	soundDesigns
	plainRecipes
	mutants
)

// families have a name if --impl can select their rows.
var families = [...]struct{ name, heading string }{
	usersLocks:     {"", "Your locks"},
	publishedLocks: {"published", "The two published locks, and their repairs"},
	lockers:        {"lockers", "The Lockers, for production"},
	soundDesigns:   {"sound", "Other sound designs"},
	plainRecipes:   {"recipes", "Common recipes, without safeguards"},
	mutants:        {"", "Mutants"},
}

type builtInRow struct {
	name    string
	options map[string]string
	family  family
	about   string
}

func (r builtInRow) lock() campaign.NamedLock {
	return campaign.NamedLock{Name: r.name, Options: r.options}
}

// builtInRows are the default rows. The column failover has two replicas.
var builtInRows = []builtInRow{
	{"redis/getset", nil, publishedLocks, "the published GETSET lock"},
	{"redis/getset-repaired", nil, publishedLocks, "the GETSET lock, repaired"},
	{"zk/fair", nil, publishedLocks, "the published fair lock"},
	{"zk/fair-repaired", nil, publishedLocks, "the fair lock, repaired"},
	{"redis/locker", nil, lockers, "redislock.Locker"},
	{"redis/locker", map[string]string{"replicas": "1"}, lockers, "waits for one replica"},
	{"redis/locker", map[string]string{"replicas": "2"}, lockers, "waits for all replicas"},
	{"redis/locker", map[string]string{"grace": "on", "replicas": "1"}, lockers, "waits out a grace period"},
	{"zk/locker", nil, lockers, "zklock.Connect"},
	{"redis/setnx-px", nil, soundDesigns, "SET NX PX with tokens"},
	{"redis/pubsub", nil, soundDesigns, "SET NX PX with pub/sub"},
	{"redis/redlock", nil, soundDesigns, "three servers, no tokens"},
	{"zk/herd", nil, soundDesigns, "queue that wakes all waiters"},
	{"redis/getset-classic", nil, plainRecipes, "SETNX, GET and GETSET"},
	{"zk/go-zookeeper", nil, plainRecipes, "the client library's zk.Lock"},
	{"zk/polling", nil, plainRecipes, "one ephemeral node"},
}

func defaultLocks() (all []campaign.NamedLock) {
	for _, r := range builtInRows {
		all = append(all, r.lock())
	}
	return all
}

func (l Lock) isBuiltInRow() bool {
	return slices.ContainsFunc(builtInRows, func(r builtInRow) bool { return r.lock().String() == l.String() })
}

// FamilyNames lists the names that ExpandFamilies replaces.
func FamilyNames() (names []string) {
	for _, f := range families {
		if f.name != "" {
			names = append(names, f.name)
		}
	}
	return names
}

// ExpandFamilies replaces the name of a family by its rows. No lock of a user can have such a name, since it begins
// with "Test" or with its language.
func ExpandFamilies(words []string) (locks []string) {
	for _, word := range words {
		name := strings.ToLower(strings.TrimSpace(word))
		if !slices.Contains(FamilyNames(), name) {
			locks = append(locks, word)
			continue
		}
		for _, r := range builtInRows {
			if families[r.family].name == name {
				locks = append(locks, r.lock().String())
			}
		}
	}
	return locks
}

// introduce says what a built-in lock is.
func introduce(name campaign.NamedLock) (f family, about string) {
	if strings.Contains(name.Name, "!") {
		return mutants, "lacks a safeguard"
	}
	for _, r := range builtInRows {
		if r.lock().String() == name.String() {
			return r.family, r.about
		} else if r.name == name.Name {
			f = r.family
		}
	}
	return f, "with options"
}

// Heading is that of the lock's family.
func (l Lock) Heading() string { return families[l.family].heading }

// OfUser reports whether the lock is not built in.
func (l Lock) OfUser() bool { return l.family == usersLocks }
