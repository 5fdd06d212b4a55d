// Package keys indexes the writes in a history: which call wrote each version of a key, and how long the key lasted.
// The checker and the causes both read it.
package keys

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

// Forever is the end of a key that has no TTL and is never deleted.
const Forever time.Duration = math.MaxInt64

// Slot is a key on one server.
type Slot struct{ Server, Key string }

// Version is a key as one request left it.
type Version struct {
	history.KeyState

	Request  *history.Event
	Position int // of the request
	// Call is nil for a lock, and for a request that no call is known to have sent.
	Call *Call
	// Previous and Next are the neighboring writes to the same slot, also across an expiry.
	Previous, Next *Version
	// Creator is the latest version up to this one that created the key; nil if the history does not show one.
	Creator *Version
	Life    *Life
}

// Slot is where the version is.
func (v *Version) Slot() Slot { return Slot{v.Request.Server, v.Key} }

// Expiry is when the version's TTL ends.
func (v *Version) Expiry() time.Duration { return cmp.Or(v.Expires, Forever) }

// Life is a time in which a key existed. It ends with a deletion, or with the TTL of its last version.
type Life struct {
	From, To time.Duration
	First    *Version
}

// Index has the calls and the versions of one history.
type Index struct {
	history   *history.History
	calls     []*Call
	callByID  map[int64]*Call
	all       []*Version
	byMachine map[string][]*Version
	lives     []*Life
}

// New indexes a history. It leaves out an application's data, so that no rule can take that for the lock.
func New(h *history.History) *Index {
	x := &Index{history: h, callByID: map[int64]*Call{}, byMachine: map[string][]*Version{}}
	latest := map[Slot]*Version{}
	for i := range h.Events {
		e := &h.Events[i]
		if e.CallID != 0 && e.ByClient() {
			x.addToCall(i, e)
		}
		if e.F != history.Request {
			continue
		}
		for _, state := range written(e) {
			if state.Aside && subject.Of(&h.Header).HasData {
				continue
			}
			v := &Version{KeyState: state, Request: e, Position: i, Call: x.CallOf(e)}
			x.add(v, latest[v.Slot()])
			latest[v.Slot()] = v
		}
	}
	return x
}

func (x *Index) add(v, previous *Version) {
	if previous != nil {
		v.Previous, previous.Next, v.Creator, v.Life = previous, v, previous.Creator, previous.Life
	}
	if v.Created {
		v.Creator = v
	}
	now, machine := v.Request.Time, v.Request.Node
	if v.Life == nil || v.Life.To < now {
		v.Life = &Life{From: now, First: v}
		x.lives = append(x.lives, v.Life)
	}
	if v.Life.To = now; !v.Gone {
		v.Life.To = max(v.Expiry(), now)
	}
	x.all, x.byMachine[machine] = append(x.all, v), append(x.byMachine[machine], v)
}

// OnZooKeeper reports whether a request went to ZooKeeper. Commands of Redis are recorded in upper case.
func OnZooKeeper(e *history.Event) bool { return e.Command != strings.ToUpper(e.Command) }

// SetsOnlyTTL reports whether a command of Redis gives a key an expiry and leaves its data alone.
func SetsOnlyTTL(command string) bool {
	return slices.Contains([]string{"EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "GETEX"}, strings.ToUpper(command))
}

// SetsTTL reports whether a command of Redis, if it takes effect, replaces the expiry of its key. The expiry itself
// does not always show that: two holders can set the same one within a millisecond.
func SetsTTL(args []string) bool {
	switch strings.ToUpper(args[0]) {
	case "SETEX", "PSETEX":
		return true
	case "SET":
		return slices.ContainsFunc(args[min(3, len(args)):], func(option string) bool {
			return slices.Contains([]string{"EX", "PX", "EXAT", "PXAT"}, strings.ToUpper(option))
		})
	}
	return SetsOnlyTTL(args[0])
}

// written is what a request wrote. Without its Effect that is the first argument, with no TTL.
func written(e *history.Event) []history.KeyState {
	switch {
	case e.Effect != nil:
		return e.Effect.Keys
	case e.Error != "" || OnZooKeeper(e) && e.Command != "create" && e.Command != "setData":
		return nil
	}
	key, _, _ := strings.Cut(e.Value, " ")
	return []history.KeyState{{Key: key, Aside: e.Aside, Gone: e.Command == "DEL" || e.Command == "UNLINK"}}
}

// All lists the versions in the order in which they were written.
func (x *Index) All() []*Version { return x.all }

// Lives lists the lives of all keys by their start.
func (x *Index) Lives() []*Life { return x.lives }

// At lists what the request at a position wrote.
func (x *Index) At(position int) []*Version { return x.Between(position-1, position) }

// Between lists the versions after one position and up to another.
func (x *Index) Between(after, upTo int) []*Version { return between(x.all, after, upTo) }

// By is Between for the requests of one machine.
func (x *Index) By(machine string, after, upTo int) []*Version {
	return between(x.byMachine[machine], after, upTo)
}

func between(all []*Version, after, upTo int) []*Version {
	all = all[:sort.Search(len(all), func(i int) bool { return all[i].Position > upTo })]
	return slices.Clip(all[sort.Search(len(all), func(i int) bool { return all[i].Position > after }):])
}

// LockKnown reports whether an experiment has shown which keys are the lock.
func (x *Index) LockKnown() bool { return len(x.history.Header.LockKeys) > 0 }

// IsLock reports whether it has shown that of a key.
func (x *Index) IsLock(key string) bool { return slices.Contains(x.history.Header.LockKeys, key) }

// Latest keeps the last version of each slot, and leaves out the keys that are known not to be the lock.
func Latest(versions []*Version) (latest []*Version) {
	seen := map[Slot]bool{}
	for _, v := range slices.Backward(versions) {
		if !v.Aside && !seen[v.Slot()] {
			seen[v.Slot()], latest = true, append(latest, v)
		}
	}
	slices.Reverse(latest)
	return latest
}

var sequentialNode = regexp.MustCompile(`^(/.*/|/)[^/]*\d{10}$`)

// Place is what rivals compete for: the directory of a sequential node, and otherwise the key.
func Place(key string) string { return sequentialNode.ReplaceAllString(key, "$1") }
