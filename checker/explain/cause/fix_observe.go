package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

func ofRun(f Facts) traits {
	return failedOver.when(len(f.Log.Failovers) > 0) |
		sentWait.when(anyRequest(f, func(e *ledger.Entry) bool { return ledger.Verb(e.Args) == "WAIT" }))
}

func ofClause(f Facts, c *Clause) traits {
	switch h := &f.History.Header; c.Fact {
	case Deleted, Changed:
		return ofWrite(f, c) | wasDeleted.when(c.Fact == Deleted)
	case Replied:
		return ofReply(c) | waitEnded.when(stoppedWaiting(f, c)) | keptConnection.when(followsTimeout(f, c))
	case TTLSet, Renewed:
		return ofLease(f, c)
	case Stayed:
		return ofLeftover(f, c)
	case OtherKey:
		return ofNames(f, c)
	case Unlocked:
		return knewItHadNoLock.when(f.Has(Replied) && !h.Checks.FailsOpen && skipsRelease(f, c.Event))
	case Declined, Unsuccessful:
		return sentInVain | otherToken.when(c.Member != "")
	case Interrupted:
		return noRenewalCited.when(!f.Has(Wrote, Returned))
	case NotOwner:
		return ofDuty(f, c)
	case Silent:
		return sentNothing
	case Refreshed:
		return inScript.when(ledger.Verb(c.Request.Args) == "EVAL")
	case Prolonged:
		return prolonged
	case Wrote:
		return recreated.when(c.Role == ledger.Renewal && f.Has(Interrupted))
	case SameToken:
		return sharedInProcess.when(c.Request.Client == c.Other.Client)
	case Acquired:
		return inScript.when(f.Has(Present) && slices.ContainsFunc(f.Requests(f.Op(c.Event)), testsAndAdds))
	case LetGo:
		return beforeTheWork.when(f.Has(Working) && c.Request.Sent < f.Find(Working).Event.Time) |
			earlierAttempt.when(c.Request.Sent <= c.Value.Previous.Writer.Sent)
	case ExpiredAtOnce:
		return zeroTTL.when(!c.Request.AbsoluteExpiry())
	case CallEnded:
		return exitsWithError.when(c.Event.Error != "" && h.Loop != nil && h.Loop.Restarts == 0)
	case Worked:
		return keyExpired.when(f.Has(Expired))
	}
	return 0
}

func ofWrite(f Facts, c *Clause) traits {
	e, old := c.Request, c.Value.Previous
	refused := slices.ContainsFunc(f.Requests(e.Op), func(x *ledger.Entry) bool {
		return x.Number < e.Number && x.Writes && x.Versions == nil && x.Nested == nil && x.Mentions(old.Key)
	})
	unique := anyVersion(f, func(v *ledger.Version) bool {
		return v.Key == old.Key && v.Exists() && v.Value.Data != old.Value.Data
	})
	expires := old.Value.Deadline != 0
	return inScript.when(ledger.Verb(e.Args) == "EVAL") | readFirst.when(f.Has(Read)) | hasTTL.when(expires) |
		afterRefusal.when(refused && (expires || old.Value.Ephemeral)) | uniqueTokens.when(unique) |
		sentTheirToken.when(!old.IsNode() && e.Client == c.Other.Client && slices.Contains(e.Args, old.Value.Data)) |
		setOnlyTTL.when(c.Value.Exists() && c.Value.Writer != e && !old.IsNode()) | ownLock.when(e.Client == c.Other.Client)
}

func ofReply(c *Clause) traits {
	e := c.Request
	switch {
	case !e.Answered(c.To) || e.Rejected():
		return requestFailed | errorReply.when(e.Answered(c.To) && e.Faults == nil)
	case e.Versions == nil:
		return wasRefused
	}
	return renewedForeign.when(c.Value != nil)
}

// stoppedWaiting reports whether the client got past a failed request, so that it needs no further timeout.
func stoppedWaiting(f Facts, c *Clause) bool {
	e := c.Request
	return ofReply(c).has(requestFailed) &&
		(e.Failed(c.To) || e.Closed != 0 && e.Closed <= c.To || f.Has(RenewerEnded))
}

// followsTimeout reports whether a request used a connection on which an earlier call had failed without its reply.
// Unless the client discards that reply, it reads it as the next one. A refusal explains a failure by itself.
func followsTimeout(f Facts, c *Clause) bool {
	e := c.Request
	return e.Conn != 0 && !ofReply(c).has(wasRefused) && anyRequest(f, func(earlier *ledger.Entry) bool {
		end := f.Result(earlier.Op)
		return earlier.Conn == e.Conn && f.Failed(earlier.Op) && !f.Late(earlier) && end.Index <= e.SentAfter &&
			!earlier.Answered(end.Time)
	})
}

