package accepted

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/impact"
	"github.com/picklock-dev/picklock/internal/base/keys"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// condition limits a renaming to the seeds that had the mistake, so that an old entry does not hide other bugs.
type condition func(facts) bool

type (
	facts  = cause.Facts
	clause = cause.Clause
)

func (c condition) and(d condition) condition { return func(f facts) bool { return c(f) && d(f) } }
func not(c condition) condition               { return func(f facts) bool { return !c(f) } }
func cites(fact cause.Fact) condition         { return func(f facts) bool { return f.Has(fact) } }
func violates(kind string) condition          { return func(f facts) bool { return f.Violation.Kind == kind } }

func where(fact cause.Fact, test func(facts, *clause) bool) condition {
	return func(f facts) bool { return f.Has(fact) && test(f, f.Find(fact)) }
}

func anyEntry(test func(*ledger.Entry) bool) condition {
	return func(f facts) bool { return slices.ContainsFunc(f.Entries, test) }
}

func always(facts) bool                   { return true }
func exclusive(f facts) bool              { return f.Mutex }
func renews(f facts) bool                 { return f.History.Header.Renews }
func onZooKeeper(f facts) bool            { return f.OnZooKeeper() }
func failedOver(f facts) bool             { return len(f.Log.Failovers) > 0 }
func noLockKey(f facts) bool              { return ofApplication(f) && !f.Index.LockKnown() }
func jobOnSeveralServers(f facts) bool    { return ofApplication(f) && f.Log.Servers > 1 }
func keyWasSpelledOtherwise(f facts) bool { return f.Log.Qualified != nil || f.Log.LockKeys != nil }
func failedRelease(f facts) bool          { return f.Find(cause.Faulted, ledger.Release) != nil }
func clockCleared(f facts) bool           { return f.ClockSuspected && !f.Has(cause.NeedsClock) }

func clockChanged(f facts) bool {
	return f.LastFault(f.Violation.To, impact.Impact.ChangesClock) != nil
}

func reclassified(f facts) bool { return formerClasses[f.Violation.Kind] != "" }

// hadNoFinder is true of the causes that were not looked for in the runs of a built-in lock.
func hadNoFinder(f facts) bool {
	return f.Has(cause.Faulted, cause.Lapsed) || slices.Contains([]string{
		checker.KindClobbered, checker.KindEarlyGrant, checker.KindWrongCount, checker.KindUngranted,
		checker.KindIllegalDenial, checker.KindHolderRefused,
	}, f.Violation.Kind)
}

// takenForZooKeeper is true of a fair built-in lock on Redis, which was given the bug patterns of ZooKeeper.
func takenForZooKeeper(f facts) bool {
	checks := f.History.Header.Checks
	return decoded(f) && checks != nil && checks.Fair && !f.OnZooKeeper()
}

// hadNoCalls is true of an unlisted client that writes from its own goroutine. Its requests counted as background ones.
func hadNoCalls(f facts) bool {
	return f.Log.Libraries != nil && !slices.ContainsFunc(f.Entries, func(e *ledger.Entry) bool { return e.Direct })
}

// besideOtherCall is true if another call of the same machine asked for the lock during the cited one. Its requests
// counted as those of both.
func besideOtherCall(f facts) bool {
	work := cmp.Or(f.Find(cause.Unlocked), f.Find(cause.Working))
	if work == nil {
		return false
	}
	return slices.ContainsFunc(f.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == work.Event.Node && !f.From(e, work.Event.Process) &&
			e.SentAfter >= work.Event.CallID && e.Sent <= max(work.Event.Time, work.To) &&
			slices.ContainsFunc(f.History.Header.LockKeys, e.Addresses)
	})
}

// nodeThreadsShareMachine is true if one process in Node had several threads. A request from the callback of a reply
// then belonged to none of their calls.
func nodeThreadsShareMachine(f facts) bool {
	if !cause.Matches("node/*", f.History.Header.Implementation) {
		return false
	}
	threads := map[string]int{} // by machine, since its last crash
	for _, e := range f.History.Events {
		other, used := threads[e.Node]
		switch {
		case e.F == history.Crash:
			delete(threads, e.Node)
		case e.Type != history.Invoke:
		case used && other != e.Process:
			return true
		default:
			threads[e.Node] = e.Process
		}
	}
	return false
}

// guestSharedSession is true if threads in Java or Python used one ZooKeeper session. A request from a callback, or
// through the Java client 3.4, counted for the first thread that was in a call.
func guestSharedSession(f facts) bool {
	if !cause.Matches("java/* python/*", f.History.Header.Implementation) {
		return false
	}
	threads := map[int64]int{} // by session
	for _, e := range f.Entries {
		if e.Session == 0 || e.Process == ledger.None {
			continue
		} else if other, used := threads[e.Session]; used && other != e.Process {
			return true
		}
		threads[e.Session] = e.Process
	}
	return false
}

