package story

import (
	"cmp"
	"path"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// dataLog is the evidence of a run, joined to its history.
type dataLog struct {
	*evidence.Log

	t           *teller
	entries     []*entry
	slots       []slot // in the order of their first change
	versions    map[slot][]*version
	directories map[string]bool          // nodes that have children at some time
	used        map[string]time.Duration // servers, with the time of their first request
	lastUsed    map[string]time.Duration
	sent        map[string][]*entry // the requests of each machine, by when they were sent
	helpers     map[evidence.Frame]bool
	exclusive   bool // the lock is a plain mutex
	words       abbreviations
}

// entry is an entry of the log with its call.
type entry struct {
	*evidence.Entry

	number        int
	call, process int // none if unknown
	versions      []*version
	decisive      bool // the cause or the final state refers to it
}

// slot is a key on one server, or a node.
type slot struct{ store, key string }

// version is the state of a slot from one entry on.
type version struct {
	slot

	value          *evidence.Value // nil = it does not exist
	by             *entry
	writer         *entry   // of the data, which is not by if that has only set the TTL or copied the value
	created        *version // since which the slot has existed
	previous, next *version
}

func (v *version) exists() bool { return v != nil && v.value != nil }

// end is the version that removed the slot; nil if none did.
func (v *version) end() *version {
	for v.exists() {
		v = v.next
	}
	return v
}

func newDataLog(t *teller, log *evidence.Log) *dataLog {
	d := &dataLog{
		Log: log, t: t, versions: map[slot][]*version{}, directories: map[string]bool{},
		used: map[string]time.Duration{}, sent: map[string][]*entry{}, helpers: findHelpers(log),
		lastUsed: map[string]time.Duration{}, words: abbreviations{}, exclusive: t.c.IsMutex(),
	}
	writers := map[[2]string]*entry{} // by key and data
	for i := range log.Entries {
		e := &entry{Entry: &log.Entries[i], number: i, call: none, process: none}
		if at, known := t.c.Position(e.Call); known {
			e.call, e.process = t.c.CallAt[at], t.c.Events[at].Process
		}
		if e.isRequest() {
			d.sent[e.Client] = append(d.sent[e.Client], e)
			d.lastUsed[e.Server] = e.Time
			if _, known := d.used[e.Server]; !known {
				d.used[e.Server] = e.Time
			}
		}
		d.entries = append(d.entries, e)
		for _, c := range e.Changes {
			v := d.add(e, c)
			if !v.exists() {
				continue
			}
			content := [2]string{c.Key, c.After.Data}
			if e.Kind == evidence.Restored {
				v.writer = cmp.Or(writers[content], e)
			}
			writers[content] = v.writer
		}
	}
	for _, sent := range d.sent { // order-free: each is sorted by itself
		slices.SortFunc(sent, func(a, b *entry) int { return cmp.Compare(a.Sent, b.Sent) })
	}
	return d
}

func (d *dataLog) add(e *entry, c evidence.Change) *version {
	v := &version{slot: slot{c.Store, c.Key}, value: c.After, by: e, writer: e}
	if v.created = v; c.Store == "" {
		d.directories[path.Dir(c.Key)] = true
	}
	if all := d.versions[v.slot]; all == nil {
		d.slots = append(d.slots, v.slot)
	} else {
		v.previous = all[len(all)-1]
		v.previous.next = v
	}
	if v.exists() && v.previous.exists() {
		if v.created = v.previous.created; v.value.Data == v.previous.value.Data {
			v.writer = v.previous.writer
		}
	}
	d.versions[v.slot], e.versions = append(d.versions[v.slot], v), append(e.versions, v)
	return v
}

// at is the version of a slot at an instant; nil before its first.
func (d *dataLog) at(s slot, instant time.Duration) *version {
	all := d.versions[s]
	if n := sort.Search(len(all), func(i int) bool { return all[i].by.Time > instant }); n > 0 {
		return all[n-1]
	}
	return nil
}

// state lists what exists at an instant on the servers that clients have used by then.
func (d *dataLog) state(instant time.Duration) (state []*version) {
	for _, s := range d.slots {
		if v := d.at(s, instant); v.exists() && !d.directories[s.key] && d.inUse(s.store, instant) {
			state = append(state, v)
		}
	}
	return state
}

func (d *dataLog) inUse(store string, instant time.Duration) bool {
	since, used := d.used[store]
	return store == "" || used && since <= instant
}

// demoted reports whether the clients had left a server for good, and gone to one that they had not used before.
func (d *dataLog) demoted(store string, instant time.Duration) bool {
	for _, since := range d.used { // order-free: any will do
		if store != "" && d.Servers == 1 && d.lastUsed[store] < since && since <= instant {
			return true
		}
	}
	return false
}

func (e *entry) isRequest() bool { return e.Kind == evidence.Executed || e.Kind == evidence.Unanswered }

// commands are those that the entry executed: its script's, or its own.
func (e *entry) commands() []evidence.Command {
	if len(e.Nested) > 0 {
		return e.Nested
	}
	return []evidence.Command{e.Command}
}

// mentions reports whether an executed command has a key among its arguments.
func (e *entry) mentions(key string) bool {
	return slices.ContainsFunc(e.commands(), func(c evidence.Command) bool { return slices.Contains(c.Args, key) })
}

// from reports whether a request is of a process, or at least of its machine where the call is unknown.
func (d *dataLog) from(e *entry, process int) bool {
	return e.isRequest() && (e.process == process || e.process == none && e.Client == d.t.c.MachineOf[process])
}

func sameClient(a, b *entry) bool {
	return a.Client == b.Client && (a.process == b.process || a.process == none || b.process == none)
}

func (d *dataLog) who(e *entry) string {
	if e.process != none {
		return d.t.c.Name(e.process)
	}
	return cmp.Or(e.Client, e.Server)
}

func (d *dataLog) invocation(id int) *history.Event { return &d.t.c.Events[d.t.calls[id].begin] }

// result is the return of a call; nil if it has none.
func (d *dataLog) result(id int) *history.Event {
	if id == none || d.t.calls[id].end == none {
		return nil
	}
	return &d.t.c.Events[d.t.calls[id].end]
}

// method names the call that sent a request; "background" if that had returned by then, "" if it is unknown.
func (d *dataLog) method(e *entry) string {
	if e.call == none {
		return ""
	} else if r := d.result(e.call); r != nil && r.Index <= e.SentAfter && !e.Direct {
		return background
	}
	return d.t.method(d.invocation(e.call))
}

const background = "background"

// sentDuring reports whether the machine of a call that has returned sent a request meanwhile, but for later calls.
func (d *dataLog) sentDuring(id int) bool {
	sent := d.sent[d.invocation(id).Node]
	first := sort.Search(len(sent), func(i int) bool { return sent[i].Sent >= d.invocation(id).Time })
	for _, e := range sent[first:] {
		if e.Sent > d.result(id).Time {
			break
		}
		if e.Call < d.result(id).Index {
			return true
		}
	}
	return false
}

// focus makes sure that the steps show what the cause and the final state refer to.
func (d *dataLog) focus(c cause) {
	t, entries := d.t, c.entries
	if state := d.state(t.stateTime()); len(entries) == 0 {
		for _, v := range state[:min(len(state), 3)] {
			entries = append(entries, v.by)
			if t.waiting {
				entries = append(entries, v.created.by)
			}
		}
	}
	for _, e := range entries {
		e.decisive, t.since = true, min(t.since, e.Time)
		if e.call == none {
			continue
		}
		begin := t.calls[e.call].begin
		t.anchors = append(t.anchors, begin)
		for _, s := range t.spans[e.process] { // a release is explained by its hold
			if s.from <= begin && begin <= s.to && t.inRelease(begin) {
				t.follow(e.process, s.from)
			}
		}
		t.follow(e.process, begin)
	}
}
