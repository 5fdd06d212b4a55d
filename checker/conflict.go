package checker

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// access is what a hold takes of a lock.
type access struct {
	keys uint64 // a bit for each of Timeline.keys
	read bool
	// extra is the permits beyond the first.
	extra int32
	// process is that of the client plus one, where clients have several holds at once; otherwise 0.
	process int
}

const (
	allKeys  = math.MaxUint64
	mostKeys = 64
)

// rivals reports whether two holds compete: they share a key, and one is no reader. A writer may also read.
func (a access) rivals(b access) bool {
	return a.keys&b.keys != 0 && (!a.read || !b.read) && (a.read == b.read || a.process == 0 || a.process != b.process)
}

// like reports whether two calls ask for the same, whoever makes them.
func (a access) like(b access) bool {
	return a.keys == b.keys && a.read == b.read && a.extra == b.extra
}

// admits is the conflict rule: a hold may begin if its rivals leave it enough permits. A mutex has one key, one permit
// and no readers.
func (tl *Timeline) admits(a access, holders []*claim) bool {
	taken := 0
	for _, c := range holders {
		taken += a.takenBy(c.access)
	}
	return tl.leavesRoom(a, taken)
}

// takenBy is how many permits another hold takes away.
func (a access) takenBy(b access) int {
	if !a.rivals(b) {
		return 0
	}
	return 1 + int(b.extra)
}

func (tl *Timeline) leavesRoom(a access, taken int) bool { return tl.permits()-taken > int(a.extra) }

func (tl *Timeline) permits() int { return max(tl.Header.Permits, 1) }

// IsMutex reports whether every hold of a lock excludes every other: there are no readers, permits or keys.
func (tl *Timeline) IsMutex() bool { return tl.oneWriter() && !tl.readers }

func (tl *Timeline) oneWriter() bool { return tl.permits() == 1 && len(tl.keys) == 0 }

// findKinds notes the modes and keys that calls name, and refuses what the conflict rule does not define.
func (tl *Timeline) findKinds() error {
	if tl.Header.Permits < 0 {
		return fmt.Errorf("the header has %d permits: want 1 or more", tl.Header.Permits)
	}
	for i := range tl.Events {
		e := &tl.Events[i]
		if !e.Read && e.Keys == "" && e.Permits < 2 && e.Hold == 0 || e.Type != history.Invoke {
			continue
		}
		if e.Permits > min(tl.permits(), math.MaxInt32) {
			return fmt.Errorf("event %d asks for %d permits: want at most the header's %d", e.Index, e.Permits, tl.permits())
		}
		tl.weighted, tl.severalHolds = tl.weighted || e.Permits > 1, tl.severalHolds || e.Hold > 0
		for key := range strings.FieldsSeq(e.Keys) {
			if !slices.Contains(tl.keys, key) {
				tl.keys = append(tl.keys, key)
			}
			if len(tl.keys) > mostKeys {
				return fmt.Errorf("event %d names one key too many: a history can have %d", e.Index, mostKeys)
			}
		}
		several := e.Keys != "" && bits.OnesCount64(tl.keySet(e.Keys)) > 1
		if tl.permits() > 1 && (e.Read || several) {
			return fmt.Errorf("event %d reads or takes several keys of a lock with permits: want one or the other", e.Index)
		}
		tl.readers, tl.multiKey = tl.readers || e.Read, tl.multiKey || several
	}
	return nil
}

func (tl *Timeline) keySet(keys string) (set uint64) {
	for key := range strings.FieldsSeq(keys) {
		set |= 1 << slices.Index(tl.keys, key)
	}
	if set == 0 {
		return allKeys
	}
	return set
}

func (tl *Timeline) accessOf(o *operation) access {
	call := &tl.Events[o.call]
	return tl.access(call.Process, call.Keys, call.Read, call.Permits)
}

func (tl *Timeline) access(process int, keys string, read bool, permits int) access {
	a := access{keys: tl.keySet(keys), read: read, extra: int32(max(permits, 1) - 1)}
	if tl.severalHolds {
		a.process = process + 1
	}
	return a
}

// readersAlone reports whether all holds were those of readers, one after the other.
func (tl *Timeline) readersAlone() bool {
	for _, log := range tl.locks {
		for c, open := range tl.entries(log.claims) {
			if !c.read || !open.isEmpty() {
				return false
			}
		}
	}
	return true
}

// Conflicts reports whether a claim of this timeline cannot be open together with some others of its lock.
func (tl *Timeline) Conflicts(c Claim, others []Claim) bool {
	accessOf := func(c Claim) access { return tl.access(c.Process, c.Keys, c.Read, c.Permits) }
	if len(others) == 1 { // the usual case needs no allocation
		return !tl.admits(accessOf(c), []*claim{{access: accessOf(others[0])}})
	}
	holders := make([]*claim, len(others))
	for i := range others {
		holders[i] = &claim{access: accessOf(others[i])}
	}
	return !tl.admits(accessOf(c), holders)
}

// Overlap is a time in which a lock had holders that exclude each other.
type Overlap struct{ From, To time.Duration }

// Overlaps lists these times for one lock, in order and disjoint.
func (tl *Timeline) Overlaps(lock string) (all []Overlap) {
	k, known := tl.byKey[lock]
	if !known {
		return nil
	}
	for c, open := range tl.conflicts(tl.locks[k].claims) {
		to := open.conflictEnd(c).time
		if last := len(all) - 1; last >= 0 && c.start.time <= all[last].To {
			all[last].To = max(all[last].To, to)
		} else {
			all = append(all, Overlap{c.start.time, to})
		}
	}
	return all
}

// MostHolders is the largest number of simultaneous holds of one key during an overlap; 0 if there was none.
func (tl *Timeline) MostHolders() (most int) {
	for _, log := range tl.locks {
		for c, open := range tl.conflicts(log.claims) {
			for key := range max(len(tl.keys), 1) {
				hasKey := func(a access) bool { return a.keys&(1<<key) != 0 }
				if hasKey(c.access) {
					most = max(most, 1+open.count(hasKey))
				}
			}
		}
	}
	return most
}

// undefined says why a property has no meaning for this kind of lock; "" if it has.
func (tl *Timeline) undefined(p Property, guarantees Guarantees) string {
	switch {
	case p == Clobber && tl.measuresOverwrites():
	case tl.Header.Opaque && probedOnly(p):
		return "the recovery check did not probe it"
	case tl.Header.Opaque && slices.Contains(ofRecords, p):
		return "the server state of a user-supplied lock is not interpreted"
	case p == Order && sharesSessions(&tl.Header):
		return "the threads of a machine share a session"
	case !tl.IsMutex() && (p == Order || p == OneLeader || slices.Contains(ofRecords, p)),
		!tl.oneWriter() && (p == TokenOrder || p == Resource || p == ResourceFenced):
		return "it is defined for a lock with one holder at a time"
	case p == Starvation && (tl.readers || tl.multiKey || tl.weighted) && !guarantees.Fair:
		return "holds that overlap may keep a waiter out of a lock that is not fair"
	}
	return ""
}
