package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Property names one question that is put to a history.
type Property string

// The properties, in the order in which Check judges them.
const (
	// MutualExclusion: no two processes believed at one instant of simulated time that they held the same lock.
	MutualExclusion Property = "mutual-exclusion"
	// OneLeader: no two processes that a lock elected led at one instant. A leader stops when it is told, which is later
	// than when it could have known.
	OneLeader Property = "one-leader"
	// GrantExclusivity: the server never had two grants of a lock at once, and nobody was let in without one. Where
	// mutual exclusion is broken and this is not, the lease is to blame and not the lock.
	GrantExclusivity Property = "grant-exclusivity"
	// Linearizability: the answers of the lock are those of one lock object that handled the calls one at a time.
	Linearizability Property = "linearizability"
	// ReleaseByOwner: nobody frees what another holds, and everybody is told the truth about releases.
	ReleaseByOwner Property = "release"
	// Errors: no call fails while nothing goes wrong.
	Errors Property = "errors"
	// Renewal: a hold that the lock renews lasts until its unlock while nothing goes wrong.
	Renewal Property = "renewal"
	// Reentrancy: record and client count the same levels, and a hold is freed with its last level.
	Reentrancy Property = "reentrancy"
	// TokenOrder: fencing tokens rise from one hold to the next and stay equal inside one hold.
	TokenOrder Property = "token-order"
	// NotEarly: no hold passes to another before its lease is over, unless it was released.
	NotEarly Property = "not-early"
	// UseInLease: every write is sent before the lease of its hold is over.
	UseInLease Property = "use-after-lease"
	// Resource: every write was sent to the protected resource while its writer was the latest holder.
	Resource Property = "resource"
	// ResourceFenced: no write was accepted after one with a higher token.
	ResourceFenced Property = "resource-fenced"
	// TruthfulRefusal: whoever was refused was refused because another had the lock.
	TruthfulRefusal Property = "truthful-refusal"
	// PhantomEffect: what was answered with a refusal left nothing behind for longer than a lease.
	PhantomEffect Property = "phantom-effect"
	// Clobber: whoever is not let in leaves the record of who is as it was.
	Clobber Property = "clobber"
	// Orphan: no record names somebody for long who has no use for it any more.
	Orphan Property = "orphan"
	// LostWakeUp: a lock that nobody has does not stay without a holder while somebody waits for it.
	LostWakeUp Property = "lost-wakeup"
	// Starvation: nobody waits while others enter again and again.
	Starvation Property = "starvation"
	// Order: a fair lock lets its clients in in the order in which they asked.
	Order Property = "order"
	// Recovery: what was under way when the faults stopped comes to its end, and clients are served again.
	Recovery Property = "recovery"
	// SessionExpiry: what belonged to a session is gone soon after its end.
	SessionExpiry Property = "session-expiry"
)

// Liveness names the group of the properties that are judged after the faults have stopped, but for Order, which a
// lock may not guarantee.
const Liveness Property = "liveness"

// propertyJudge is how one property is judged.
type propertyJudge struct {
	property Property
	about    string
	judge    func(*Timeline, Options, *findings) Verdict
}

// judges are all properties in the order of Properties.
var judges = []propertyJudge{
	{MutualExclusion, "no two clients believe at one time that they hold the lock", (*Timeline).judgeExclusion},
	{OneLeader, "no two clients lead at one time", (*Timeline).judgeLeaders},
	{GrantExclusivity, "the server never has two grants at once", (*Timeline).judgeGrants},
	{Linearizability, "all calls fit one lock, refusals and releases too", (*Timeline).judgeResults},
	{ReleaseByOwner, "no client releases another's hold", (*Timeline).judgeRelease},
	{Errors, "no call fails without a fault", (*Timeline).judgeFailures},
	{Renewal, "without a fault, a renewed hold lasts until its release", (*Timeline).judgeRenewal},
	{Reentrancy, "hold counts are correct, and only the last release frees the lock", (*Timeline).judgeReentrancy},
	{TokenOrder, "fencing tokens rise from hold to hold", (*Timeline).judgeTokens},
	{NotEarly, "no hold is taken over before its lease expires", (*Timeline).judgeEarly},
	{UseInLease, "no write is sent after the lease is over", (*Timeline).judgeUse},
	{Resource, "only the latest holder writes, even to a store that ignores tokens", (*Timeline).judgeResource},
	{ResourceFenced, "the token check accepts no stale write", (*Timeline).judgeFencing},
	{TruthfulRefusal, "a try is refused only while another has the lock", (*Timeline).judgeRefusals},
	{PhantomEffect, "a refused acquire leaves nothing behind", (*Timeline).judgePhantoms},
	{Clobber, "a refused acquire does not overwrite the lock key", (*Timeline).judgeClobber},
	{Orphan, "no key or node is leaked", (*Timeline).judgeOrphans},
	{LostWakeUp, "a free lock that is waited for is soon held", (*Timeline).judgeWakeUps},
	{Starvation, "no waiter is overtaken indefinitely", (*Timeline).judgeStarvation},
	{Order, "waiters acquire in the order of their requests", (*Timeline).judgeOrder},
	{Recovery, "calls end and clients are served once the faults are over", (*Timeline).judgeRecovery},
	{SessionExpiry, "a session's nodes are deleted when it ends", (*Timeline).judgeSessions},
}

