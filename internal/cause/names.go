package cause

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/lockcode"
)

// Kind is a row of the table of defects. Its names are released output: add rows, and never rename one.
type Kind struct {
	// Name is "violation/cause/detail".
	Name string
	// Also is a second violation with which the same cause and detail occur, or "".
	Also  string
	About string
}

// Family is the cause without its detail.
func (k *Kind) Family() string { return strings.Split(k.Name, "/")[1] }

var table []*Kind

// Table lists the kinds in the order of the manual.
func Table() []*Kind { return slices.Clone(table) }

func row(name, about string) *Kind {
	table = append(table, &Kind{Name: name, About: about})
	return table[len(table)-1]
}

// leaseRow is a kind that may end a hold early without letting a rival in.
func leaseRow(name, about string) *Kind {
	k := row(name, about)
	k.Also = classLease
	return k
}

// A holder's data was deleted or changed, by the role of the request that did it.
var (
	deletedBy = map[Role]*Kind{
		Release:      row("overlap/deleted/release", "a release deletes the key of another hold"),
		InnerRelease: row("overlap/deleted/inner-release", "an inner or repeated release frees the lock"),
		CleanUp:      row("overlap/deleted/clean-up", "the cleanup of a failed attempt deletes a holder's key"),
		Acquire:      row("overlap/deleted/acquire", "an acquire deletes a holder's key"),
		Renewal:      row("overlap/deleted/renewal", "a renewal or Extend deletes a holder's key"),
	}
	overwrittenBy = map[Role]*Kind{
		Acquire: row("overlap/overwritten/acquire", "an acquire writes to a holder's key"),
		Reentry: row("overlap/overwritten/reentry", "a former holder's re-acquire writes to the next holder's key"),
		Renewal: row("overlap/overwritten/renewal", "a former holder's renewal or Extend writes to the next holder's key"),
		Release: row("overlap/overwritten/release", "a release or cleanup writes to the key of another hold"),
	}
	GetSetRace = row("overlap/overwritten/getset", "the GETSET of a race's loser replaces the winner's value")
)

// Two holds have one owner token.
var (
	TokenShared = row("overlap/identity/shared", "two clients or threads use one owner token")
	TokenReused = row("overlap/identity/reused",
		"a client reuses its owner token, so a late request matches its next hold")
)

// A holder's key expired.
var (
	LateStart    = row("overlap/expired/late-start", "the lease is counted from the reply, not from the request")
	ShortTTL     = row("overlap/expired/short-ttl", "the key's TTL is shorter than the lease")
	Shortened    = row("overlap/expired/shortened", "another client shortens the TTL of a holder's key")
	NotRefreshed = leaseRow("overlap/expired/not-refreshed", "a re-acquire or Extend succeeds without setting the TTL")
	CutShort     = row("overlap/expired/cut-short", "a re-entry with a shorter lease shortens the hold around it")
	LateDeadline = row("overlap/expired/deadline", "the holder's deadline is later than the key's expiry")
	ClockExpiry  = row("overlap/expired/clock", "a wrong or stepped clock ends a lease before its holder expects it")
	SessionEnded = row("overlap/expired/session", "a holder relies on the lock after its session has expired")
)

// A renewing lock did not renew.
var (
	NeverRenewed = leaseRow("overlap/unrenewed/never-started", "no renewal is ever sent")
	GaveUp       = leaseRow("overlap/unrenewed/gave-up", "renewal stops after an error, without a loss signal")
	Stopped      = leaseRow("overlap/unrenewed/stopped", "renewal stops during a hold although none has failed")
	TooLate      = leaseRow("overlap/unrenewed/too-late", "the next renewal is not sent before the lease ends")
	NoEffect     = leaseRow("overlap/unrenewed/no-effect", "a renewal reaches the key in time and does not set its TTL")
	Refused      = leaseRow("overlap/unrenewed/refused", "a renewal finds the key gone, and the holder is not told")
	Unanswered   = leaseRow("overlap/unrenewed/unanswered",
		"renewals fail or hang for a whole lease, and the holder is not told in time")
)

// The server lost a holder's key.
var (
	LostOnServer   = row("overlap/lost/server", "the server loses a holder's key, as in a restart")
	LostInFailover = row("overlap/lost/failover", "a promoted replica does not have the holder's key")
)

