package checker

import "github.com/picklock-dev/picklock/checker/findings"

// The properties of a lock. A job and a loop have some of them too, see ofJob and ofLoop.
const (
	// MutualExclusion: no two processes believed at one instant of simulated time that they held the same lock.
	MutualExclusion = findings.MutualExclusion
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

// The properties that a job gets by a declaration.
const (
	// OncePerPeriod: without a fault, a job that declares Every does its work once in a period.
	OncePerPeriod Property = "once-per-period"
	// EveryPeriod: without a fault, such a job does its work in each period in which it is called and is not still
	// running.
	EveryPeriod Property = "every-period"
	// Invariant: the invariant that a job declares holds when all calls have ended.
	Invariant Property = "invariant"
)
