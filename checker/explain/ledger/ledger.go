// Package ledger says what happened to each key, member and node of a lock in one run: which request of which call
// created it, set its TTL, changed or removed it, or which expiry, failover or restart did.
//
// [Join] builds the ledger from a history and its evidence. The package knows no property and names no bug. Package
// cause does that for simulated runs, and package mechanism for the writes in a stored history.
package ledger

import (
	"cmp"
	"path"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
)

// None stands for a call or process that is not known.
const None = -1

// Ledger is the evidence of a run, joined to its history.
type Ledger struct {
	History *history.History
	Log     *evidence.Log
	// Index is the checker's view of the calls and keys. The ledger adds the values, which only a traced run records.
	Index   *keys.Index
	Entries []*Entry
	// Slots are all keys and nodes, in the order of their first change.
	Slots []Slot
	// Directories are the nodes that have children at some time, or are meant to.
	Directories map[string]bool
	// Mutex says that the lock has one holder at a time.
	Mutex bool

	lock      string
	calls     []call
	ops       map[int64]int  // calls, by the index of their invocation and of their return
	machines  map[int]string // by process
	versions  map[Slot][]*Version
	used      map[string]time.Duration // servers, with the time of their first request
	lastUsed  map[string]time.Duration
	byCall    map[int][]*Entry
	helpers   map[evidence.Frame]bool
	impacts   func() impact.List
	tenures   func() *tenures
	consulted func() map[string]bool
	// worksInOwnCode says that the work of a job, or the duty of a loop, begins outside the installed packages.
	worksInOwnCode bool
}

// call has the positions of a call's invocation and return. End is None while it is open.
type call = struct{ Begin, End int }

// Join ties the evidence about a lock to the calls of its history.
func Join[Call ~call](h *history.History, calls []Call, lock string, mutex bool, log *evidence.Log) *Ledger {
	h = log.Aligned(h)
	l := &Ledger{
		History: h, Log: log, Directories: map[string]bool{}, Mutex: mutex, lock: lock, ops: map[int64]int{},
		machines: map[int]string{}, versions: map[Slot][]*Version{}, used: map[string]time.Duration{},
		lastUsed: map[string]time.Duration{}, byCall: map[int][]*Entry{}, helpers: findHelpers(log), Index: keys.New(h),
	}
	l.tenures, l.consulted = sync.OnceValue(l.deriveTenures), sync.OnceValue(l.findConsulted)
	l.impacts = sync.OnceValue(func() impact.List { return impact.In(h) })
	l.worksInOwnCode = worksInOwnCode(log)
	for op, c := range calls {
		l.calls = append(l.calls, call(c))
		begin := l.Invocation(op)
		l.machines[begin.Process], l.ops[begin.Index] = begin.Node, op
		if end := l.Result(op); end != nil {
			l.ops[end.Index] = op
		}
	}
	originals := map[[2]string]*Version{} // by key and data
	for i := range log.Entries {
		e := l.addEntry(&log.Entries[i])
		for _, c := range e.Changes {
			v := l.addVersion(e, c)
			if !v.Exists() {
				continue
			}
			if v.rewrites(log.Function == "") {
				v.Writer = e
			}
			content := [2]string{c.Key, c.After.Data}
			if original := originals[content]; e.Kind == evidence.Restored && original != nil {
				v.copies(original)
			} else {
				originals[content] = v
			}
		}
	}
	l.addEmptyDirectories()
	return l
}

// addEmptyDirectories finds the persistent nodes below which a request has looked for another.
func (l *Ledger) addEmptyDirectories() {
	for _, s := range l.Slots {
		first := l.versions[s][0]
		if !s.IsNode() || l.Directories[s.Key] || !first.Exists() || first.Value.Ephemeral {
			continue
		}
		prefix := s.Key + "/"
		if slices.ContainsFunc(l.Entries, func(e *Entry) bool {
			return len(e.Args) > 1 && strings.HasPrefix(e.Args[1], prefix)
		}) {
			l.Directories[s.Key] = true
		}
	}
}

func (l *Ledger) addEntry(recorded *evidence.Entry) *Entry {
	e := &Entry{Entry: recorded, Number: len(l.Entries), Op: None, Process: None}
	if op, known := l.ops[e.Call]; known {
		e.Op, e.Process = op, l.Invocation(op).Process
		l.byCall[op] = append(l.byCall[op], e)
	}
	if e.IsRequest() {
		l.lastUsed[e.Server] = e.Time
		if _, known := l.used[e.Server]; !known {
			l.used[e.Server] = e.Time
		}
	}
	l.Entries = append(l.Entries, e)
	return e
}