// Properties lists all properties in the order in which Check judges them.
func Properties() []Property {
	properties := make([]Property, len(judges))
	for i := range judges {
		properties[i] = judges[i].property
	}
	return properties
}

// ServerProperties lists those that can be judged where only the server was recorded.
func ServerProperties() []Property { return []Property{GrantExclusivity, ReleaseByOwner} }

// ofRecords are the properties that only the lock's records tell. Those of a lock from elsewhere nobody can read.
var ofRecords = []Property{
	GrantExclusivity, NotEarly, UseInLease, TruthfulRefusal, PhantomEffect, Clobber, Orphan, SessionExpiry,
}

// Members lists the properties that a name stands for: those of a group, or the one property itself. A name that means
// nothing has none.
func (p Property) Members() []Property {
	if p == Liveness {
		return []Property{Orphan, LostWakeUp, Starvation, Recovery, SessionExpiry}
	}
	if p == LockCode || p.aboutDeclared() != "" || slices.Contains(Properties(), p) {
		return []Property{p}
	}
	return nil
}

// Known reports whether the name is that of a property, or of a group of them.
func (p Property) Known() bool { return len(p.Members()) > 0 }

// Covers reports whether p is q, or a group of which q is a member.
func (p Property) Covers(q Property) bool { return p == q || slices.Contains(p.Members(), q) }

// About says in a few words what a property asks for; it is empty for a name that is none.
func (p Property) About() string {
	if p == Liveness {
		return "orphan, lost-wakeup, starvation, recovery and session-expiry"
	}
	for i := range judges {
		if judges[i].property == p {
			return judges[i].about
		}
	}
	return p.aboutDeclared()
}

// Result is the answer to one property. Unknown is never a pass.
type Result string

// The three results.
const (
	Holds    Result = "holds"
	Violated Result = "violated"
	Unknown  Result = "unknown"
)

// Merge joins results: violated beats unknown beats holds. Nothing merged is unknown.
func Merge(results ...Result) Result {
	if len(results) == 0 {
		return Unknown
	}
	merged := Holds
	for _, r := range results {
		switch r {
		case Violated:
			return Violated
		case Holds:
		default:
			merged = Unknown
		}
	}
	return merged
}

// Overall merges the results of verdicts, as far as they count.
func Overall(verdicts []Verdict) Result {
	var results []Result
	for _, v := range verdicts {
		if v.Counts() {
			results = append(results, v.Result)
		}
	}
	return Merge(results...)
}