// A call succeeded although the server's data said otherwise.
var (
	NoWrite   = row("overlap/unchecked/no-write", "an acquire succeeds without having written anything")
	Minority  = row("overlap/unchecked/minority", "an acquire succeeds without a majority of the servers")
	OverLimit = row("overlap/unchecked/limit", "an acquire succeeds although conflicting holders are on the server")
	OwnNode   = row("overlap/unchecked/own-node", "an acquire succeeds although its own node is gone")
	WakeUp    = row("overlap/unchecked/wake-up", "a waiter stops waiting and succeeds without listing the queue again")
	Order     = row("overlap/unchecked/order", "an acquire succeeds behind an older node without waiting for it")
	Extended  = leaseRow("overlap/unchecked/extend", "Extend succeeds although another client has acquired the lock")
)

// Data that no holder or waiter owns is in the way.
var (
	NoTTL         = row("stuck/leaked/no-ttl", "a key without a TTL, or a persistent node, outlives its owner")
	LongTTL       = row("stuck/leaked/long-ttl", "a key whose TTL is far longer than the lease outlives its owner")
	ClockTTL      = row("stuck/leaked/clock", "a wrong or stepped clock makes a key outlive its lease")
	StillRenewed  = row("stuck/leaked/renewed", "renewal keeps or recreates the key after its hold has ended")
	LostReply     = row("stuck/leaked/lost-reply", "an acquire's write stays when its reply does not arrive")
	Abandoned     = row("stuck/leaked/abandoned", "an acquire that fails or gives up leaves what it wrote")
	Clobbered     = row("stuck/leaked/clobbered", "a failed acquire replaces the holder's value, which then stays")
	FailedRelease = row("stuck/leaked/failed-release", "a release that fails is not made up for")
	LeftByRelease = row("stuck/leaked/release", "a release succeeds and leaves the key or node")
	Crashed       = row("stuck/leaked/crash", "nothing removes what a crashed client wrote")
	Restored      = row("stuck/leaked/restored", "a failover or restart brings back a key that had been released")
	Foreign       = row("stuck/leaked/foreign", "a key or node that is no part of the lock is taken for a holder")
	Permit        = row("stuck/leaked/permit", "a permit is taken and never returned")
)

// The lock is free, and no waiter takes it.
var (
	MissedRelease = row("stuck/asleep/missed-release",
		"a waiter starts to listen after the release, and does not check again")
	NoRetry   = row("stuck/asleep/no-retry", "a waiter that gets no notification does not try again")
	Notified  = row("stuck/asleep/notified", "a waiter gets its notification and does not try again")
	WrongNode = row("stuck/asleep/wrong-node", "a waiter watches a node that is not ahead of its own")
	NoSession = row("stuck/asleep/session", "a waiter goes on waiting after its session has expired")
	NoReply   = row("stuck/asleep/no-reply", "a call waits without a timeout for a reply that was lost")
	NoRequest = row("stuck/asleep/no-request", "an acquire waits inside its process and sends no request")
	Livelock  = row("stuck/retrying/livelock", "waiters write the key and remove it again, and none succeeds")
	FreeLock  = row("stuck/retrying/free-lock", "waiters do not acquire the lock although its key is absent")
	Endless   = row("stuck/retrying/release", "a release keeps repeating its request and does not return")
	KeyOrder  = row("stuck/deadlock/key-order", "two acquires each have a key that the other waits for")
)

// Calls fail.
var (
	AfterRelease = row("errors/handle/failed-release", "after a failed release, the handle only returns errors")
	AfterAcquire = row("errors/handle/failed-acquire", "after a failed acquire, the handle only returns errors")
	AfterLoss    = row("errors/handle/lost-hold", "after losing a hold or its session, the handle only returns errors")
	needlessIn   = map[Role]*Kind{
		Acquire: row("errors/needless/acquire", "an acquire fails or is refused without a reason"),
		Release: row("errors/needless/release", "the release of a valid hold fails without a reason"),
		Renewal: row("errors/needless/extend", "Extend fails for a valid hold without a reason"),
	}
	FailedQuery  = row("errors/needless/query", "a query fails without a reason")
	LeaseIgnored = row("errors/needless/own-lease", "a hold keeps others out long after the lease that it asked for")
	NeedlessLoss = row("errors/needless/loss-signal", "a loss is signalled without a reason")
)

