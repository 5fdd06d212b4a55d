package foreign

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

// sharing is what a history shows about the processes of a group acting for each other.
//
// For example, process 0 acquires a lock, and process 1 of the same owner releases it. That is a handoff, unless
// process 0 later releases the hold too. Then process 0 relied on it until that call, and the first release is
// premature: a lock that cannot tell the two processes apart would accept it as well.
type sharing struct {
	forOthers []*call // the renewals and releases of another's hold, except those that failed or were premature
	premature []*call
	// doubtful counts the premature releases for which the only evidence is a release after an acquire that failed,
	// or whose outcome is unknown. That may be a cleanup, as in a finally block, and not the end of the earlier hold.
	doubtful int
	// toldApart says that the lock has refused one process what it allows the holder: a re-entry or a release.
	toldApart bool
}

// member is the state of one process with one lock.
type member struct {
	count      int   // its holds that nobody has released
	releasedBy *call // of another process, which has ended its latest hold
	retrying   bool  // its latest release had no certain result
	refused    bool  // its latest acquire has failed, after that hold was ended
	granted    bool  // one of those holds is certain, and not just an acquire of unknown outcome
}

// groupHold is the state of one group with one lock.
type groupHold struct {
	nested  bool      // the group can have several holds at once
	holders []*member // one for each hold, the latest last
	members map[int]*member
	refused bool    // another process has failed to release the latest hold
	unsure  *member // whose release of the latest hold has an unknown outcome
}

func (in *interpretation) findSharing(g grouping) (found sharing) {
	// Calls without a key get their locks only after the clients are known. Until then a renewal is on its group's latest
	// lock, and if a release has no key, all locks count as one.
	hasKeys := !requestedLocks(in.calls)[DefaultLock]
	merged := hasKeys &&
		slices.ContainsFunc(in.calls, func(c call) bool { return c.F == history.Release && c.Key == DefaultLock })
	holds, latestLock := map[clientLock]*groupHold{}, map[string]string{}
	stateOf := func(c *call) (*groupHold, *member) {
		id := clientLock{g.clients[c], c.Key}
		if merged {
			id.lock = DefaultLock
		} else if hasKeys && c.Key == DefaultLock {
			id.lock = latestLock[id.client]
		}
		if holds[id] == nil {
			holds[id] = &groupHold{nested: in.Reentrant || in.Header.Permits > 1 || merged, members: map[int]*member{}}
		}
		h := holds[id]
		h.members[c.Process] = cmp.Or(h.members[c.Process], &member{})
		return h, h.members[c.Process]
	}
	isPremature := map[*call]bool{}
	in.replay(func(c *call) {
		if !c.renews() && c.F != history.Release {
			return
		}
		h, caller := stateOf(c)
		switch {
		case caller.count > 0:
		case c.F == history.Release && caller.releasedBy != nil && !caller.retrying && !h.isGranted():
			found.premature = append(found.premature, caller.releasedBy)
			isPremature[caller.releasedBy], caller.releasedBy = true, nil
			if caller.refused || len(h.holders) > 0 {
				found.doubtful++
			}
			return
		case !c.failed() && (len(h.holders) > 0 || h.unsure != nil && h.unsure != caller):
			found.forOthers = append(found.forOthers, c)
		}
		// Without a later success, the hold may have expired before the refusal.
		found.toldApart = found.toldApart || h.refused && c.succeeded()
		if c.F == history.Release {
			h.refused = h.refused || h.refusesNonHolder(caller, c)
			h.release(caller, c)
		}
	}, func(c *call) {
		if !acquires(c.F) {
			return
		}
		h, caller := stateOf(c)
		caller.refused = c.failed()
		if !c.failed() {
			h.acquire(caller, c)
			latestLock[g.clients[c]] = c.Key
		} else if c.F == history.TryAcquire && in.Reentrant && h.refusesNonHolder(caller, c) {
			found.toldApart = true
		}
	})
	found.forOthers = slices.DeleteFunc(found.forOthers, func(c *call) bool { return isPremature[c] })
	return found
}

func (h *groupHold) isGranted() bool {
	return slices.ContainsFunc(h.holders, func(holder *member) bool { return holder.granted })
}

func (h *groupHold) refusesNonHolder(caller *member, c *call) bool {
	return c.failed() && !c.result.Inconclusive && caller.count == 0 && len(h.holders) > 0
}

func (h *groupHold) acquire(caller *member, c *call) {
	caller.granted = c.succeeded() || caller.granted && caller.count > 0
	caller.retrying, h.refused, h.unsure = false, false, nil
	h.nested = h.nested || c.Read
	switch {
	case h.nested:
		h.holders = append(h.holders, caller)
		caller.count++
	case c.succeeded():
		h.holders = []*member{caller}
		caller.count, caller.releasedBy = 1, nil
	case caller.count == 0: // it may have had no effect, so it does not replace the latest hold
		h.holders = slices.Insert(h.holders, 0, caller)
		caller.count = 1
	}
}

// release ends the caller's own hold, or else the latest one of its group.
func (h *groupHold) release(caller *member, c *call) {
	refused := c.failed() && !c.result.Inconclusive
	caller.retrying = !c.succeeded() && !refused
	if c.failed() && !refused {
		return
	}
	if c.succeeded() {
		h.unsure = nil
	} else if !refused && len(h.holders) > 0 {
		h.unsure = caller
	}
	own := -1
	if caller.count > 0 {
		caller.count--
		own = slices.Index(h.holders, caller)
	} else {
		caller.releasedBy = nil
	}
	switch last := len(h.holders) - 1; {
	case own >= 0:
		h.holders = slices.Delete(h.holders, own, own+1)
	case last >= 0 && !refused:
		h.holders[last].count--
		h.holders[last].releasedBy, h.holders[last].refused = c, false
		h.holders = h.holders[:last]
	}
}