func ofLease(f Facts, c *Clause) traits {
	lease, ttl, key := f.History.Header.Lease, c.Value.Value.TTL, c.Value.Key
	late := f.Has(LeftAlone) && anyRequest(f, func(e *ledger.Entry) bool {
		return e.Op == c.Request.Op && e.Op != ledger.None && e.Sent >= c.Request.Time+ttl && e.Addresses(key) &&
			!slices.Equal(e.Stack, c.Request.Stack) && !e.OnlyReads() // another attempt to acquire is no renewal
	})
	return shortTTL.when(ttl > 0 && ttl < lease-lease/10) | wrongUnit.when(isInOtherUnit(ttl, lease)) |
		relativeTTL.when(!c.Request.AbsoluteExpiry()) | renewsTooLate.when(late) | longTTL.when(ttl > 2*lease)
}

// isInOtherUnit reports whether a TTL is the lease's number in another unit. One that is only far longer, such as a day
// for a lease of 30 s, is not.
func isInOtherUnit(ttl, lease time.Duration) bool {
	for scaled := ttl / 1000; scaled > 0; scaled /= 1000 {
		if (scaled - lease).Abs() <= lease/50 {
			return true
		}
	}
	return ttl < lease/500 // the nearest that rounding brings seconds to milliseconds
}

func ofLeftover(f Facts, c *Clause) (t traits) {
	v, writer := c.Value, c.Request
	t = inCollection.when(v.Value.Collection)
	for earlier := v.Previous; v.Value.Deadline == 0 && earlier.Exists(); earlier = earlier.Previous {
		t |= ttlRemoved.when(earlier.Value.Deadline != 0)
	}
	if writer.Op == ledger.None {
		return t
	}
	own := releases(f, f.Invocation(writer.Op))
	for _, e := range own {
		w := e.Written(v.Key)
		t |= partlyReleased.when(w != nil) | delaysRetry.when(w.Exists() && w.TTLSet == w && e.Direct) |
			releasedLate.when(w != nil && w == v.End())
	}
	tries := anyRequest(f, func(e *ledger.Entry) bool {
		return f.RoleOf(e) == ledger.Release && e.Addresses(v.Key) ||
			slices.ContainsFunc(e.Versions, func(w *ledger.Version) bool { return !w.Exists() && f.IsLockKey(w.Key) })
	})
	ended := cmp.Or(f.Find(CallEnded), f.Find(Skipped))
	for w := v; ended != nil && w.Exists(); w = w.Next {
		t |= stillRenewed.when(w.TTLSet == w && w.By != writer && w.By.Sent > ended.Event.Time &&
			w.By.Client == writer.Client && f.InBackground(w.By))
	}
	sent := slices.ContainsFunc(f.ReleaseOf(writer.Op), func(e *ledger.Entry) bool {
		return (e.Addresses(v.Key) || slices.Contains(own, e)) && !e.OnlyReads()
	})
	return t | noRelease.when(!sent) |
		neverReleases.when(!tries && v.Value.Deadline != 0 && ended != nil && ended.Event.Error == "")
}

func ofNames(f Facts, c *Clause) traits {
	x, y := c.Value.Key, c.Member
	if strings.ReplaceAll(x, c.Request.Client, c.Other.Client) == y {
		return nameHasHost
	}
	now := f.LastEvent(c.Request.Sent, func(e *history.Event) bool { return e.Node == c.Request.Client && e.ByClient() })
	return nameHasTime.when(!c.Value.IsNode() && now != nil && timeIn(x, now.Clock) != timeIn(y, now.Clock))
}

// releases lists what the call of an event sent for its lock after its work.
func releases(f Facts, of *history.Event) []*ledger.Entry {
	return ledger.Filter(f.ReleaseOf(f.Op(of)), func(e *ledger.Entry) bool {
		return slices.ContainsFunc(f.History.Header.LockKeys, e.Addresses)
	})
}

// skipsRelease reports whether a call returned without an error, and without having tried to release.
func skipsRelease(f Facts, work *history.Event) bool {
	call := f.Index.CallOf(work)
	if call == nil || !call.Returned {
		return false
	}
	end := &f.History.Events[call.End]
	return end.Error == "" && len(releases(f, work)) == 0 && len(f.FailedConnections(work.Node, work.Time, end.Time)) == 0
}

// testsAndAdds reports whether a script read a key and wrote it.
func testsAndAdds(e *ledger.Entry) bool {
	return len(e.Versions) > 0 && slices.ContainsFunc(e.Nested, func(c evidence.Command) bool {
		return !c.Writes && slices.Contains(c.Args, e.Versions[0].Key)
	})
}

func anyRequest(f Facts, test func(*ledger.Entry) bool) bool {
	return slices.ContainsFunc(f.Entries, func(e *ledger.Entry) bool { return e.IsRequest() && test(e) })
}

func anyVersion(f Facts, test func(*ledger.Version) bool) bool {
	return slices.ContainsFunc(f.Entries, func(e *ledger.Entry) bool { return slices.ContainsFunc(e.Versions, test) })
}
