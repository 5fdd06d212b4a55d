package ownership

import (
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// Record is the ownership of the lock keys in one history. The rules of the checker read it instead of the writes.
type Record struct {
	history *history.History
	checks  history.Checks
	index   *keys.Index
	// sent has the positions of the requests of a user-supplied lock, by machine, without those for an application's data.
	sent map[string][]int
	// derived is made when it is first needed, which for most locks is never.
	derived func() *derived
}

type derived struct {
	tenures   []*Tenure
	byMachine map[string][]*Write
}

// Of reads a history.
func Of(h *history.History) *Record {
	r := &Record{history: h, index: keys.New(h), sent: map[string][]int{}}
	if h.Header.Checks != nil {
		r.checks = *h.Header.Checks
	}
	hasData := subject.Of(&h.Header).HasData
	for i := range h.Events {
		if e := &h.Events[i]; h.Header.Opaque && e.F == history.Request && !e.ByClient() && (!e.Aside || !hasData) {
			r.sent[e.Node] = append(r.sent[e.Node], i)
		}
	}
	r.derived = sync.OnceValue(r.derive)
	return r
}

// Calls lists those of a job or a loop in the order in which they began.
func (r *Record) Calls() []*keys.Call { return r.index.Calls() }

// CallOf returns the call that an event belongs to; nil if there is none.
func (r *Record) CallOf(e *history.Event) *keys.Call { return r.index.CallOf(e) }

// Complete reports whether the tenures are those of the lock, and all of them. Otherwise they may excuse a client, but
// must not accuse one: some are missing, or are those of data.
func (r *Record) Complete() bool { return (r.checks.Effects || r.checks.Nodes) && !r.checks.NoLockKey }

// KeysKnown reports whether the history names the lock keys.
func (r *Record) KeysKnown() bool { return r.index.LockKnown() }

// IsLock reports whether a tenure is known to be of the lock. In an older history without lock keys, its TTL tells.
func (r *Record) IsLock(t *Tenure) bool { return r.KeysKnown() || r.Complete() && r.isLease(t.Lease()) }

func (r *Record) isLease(ttl time.Duration) bool {
	lease := r.history.Header.Lease
	return (ttl - lease).Abs() <= tolerance.TTL(lease)
}

// Tenures lists them by their start.
func (r *Record) Tenures() []*Tenure { return r.derived().tenures }

// Writes lists those of a machine to lock keys, after one position and up to another.
func (r *Record) Writes(machine string, after, upTo int) []*Write {
	all := r.derived().byMachine[machine]
	all = all[:sort.Search(len(all), func(i int) bool { return all[i].Position > upTo })]
	return slices.Clip(all[sort.Search(len(all), func(i int) bool { return all[i].Position > after }):])
}

// TookOver reports whether a call gave a key that still stood a new value and a new lease in one command, as the next
// holder does if a release keeps the key. Other writes prove nothing: a refused caller can count or set the TTL.
func (r *Record) TookOver(c *keys.Call, key string) bool {
	return slices.ContainsFunc(r.Writes(c.Node, c.Begin, c.End), func(w *Write) bool {
		return w.Key == key && (w.Call == c || w.Call == nil) && !w.Created && w.Leased &&
			slices.Contains([]string{"SET", "SETEX", "PSETEX"}, r.history.Events[w.Position].Command)
	})
}

// HasResult reports whether the key of a tenure had a result at a position, and had not been taken again since. A call
// that skips may then have found the result, and not a lock.
func (r *Record) HasResult(t *Tenure, at int) bool {
	result, taken := keys.None, keys.None
	for _, other := range r.Tenures() {
		if other.Life != t.Life {
			continue
		}
		for _, w := range other.Writes {
			switch {
			case w.Position > at:
			case w.Result:
				result = max(result, w.Position)
			case w.Call != nil && w.Position < w.Call.Work, w == other.Taken() && w.Leased && !w.OnlyTTL:
				taken = max(taken, w.Position)
			}
		}
	}
	return result > taken
}

// Kept has the last of those writes for each key, unless it gave the key up. The machine has no reason of its own to
// doubt these tenures, although they may have ended.
func (r *Record) Kept(machine string, after, upTo int) (kept []*Write) {
	seen := map[keys.Slot]bool{}
	for _, w := range slices.Backward(r.Writes(machine, after, upTo)) {
		if !seen[w.Slot] && w.Keeps() {
			kept = append(kept, w)
		}
		seen[w.Slot] = true
	}
	slices.Reverse(kept)
	return kept
}

// GaveUp reports whether a machine removed a lock key or closed its session, after one position and up to another.
func (r *Record) GaveUp(machine string, after, upTo int) bool {
	return slices.ContainsFunc(r.Writes(machine, after, upTo), func(w *Write) bool { return !w.Keeps() }) ||
		slices.ContainsFunc(r.sent[machine], func(i int) bool { // older histories have no effect of a delete
			e := &r.history.Events[i]
			return after < i && i <= upTo && e.Error == "" && (e.Command == "delete" || e.Command == "closeSession")
		})
}

// OnSamePrimary is false if a replaced primary executed only one of the writes at two positions.
func (r *Record) OnSamePrimary(x, y int) bool {
	return r.history.Events[x].Effect.Demoted == r.history.Events[y].Effect.Demoted
}

// Requests lists the positions of a machine's recorded requests.
func (r *Record) Requests(machine string) []int { return r.sent[machine] }

// RequestsBetween keeps those that were executed between two times.
func (r *Record) RequestsBetween(machine string, from, to time.Duration) []int {
	all, events := r.sent[machine], r.history.Events
	all = all[sort.Search(len(all), func(k int) bool { return events[all[k]].Time >= from }):]
	return all[:sort.Search(len(all), func(k int) bool { return events[all[k]].Time > to })]
}

// WritesData reports whether a request changed a key that is known not to be the lock, and that outlasts a session.
func WritesData(e *history.Event) bool {
	return e.Effect != nil &&
		slices.ContainsFunc(e.Effect.Keys, func(k history.KeyState) bool { return k.Aside && !k.Ephemeral })
}

func (r *Record) derive() *derived {
	d, isLock := &derived{byMachine: map[string][]*Write{}}, r.lockTest()
	var writes []*Write
	for _, v := range r.index.All() {
		if isLock(v) {
			w := writeOf(v)
			writes, d.byMachine[w.Machine] = append(writes, w), append(d.byMachine[w.Machine], w)
		}
	}
	d.tenures = Derive(writes)
	return d
}

// lockTest tells the lock keys. If a history names none, they are the keys that get a TTL of one lease, or else all
// keys.
func (r *Record) lockTest() func(*keys.Version) bool {
	leased := map[string]bool{}
	for _, v := range r.index.All() {
		if !r.KeysKnown() && r.Complete() && v.Leased && r.isLease(v.Expires-v.Request.Time) {
			leased[v.Key] = true
		}
	}
	return func(v *keys.Version) bool { return !v.Aside && (len(leased) == 0 || leased[v.Key]) }
}

func writeOf(v *keys.Version) *Write {
	e := v.Request
	w := &Write{
		Slot: v.Slot(), Position: v.Position, Machine: e.Node, Call: v.Call, Sent: e.Time - e.Wait, Time: e.Time,
		Expires: v.Expires, Created: v.Created, Gone: v.Gone, Ephemeral: v.Ephemeral, Leased: v.Leased,
		OnlyTTL: keys.SetsOnlyTTL(e.Command), Result: v.Result,
		Added: slices.Collect(strings.FieldsSeq(v.Added)), Removed: slices.Collect(strings.FieldsSeq(v.Removed)),
	}
	// An expiry in the past removes a key too, but is no release.
	if w.Lapses = v.Gone && (w.OnlyTTL || e.Command == "SET"); endsSession(e) {
		w.Machine, w.Call, w.Lapses = "", nil, true
	}
	return w
}

func endsSession(e *history.Event) bool {
	return e.Error == "" && (e.Command == "closeSession" || e.Command == "expire")
}
