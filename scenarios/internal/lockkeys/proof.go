package lockkeys

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
)

// mostEarlyKeys bounds the trials for keys that are gone before the work, each of which needs two of its own.
const mostEarlyKeys = 16

// experiment is the runs of one setting.
type experiment struct {
	Observation

	lab     Lab
	setting Setting
	lease   time.Duration
}

func (x *experiment) try(t Trial) Result { return x.lab.Try(x.setting, t) }

// prove returns the lock keys of the holder's call, in the order in which it wrote them.
func (x *experiment) prove() ([]string, Basis) {
	blockers, free := x.blockers(Trial{})
	if locks := x.withoutMarks(blockers); locks != nil {
		return locks, KeptOut
	} else if !free.Works { // something other than a key keeps the rival out
		return nil, ""
	}
	// A lock whose name contains the host keeps out only that host.
	onHost, _ := x.blockers(Trial{SameHost: true})
	if locks := x.withoutMarks(onHost); locks != nil {
		return locks, KeptOut
	} else if blockers != nil {
		return blockers, KeptOut
	}
	if beside := x.try(Trial{KeepsStore: true, Due: free.Time}); beside.Works {
		return x.brokenLock(free, beside)
	}
	// The lock's name can come from the store. Without the holder's writes there, the rival has taken another lock.
	withStore, _ := x.blockers(Trial{KeepsStore: true})
	if locks := x.withoutMarks(withStore); locks != nil {
		return locks, KeptOut
	}
	return nil, ""
}

// blockers finds each key that keeps a rival out by itself. free is the rival beside none of them.
func (x *experiment) blockers(t Trial) (found []string, free Result) {
	// A constructor may have taken the lock, and a rival may need some of the keys as its data.
	for i, suspect := range []func(Key) bool{
		func(k Key) bool { return k.AtWork && k.Written },
		func(k Key) bool { return k.AtWork },
		func(k Key) bool { return k.AtWork && k.Created },
		func(k Key) bool { return k.AtWork && k.Released },
	} {
		suspects := names(x.Keys, suspect)
		if i > 0 && slices.Equal(suspects, t.Removed) {
			continue
		}
		t.Removed = suspects
		if free = x.try(t); free.Works {
			t.Due = free.Time
			return x.bisect(t, suspects), free
		}
	}
	return nil, free
}

// bisect finds the blockers among some of the keys that a trial removes.
func (x *experiment) bisect(t Trial, kept []string) []string {
	beside := t
	switch beside.Removed = without(t.Removed, kept); {
	case len(kept) == 0 || x.try(beside).Works:
		return nil
	case len(kept) == 1:
		return []string{kept[0]}
	}
	return append(x.bisect(t, kept[:len(kept)/2]), x.bisect(t, kept[len(kept)/2:])...)
}

// withoutMarks leaves out the keys that are meant to stay, such as a receipt that is written before the work.
func (x *experiment) withoutMarks(blockers []string) []string {
	return names(x.Keys, func(k Key) bool {
		ends := k.Released || k.Ephemeral || k.TTL > 0 && k.TTL <= tolerance.LeftoverLeases*x.lease
		return ends && slices.Contains(blockers, k.Name)
	})
}

// brokenLock finds the lock of a program whose rival works beside the holder, with nothing removed.
func (x *experiment) brokenLock(free, beside Result) ([]string, Basis) {
	early := names(x.Keys, func(k Key) bool { return k.Created && !k.AtWork })
	early = slices.DeleteFunc(early[:min(len(early), mostEarlyKeys)], func(key string) bool {
		unhindered := x.try(Trial{FreezeAt: key, Removed: []string{key}})
		return !unhindered.Works || x.try(Trial{FreezeAt: key, Due: unhindered.Time}).Works
	})
	if len(early) > 0 {
		return early, KeptOut
	}
	refused := names(x.Keys, func(k Key) bool {
		competes := func(key string) bool { return keys.Place(key) == keys.Place(k.Name) }
		return k.AtWork && k.Released && slices.ContainsFunc(free.Has, competes) && !slices.ContainsFunc(beside.Has, competes)
	})
	if refused != nil {
		return refused, Refused
	}
	if len(names(x.Keys, func(k Key) bool { return !k.Foreign })) > 1 {
		return nil, ""
	}
	return names(x.Keys, func(k Key) bool {
		return k.Written && (k.Released || k.Ephemeral || isLease(k.TTL, x.lease))
	}), OnlyKey
}

// key is the zero value if the call has not met it.
func (x *experiment) key(name string) Key {
	if i := slices.IndexFunc(x.Keys, func(k Key) bool { return k.Name == name }); i >= 0 {
		return x.Keys[i]
	}
	return Key{}
}
