package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// table has the names of defects, each with the facts that it needs. The first row whose condition holds gives the
// name, and the first fact of that condition is blamed. Names are released output: add rows, and never rename one.
var table = slices.Concat(jobRows, loopRows, leakRows, overlapRows, waitRows, callRows, codeRows)

// leakRows: data that no holder or waiter owns is in the way.
var leakRows = []*Kind{
	row("stuck/leaked/foreign", "a persistent node, or data that no client wrote, stays in a waiter's way",
		has(AmongEphemeral)).or(has(Stayed, byServer)),
	row("stuck/leaked/renewed", "renewal keeps or recreates the key while its client has no hold", has(RenewedUnheld)),
	row("stuck/leaked/revived", "an acquire brings back the key that another client has released", has(Revived)),
	row("stuck/leaked/no-ttl", "a key without a TTL, or a persistent node, outlives its owner",
		has(NoTTL), lacks(Silent, by(ledger.Release)), lacks(Replied, by(ledger.Release))),
	row("stuck/leaked/clock", "a wrong or stepped clock makes a key outlive its lease", has(NeedsClock), has(Stayed)),
	row("stuck/leaked/long-ttl", "a key whose TTL is far longer than the lease outlives its owner",
		has(TTLSet, overTwoLeases), has(Stayed)),
	row("stuck/leaked/restored", "a failover or restart brings back a key or member that had been removed",
		has(Stayed), has(Reappeared)),
	row("stuck/leaked/crash", "what a crashed client wrote stays too long", has(Stayed), has(Crashed)),
	row("stuck/leaked/lost-reply", "an acquire's write stays when its reply is lost or late",
		has(Stayed), has(Replied, by(ledger.Acquire, ledger.Reentry), unanswered)),
	row("stuck/leaked/clobbered", "a failed acquire replaces another client's value, and its own then stays",
		has(Stayed), has(Changed), has(Returned, by(ledger.Acquire), failure)).or(has(Wrote), has(AskedAgain)),
	row("stuck/leaked/late-retry", "an acquire goes on after it has given up, and takes the lock for nobody",
		has(RetriedLate)),
	row("stuck/leaked/abandoned", "an acquire that fails or gives up leaves what it wrote",
		has(Stayed), has(Returned, by(ledger.Acquire), failure)),
	row("stuck/leaked/permit", "a permit is taken and never returned", has(Unbalanced)).
		or(has(Returned, by(ledger.Release), success), has(Stayed, permit)),
	row("stuck/leaked/release", "a release succeeds and leaves the key or node",
		has(Returned, by(ledger.Release), success), has(Stayed)),
	row("stuck/leaked/failed-release", "a release that fails is not made up for",
		has(Returned, by(ledger.Release), failure), has(Stayed)),
}