// workedInBackground is true if the cause cites work that a call has left behind. It did not count as that call's.
func workedInBackground(f facts) bool {
	return slices.ContainsFunc(f.Clauses, func(c clause) bool {
		return c.Event != nil && f.Log.Origins[c.Event.CallID] != 0
	})
}

// identifier matches a word that is too long to be part of a key by chance.
var identifier = regexp.MustCompile(`\w{8,}`)

// lockNamedByStore is true if a lock key contains an ID that a call has written to the store. It was not proved.
func lockNamedByStore(f facts) bool {
	namesLock := func(id string) bool {
		return slices.ContainsFunc(f.Slots, func(s ledger.Slot) bool {
			return f.IsLockKey(s.Key) && strings.Contains(s.Key, id)
		})
	}
	return slices.ContainsFunc(f.History.Events, func(e history.Event) bool {
		return e.F == history.Access && e.Accepted && slices.ContainsFunc(identifier.FindAllString(e.Value, -1), namesLock)
	})
}

func failedExtend(f facts) bool {
	return f.Find(cause.Faulted, ledger.Renewal) != nil ||
		f.Violation.Kind == checker.KindNotExtended && f.Has(cause.Deleted, cause.Changed)
}

func waiterHadLeft(f facts) bool {
	return f.LastEvent(cause.StateTime(f.Violation), func(e *history.Event) bool {
		return ledger.Acquires(e) && e.Type != history.Invoke && e.Type != history.OK && e.Time >= f.Violation.From
	}) != nil
}

func besideData(f facts) bool {
	return slices.ContainsFunc(f.Slots, func(s ledger.Slot) bool { return !f.Directories[s.Key] && !f.IsLockKey(s.Key) })
}

func hitOwnMachine(f facts) bool {
	return slices.ContainsFunc(f.Clauses, func(c clause) bool {
		return (c.Fact == cause.Deleted || c.Fact == cause.Changed) && ledger.SameClient(c.Request, c.Other)
	})
}

