package timeline

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

// Access is what a hold takes of a lock.
type Access struct {
	Keys uint64 // a bit for each of Timeline.Keys
	Read bool
	// Extra is the permits beyond the first.
	Extra int32
	// Process is that of the client plus one, where clients have several holds at once; otherwise 0.
	Process int
}

const (
	// AllKeys is the set of a call that names no keys.
	AllKeys  = math.MaxUint64
	mostKeys = 64
)

// Rivals reports whether two holds compete: they share a key, and one is no reader. A writer may also read.
func (a Access) Rivals(b Access) bool {
	return a.Keys&b.Keys != 0 && (!a.Read || !b.Read) && (a.Read == b.Read || a.Process == 0 || a.Process != b.Process)
}

// Like reports whether two calls ask for the same, whoever makes them.
func (a Access) Like(b Access) bool {
	return a.Keys == b.Keys && a.Read == b.Read && a.Extra == b.Extra
}

// TakenBy is how many permits another hold takes away.
func (a Access) TakenBy(b Access) int {
	if !a.Rivals(b) {
		return 0
	}
	return 1 + int(b.Extra)
}

// Permits is how many permits the lock has; 1 unless it is a semaphore.
func (tl *Timeline) Permits() int { return max(tl.Header.Permits, 1) }

// IsMutex reports whether every hold of a lock excludes every other: there are no readers, permits or keys.
func (tl *Timeline) IsMutex() bool { return tl.OneWriter() && !tl.Readers }

// OneWriter reports whether the lock has one permit and no keys. It may have readers.
func (tl *Timeline) OneWriter() bool { return tl.Permits() == 1 && len(tl.Keys) == 0 }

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
		if e.Permits > min(tl.Permits(), math.MaxInt32) {
			return fmt.Errorf("event %d asks for %d permits: want at most the header's %d", e.Index, e.Permits, tl.Permits())
		}
		tl.Weighted, tl.SeveralHolds = tl.Weighted || e.Permits > 1, tl.SeveralHolds || e.Hold > 0
		for key := range strings.FieldsSeq(e.Keys) {
			if !slices.Contains(tl.Keys, key) {
				tl.Keys = append(tl.Keys, key)
			}
			if len(tl.Keys) > mostKeys {
				return fmt.Errorf("event %d names one key too many: a history can have %d", e.Index, mostKeys)
			}
		}
		several := e.Keys != "" && bits.OnesCount64(tl.KeySet(e.Keys)) > 1
		if tl.Permits() > 1 && (e.Read || several) {
			return fmt.Errorf("event %d reads or takes several keys of a lock with permits: want one or the other", e.Index)
		}
		tl.Readers, tl.MultiKey = tl.Readers || e.Read, tl.MultiKey || several
	}
	return nil
}

// KeySet turns the keys that a call names into the bits of Access.Keys.
func (tl *Timeline) KeySet(keys string) (set uint64) {
	for key := range strings.FieldsSeq(keys) {
		set |= 1 << slices.Index(tl.Keys, key)
	}
	if set == 0 {
		return AllKeys
	}
	return set
}

// AccessOf is what a call asks for.
func (tl *Timeline) AccessOf(o *Operation) Access {
	call := &tl.Events[o.Call]
	return tl.AccessFor(call.Process, call.Keys, call.Read, call.Permits)
}

// AccessFor is the access of a call with these fields, see history.Event.
func (tl *Timeline) AccessFor(process int, keys string, read bool, permits int) Access {
	a := Access{Keys: tl.KeySet(keys), Read: read, Extra: int32(max(permits, 1) - 1)}
	if tl.SeveralHolds {
		a.Process = process + 1
	}
	return a
}