// Verdict is what Check found about one property.
type Verdict struct {
	Property Property `json:"property"`
	Result   Result   `json:"result"`
	// Skipped says that the lock does not guarantee this property, so that nothing was judged. Its result is unknown.
	Skipped bool `json:"skipped,omitempty"`
	// GaveUp says that there was something to judge and no answer was found: the search met its limit, two checkers
	// disagree, or the history is not well-formed. The result is unknown; it tells nothing of the lock.
	GaveUp bool `json:"gave_up,omitempty"`
	// Disagreement says that it gave up because Porcupine and picklock's own check disagree: a bug in picklock.
	Disagreement bool `json:"disagreement,omitempty"`
	// Exempted counts the overlaps that one of the Limitations covers.
	Exempted int `json:"exempted,omitempty"`
	// ByExcuse says that the result is Holds only because a limitation excuses what happened. See Label.
	ByExcuse bool `json:"by_excuse,omitempty"`
	// ExcusedOverlaps has the first of them for each limitation.
	ExcusedOverlaps []ExcusedOverlap `json:"-"`
	// Answers counts the refusals, queries and extensions that were checked for linearizability. Excused counts those
	// that were not, because a fault or a call of unknown effect can explain any result.
	Answers int `json:"answers,omitempty"`
	Excused int `json:"excused,omitempty"`
	// Why gives the reason in one line, in the words of lock users.
	Why string `json:"why"`
	// Limit says what no lock of this kind can prevent and what therefore is no violation; "" = nothing of the sort
	// happened.
	Limit string `json:"limit,omitempty"`
	// By names the checkers of mutual exclusion and linearizability. The first decided: ByPorcupine within its limits.
	// The others, "sweep", "search" or "witness", cross-checked it.
	By []string `json:"by,omitempty"`
	// Violations holds the first of them by time, at most Options.MaxViolations for each lock.
	Violations []Violation `json:"violations,omitempty"`
	// Found counts all violations, those beyond the cap included.
	Found int `json:"found,omitempty"`
	// Longest is the longest time that one violation lasted, Sum the time during which at least one lasted.
	Longest time.Duration `json:"longest,omitempty"`
	Sum     time.Duration `json:"sum,omitempty"`
}

// Violation is one breach of a property.
type Violation struct {
	// Kind tells breaches of one property apart, see the Kind constants.
	Kind string `json:"kind"`
	Key  string `json:"key,omitempty"`
	// Events are the indices of the events that show the breach, in rising order.
	Events []int64 `json:"events,omitempty"`
	// From and To bound the breach in simulated time; they are equal for a breach at one instant.
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	// Processes and Nodes are those involved, the offender first. The two slices run in parallel.
	Processes []int    `json:"processes,omitempty"`
	Nodes     []string `json:"nodes,omitempty"`
	// Text is the breach as one sentence.
	Text string `json:"text"`
	// Cause is what led to it, as far as the history tells.
	Cause Cause `json:"cause,omitempty"`
	// Overdue is set for an overlap whose holder has outlasted its excuse.
	Overdue *Overdue `json:"overdue,omitempty"`
}

