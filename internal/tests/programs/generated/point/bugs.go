package point

import (
	"path"
	"slices"
	"strings"
)

// Bug is one mistake in a program that is otherwise correct.
type Bug struct {
	Word string
	// names are patterns for the defects that would lead a reader to the mistake. A name that is true but only
	// describes a consequence, such as data/stale/read for a lock with the wrong key, is not among them.
	names []string
	// realIn says beside which words the mistake can break a guarantee. Other words can repair or hide it.
	realIn func(Point) bool
}

// NamedBy reports whether a defect's name fits the bug.
func (b Bug) NamedBy(defect string) bool {
	return slices.ContainsFunc(b.names, func(pattern string) bool {
		matches, _ := path.Match(pattern, defect)
		return matches
	})
}

func bug(word, names string, conditions ...func(Point) bool) Bug {
	return Bug{"bug-" + word, strings.Fields(names), allOf(conditions...)}
}

var (
	// A marker before the work keeps the second call out, unless both read it at once.
	noMark = unless("mark")
	// A second lock with a longer lease stays when the first has expired.
	oneLease = unless("twoleases")
	// The next period has another key, so one that stays blocks nobody.
	oneKey = unless("datedkey", "claim")
	// A compare-and-swap keeps the data right without any lock.
	noSwap = unless("fenced")
	// The inner lock never waits, so a bug in the wait leaves it correct, and it alone keeps the calls apart.
	oneLock = unless("nested")

	queueWatch = allOf(beside("zkqueue"), beside("subscribe"))
)

const (
	otherKey = "*/*/other-key"
	notOwner = " leader/two/not-owner"
	// foreignDelete has the second name for the release of a call that was cancelled before its work.
	foreignDelete = "overlap/deleted/release overlap/deleted/skip"
	// kept are the names for a lock that stays after its release.
	kept = "stuck/left/returned stuck/left/failed-work stuck/left/cancelled stuck/leaked/release stuck/leaked/permit "
	// abandoned are those for a node that stays after an acquire has failed.
	abandoned = "stuck/left/skipped stuck/leaked/abandoned stuck/leaked/lost-reply leader/none/kept"
)

var bugs = slices.Concat(acquireBugs, releaseBugs, leaseBugs, dataBugs, loopBugs, handleBugs, queueBugs)

var acquireBugs = []Bug{
	// It looks whether the lock is free, and takes it in a second request.
	bug("getset", "overlap/overwritten/acquire overlap/unchecked/limit leader/changed/taken",
		anyOf(plainAcquire, allOf(Point.OnRedis, beside("semaphore"))), unless("pipeline")),
	bug("setnxexpire", "stuck/leaked/no-ttl", plainAcquire, unless("pipeline"), oneKey, noMark),
	// It also sets the TTL when it is refused.
	bug("refusedexpire", "stuck/leaked/refreshed", beside("job"), plainAcquire, noMark,
		unless("pipeline", "hash", "peek", "servers3")),
	bug("nottl", "stuck/leaked/no-ttl",
		anyOf(plainAcquire, Point.OnZooKeeper, beside("semaphore")), unless("pipeline"), oneKey, noMark),
	bug("erroracquire", "overlap/unlocked/error overlap/unlocked/no-request overlap/unchecked/no-write "+
		"overlap/unchecked/order overlap/unchecked/limit overlap/unchecked/minority"+notOwner,
		unless("retry", "failsopen"), noMark),
	// A caller that waits gives up only behind work that is longer than the lease.
	bug("ignorerefusal", "overlap/unlocked/refused", Point.IsCall, unless("extends", "stops"), noMark,
		anyOf(not(Point.Waits), beside("longwork"))),
	bug("hostkey", otherKey, unless("semaphore")),
	bug("entrykey", otherKey, beside("entries")),
	bug("midnightkey", otherKey, beside("job", "handler"), noMark),
	// One server of three is enough.
	bug("minority", "overlap/unchecked/minority overlap/unlocked/refused", beside("servers3"), unless("loop"), noMark),
	bug("overcount", "overlap/unchecked/limit", beside("semaphore")),
	// A waiter relies on the message of a release, which an expiry does not send.
	bug("notimeout", "stuck/asleep/*", Point.IsLibrary, Point.OnRedis, beside("subscribe")),
}

