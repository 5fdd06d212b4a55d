package checker

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/writes"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// rules is how the histories of one subject are checked.
type rules struct {
	properties []definition
	// undefined says why a property has no meaning for a history; "" if it has one.
	undefined func(*timeline.Timeline, *definition, Guarantees) string
	// recorded lists the properties that a run checks; nil = all.
	recorded func(*history.Header) []Property
}

func rulesOf(h *history.Header) rules {
	defined := func(*timeline.Timeline, *definition, Guarantees) string { return "" }
	all := func(*history.Header) []Property { return nil }
	return subject.Table[rules]{
		Lock: rules{ofLock, undefined, recordedProperties},
		Job:  rules{ofJob, defined, all},
		Loop: rules{ofLoop, defined, all},
	}.For(subject.Of(h))
}

// find returns the zero value for a name that the list does not have.
func find(list []definition, p Property) definition {
	for i := range list {
		if list[i].name == p {
			return list[i]
		}
	}
	return definition{}
}

func namesOf(list []definition, keep func(*definition) bool) (names []Property) {
	for i := range list {
		if keep(&list[i]) {
			names = append(names, list[i].name)
		}
	}
	return names
}

// undefined says why a property has no meaning for this kind of lock; "" if it has.
func undefined(tl *timeline.Timeline, d *definition, guarantees Guarantees) string {
	switch p := d.name; {
	case p == Clobber && writes.MeasuresOverwrites(tl):
	case tl.Header.Opaque && IsProbed(p):
		return "the recovery check did not probe it"
	case tl.Header.Opaque && d.fromRecords:
		return "the server state of a user-supplied lock is not interpreted"
	case p == Order && sharesSessions(&tl.Header):
		return "the threads of a machine share a session"
	case d.definedFor != nil && !d.definedFor(tl):
		return "it is defined for a lock with one holder at a time"
	case p == Starvation && (tl.Readers || tl.MultiKey || tl.Weighted) && !guarantees.Fair:
		return "holds that overlap may keep a waiter out of a lock that is not fair"
	}
	return ""
}

// Properties lists the properties of a lock in the order of their verdicts.
func Properties() []Property { return namesOf(ofLock, func(*definition) bool { return true }) }

// ServerProperties lists those that can be checked where only the server was recorded.
func ServerProperties() []Property {
	return namesOf(ofLock, func(d *definition) bool { return d.onServer })
}

// Members lists the properties that a name stands for: those of a group, or the one property itself. A name that means
// nothing has none.
func Members(p Property) []Property {
	if p == Liveness {
		return []Property{Orphan, LostWakeUp, Starvation, Recovery, SessionExpiry}
	}
	if p == LockCode || About(p) != "" {
		return []Property{p}
	}
	return nil
}

// IsProperty reports whether the name is that of a property, or of a group of them.
func IsProperty(p Property) bool { return len(Members(p)) > 0 }

// Covers reports whether p is q, or a group of which q is a member.
func Covers(p, q Property) bool { return p == q || slices.Contains(Members(p), q) }

// About says in a few words what a property asks for; it is empty for a name that is none.
func About(p Property) string {
	if p == Liveness {
		return "orphan, lost-wakeup, starvation, recovery and session-expiry"
	}
	return cmp.Or(find(ofLock, p).about, find(ofJob, p).about, find(ofLoop, p).about)
}

// AboutFor is About for the subject of a history. It is empty for a property that such a subject does not have.
func AboutFor(p Property, h *history.Header) string { return find(rulesOf(h).properties, p).about }

// Needs says what a lock or its history must have for the property to be checked; "" if it always is.
func Needs(p Property) string { return find(ofLock, p).needs }

// NeedsDecodedData reports whether a workload shows the property only for a lock whose data picklock decodes.
func NeedsDecodedData(p Property) bool { return p != Clobber && find(ofLock, p).fromRecords }

// Challenged reports whether a property that holds could have been broken in this history.
func Challenged(tl *timeline.Timeline, p Property) bool {
	challenged := find(rulesOf(&tl.Header).properties, p).challenged
	return challenged == nil || challenged(tl)
}
