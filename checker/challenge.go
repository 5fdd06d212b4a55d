package checker

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/subject"
)

// challenges has what a history must contain before a property can be broken in it. For example, a job whose calls
// never meet keeps mutual exclusion even without a lock. A property has no entry if its own verdict is unknown in such
// a history, as those of a lock are.
var challenges = subject.Table[map[Property]func(*Timeline) bool]{
	Job: map[Property]func(*Timeline) bool{
		MutualExclusion:  (*Timeline).calledDuringWork,
		GrantExclusivity: (*Timeline).followsLock,
		ReleaseByOwner:   (*Timeline).outlivedItsLock,
		Orphan:           (*Timeline).calledAfterReleaseWasDue,
		Recovery:         (*Timeline).owedWorkAfterFault,
		Invariant:        func(tl *Timeline) bool { return tl.hasFault() || tl.callsOverlap() },
	},
	Loop: map[Property]func(*Timeline) bool{
		MutualExclusion: (*Timeline).callsOverlap,
		OneLeader:       (*Timeline).callsOverlap,
		Recovery:        (*Timeline).hasFault,
	},
}

// Challenged reports whether a property that holds could have been broken in this history.
func (tl *Timeline) Challenged(p Property) bool {
	challenge := challenges.For(subject.Of(&tl.Header))[p]
	return challenge == nil || challenge(tl)
}

func (tl *Timeline) hasFault() bool { return len(tl.impacts) > 0 }

func (tl *Timeline) callsOverlap() bool {
	calls := tl.owners.Calls()
	for i := 1; i < len(calls); i++ {
		if calls[i].Begin < calls[i-1].End {
			return true
		}
	}
	return false
}

// calledDuringWork reports whether a call wanted an input while another worked on it.
func (tl *Timeline) calledDuringWork() bool {
	return slices.ContainsFunc(tl.works(), func(w claim) bool {
		return slices.ContainsFunc(tl.owners.Calls(), func(c *keys.Call) bool {
			return decidedAt(c) > w.start.position && tl.instantOf(c.Begin).before(w.end) && tl.inputsOf(c)&w.keys != 0
		})
	})
}

// outlivedItsLock reports whether another machine took a lock between the start of a call's work and its return.
func (tl *Timeline) outlivedItsLock() bool {
	return tl.followsLock() && slices.ContainsFunc(tl.owners.Calls(), func(c *keys.Call) bool {
		byRival := func(t *ownership.Tenure) bool {
			w := t.Taken()
			return c.Work < w.Position && w.Position <= c.End && w.Created && w.Machine != c.Node &&
				(w.Call == nil || tl.inputsOf(w.Call)&tl.inputsOf(c) != 0)
		}
		return c.Work != none && c.Returned && slices.ContainsFunc(tl.owners.Tenures(), byRival)
	})
}

// explainsSkips reports whether a call that a leaked lock keeps out can be told from one that has nothing to do.
func (tl *Timeline) explainsSkips() bool { return !tl.Header.Job.MaySkip || tl.followsLock() }

// calledAfterReleaseWasDue reports whether, without a fault, a call began when an earlier one had to have released.
func (tl *Timeline) calledAfterReleaseWasDue() bool {
	calls, firstFault := tl.owners.Calls(), tl.firstObstruction()
	return tl.owners.Complete() && tl.explainsSkips() && slices.ContainsFunc(calls, func(c *keys.Call) bool {
		return c.Work != none && c.Returned && slices.ContainsFunc(calls, func(later *keys.Call) bool {
			return later.Begin < firstFault && tl.testsRelease(c, later)
		})
	})
}

// owedWorkAfterFault reports whether the history goes on after a fault until the job has to work again.
func (tl *Timeline) owedWorkAfterFault() bool {
	return tl.hasFault() && tl.explainsSkips() &&
		tl.timeAt(len(tl.Events))-tl.impacts[0].From >= tl.Header.Job.Every/markerPart
}

// testsRelease reports whether a later call wanted the lock of c when c had to have released it.
func (tl *Timeline) testsRelease(c, later *keys.Call) bool {
	due := tl.timeAt(c.End) + max(tl.Header.Lease/releasePart, tl.Header.Job.Every)
	return later.Time > due && tl.inputsOf(later)&tl.inputsOf(c) != 0 && !tl.ignoredLock(later)
}

// ignoredLock reports whether a call returned without a request for the lock, such as one for an order that is paid.
func (tl *Timeline) ignoredLock(c *keys.Call) bool { return c.Returned && tl.Events[c.End].Aside }
