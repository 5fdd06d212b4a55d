package checker

import (
	"time"

	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Claim is a believed hold: the time in which a client may rightly think that a lock is its own. What starts and ends
// one is told in the documentation of package timeline. The verdict on mutual exclusion is about exactly these.
type Claim struct {
	Lock    string
	Process int
	Node    string
	// Start and End bound the claim in simulated time. They are equal where a claim ended at the instant at which it
	// began.
	Start, End time.Duration
	// Acquire is the index of the event by which the outermost acquire returned.
	Acquire int64
	// EndEvent is the index of the event that ended the claim, 0 where no event did: at a deadline and at the end of
	// the history.
	EndEvent int64
	Ending   timeline.Ending
	Token    int64 // fencing token, 0 = none
	// Read, Keys and Permits are those of the acquire, see history.Event.
	Read    bool
	Keys    string
	Permits int `json:",omitzero"`
}

// Claims lists the claims of all locks, lock by lock in order of their names, each lock's by their start.
func Claims(tl *timeline.Timeline) []Claim {
	var claims []Claim
	for _, log := range tl.Locks {
		for i := range log.Claims {
			claims = append(claims, describeClaim(tl, log, &log.Claims[i]))
		}
	}
	return claims
}

func describeClaim(tl *timeline.Timeline, log *timeline.Lock, c *timeline.Claim) Claim {
	p := &tl.Clients[c.Client]
	exported := Claim{
		Lock: log.Key, Process: p.Process, Node: p.Node, Start: c.Start.Time, End: c.End.Time,
		Acquire: tl.Events[tl.Operations[c.Acquire].Ret].Index, Ending: c.Ending, Token: c.Token,
		Read: c.Read, Keys: tl.Events[tl.Operations[c.Acquire].Call].Keys,
		Permits: tl.Events[tl.Operations[c.Acquire].Call].Permits,
	}
	if at := c.End.Position; at >= 0 && at < len(tl.Events) {
		exported.EndEvent = tl.Events[at].Index
	}
	return exported
}

// Conflicts reports whether a claim of this timeline cannot be open together with some others of its lock.
func Conflicts(tl *timeline.Timeline, c Claim, others []Claim) bool {
	accessOf := func(c Claim) timeline.Access { return tl.AccessFor(c.Process, c.Keys, c.Read, c.Permits) }
	if len(others) == 1 { // the usual case needs no allocation
		return !exclusion.Admits(tl, accessOf(c), []*timeline.Claim{{Access: accessOf(others[0])}})
	}
	holders := make([]*timeline.Claim, len(others))
	for i := range others {
		holders[i] = &timeline.Claim{Access: accessOf(others[i])}
	}
	return !exclusion.Admits(tl, accessOf(c), holders)
}