// overlapRows: the data of a holder did not keep another out.
var overlapRows = []*Kind{
	row("overlap/outlived/no-deadline", "a holder goes on although a fault has let its lease run out", has(Overdue)),
	row("overlap/ended/context", "a hold ends with the context of its acquire, and the holder is not told",
		has(ContextEnded)),
	row("overlap/unchecked/own-node", "an acquire succeeds although its own node is gone", has(Unnoticed)),
	row("overlap/identity/shared", "two clients or threads use one owner token", has(SameToken)),
	row("overlap/identity/reused", "a client reuses its owner token, so a late request matches its next hold",
		has(ReusedToken)),
	row("overlap/expired/clock", "a wrong or stepped clock ends a lease before its holder expects it", has(NeedsClock)),
	row("overlap/expired/old-timestamp", "an acquire stores a timestamp that is out of date, and a rival takes over",
		has(OldTimestamp)),

	row("overlap/deleted/release", "a release deletes the key of another hold", has(Deleted, by(ledger.Release))),
	row("overlap/deleted/inner-release", "an inner or repeated release frees the lock",
		has(Deleted, by(ledger.InnerRelease))),
	row("overlap/deleted/clean-up", "the cleanup of a failed attempt deletes a holder's key",
		has(Deleted, by(ledger.CleanUp))),
	row("overlap/deleted/acquire", "an acquire deletes a holder's key", has(Deleted, by(ledger.Acquire)), lacks(Delayed)),
	row("overlap/deleted/renewal", "a renewal or Extend deletes a holder's key", has(Deleted, by(ledger.Renewal))),
	row("overlap/deleted/background", "a request that no call waits for deletes a holder's key",
		has(Deleted, by(ledger.Background))),

	row("overlap/overwritten/renewal", "a former holder's renewal or Extend writes to the next holder's key",
		has(Changed, by(ledger.Renewal))),
	row("overlap/expired/shortened", "another client shortens the TTL of a holder's key",
		has(Changed, shortens), has(Expired)),
	row("overlap/overwritten/getset", "the GETSET of a race's loser replaces the winner's value",
		has(Changed, by(ledger.Acquire), getSet), has(LostRace)),
	row("overlap/overwritten/acquire", "an acquire writes to a holder's key", has(Changed, by(ledger.Acquire))),
	row("overlap/overwritten/reentry", "a former holder's re-acquire writes to the next holder's key",
		has(Changed, by(ledger.Reentry))),
	row("overlap/overwritten/release", "a release or cleanup writes to the key of another hold",
		has(Changed, by(ledger.Release, ledger.CleanUp))),
	row("overlap/overwritten/background", "a request that no call waits for writes to a holder's key",
		has(Changed, by(ledger.Background))),

	leaseRow("overlap/unrenewed/refused", "a renewal finds the key gone, and the hold goes on", has(Missed)),
	row("overlap/lost/failover", "a promoted replica does not have the holder's key",
		has(Wrote), has(Fault, ofKind(history.FaultFailOver))).also(classErrors),
	row("overlap/lost/server", "a holder's key or node is lost on the server, as in a restart",
		has(Wrote), has(Vanished)).also(classErrors),

	row("overlap/expired/session", "a holder relies on the lock after its session has expired",
		has(Held), has(SessionExpired)),
	row("overlap/expired/cut-short", "a re-entry with a shorter lease shortens the hold around it",
		has(ExpiryAdvanced, by(ledger.Reentry))),
	leaseRow("overlap/expired/not-refreshed", "a re-acquire or Extend succeeds without setting the TTL",
		has(TTLKept, by(ledger.Reentry, ledger.Renewal))),
	row("overlap/expired/inherited", "an acquire succeeds and keeps the TTL that an earlier hold had set",
		has(TTLKept, by(ledger.Acquire))),
	row("overlap/expired/short-ttl", "the key's TTL is shorter than the lease", has(TTLSet, short), has(Expired)).
		or(has(ExpiredAtOnce, relative)),
	row("overlap/expired/late-start", "a delay uses up part of the lease, and the holder outlasts the rest",
		has(Delayed), has(Expired)).or(has(Delayed), has(Deleted)).or(has(Delayed), has(Lapsed)),
	row("overlap/expired/deadline", "the holder relies on the lock for longer than its key lasts",
		has(Deadline), has(Expired)).or(has(Replied, by(ledger.Renewal), noAnswer), has(Deadline)).
		or(has(Lapsed), has(Held)),

	leaseRow("overlap/unrenewed/never-started", "no renewal is ever sent", has(NeverRenewed)),
	leaseRow("overlap/unrenewed/no-effect", "a renewal reaches the key in time and does not prolong it",
		has(Ineffective)),
	leaseRow("overlap/unrenewed/gave-up", "renewal stops after one that failed or got no reply in time",
		has(Replied, by(ledger.Renewal), errored), has(NoRenewal), has(RenewalPeriod), lacks(WaitsAt)).
		or(has(Replied, by(ledger.Renewal)), has(NoRenewal), has(RenewerEnded)),
	leaseRow("overlap/unrenewed/unanswered", "the last renewal within the lease fails or gets no reply in time",
		has(Replied, by(ledger.Renewal)), has(NoRenewal)).or(has(Replied, by(ledger.Renewal)), has(NextRenewal)),
	leaseRow("overlap/unrenewed/stopped", "renewal stops, or does not start in one hold, although none has failed",
		has(NoRenewal), has(RenewerEnded)).or(has(NoRenewal), has(RenewalPeriod), lacks(WaitsAt), lacks(Fault)),
	leaseRow("overlap/unrenewed/too-late", "the next renewal is not sent before the lease ends", has(NoRenewal)).
		or(has(NextRenewal)),

	leaseRow("overlap/unchecked/extend", "Extend succeeds although another client has acquired the lock",
		has(Returned, by(ledger.Renewal), success), has(Interrupted)),
	row("lease/unchecked/revived", "a renewal takes the lock again after another client has held it",
		has(Wrote, by(ledger.Renewal)), has(Interrupted)),
	row("lease/unchecked/interrupted", "a hold goes on after another client has held the lock",
		has(Held), has(Interrupted)),
	row("overlap/unchecked/no-write", "an acquire succeeds without leaving new data on the server",
		has(WroteNothing)),
	row("overlap/unchecked/minority", "an acquire succeeds without a majority of the servers", has(WroteToFew)),
	row("overlap/unchecked/wake-up", "a waiter stops waiting and succeeds without listing the queue again",
		has(Acquired), has(Present), has(Watched)),
	row("overlap/unchecked/order", "an acquire succeeds although an older node is ahead of it",
		has(Acquired), has(Present, ofMutex)),
	row("overlap/unchecked/limit", "an acquire succeeds although conflicting holders are on the server",
		has(Acquired), has(Present)),
}

