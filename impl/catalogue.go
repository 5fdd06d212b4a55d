package impl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/near"
)

// Entry is what the catalogue says of one implementation.
type Entry struct {
	Name    string // "redis/getset"
	Backend string // "redis" or "zookeeper"
	About   string // one line
	// Guarantees are what its users are told; a scenario judges only what is guaranteed.
	Guarantees Guarantees
	Knobs      []Knob
	// Ablations are the safeguards that can be switched off by name. Entry.Name + "!" + Ablation.Name names the
	// ablated lock.
	Ablations []Ablation
	// Servers says that the lock can be kept on several servers, and then uses Environment.Redises.
	Servers bool
	// ServerVersion is the flavour and release that the simulated Redis imitates, such as "valkey 9.1".
	ServerVersion string `json:",omitzero"`
	// TimeServer says that the lock asks the time service of Environment.TimeServer. See AsksTimeServer.
	TimeServer bool
	// Library says that the lock is ordinary code from elsewhere: it takes the time from package time and brings a client
	// library, New may connect, and nobody knows what its records look like.
	Library bool
	// Lease is the one that such a lock declares, and Recovery how long its client may need after a fault.
	Lease, Recovery time.Duration `json:",omitzero"`
	// Guest says that it is in another language, where every lock can state a token and none has to.
	Guest bool `json:",omitzero"`
	// OwnSession says that a ZooKeeper lock opens its sessions by itself, through Environment.Dial.
	OwnSession bool
	// CanConnect says that it does so if Environment.ZooKeeper is nil. New then waits for the session.
	CanConnect bool `json:"-"`
	// Strict names the warnings that fail the lock, with commas between them, or is "all".
	Strict string `json:",omitzero"`
	// Known lists the defects and warnings that do not fail it.
	Known []KnownDefect `json:",omitzero"`
	// Confined says that its worker may make no real connection, and change only temporary files and those of Writable.
	Confined bool     `json:"-"`
	Writable []string `json:"-"`
	// New makes a handle. It connects nothing: the first call that needs a server dials it.
	New func(env Environment, settings Settings) (Lock, error)
}

// A lock with a time server can have the knob ClockKnob. With the value LocalClock it uses its machine's clock instead.
const (
	ClockKnob  = "clock"
	LocalClock = "local"
)

// AsksTimeServer reports whether the lock needs the time service with these knobs.
func (e Entry) AsksTimeServer(knobs map[string]string) bool {
	return e.TimeServer && knobs[ClockKnob] != LocalClock
}

// Guarantees are the guarantees that an implementation claims.
type Guarantees struct {
	Reentrant    bool // the owner may lock again; as many unlocks free it
	Fenced       bool // it is a Fenced lock
	Leased       bool // a hold ends by itself after the lease
	Fair         bool // order of entry is order of arrival
	NotifiesLoss bool // it is a LossNotifier lock
	Renewed      bool // a hold is extended for as long as its holder lives
	CleansUp     bool // an acquire that was cancelled leaves nothing behind
	Replicated   bool // a hold is known to a replica before its holder is told
	// Cluster says that the lock works on a Redis Cluster, on which it is then run.
	Cluster bool `json:",omitzero"`
	// SharedHandle says that goroutines may contend through one handle.
	SharedHandle bool `json:",omitzero"`

	ReadWrite bool `json:",omitzero"` // it is a ReadWriter
	Extends   bool `json:",omitzero"` // it is an Extender
	Permits   int  `json:",omitzero"` // how many may hold it at once; 0 means 1
	Keys      int  `json:",omitzero"` // the most keys that one hold takes; 0 = all clients use one name

	Queries    bool `json:",omitzero"` // it can be asked whether it is held
	Downgrades bool `json:",omitzero"` // a writer may also read, and release the two in either order
	// These say what each acquire may state for itself.
	LeasePerCall, PermitsPerCall, KeyPerCall bool `json:",omitzero"`

	// One of these is set if the subject is no lock, but a function of an application that takes one.
	Job  Job  `json:",omitzero"`
	Loop Loop `json:",omitzero"`
}

