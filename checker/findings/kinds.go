package findings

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

// The kinds of violations that only a job or a leader loop has.
const (
	KindReleasedEarly   = "released-early"   // the job released the lock while its work went on
	KindLeftBehind      = "left-behind"      // the lock still refuses long after the job has returned
	KindNoWork          = "no-work"          // nobody does the work once the faults are over
	KindTurns           = "turns"            // two machines take turns at the duty
	KindLeaderChanged   = "leader-changed"   // the leader changed although nothing had gone wrong
	KindDutyAfterStop   = "duty-after-stop"  // a loop did the duty after it was stopped and had returned
	KindNoDuty          = "no-duty"          // nobody does the duty once the faults are over
	KindRepeated        = "repeated"         // two calls did the work of one period
	KindSkippedPeriod   = "skipped-period"   // no call did the work of a period
	KindBrokenInvariant = "broken-invariant" // the job's invariant did not hold when its calls had ended
)

// The kinds of incidents that only a warning reports.
const (
	KindLeftover       = "leftover"        // something remains of a call or a hold that has ended
	KindEndlessRenewal = "endless-renewal" // requests go on for a hold that has ended
	KindNeedlessWait   = "needless-wait"   // a caller loses time or its turn, without a fault
	KindStoppedWork    = "stopped-work"    // a job stops its own work, without a fault
)