// waitRows: the lock is free, and no waiter takes it.
var waitRows = []*Kind{
	row("stuck/open/polling", "a call keeps sending requests and does not return, although nothing is in its way",
		has(NotReturned), has(Repeated)),
	row("stuck/open/silent", "a call waits in silence and does not return, although nothing is in its way",
		has(NotReturned)),
	row("stuck/asleep/no-reply", "a request gets no reply, and its call sends no other",
		has(Silent), has(Hung), has(Replied)).
		or(has(Silent), has(Replied, givenUp), lacks(Disconnected), lacks(Gone), lacks(Returned), lacks(Faulted)),
	row("stuck/asleep/no-connection", "a call loses its connection, and sends no request over a new one",
		has(Silent), has(Disconnected), has(Replied), lacks(Returned), lacks(Faulted)),
	row("stuck/asleep/session", "a waiter goes on waiting after its session has expired",
		has(Silent, afterRequest), has(SessionExpired)),
	row("stuck/lost/server", "the server loses the node that a waiter watches, and the waiter goes on waiting",
		has(Silent, afterRequest), has(Vanished)),
	row("stuck/asleep/wrong-node", "a waiter asks for a node that is not ahead of its own, and then waits",
		has(Silent), has(WatchedLater)),
	row("stuck/asleep/notified", "a waiter gets its notification and does not try again", has(Silent), has(Notified)),
	row("stuck/asleep/missed-release", "a waiter starts to listen after the release, and does not check again",
		has(Silent), has(Listened)),
	row("stuck/asleep/no-retry", "a waiter sends no further request, although nobody holds the lock",
		has(Silent, afterRequest), has(Gone)),
	row("stuck/asleep/no-request", "an acquire waits or keeps being refused inside its process, and sends no request",
		has(Silent, by(ledger.Acquire, ledger.Reentry)), lacks(Silent, afterRequest), lacks(Returned), lacks(Faulted),
		lacks(Replied), lacks(FailedAgain)),
	row("stuck/retrying/livelock", "waiters write the key and remove it again, and none succeeds", has(Withdrew)),
	row("stuck/retrying/free-lock", "waiters do not acquire the lock although its key is absent",
		has(Replied), has(Gone)),
	row("stuck/retrying/release", "a release keeps repeating its request and does not return",
		has(Repeated, by(ledger.Release))),
	row("stuck/deadlock/key-order", "two acquires each have a key that the other waits for", has(Wanted)),
}

