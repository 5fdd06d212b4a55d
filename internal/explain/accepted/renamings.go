package accepted

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// renaming says that a release can have given a seed another name than it has now.
type renaming struct {
	// was and now are lists of patterns. was can also be "unknown", or sameName if only the signature has changed.
	was, now string
	when     condition
}

const sameName = "="

// renamings has the corrected causes, under the last release that had each mistake. A correction adds a row here and
// leaves no trace in the rules. The rows of a release also apply to the names that later ones have given.
var renamings = [...][]renaming{
	withNeeds: {
		// These lasted until 006e92f2.
		{"unknown", "stuck/open/*", always},
		{"errors/needless/acquire", "errors/handle/failed-release", cites(cause.OldToken)},

		// These lasted until 3066aaff, which guessed what a client was doing.
		{formerWaitNames, "stuck/asleep/no-reply", not(droppedOneMessage)},
		{formerWaitNames, "stuck/asleep/no-connection", always},
		{"stuck/asleep/no-reply", "stuck/asleep/* stuck/unknown/*", silentAfterLostReply},
		{"unknown stuck/leaked/*", "stuck/leaked/refreshed", not(ofApplication)},
		{"stuck/leaked/foreign stuck/leaked/no-ttl", "errors/*/* stuck/*/*", hasEmptyDirectory},
		{"errors/handle/failed-acquire", "errors/needless/acquire", cites(cause.Silent).and(afterFault)},
		{"*/unrenewed/never-started */unrenewed/stopped */unrenewed/gave-up", "*/unrenewed/*", cites(cause.Starved)},
		{"unknown", "overlap/unchecked/no-write overlap/unchecked/minority", not(exclusive)},
		{"overlap/unchecked/limit", "overlap/unchecked/no-write", not(exclusive).and(where(cause.WroteNothing, callWrote))},
		{"unknown overlap/unchecked/limit", "overlap/lost/failover overlap/expired/* overlap/unrenewed/*", sharedFailedOver},
		{"unknown", "overlap/expired/*", not(exclusive).and(cites(cause.ExpiredAtOnce))},

		// These lasted until 2dcf3828.
		{"unknown " + sameName, "*/*/*", hadNoCalls},
		{"stuck/asleep/no-request", "stuck/*/*", hadNoCalls},
		{"overlap/deleted/background", "overlap/deleted/*", hadNoCalls},
		{"overlap/overwritten/background", "overlap/overwritten/*", hadNoCalls},
		{"overlap/unlocked/refused overlap/unchecked/no-write", "overlap/overwritten/acquire", rewroteWithoutTTL},
		{"overlap/outlived/not-renewed", "overlap/outlived/renewal-ended", requestNeverLeft},
		{"overlap/unlocked/released", "overlap/expired/short-ttl", cites(cause.ExpiredAtOnce).and(cites(cause.Working))},
		{"unknown leader/none/late", "leader/none/silent", cites(cause.OnlyRead)},
		{"overlap/lost/failover", "overlap/outlived/not-renewed", cites(cause.Fault).and(not(cites(cause.Expired)))},

		// These names lasted until 09924f68, whose entries look the same.
		{"unknown", "errors/unknown/* lease/unknown/*", reclassified},
		{"unknown", "*/*/*", decoded.and(hadNoFinder)},
		{"stuck/leaked/* errors/handle/*", "errors/lost/* overlap/expired/*", decoded.and(refusedHolder)},
		{zooKeeperPatterns, "overlap/*/*", takenForZooKeeper},
		{"errors/pattern/stuck-handle", "errors/*/* stuck/*/*", decoded.and(violates(checker.KindErrors))},
		{"stuck/asleep/no-retry", "stuck/unknown/* stuck/lost/server", cites(cause.Vanished).and(onZooKeeper)},
		{"overlap/outlived/renewal-ended", "overlap/outlived/not-renewed", tookKeyOver},
		{"overlap/expired/inherited", "overlap/expired/* overlap/unrenewed/*", repeatedExpiry},
		{"unknown overlap/outlived/* overlap/unlocked/lost", "overlap/outlived/*", besideOtherCall},
		{"unknown overlap/unlocked/error overlap/unlocked/refused", "overlap/unlocked/*", besideOtherCall},
		{"overlap/unchecked/no-write", "overlap/deleted/*", guestSharedSession},
		{"unknown overlap/unlocked/*", "overlap/deleted/* overlap/identity/*", releasedNextHold},
		{"overlap/*/*", "overlap/unknown/*", senderWasGuessed},
		{"stuck/*/*", "stuck/unknown/*", senderWasGuessed},

		// These lasted until ca5355ba.
		{"unknown stuck/leaked/abandoned stuck/retrying/livelock", "stuck/leaked/late-retry", always},

		// These lasted until 51a622b8.
		{"overlap/unlocked/refused", "overlap/unlocked/same-process", cites(cause.Replied)},
		{"unknown overlap/unlocked/no-request overlap/unlocked/same-process", "overlap/*/*", workedInBackground},
		{"unknown", "*/*/*", lockNamedByStore},

		// These lasted until 7f16eeb2.
		{"overlap/overwritten/background", "overlap/overwritten/*", nodeThreadsShareMachine},
		{"overlap/deleted/background", "overlap/deleted/*", nodeThreadsShareMachine},
		{"overlap/overwritten/getset", "overlap/overwritten/acquire overlap/expired/old-timestamp", byGetSet},
		{"overlap/overwritten/acquire", "overlap/expired/old-timestamp", overwrote.and(not(byGetSet))},
		{"overlap/deleted/acquire overlap/deleted/clean-up", "overlap/expired/old-timestamp", cites(cause.Deleted)},
		{"overlap/expired/clock", "overlap/expired/old-timestamp", clockChanged},
		{"overlap/overwritten/getset", "overlap/expired/clock", byGetSet.and(facts.BlamesServerClock)},
		{"overlap/overwritten/acquire", "overlap/expired/clock", overwrote.and(not(byGetSet)).and(facts.BlamesServerClock)},
		{"stuck/leaked/no-ttl", "stuck/leaked/release stuck/leaked/permit", cites(cause.NoTTL)},
		{"unknown", "stuck/leaked/revived", always},
		{"unknown stuck/asleep/no-reply stuck/asleep/no-request", "stuck/lost/server", always},

		// These causes of overlaps and leaks lasted until 3066aaff.
		{"unknown", "overlap/lost/failover", tookOverOnReplica},
		{"stuck/leaked/release stuck/leaked/failed-release unknown", "stuck/leaked/lost-reply", grantedWithoutName},
	},
	withSignatures: {
		// Locks.
		{"overlap/overwritten/acquire", "*/*/*", fieldExpired},
		{"overlap/overwritten/acquire", "overlap/unrenewed/*", cites(cause.Acquired)},
		{"overlap/unrenewed/stopped", "*/unrenewed/gave-up", connectionWasBroken},
		{"overlap/unrenewed/too-late", "*/unrenewed/unanswered", connectionWasBroken},
		{"lease/unrenewed/*", "lease/unrenewed/*", cites(cause.LastWrote)},
		{"overlap/unrenewed/unanswered", "*/unrenewed/gave-up", besideData},
		{"overlap/deleted/acquire", "overlap/expired/late-start", cites(cause.Deleted)},
		{"overlap/deleted/acquire", "overlap/deleted/clean-up", afterErrorReply},
		{"overlap/deleted/acquire", "overlap/expired/deadline", cites(cause.Replied).and(not(failedOver))},
		{"overlap/lost/* overlap/unchecked/limit", "overlap/expired/deadline", cites(cause.Replied).and(failedOver)},
		{"overlap/*/acquire", "overlap/expired/clock", violates(checker.KindUnrecovered)},
		{"overlap/identity/shared", "overlap/overwritten/*", wroteSameValue},
		{"overlap/unchecked/extend", "overlap/identity/shared", cites(cause.Interrupted)},
		{"overlap/unchecked/limit", "overlap/unchecked/wake-up", not(exclusive)},
		{"unknown", "overlap/unlocked/other-key", not(cites(cause.Working))},
		{"stuck/asleep/session", "stuck/asleep/no-retry stuck/asleep/missed-release", orphanExpired},
		{"errors/handle/lost-hold", "errors/*/*", orphanExpired},
		{"stuck/asleep/no-retry", "stuck/leaked/abandoned", memberStayed.and(waiterHadLeft)},
		{"stuck/leaked/abandoned", "stuck/leaked/restored", memberStayed},
		{"stuck/leaked/failed-release stuck/leaked/release", "stuck/leaked/renewed", memberStayed},
		{sameName, "overlap/deleted/* overlap/overwritten/*", keyWasSpelledOtherwise},

		// Jobs and loops.
		{"overlap/overwritten/acquire overlap/*/*", "overlap/unknown/*", noLockKey},
		{"stuck/*/* leader/*/*", "stuck/unknown/* leader/unknown/*", noLockKey},
		{"overlap/unchecked/minority", "overlap/outlived/* overlap/deleted/* overlap/overwritten/*", jobOnSeveralServers},
		{"overlap/unchecked/order", "overlap/unlocked/other-key", onZooKeeper},
		{"overlap/unlocked/released", "overlap/unlocked/refused overlap/unlocked/error", withdrew},
		{"overlap/unlocked/released", "overlap/deleted/release", ofApplication.and(hitOwnMachine)},
		{"overlap/overwritten/acquire overlap/overwritten/release", "overlap/overwritten/renewal", ofApplication},
		{"period/repeated/not-marked", "overlap/unlocked/refused", violates(checker.KindRepeated)},
		{"period/repeated/not-marked", "period/repeated/stale-read", cites(cause.DataRead)},
		{"leader/changed/taken", "overlap/identity/shared", cites(cause.DidDuty)},
		{sameName, "leader/two/not-owner", repliedAfterLoss},
		{"overlap/outlived/not-renewed", "overlap/unlocked/lost", severalKeys},
		{"data/stale/read", "data/stale/unlocked-* data/stale/lost-lock", readFromStore.and(besideData)},
		{"stuck/leaked/no-ttl", "leader/none/ended leader/none/silent", severalKeys},
		{"stuck/idle/marker", "stuck/leaked/no-ttl", severalKeys.and(not(cites(cause.Crashed)))},
		{"unknown", "data/stale/*", not(readFromStore)},
		{"unknown", "overlap/unlocked/*", ofApplication.and(besideData)},
		{"unknown", "overlap/unlocked/re* overlap/unlocked/error overlap/outlived/*", severalKeys},
		{"unknown", "stuck/leaked/* stuck/left/*", severalKeys.and(not(violates(checker.KindLeftBehind)))},
	},
	namesOnly: {
		{"unknown", "overlap/*/*", violates(checker.KindUnrecovered)},
		{"errors/needless/release", "overlap/*/* lease/*/*", failedRelease},
		{"errors/needless/extend", "overlap/*/* lease/*/*", failedExtend},
		{"errors/*/*", "overlap/expired/* */unrenewed/*", violates(checker.KindHolderRefused)},
		{"errors/needless/acquire", "errors/needless/loss-signal", cites(cause.Returned)},
		{"overlap/expired/clock", "overlap/*/* lease/*/*", clockCleared},
		{"stuck/leaked/clock", "stuck/*/*", clockCleared},
		{"overlap/expired/deadline overlap/unrenewed/*", "overlap/expired/clock", expiredAlmostOnTime},
		{"overlap/expired/deadline overlap/expired/late-start overlap/expired/clock", "overlap/expired/inherited", always},
		{"overlap/overwritten/acquire", "overlap/expired/session", nodeWasOverwritten},
		{"overlap/identity/reused", "overlap/deleted/renewal overlap/*/background", hitOwnMachine},
		{"overlap/overwritten/renewal", "overlap/overwritten/background", always},
		{"overlap/deleted/renewal", "overlap/deleted/background", renews},
		{"overlap/deleted/clean-up", "overlap/deleted/background", not(renews)},
		{"overlap/unchecked/wake-up", "overlap/unchecked/order", not(listedOlderNodeLast)},
		{"overlap/unchecked/order", "overlap/unchecked/wake-up", listedOlderNodeLast},
		{"overlap/unchecked/no-write", "overlap/unchecked/wake-up overlap/unchecked/order", keptEarlierNode},
		{"overlap/*/*", "overlap/unknown/overlap", writerUnknown},
		{"token/counted/separately", "token/unknown/*", always},
		{"stuck/leaked/renewed", "stuck/leaked/abandoned stuck/leaked/no-ttl", cleanupStayed},
		{"stuck/leaked/lost-reply", "stuck/leaked/abandoned", leftBeforeReply},
		{"stuck/leaked/foreign", "stuck/leaked/* stuck/unknown/*", besidePersistentNode},
		{"stuck/retrying/*", "stuck/unknown/*", cites(cause.Stayed).and(not(onZooKeeper))},
		{"stuck/asleep/notified", "stuck/asleep/missed-release stuck/asleep/no-retry", gotAnyPush},
		{"stuck/asleep/missed-release", "stuck/asleep/no-retry", askedAfterRelease},
		{"stuck/asleep/no-reply stuck/asleep/missed-release", "stuck/asleep/no-retry", waiterHadLeft},
		{"overlap/unrenewed/no-effect", renewalNames, renewalWas("no-effect")},
		{"overlap/unrenewed/gave-up", renewalNames, renewalWas("gave-up")},
		{"overlap/unrenewed/stopped", renewalNames, renewalWas("stopped")},
		{"overlap/unrenewed/unanswered", renewalNames, renewalWas("unanswered")},
		{"overlap/unrenewed/too-late", renewalNames, renewalWas("too-late")},
	},
}

// formerClasses has the first parts that names without a cause had until 09924f68, where those were wrong.
var formerClasses = map[string]string{checker.KindIllegalDenial: "overlap", checker.KindClobbered: "stuck"}

// formerName spells out a word of renaming.was for a seed.
func formerName(f cause.Facts, was string) string {
	if class := formerClasses[f.Violation.Kind]; was == "unknown" && class != "" {
		return class + "/unknown/" + f.Violation.Kind
	}
	return f.NameFor(was)
}

const zooKeeperPatterns = "overlap/pattern/fails-open overlap/pattern/session-lost overlap/pattern/thread-blind"

const renewalNames = "*/unrenewed/* errors/needless/loss-signal lease/unknown/not-renewed"