// Knob is a setting beyond the lease.
type Knob struct{ Name, Default, About string }

// Ablation is one safeguard that can be switched off, to prove that picklock notices.
type Ablation struct{ Name, About string }

// Validate checks settings against what the entry knows: a name, a lease, known knobs.
func (e Entry) Validate(s Settings) error {
	var knobs []string
	for _, knob := range e.Knobs {
		knobs = append(knobs, knob.Name)
	}
	if s.Name == "" {
		return fmt.Errorf("%s: Settings.Name is empty; give the lock a name", e.Name)
	}
	if s.Lease <= 0 {
		return fmt.Errorf("%s: Settings.Lease is %v; it must be above zero", e.Name, s.Lease)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Knobs)) {
		if !slices.Contains(knobs, name) && !e.Library { // a user's constructor checks its own
			return fmt.Errorf("%s: no option named %q; %s", e.Name, name, known(name, knobs))
		}
	}
	return nil
}

// ablate returns the entry whose locks lack the named safeguards.
func (e Entry) ablate(names []string) (Entry, error) {
	names = slices.Clone(names)
	slices.Sort(names)
	var ablations []string
	for _, ablation := range e.Ablations {
		ablations = append(ablations, ablation.Name)
	}
	for i, name := range names {
		if !slices.Contains(ablations, name) {
			return Entry{}, fmt.Errorf("%s: no ablation named %q; %s", e.Name, name, known(name, ablations))
		}
		if i > 0 && names[i-1] == name {
			return Entry{}, fmt.Errorf("%s: the ablation %q is named twice; name it once", e.Name, name)
		}
	}
	whole := e.New
	e.Name += ablationMark + strings.Join(names, ablationJoin)
	e.New = func(env Environment, s Settings) (Lock, error) {
		s.Ablations = append(slices.Clone(s.Ablations), names...)
		return whole(env, s)
	}
	return e, nil
}

// How the name of a ablated lock is written: redis/getset-repaired!no-loss-report+token-reused.
const (
	ablationMark = "!"
	ablationJoin = "+"
)

// Catalogue is a set of implementations, found by name.
type Catalogue struct{ entries []Entry } // sorted by name

// NewCatalogue makes a catalogue. The names of the entries are distinct and free of the marks of Lookup.
func NewCatalogue(entries ...Entry) *Catalogue {
	sorted := slices.Clone(entries)
	slices.SortFunc(sorted, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	return &Catalogue{sorted}
}

// List returns all entries, sorted by name. Ablated locks are not listed: see Entry.Ablations.
func (c *Catalogue) List() []Entry { return slices.Clone(c.entries) }

// Lookup finds an implementation. A name may end in "!" and the safeguards to switch off, joined by "+", as in
// "redis/getset-repaired!no-loss-report+token-reused": the entry returned then makes locks that lack them, and its
// name holds them in sorted order.
func (c *Catalogue) Lookup(name string) (Entry, error) {
	base, ablations, ablated := strings.Cut(name, ablationMark)
	i, found := slices.BinarySearchFunc(c.entries, base, func(e Entry, name string) int {
		return strings.Compare(e.Name, name)
	})
	if !found {
		return Entry{}, fmt.Errorf("no lock named %q; %s", base, known(base, c.names()))
	}
	if !ablated {
		return c.entries[i], nil
	}
	return c.entries[i].ablate(strings.Split(ablations, ablationJoin))
}

func (c *Catalogue) names() []string {
	names := make([]string, 0, len(c.entries))
	for _, entry := range c.entries {
		names = append(names, entry.Name)
	}
	return names
}

// known words the cure for a name that there is not: the names that may have been meant, or all.
func known(name string, names []string) string {
	if len(names) == 0 {
		return "there is none"
	}
	return cmp.Or(near.Meant(name, names), "known: "+strings.Join(names, ", "))
}
