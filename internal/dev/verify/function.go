package verify

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// functionChecks are checks for the facts of jobs and leader loops.
var functionChecks = map[cause.Fact]func(claim) bool{
	cause.Unlocked: func(c claim) bool { return won(c.Event) && !c.hasKey() },
	cause.Working: func(c claim) bool {
		return won(c.Event) && c.Event.Time <= c.To && c.event(func(e *history.Event) bool {
			return e.Process == c.Event.Process && e.Index > c.Event.Index && e.Time < c.To &&
				(e.F == history.Release || e.F == history.Crash)
		}) == nil
	},
	cause.WorkEnded: func(c claim) bool { return c.Event.F == history.Release && c.Event.Command != "" },
	cause.CallEnded: func(c claim) bool { return c.Event.F == history.Return },
	cause.Skipped:   claim.skipped,
	cause.NotReturned: func(c claim) bool {
		return c.Event.Type == history.Invoke && c.event(func(e *history.Event) bool {
			return e.Process == c.Event.Process && e.F == c.Event.F && e.Index > c.Event.Index
		}) == nil
	},
	cause.SkippedDue: func(c claim) bool {
		period := c.Event.Clock.Truncate(c.Header.Job.Every)
		return c.skipped() && c.event(func(e *history.Event) bool {
			return won(e) && e.Time < c.Event.Time && !e.Clock.Before(period)
		}) == nil
	},
	cause.Marked: func(c claim) bool {
		call, _ := c.call(c.request)
		return c.request == c.by && c.made.Before == nil && call.F == history.Release
	},
	cause.LetGo: func(c claim) bool {
		return c.request == c.by && isRequest(c.by) && c.made.After == nil && c.any(func(e *evidence.Entry) bool {
			return e.Client == c.by.Client && c.position(e) < c.position(c.by) && change(e, c.key).After != nil
		})
	},
	cause.OtherKey: func(c claim) bool {
		return c.request == c.by && c.other != c.by && c.Member != c.key &&
			change(c.other, c.Member).After != nil
	},
	cause.SentNothing: func(c claim) bool {
		called := c.event(func(e *history.Event) bool {
			return e.Process == c.Event.Process && e.Type == history.Invoke && e.Time == c.From
		})
		return c.From <= c.To && !c.any(c.sentMeanwhile) && (called != nil || c.any(func(e *evidence.Entry) bool {
			return isRequest(e) && e.Client == c.Event.Node && e.Sent == c.From
		}))
	},
	cause.OnlyRead: func(c claim) bool {
		return c.any(c.sentMeanwhile) && !c.any(func(e *evidence.Entry) bool { return c.sentMeanwhile(e) && e.Writes })
	},
	cause.LeftAlone: func(c claim) bool {
		return !c.any(func(e *evidence.Entry) bool { return c.sentMeanwhile(e) && slices.Contains(words(e), c.key) })
	},
	cause.Renewed:  func(c claim) bool { return c.request == c.by && c.made.Before != nil && c.gaveTTL() },
	cause.DidDuty:  func(c claim) bool { return c.Event.F == history.Duty },
	cause.LateDuty: func(c claim) bool { return c.Event.F == history.Duty },
	cause.NotOwner: func(c claim) bool {
		v := c.valueAt(c.store, c.key, c.Event.Time)
		return c.Event.F == history.Duty && c.other.Client != c.Event.Node && v != nil &&
			v.Data == change(c.other, c.key).After.Data
	},
	cause.Worked: func(c claim) bool { return won(c.Event) },
	cause.Outdated: func(c claim) bool {
		return c.other == c.by && c.position(c.request) < c.position(c.by) && slices.Contains(words(c.request), c.key) &&
			!c.any(func(e *evidence.Entry) bool {
				return e.Call == c.request.Call && c.request.Sent < e.Sent && e.Sent < c.To && slices.Contains(words(e), c.key)
			})
	},
	cause.Refreshed: func(c claim) bool {
		return c.request == c.by && setsTTL(c.made) && c.other.Client != c.by.Client &&
			c.made.After.Data == change(c.other, c.key).After.Data
	},
	cause.SharedLock: func(c claim) bool {
		call, _ := c.call(c.other)
		return won(c.Event) && c.other.Client == c.Event.Node && (call == nil || call.CallID != c.Event.CallID) &&
			c.valueAt(c.store, c.key, cmp.Or(c.To, c.Event.Time)).Data == change(c.other, c.key).After.Data
	},
	cause.DataRead:  func(c claim) bool { return c.accessed(false) },
	cause.DataWrite: func(c claim) bool { return c.accessed(true) },
	cause.Broken:    func(c claim) bool { return c.Event.F == history.Asserted && c.Event.Error != "" },
	cause.Stopped:   func(c claim) bool { return c.Event.F == history.Stop },
}