var releaseBugs = []Bug{
	bug("plaindel", foreignDelete, oneLease, noMark,
		unless("loop", "claim", "zkqueue", "alwaysrelease", "watchrelease", "servers3", "baton")),
	bug("getdel", foreignDelete, Point.OnRedis, not(Point.InSortedSet), oneLease, noMark,
		unless("loop", "claim", "watchrelease", "baton")),
	bug("refuseddel", "overlap/deleted/skip", Point.IsCall, not(Point.Waits), noMark,
		unless("zkqueue", "alwaysrelease")),
	bug("sharedtoken", "overlap/identity/shared overlap/deleted/release overlap/overwritten/renewal"+notOwner,
		Point.OnRedis, oneLease, noMark, unless("claim", "alwaysrelease", "servers3", "baton")),
	bug("keeponerror", "stuck/left/failed-work stuck/left/cancelled stuck/left/skipped", // a read can fail first
		beside("job", "handler"), noMark),
	bug("cancelrelease", "stuck/left/cancelled", beside("job", "handler"), Point.OnRedis, unless("asyncrelease"), noMark),
	bug("earlyrelease", "overlap/unlocked/released data/stale/unlocked-*",
		beside("job", "periodic", "handler"), not(Point.Renews)),
	// The release compares an encoded token with the plain one.
	bug("encodedtoken", kept, beside("job", "lock"), plainAcquire, unless("watchrelease", "servers3")),
	// It releases when a renewal fails, and goes on working.
	bug("dropsonerror", "overlap/unlocked/released", beside("job"), beside("watchdog"), beside("longwork"), oneLock,
		unless("pieces", "servers3")),
	// It releases only the first server of three.
	bug("firstserver", kept, beside("servers3"), beside("job", "handler", "lock"), noMark),
}

var leaseBugs = []Bug{
	bug("shortlease", "overlap/outlived/not-renewed overlap/unlocked/lost",
		beside("job", "periodic", "handler"), Point.OnRedis, not(Point.Renews), unless("halfwork"), noMark),
	// The renewal does not check the owner.
	bug("renewforeign", "overlap/overwritten/renewal overlap/overwritten/background overlap/unchecked/extend "+
		"lease/unchecked/*"+notOwner, Point.OnRedis, oneLease, noMark,
		anyOf(beside("loop"), allOf(Point.Renews, beside("longwork", "lock")))),
	// The watchdog goes on after the release, and so keeps a key whose release has failed.
	bug("renewforever", kept+"stuck/leaked/renewed", Point.OnRedis, beside("watchdog", "stops"),
		unless("periodic", "once", "loop", "servers3", "baton")),
	bug("renewgivesup", "overlap/outlived/renewal-ended */unrenewed/gave-up", beside("watchdog"),
		beside("longwork", "lock", "semaphore"), unless("pieces", "servers3"), oneLease, noMark),
	// The lease is counted from the reply.
	bug("latestart", "overlap/expired/late-start overlap/expired/deadline",
		Point.IsLibrary, Point.OnRedis, Point.StatesDeadline),
	// The members expire by the clocks of the clients.
	bug("clientclock", "*/*/clock", Point.IsLibrary, Point.InSortedSet),
	// The lease is the session timeout that was requested, and not the one that was granted.
	bug("requestedtimeout", "overlap/expired/session", Point.IsLibrary, Point.OnZooKeeper, beside("stops")),
}

var dataBugs = []Bug{
	bug("readfirst", "data/stale/unlocked-read", beside("handler"), unless("once"), noSwap),
	bug("writelast", "data/stale/unlocked-write period/repeated/*", beside("handler", "periodic"), noSwap, noMark),
	// The write and the release are sent together.
	bug("asyncwrite", "data/stale/unlocked-write", beside("handler"), noSwap, noMark),
	bug("norecheck", "data/stale/unlocked-read period/repeated/stale-read", beside("once", "periodic"), noSwap),
	// It is declared as fenced, and writes without the compare-and-swap.
	bug("unfenced", "data/stale/lost-lock", beside("fenced"), oneLease),
}

