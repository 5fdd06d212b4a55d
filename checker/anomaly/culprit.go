package anomaly

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// illegalOverlap picks, from holds that are not linearizable, the grant that is wrong and the hold that it should have
// waited for.
func (r *Report) illegalOverlap(holds []*hold) *Anomaly {
	servers := r.serverEvents()
	culprit := r.wrongGrant(servers, holds)
	rivals := holdersAt(holds, culprit)
	if rivals == nil {
		return overlapOfLast(holds)
	}
	expiry := func(h *hold) time.Duration { return r.expiryOf(h, servers.decidedAt(h)).Time }
	holder := slices.MaxFunc(rivals, func(a, b *hold) int { return cmp.Compare(expiry(a), expiry(b)) })
	return overlapOfLast([]*hold{holder, culprit})
}

// wrongGrant is the last of the holds, unless only its reply was last.
//
// Say c1 wins a lease of 10 s at 0 s, and hears of it at 14 s. c2 and c3 have waited since 1 s, and both enter at 11 s.
// Until c1's acquire returns, the grant to c2 could be from 1 s, and the history is linearizable. But the grant to c1
// was legal, and the wrong one is that to c3.
func (r *Report) wrongGrant(servers *serverEvents, holds []*hold) *hold {
	decided := slices.Clone(holds)
	slices.SortStableFunc(decided, func(a, b *hold) int { return cmp.Compare(servers.decidedAt(a), servers.decidedAt(b)) })
	last := holds[len(holds)-1]
	if decided[len(decided)-1] == last {
		return last
	}
	checked := true
	culprit := decided[sort.Search(len(decided)-1, func(i int) bool {
		some := slices.Clone(decided[:i+1])
		slices.SortFunc(some, func(a, b *hold) int { return cmp.Compare(a.grant.Index, b.grant.Index) })
		illegal, ended := r.searchGrants(some)
		checked = checked && ended
		return illegal != nil
	})]
	if !checked || holdersAt(holds, culprit) == nil {
		return last
	}
	return culprit
}

// holdersAt lists the holds that were open when another was granted.
func holdersAt(holds []*hold, granted *hold) (open []*hold) {
	for _, h := range holds {
		if h.grant.Index < granted.grant.Index && h.end.order > at(granted.grant).order {
			open = append(open, h)
		}
	}
	return open
}

// decidedAt is the time of the last write of an acquire. Without one, or in a queue of nodes, only its return is known.
func (s *serverEvents) decidedAt(h *hold) time.Duration {
	for _, e := range slices.Backward(s.requestsDuring(h)) {
		if !s.ephemeral && len(lockKeysOf(e)) > 0 {
			return e.Time
		}
	}
	return h.grant.Time
}