func (l *Ledger) addVersion(e *Entry, c evidence.Change) *Version {
	v := &Version{Slot: Slot{c.Store, c.Key}, Value: c.After, By: e, Writer: e}
	v.Created, v.TTLSet = v, v
	if v.IsNode() {
		l.Directories[path.Dir(c.Key)] = true
	}
	if all := l.versions[v.Slot]; all == nil {
		l.Slots = append(l.Slots, v.Slot)
	} else {
		v.follows(all[len(all)-1])
	}
	l.versions[v.Slot], e.Versions = append(l.versions[v.Slot], v), append(e.Versions, v)
	return v
}

// At is the version of a slot at an instant; nil before its first.
func (l *Ledger) At(s Slot, instant time.Duration) *Version {
	all := l.versions[s]
	if n := sort.Search(len(all), func(i int) bool { return all[i].By.Time > instant }); n > 0 {
		return all[n-1]
	}
	return nil
}

// ExpiresAtOnce reports whether Redis accepted a request's expiry for a key, and the key was gone after the request: a
// TTL of zero, or an instant in the past.
func (l *Ledger) ExpiresAtOnce(e *Entry) bool {
	return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
		if !isAccepted(c) || !isAbsoluteExpiry(c) && !strings.HasSuffix(Verb(c.Args), "EXPIRE") {
			return false
		}
		v := l.At(Slot{e.Server, c.Args[1]}, e.Time)
		for v != nil && v.By.Number > e.Number {
			v = v.Previous
		}
		return !v.Exists()
	})
}

// State lists what exists at an instant on the servers that clients have used by then.
func (l *Ledger) State(instant time.Duration) (state []*Version) {
	for _, s := range l.Slots {
		if v := l.At(s, instant); v.Exists() && !l.Directories[s.Key] && l.InUse(s.Store, instant) {
			state = append(state, v)
		}
	}
	return state
}

// InUse reports whether a client had sent a request to a server by an instant.
func (l *Ledger) InUse(store string, instant time.Duration) bool {
	since, used := l.used[store]
	return store == "" || used && since <= instant
}

// Demoted reports whether the clients had left a server for good, and gone to one that they had not used before.
func (l *Ledger) Demoted(store string, instant time.Duration) bool {
	for _, since := range l.used { // order-free: any will do
		if store != "" && l.Log.Servers == 1 && l.lastUsed[store] < since && since <= instant {
			return true
		}
	}
	return false
}

// Superseded reports whether a replica had been promoted in the place of a server by an instant, and no client turned
// to that server any more. Unlike Demoted it allows for clients that took their time to leave.
func (l *Ledger) Superseded(store string, instant time.Duration) bool {
	return l.lastUsed[store] < instant && slices.ContainsFunc(l.Log.Failovers, func(f evidence.Failover) bool {
		return f.From == store && f.Time <= instant && l.InUse(f.To, instant) && l.lastUsed[f.To] > l.lastUsed[store]
	})
}

// Spread reports whether clients have used more than one server.
func (l *Ledger) Spread() bool { return len(l.used) > 1 }

// OnZooKeeper is also true of a run that changed no data.
func (l *Ledger) OnZooKeeper() bool { return len(l.Slots) == 0 || l.Slots[0].IsNode() }

// IsLockKey reports whether a key is known to be the lock: by experiment, or else by its name.
func (l *Ledger) IsLockKey(key string) bool {
	return l.Index.IsLock(key) || !l.Index.LockKnown() && key == l.lock
}

// MayBeLock rules out counters: other keys than the lock's, which never expire or get deleted.
func (l *Ledger) MayBeLock(v *Version) bool {
	return l.IsLockKey(v.Key) || !l.Index.LockKnown() && (v.expires() || v.End() != nil)
}

// LockKeys narrows versions down to those that stand for the lock, as opposed to its counters and queues.
func (l *Ledger) LockKeys(versions []*Version) []*Version {
	for _, likely := range []func(*Version) bool{
		func(v *Version) bool { return l.IsLockKey(v.Key) },
		func(v *Version) bool { return v.expires() && l.Consulted(v.Key) },
		(*Version).expires,
	} {
		if rest := Filter(versions, likely); len(rest) > 0 {
			return rest
		}
	}
	return versions
}

// Filter lists the items that satisfy a test.
func Filter[T any](items []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !test(item) })
}

// Event is the event with an index; nil if there is none.
func (l *Ledger) Event(index int64) *history.Event {
	events := l.History.Events
	i, found := sort.Find(len(events), func(i int) int { return cmp.Compare(index, events[i].Index) })
	if !found {
		return nil
	}
	return &events[i]
}

// LastEvent is the last event up to an instant that satisfies a test; nil if there is none.
func (l *Ledger) LastEvent(until time.Duration, test func(*history.Event) bool) *history.Event {
	events := l.History.Events
	for i := sort.Search(len(events), func(i int) bool { return events[i].Time > until }) - 1; i >= 0; i-- {
		if test(&events[i]) {
			return &events[i]
		}
	}
	return nil
}