// The kinds of violations.
const (
	KindOverlap            = "overlap"              // two believed holds at once
	KindTwoLeaders         = "two-leaders"          // two led at once
	KindGrantOverlap       = "grant-overlap"        // the server had one grant too many at once
	KindUngranted          = "ungranted"            // somebody was let in without a grant of the server
	KindIllegalAcquire     = "illegal-acquire"      // a grant of a lock that was held
	KindIllegalRefusal     = "illegal-refusal"      // a refusal of a lock that was free all the time
	KindIllegalQuery       = "illegal-query"        // an answer to a query that was not true at any time of the call
	KindIllegalRelease     = "illegal-release"      // an accepted release by somebody who did not hold
	KindIllegalDenial      = "illegal-denial"       // "not the owner" to the owner
	KindForeignRelease     = "foreign-release"      // a release removed another's record
	KindReleaseWithoutHold = "release-without-hold" // a release succeeded where nothing was held
	KindHolderRefused      = "holder-refused"       // a holder was told that it is not the owner
	KindLossUntold         = "loss-untold"          // a release was told that all is well after another had taken over
	KindNeedlessError      = "needless-error"       // a call failed although nothing had gone wrong
	KindNotRenewed         = "not-renewed"          // a renewed hold ended although nothing had gone wrong
	KindLostExtended       = "lost-extended"        // an extension succeeded after another client had held the lock
	KindLossUnsignalled    = "loss-unsignalled"     // no loss signal came after another client had held the lock
	KindForeignRenewal     = "foreign-renewal"      // a former holder's renewal set the TTL of its successor's key
	KindNotExtended        = "not-extended"         // an extension of a valid hold failed, or extended nothing
	KindWrongCount         = "wrong-count"          // the record counts other levels than its owner
	KindFreedInside        = "freed-inside"         // a hold was freed while levels of it were left
	KindTokenFell          = "token-fell"           // a later hold has a lower token
	KindTokenReused        = "token-reused"         // two holds have the same token
	KindTokenChanged       = "token-changed"        // a token changed inside one hold
	KindTokenUnknown       = "token-unknown"        // a write carried a token that no hold had been given
	KindEarlyGrant         = "early-grant"          // a grant to another before the lease was over
	KindLateWrite          = "late-write"           // a write was sent after the lease of its hold was over
	KindStaleWrite         = "stale-write"          // a write after another had become the holder
	KindWriteWithoutHold   = "write-without-hold"   // a write by somebody who never held the lock
	KindTokenAccepted      = "old-token-accepted"   // the resource accepted a token below the highest
	KindFalseRefusal       = "false-refusal"        // a try was refused although nobody else had the lock
	KindPhantomEffect      = "phantom-effect"       // what was answered with a refusal took effect
	KindClobbered          = "clobbered"            // who was not let in overwrote the record of who was
	KindStuck              = "stuck"                // nobody holds, somebody waits
	KindBlocked            = "blocked"              // a client waits although no holder conflicts with it
	KindKeyOrder           = "key-order"            // nobody holds, and waiters named keys in opposite orders
	KindOrphan             = "orphan"               // a record without end names somebody who has no use for it
	KindRemains            = "remains"              // a record that nobody will remove is left behind
	KindStarvation         = "starvation"           // one waits while others enter again and again
	KindOvertaken          = "overtaken"            // one asked sooner and got in later
	KindPending            = "pending"              // a call that was under way at the heal does not return in time
	KindErrors             = "errors"               // a live client gets nothing but errors
	KindUnrecovered        = "unrecovered"          // a handle no longer excludes others, or a permit is gone
	KindSessionRemains     = "session-remains"      // a record outlived the session that it belongs to
)

// Cause says what led to a violation.
type Cause string

// The causes that a history can tell. A violation of which nothing is known has none.
const (
	CauseSkew      Cause = "skew"         // clocks disagree on when a lease ends
	CausePause     Cause = "pause"        // its holder stood still for longer than the lease
	CauseEarly     Cause = "early-expiry" // the server ended the hold before its time
	CauseAlgorithm Cause = "algorithm"    // no fault explains it: the lock itself does it
)

// Counts reports whether the verdict says something of the run. What the lock does not guarantee does not, nor does
// what the history did not put to the test, as long as that is not mutual exclusion.
func (v *Verdict) Counts() bool {
	return !v.Skipped && (v.Result != Unknown || v.GaveUp || v.Property == MutualExclusion)
}

// Label is the result as people are told it: "excused" in place of Holds if that needs an excuse, and "skipped" if the
// lock does not guarantee the property.
func (v *Verdict) Label() string {
	switch {
	case v.Skipped:
		return "skipped"
	case v.Result == Holds && (v.ByExcuse || v.Exempted > 0): // older files have only Exempted
		return "excused"
	}
	return string(v.Result)
}

// String renders the verdict as one line.
func (v Verdict) String() string {
	text := fmt.Sprintf("%s: %s: %s", v.Property, v.Label(), v.Why)
	if v.Limit != "" {
		text += "; limitation: " + v.Limit
	}
	return text
}

// unknown, holds, skipped and gaveUp make the verdicts that carry no violations; gaveUp is that of a judge that found
// no answer.
func unknown(why string, args ...any) Verdict {
	return Verdict{Result: Unknown, Why: sentence(why, args...)}
}

func holds(why string, args ...any) Verdict {
	return Verdict{Result: Holds, Why: sentence(why, args...)}
}

func skipped(why string) Verdict { return Verdict{Result: Unknown, Skipped: true, Why: why} }

func gaveUp(why string, args ...any) Verdict {
	return Verdict{Result: Unknown, GaveUp: true, Why: sentence(why, args...)}
}

// sentence is fmt.Sprintf with times as reports have them.
func sentence(format string, args ...any) string {
	if len(args) == 0 {
		return format
	}
	for i, arg := range args {
		if at, ok := arg.(time.Duration); ok {
			args[i] = quantity.Seconds(at)
		}
	}
	return fmt.Sprintf(format, args...)
}
