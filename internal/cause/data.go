package cause

import (
	"cmp"
	"path"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// Data is the evidence of a run, joined to its history.
type Data struct {
	Log     *evidence.Log
	Entries []*Entry
	// Directories are the nodes that have children at some time.
	Directories map[string]bool

	tl       *checker.Timeline
	lock     string
	calls    []checker.Call
	holds    []checker.Claim
	machines map[int]string // by process
	slots    []Slot         // in the order of their first change
	versions map[Slot][]*Version
	used     map[string]time.Duration // servers, with the time of their first request
	lastUsed map[string]time.Duration
	byCall   map[int][]*Entry
	helpers  map[evidence.Frame]bool
}

// Entry is an entry of the log with its call.
type Entry struct {
	*evidence.Entry

	Number int
	// Op is its call's place in Timeline.Calls. It and Process are checker.None if unknown.
	Op, Process int
	Versions    []*Version
}

// Slot is a key on one server, or a node.
type Slot struct{ Store, Key string }

// Version is the state of a slot from one entry on.
type Version struct {
	Slot

	Value *evidence.Value // nil = it does not exist
	By    *Entry
	// Writer wrote the data. It is not By if that has only set the TTL or copied the value.
	Writer *Entry
	// Created is the version since which the slot has existed.
	Created        *Version
	Previous, Next *Version
}

// Exists is false for nil, too.
func (v *Version) Exists() bool { return v != nil && v.Value != nil }

// End is the version that removed the slot; nil if none did.
func (v *Version) End() *Version {
	for v.Exists() {
		v = v.Next
	}
	return v
}

// Join ties the evidence about a lock to the calls of its history.
func Join(tl *checker.Timeline, lock string, log *evidence.Log) *Data {
	d := &Data{
		Log: log, Directories: map[string]bool{}, tl: tl, lock: lock, calls: tl.Calls(), machines: map[int]string{},
		versions: map[Slot][]*Version{}, used: map[string]time.Duration{}, lastUsed: map[string]time.Duration{},
		byCall: map[int][]*Entry{}, helpers: findHelpers(log),
		holds: slices.DeleteFunc(tl.Claims(), func(c checker.Claim) bool { return c.Lock != lock }),
	}
	for id := range d.calls {
		d.machines[d.Invocation(id).Process] = d.Invocation(id).Node
	}
	writers := map[[2]string]*Entry{} // by key and data
	for i := range log.Entries {
		e := &Entry{Entry: &log.Entries[i], Number: i, Op: none, Process: none}
		if at, known := tl.Position(e.Call); known {
			e.Op, e.Process = tl.CallOf(at), tl.Events[at].Process
			d.byCall[e.Op] = append(d.byCall[e.Op], e)
		}
		if e.IsRequest() {
			d.lastUsed[e.Server] = e.Time
			if _, known := d.used[e.Server]; !known {
				d.used[e.Server] = e.Time
			}
		}
		d.Entries = append(d.Entries, e)
		for _, c := range e.Changes {
			v := d.add(e, c)
			if !v.Exists() {
				continue
			}
			content := [2]string{c.Key, c.After.Data}
			if e.Kind == evidence.Restored {
				v.Writer = cmp.Or(writers[content], e)
			}
			writers[content] = v.Writer
		}
	}
	return d
}

func (d *Data) add(e *Entry, c evidence.Change) *Version {
	v := &Version{Slot: Slot{c.Store, c.Key}, Value: c.After, By: e, Writer: e}
	if v.Created = v; c.Store == "" {
		d.Directories[path.Dir(c.Key)] = true
	}
	if all := d.versions[v.Slot]; all == nil {
		d.slots = append(d.slots, v.Slot)
	} else {
		v.Previous = all[len(all)-1]
		v.Previous.Next = v
	}
	if v.Exists() && v.Previous.Exists() {
		if v.Created = v.Previous.Created; v.Value.Data == v.Previous.Value.Data {
			v.Writer = v.Previous.Writer
		}
	}
	d.versions[v.Slot], e.Versions = append(d.versions[v.Slot], v), append(e.Versions, v)
	return v
}

// version is that of a slot at an instant; nil before its first.
func (d *Data) version(s Slot, instant time.Duration) *Version {
	all := d.versions[s]
	if n := sort.Search(len(all), func(i int) bool { return all[i].By.Time > instant }); n > 0 {
		return all[n-1]
	}
	return nil
}

// State lists what exists at an instant on the servers that clients have used by then.
func (d *Data) State(instant time.Duration) (state []*Version) {
	for _, s := range d.slots {
		if v := d.version(s, instant); v.Exists() && !d.Directories[s.Key] && d.InUse(s.Store, instant) {
			state = append(state, v)
		}
	}
	return state
}

// InUse reports whether a client had sent a request to a server by an instant.
func (d *Data) InUse(store string, instant time.Duration) bool {
	since, used := d.used[store]
	return store == "" || used && since <= instant
}

// Demoted reports whether the clients had left a server for good, and gone to one that they had not used before.
func (d *Data) Demoted(store string, instant time.Duration) bool {
	for _, since := range d.used { // order-free: any will do
		if store != "" && d.Log.Servers == 1 && d.lastUsed[store] < since && since <= instant {
			return true
		}
	}
	return false
}

// Spread reports whether clients have used more than one server.
func (d *Data) Spread() bool { return len(d.used) > 1 }

// OnZooKeeper is also true of a run that changed no data.
func (d *Data) OnZooKeeper() bool { return len(d.slots) == 0 || d.slots[0].Store == "" }

// isLockKey reports whether a key is known to be the lock: by experiment, or else by its name.
func (d *Data) isLockKey(key string) bool {
	if known := d.tl.Header.LockKeys; len(known) > 0 {
		return slices.Contains(known, key)
	}
	return key == d.lock
}

// mayBeLock rules out counters: other keys than the lock's, which never expire or get deleted.
func (d *Data) mayBeLock(v *Version) bool {
	return d.isLockKey(v.Key) || len(d.tl.Header.LockKeys) == 0 &&
		(v.Value.Deadline != 0 || v.Value.Ephemeral || v.End() != nil)
}

// lockKeys narrows versions down to those that stand for the lock, as opposed to its counters and queues.
func (d *Data) lockKeys(versions []*Version) []*Version {
	for _, unlikely := range []func(*Version) bool{
		func(v *Version) bool { return !d.isLockKey(v.Key) },
		func(v *Version) bool { return v.Value.Deadline == 0 && !v.Value.Ephemeral },
	} {
		if rest := slices.DeleteFunc(slices.Clone(versions), unlikely); len(rest) > 0 {
			return rest
		}
	}
	return versions
}

// members lists the fields of a hash, or the members of a set or list; nil for other values.
func (v *Version) members() []string {
	if !v.Exists() || !v.Value.Collection {
		return nil
	}
	members := strings.Fields(v.Value.Data[1 : len(v.Value.Data)-1])
	for i, item := range members {
		if at := strings.LastIndex(item, "="); at > 0 && at < len(item)-1 { // base64 may end with one
			members[i] = item[:at]
		}
	}
	return members
}

func (v *Version) has(member string) bool { return slices.Contains(v.members(), member) }

// newMember is the last member that a version added; "" if there is none.
func (v *Version) newMember() string {
	old := v.Previous.members()
	for _, member := range slices.Backward(v.members()) {
		if !slices.Contains(old, member) {
			return member
		}
	}
	return ""
}

// ttlSet is the version that set the TTL which v has.
func (v *Version) ttlSet() *Version {
	for v.Previous.Exists() && v.Previous.Value.Deadline == v.Value.Deadline {
		v = v.Previous
	}
	return v
}

// Invocation is the event that began a call.
func (d *Data) Invocation(op int) *history.Event { return &d.tl.Events[d.calls[op].Begin] }

// Result is the return of a call; nil if it has none.
func (d *Data) Result(op int) *history.Event {
	if op == none || d.calls[op].End == none {
		return nil
	}
	return &d.tl.Events[d.calls[op].End]
}

// Op is the call that an event begins or ends.
func (d *Data) Op(e *history.Event) int {
	at, _ := d.tl.Position(e.Index)
	return d.tl.CallOf(at)
}

func (d *Data) succeeded(op int) bool {
	r := d.Result(op)
	return r != nil && r.Type == history.OK
}

func (d *Data) failed(op int) bool { return d.Result(op) != nil && !d.succeeded(op) }

func acquires(e *history.Event) bool { return e.F == history.Acquire || e.F == history.TryAcquire }

// lastEvent is the last event up to an instant that satisfies a test; nil if there is none.
func (d *Data) lastEvent(until time.Duration, test func(*history.Event) bool) *history.Event {
	events := d.tl.Events
	for i := sort.Search(len(events), func(i int) bool { return events[i].Time > until }) - 1; i >= 0; i-- {
		if test(&events[i]) {
			return &events[i]
		}
	}
	return nil
}

func (d *Data) crashed(process int, until time.Duration) bool {
	return d.lastEvent(until, func(e *history.Event) bool { return e.Process == process && e.F == history.Crash }) != nil
}