// Fencing tokens do not rise.
var (
	TokenApart  = row("token/counted/separately", "the fencing token is counted in another request than the one that wins")
	TokenLocal  = row("token/counted/on-client", "the fencing token does not come from the server")
	CounterLost = row("token/counted/reset", "the counter of the fencing token expires, or is deleted or lost")
)

// A query gives a wrong answer.
var (
	LocalAnswer      = row("query/answered/locally", "a query answers from its client's state, which is out of date")
	AnswerAfterError = row("query/answered/after-error", "a query answers although the server did not")
	MisreadAnswer    = row("query/answered/misread", "a query draws the wrong answer from the server's reply")
)

// The ways in which a lock fails without a history, for OfCrash.
const (
	DataRace = "data-race"
	Leak     = "leak"
)

// The lock's own code fails.
var (
	panicIn = map[Role]*Kind{
		Acquire:    row("code/panic/acquire", "an acquire panics"),
		Release:    row("code/panic/release", "a release panics"),
		Renewal:    row("code/panic/extend", "Extend panics"),
		Background: row("code/panic/other", "the lock panics or throws, in no call that its stack shows"),
	}
	failures = map[string]*Kind{
		lockcode.Assertion: row("code/failed/assertion", "an assertion of the test fails"),
		lockcode.Exit:      row("code/failed/exit", "the lock exits its process"),
		DataRace:           row("code/failed/data-race", "the race detector reports a data race"),
		lockcode.Spin:      row("code/spin-loop/no-wait", "a goroutine runs without ever waiting"),
		lockcode.Deadlock:  row("code/deadlock/local", "a call waits for ever inside its own process"),
		Leak:               row("code/leaked/goroutines", "goroutines of the lock outlive their machine"),
	}
	died = row("code/failed/process", "the lock's process dies or hangs")
)

// The first parts of names.
const (
	classOverlap = "overlap"
	classLease   = "lease"
	classStuck   = "stuck"
	classErrors  = "errors"
	classToken   = "token"
	classOrder   = "order"
	classCode    = "code"
	classQuery   = "query"
)

// classOf sorts violations by what a user sees.
func classOf(p checker.Property, kind string) string {
	switch {
	case kind == checker.KindErrors, kind == checker.KindHolderRefused, p == checker.Errors,
		p == checker.TruthfulRefusal:
		return classErrors
	case kind == checker.KindIllegalQuery:
		return classQuery
	case p == checker.LockCode:
		return classCode
	case p == checker.Renewal, kind == checker.KindLostExtended:
		return classLease
	case p == checker.TokenOrder, p == checker.ResourceFenced:
		return classToken
	case p == checker.Order, p == checker.Starvation:
		return classOrder
	case checker.Liveness.Covers(p), p == checker.PhantomEffect, p == checker.Clobber:
		return classStuck
	}
	return classOverlap
}

// Classes lists the first parts of names.
func Classes() []string {
	return []string{classOverlap, classLease, classStuck, classErrors, classToken, classOrder, classCode, classQuery}
}

// nameIn is the kind's name for a class of violations.
func (k *Kind) nameIn(class string) string {
	if _, rest, _ := strings.Cut(k.Name, "/"); class == k.Also {
		return class + "/" + rest
	}
	return k.Name
}

// The second parts of names that have no row: no cause was found, or a built-in lock shows a bug pattern.
const (
	unknown = "unknown"
	pattern = "pattern"
)

// Names lists the names that have a row.
func Names() (names []string) {
	for _, k := range table {
		if names = append(names, k.Name); k.Also != "" {
			names = append(names, k.nameIn(k.Also))
		}
	}
	return names
}

// Known reports whether a defect can have a name. The details of unknown causes and of patterns are not checked.
func Known(name string) bool {
	parts := strings.Split(name, "/")
	return slices.Contains(Names(), name) || len(parts) == 3 && slices.Contains(Classes(), parts[0]) &&
		(parts[1] == unknown || parts[1] == pattern) && parts[2] != ""
}

// HasCause reports whether a name says more than what was violated.
func HasCause(name string) bool { return !strings.Contains(name, "/"+unknown+"/") }