var loopBugs = []Bug{
	bug("neverstepdown", notOwner, beside("loop")),
	// A renewal that fails counts as one that succeeded.
	bug("leadsonerror", "overlap/expired/session overlap/expired/deadline */unrenewed/unanswered"+notOwner,
		anyOf(beside("loop"), allOf(Point.IsLibrary, beside("stops")))),
	bug("exitonerror", "leader/none/ended", beside("loop"), unless("retry")),
	bug("dutyafterstop", "leader/stopped/duty"+notOwner, beside("loop"), beside("stops")),
	// A leader that is stopped releases the lock, and then finishes its pending duties.
	bug("dutyafterrelease", "leader/stopped/duty"+notOwner, beside("loop")),
}

var handleBugs = []Bug{
	// Any thread may enter while the handle holds the lock.
	bug("threadblind", "overlap/unchecked/no-write overlap/identity/shared overlap/unlocked/same-process",
		beside("threads")),
	// The first of two nested releases frees the lock, as kazoo's did (python-zk/kazoo#291).
	bug("innerrelease", "overlap/deleted/inner-release", beside("reentrant")),
}

// queueBugs have been reported for recipes on ZooKeeper.
var queueBugs = []Bug{
	// An event of the watch is taken for the lock.
	bug("wakeup", "overlap/unchecked/wake-up", queueWatch, unless("loop"), noMark, oneLock),
	// A predecessor that is gone before the watch is set is taken for the lock.
	bug("absent", "overlap/unchecked/order overlap/unchecked/wake-up",
		queueWatch, unless("loop", "semaphore"), noMark, oneLock),
	// A wait that times out is taken for the lock.
	bug("timeoutwins", "overlap/unchecked/order overlap/unchecked/wake-up overlap/unchecked/limit",
		queueWatch, Point.IsLibrary),
	// The winner does not notice that its own node is gone (etcd-io/etcd#11456). Without a wait, the end of the
	// session fails the listing.
	bug("ownnode", "overlap/unchecked/own-node overlap/unlocked/lost", queueWatch, unless("loop"), noMark, oneLock),
	// The nodes are sorted by their whole names (ZOOKEEPER-2931).
	bug("nameorder", "overlap/unchecked/order overlap/unchecked/limit", beside("zkqueue"), unless("loop"), noMark),
	// A caller that gives up leaves its node (zk-ruby/zk#49).
	bug("leavenode", abandoned, beside("zkqueue"), unless("alwaysrelease"), oneKey, noMark),
	// A create whose reply is lost leaves its node (apache/accumulo#637).
	bug("lostcreate", abandoned, beside("zkqueue"), unless("alwaysrelease"), oneKey, noMark),
	// An error after the create leaves the node (samuel/go-zookeeper#229).
	bug("lostlisting", abandoned, beside("zkqueue"), unless("alwaysrelease"), oneKey, noMark),
	// The search for such a node can ask a follower that has not seen it yet (CURATOR-264).
	bug("nosync", abandoned, beside("zkqueue"), Point.IsLibrary, unless("alwaysrelease")),
	// A delete that fails is not repeated (CURATOR-678).
	bug("deleteonce", kept+"stuck/leaked/failed-release", Point.OnZooKeeper, unless("loop"), oneKey, noMark),
	// A waiter ignores the end of its session (twitter-archive/commons#20).
	bug("deafwaiter", "stuck/asleep/session", Point.OnZooKeeper, beside("subscribe"), Point.IsLibrary),
	// A waiter whose predecessor is gone before the watch is set waits without one (apache/helix#44).
	bug("missedwatch", "stuck/asleep/missed-release stuck/asleep/no-retry",
		Point.OnZooKeeper, beside("subscribe"), beside("lock")),
}