var (
	decoded       condition = func(f facts) bool { return !f.History.Header.Opaque }
	ofApplication condition = func(f facts) bool { return f.History.Header.Function() != "" }
	// Early releases took an application's data for its lock.
	severalKeys = ofApplication.and(func(f facts) bool {
		all := ledger.Filter(f.Slots, func(s ledger.Slot) bool { return !f.Directories[s.Key] })
		return slices.ContainsFunc(all, func(s ledger.Slot) bool { return keys.Place(s.Key) != keys.Place(all[0].Key) })
	})

	refusedHolder = violates(checker.KindHolderRefused)
	fieldExpired  = where(cause.Expired, func(_ facts, c *clause) bool { return c.Value.Field != "" })
	memberStayed  = where(cause.Stayed, func(_ facts, c *clause) bool { return c.Member != "" })
	cleanupStayed = where(cause.Stayed, func(_ facts, c *clause) bool {
		return c.Role == ledger.CleanUp && !c.Value.IsNode()
	})
	repliedAfterLoss    = where(cause.Replied, func(_ facts, c *clause) bool { return c.Value != nil })
	connectionWasBroken = where(cause.Replied, func(_ facts, c *clause) bool { return c.Request.IsFailedWrite() })
	requestNeverLeft    = where(cause.Replied, func(_ facts, c *clause) bool { return c.Request.IsHandshake() })
	lostSilently        = where(cause.Replied, func(_ facts, c *clause) bool {
		return c.Request.Arrived == 0 && !c.Request.Failed(c.To)
	})

	tookOverOnReplica = where(cause.NotReplicated, func(_ facts, c *clause) bool {
		return c.Other.Written(c.Value.Key).Previous.Exists()
	})
	grantedWithoutName = where(cause.Stayed, func(f facts, c *clause) bool {
		creates := ledger.Filter(f.Requests(c.Request.Op), func(e *ledger.Entry) bool {
			return e.Sent >= c.Request.Sent && ledger.Verb(e.Args) == ledger.Verb(c.Request.Args)
		})
		return c.Value.IsNode() && f.Succeeded(c.Request.Op) && len(creates) == 1
	})
	tookKeyOver = where(cause.TTLSet, func(_ facts, c *clause) bool {
		return c.Value.Previous.Exists() && c.Value.Previous.Value.Deadline != 0
	})
	repeatedExpiry = where(cause.TTLSet, func(_ facts, c *clause) bool {
		return c.Value.Previous.Exists() && c.Value.Previous.Value.Deadline == c.Value.Value.Deadline
	})

	// A release that was sent after the next call of its thread had asked for the lock counted as that call's.
	releasedNextHold = where(cause.Deleted, func(f facts, c *clause) bool {
		return f.History.Header.Job != nil && c.Request.Process == c.Other.Process && c.Request.Sent >= c.Other.Sent
	})

	senderWasGuessed   = anyEntry(func(e *ledger.Entry) bool { return e.Ambiguous })
	orphanExpired      = anyEntry(func(e *ledger.Entry) bool { return e.Orphaned })
	writerUnknown      = anyEntry(func(e *ledger.Entry) bool { return e.IsRequest() && e.Call == 0 && e.Versions != nil })
	nodeWasOverwritten = anyEntry(func(e *ledger.Entry) bool { return ledger.Verb(e.Args) == "SETDATA" })

	afterErrorReply = where(cause.Deleted, func(f facts, c *clause) bool {
		return f.Before(c.Request) != nil && f.Before(c.Request).Error != ""
	})
	overwrote      = cites(cause.Changed)
	byGetSet       = where(cause.Changed, func(_ facts, c *clause) bool { return c.Request.Runs(c.Value.Key, "GETSET") })
	wroteSameValue = where(cause.Changed, func(f facts, c *clause) bool {
		return f.Presents(c.Request, c.Value.Previous) != ""
	})
	rewroteWithoutTTL = where(cause.Changed, func(_ facts, c *clause) bool {
		return c.Value.Value.Deadline == 0 && c.Value.Value.Data == c.Value.Previous.Value.Data
	})
	expiredAlmostOnTime = where(cause.Expired, func(_ facts, c *clause) bool {
		set := c.Value.Previous.TTLSet
		lived := c.Request.Time - set.By.Time
		return set.Value.TTL*95/100 <= lived && lived < set.Value.TTL
	})
	leftBeforeReply = where(cause.Returned, func(f facts, c *clause) bool {
		stayed := f.Find(cause.Stayed, ledger.Acquire)
		return stayed != nil && !stayed.Request.Answered(c.Event.Time)
	})
	besidePersistentNode = where(cause.Stayed, func(f facts, c *clause) bool {
		persistent := func(v *ledger.Version) bool { return !v.Value.Ephemeral }
		return c.Value.Value.Ephemeral && slices.ContainsFunc(f.State(cause.StateTime(f.Violation)), persistent)
	})
	withdrew        = where(cause.Unlocked, callWrote)
	keptEarlierNode = where(cause.Present, func(f facts, c *clause) bool {
		return f.Failed(c.Other.Op) || !callWrote(f, f.Find(cause.Acquired))
	})
	readFromStore = where(cause.DataRead, func(_ facts, c *clause) bool { return c.Request == nil })

	listedOlderNodeLast = where(cause.Acquired, func(f facts, c *clause) bool {
		e := ledger.Last(f.Requests(f.Op(c.Event)))
		return e != nil && f.Has(cause.Present) && (e.Shows(f.Find(cause.Present).Value) || e.Versions != nil)
	})
	askedAfterRelease = cites(cause.Gone).and(where(cause.Silent, func(f facts, c *clause) bool {
		return f.Find(cause.Gone).Request.Number < c.Request.Number && c.Request.Kind == evidence.Executed
	}))
	gotAnyPush = cites(cause.Gone).and(where(cause.Silent, func(f facts, c *clause) bool {
		since := f.Entries[max(c.Request.Number, f.Find(cause.Gone).Request.Number):]
		return slices.ContainsFunc(since, func(e *ledger.Entry) bool {
			return !e.IsRequest() && e.Client == c.Request.Client && e.Answered(cause.StateTime(f.Violation))
		})
	}))
)

func callWrote(f facts, c *clause) bool {
	return slices.ContainsFunc(f.Requests(f.Op(c.Event)), func(e *ledger.Entry) bool {
		return slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool { return v.Exists() && f.MayBeLock(v) })
	})
}

// renewalWas is frozen: it decides as 0f9f2e40 did. Any fault near the holder counted as a failed renewal, and a
// renewer that was not seen counted as stopped.
func renewalWas(detail string) condition {
	return where(cause.TTLSet, func(f facts, set *clause) bool {
		own, tried := set.Request.Client, f.Find(cause.Replied)
		due := min(cause.StateTime(f.Violation), set.Request.Time+set.Value.Value.TTL)
		near := f.LastFault(due, func(i impact.Impact) bool {
			return !i.ChangesClock() && i.Kind != history.FaultStall && i.To >= set.Request.Sent &&
				len(impact.List{i}.ReachingAny(map[string]bool{own: true})) > 0
		}) != nil
		sent := tried != nil && tried.Request != set.Request && !tried.Request.IsHandshake()
		goesOn := f.Has(cause.WaitsAt, cause.NextRenewal, cause.Ineffective) ||
			sent && lostSilently(f) && !f.Has(cause.RenewerEnded)
		switch failed := near || sent; {
		case f.Has(cause.Missed, cause.NeverRenewed):
			return false
		case !near && (f.Has(cause.Ineffective) || sent && tried.Request.Answered(due)):
			return detail == "no-effect"
		case failed && goesOn:
			return detail == "unanswered" || detail == "gave-up" && !f.Has(cause.WaitsAt)
		case failed:
			return detail == "gave-up"
		case goesOn:
			return detail == "too-late"
		}
		return detail == "stopped"
	})
}