func (c claim) skipped() bool {
	next := c.event(func(e *history.Event) bool { return e.Index == c.Event.Index+1 })
	return c.Event.F == history.Return && next.F == history.Acquire && next.Type == history.Fail
}

// accessed checks an access to the data, and whether its call had the lock.
func (c claim) accessed(writes bool) bool {
	by := c.Event
	if c.request != nil {
		by, _ = c.call(c.request)
		sets := writes && c.request.Writes && c.request.Reply == "OK" // also to the value that it had
		if c.request.Time != c.To || !slices.Contains(words(c.request), c.Member) ||
			(change(c.request, c.Member).Key != "" || sets) != writes {
			return false
		}
	} else if by.F != history.Access || by.Key != c.Member || by.Accepted != writes || by.Time != c.To {
		return false
	}
	stands := func(x evidence.Change, written time.Duration) bool { // a renewal leaves the lock with its owner
		for _, f := range c.log.Failovers {
			if f.From == x.Store && written <= f.Time && f.Time <= c.To {
				x.Store = f.To
			}
		}
		now := c.valueAt(x.Store, x.Key, c.To)
		return now == x.After || c.Count == cause.WithLock && now != nil && now.Data == x.After.Data
	}
	locked := c.any(func(e *evidence.Entry) bool {
		call, _ := c.call(e)
		return call != nil && call.CallID == by.CallID && slices.ContainsFunc(e.Changes, func(x evidence.Change) bool {
			return x.After != nil && slices.Contains(c.Header.LockKeys, x.Key) && stands(x, e.Time)
		})
	})
	return c.Count == 0 || locked == (c.Count == cause.WithLock)
}

func (c claim) sentMeanwhile(e *evidence.Entry) bool {
	return c.mayBeOwn(e) && c.From < e.Sent && e.Sent < c.To
}

// mayBeOwn is sentBy for a fact about what was not sent. The requests of work in the background are recorded for other
// calls of its machine, so only a call with work of its own is known to be another thread.
func (c claim) mayBeOwn(e *evidence.Entry) bool {
	_, inBackground := c.log.Origins[c.Event.CallID]
	if c.sentBy(e) || !inBackground || !isRequest(e) || e.Client != c.Event.Node {
		return c.sentBy(e)
	}
	call, _ := c.call(e)
	return c.event(func(x *history.Event) bool { return won(x) && x.CallID == call.CallID }) == nil
}

// hasKey reports whether, at the clause's event, a key with a TTL or an ephemeral node was as its process had left it.
func (c claim) hasKey() bool {
	return c.any(func(e *evidence.Entry) bool {
		return c.mayBeOwn(e) && e.After < c.Event.Index && slices.ContainsFunc(e.Changes, func(x evidence.Change) bool {
			return x.After != nil && (x.After.Deadline != 0 || x.After.Ephemeral) && strings.HasPrefix(x.Key, c.Member) &&
				(len(c.Header.LockKeys) == 0 || slices.Contains(c.Header.LockKeys, x.Key)) &&
				c.valueAt(x.Store, x.Key, c.Event.Time) == x.After
		})
	})
}