// callRows: a call fails, or gives a wrong result.
var callRows = []*Kind{
	row("errors/handle/failed-release", "a release fails, and leaves the handle unusable",
		has(Returned, by(ledger.Release)), has(FailedAgain), has(Silent), lacks(SessionExpired)).
		or(has(Returned, by(ledger.Release)), has(FailedAgain), has(OldToken), lacks(Expired)),
	row("errors/handle/lost-hold", "after losing a hold or its session, the handle only returns errors",
		has(Returned), has(FailedAgain), has(SessionExpired)).or(has(Returned), has(FailedAgain), has(Expired)),
	row("errors/handle/failed-acquire", "the acquires of a handle keep failing, and send no request",
		has(Returned, by(ledger.Acquire)), has(FailedAgain), has(Silent)),

	row("query/answered/locally", "a query gives a wrong answer without a request",
		has(Faulted, by(ledger.Query), success), has(Silent)),
	row("query/answered/misread", "a query gets the server's reply, and gives a wrong answer",
		has(Faulted, by(ledger.Query), success), has(Replied, answered)),
	row("query/answered/after-error", "a query answers although its request failed or got no reply",
		has(Faulted, by(ledger.Query), success), has(Replied)),

	row("errors/needless/own-lease", "a hold keeps others out long after the lease that it asked for",
		has(Returned, ownLease), has(Stayed)),
	row("errors/needless/acquire", "an acquire fails, waits or is refused, and no fault excuses it",
		has(Faulted, by(ledger.Acquire, ledger.Reentry))),
	row("errors/needless/release", "a release fails, and no fault excuses it", has(Faulted, by(ledger.Release))),
	row("errors/needless/extend", "Extend fails for a valid hold, and no fault excuses it",
		has(Faulted, by(ledger.Renewal))),
	row("errors/needless/query", "a query fails, and no fault excuses it", has(Faulted, by(ledger.Query), failure)),
	row("errors/needless/loss-signal", "a loss is signalled, and no fault excuses it", has(LossSignal)),

	row("token/counted/reset", "the counter of the fencing token expires, or is deleted or lost", has(CounterFell)),
	row("token/counted/separately", "the fencing token is counted in another request than the one that wins",
		has(FenceApart)),
	row("token/counted/on-client", "the fencing token is in no reply to its acquire", has(FenceAbsent)),
}

// The ways in which a lock fails without a history, for OfCrash.
const (
	DataRace = "data-race"
	Leak     = "leak"
)

// codeRows: the lock's own code fails.
var codeRows = []*Kind{
	row("code/panic/acquire", "an acquire has a fatal error", has(Aborted, as(lockcode.Panic), by(ledger.Acquire))),
	row("code/panic/release", "a release has a fatal error", has(Aborted, as(lockcode.Panic), by(ledger.Release))),
	row("code/panic/extend", "Extend has a fatal error", has(Aborted, as(lockcode.Panic), by(ledger.Renewal))),
	row("code/panic/other", "the lock has a fatal error", has(Aborted, as(lockcode.Panic))),
	row("code/failed/assertion", "an assertion fails", has(Aborted, as(lockcode.Assertion))),
	row("code/failed/exit", "the lock exits its process", has(Aborted, as(lockcode.Exit))),
	row("code/failed/data-race", "the race detector reports a data race", has(Aborted, as(DataRace))),
	row("code/spin-loop/no-wait", "the code runs without ever waiting", has(Aborted, as(lockcode.Spin))),
	row("code/deadlock/local", "a call waits for ever inside its own process", has(Aborted, as(lockcode.Deadlock))),
	row("code/leaked/goroutines", "goroutines outlive their machine", has(Aborted, as(Leak))),
	row("code/failed/process", "the process dies or hangs", has(Aborted)),
}
