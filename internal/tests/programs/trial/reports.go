package trial

import "github.com/picklock-dev/picklock"

// report is a public bug report and what the default suite made of it.
type report struct {
	url, mechanism string
	name           string // of the port
	port           func(broken bool) picklock.Lock

	found string // the first defect of the broken port, if it has one
	miss  string // why the report does not count as found; with a defect, its twin must fail
	// since is the defect or warning by which a later suite tells a missed port from its twin. It does not count.
	since string
}

// Port returns the port of that name, or nil. With broken set to false it makes the repaired twin.
func Port(name string) func(broken bool) picklock.Lock {
	for _, r := range reports {
		if r.name == name {
			return r.port
		}
	}
	return developedWith[name]
}

// developedWith has the ports of reports that the suite was developed with. They do not count towards the rate.
var developedWith = map[string]func(broken bool) picklock.Lock{
	"doubledPrefix":        doubledPrefix,        // https://github.com/AlphaYu/adnc/pull/22
	"sharedBucket":         sharedBucket,         // https://github.com/spring-projects/spring-integration/issues/11146
	"popThenRecord":        popThenRecord,        // https://github.com/dv/redis-semaphore/issues/49
	"shortLivedSet":        shortLivedSet,        // https://github.com/symfony/symfony/pull/37977
	"resetByConstructor":   resetByConstructor,   // https://github.com/bluele/redis-semaphore/issues/2
	"missingArgument":      missingArgument,      // https://github.com/wangfeiing/rwlock/issues/2
	"firstReadersGate":     firstReadersGate,     // https://github.com/ctfer-io/ctfd-chall-manager/pull/167
	"refusedWinner":        refusedWinner,        // https://github.com/wolph/portalocker/issues/143
	"leaderAfterLoss":      leaderAfterLoss,      // https://github.com/triggerdotdev/trigger.dev/pull/4918
	"fixedDeadline":        fixedDeadline,        // https://github.com/1024pix/pix/issues/12490
	"swapAfterRelease":     swapAfterRelease,     // https://github.com/kenn/redis-mutex/issues/5
	"lateSubscription":     lateSubscription,     // https://github.com/redisson/redisson/pull/93
	"countThenJoin":        countThenJoin,        // https://github.com/bloomberg/pybossa/pull/753
	"readOfDeletedNode":    readOfDeletedNode,    // https://github.com/xing4git/blog/issues/1
	"releaseOnNewObject":   releaseOnNewObject,   // https://github.com/Netflix/conductor/pull/1791
	"watchOnDeletedNode":   watchOnDeletedNode,   // https://github.com/shayhatsor/zookeeper/issues/26
	"candidateWithoutNode": candidateWithoutNode, // https://github.com/Dataman-Cloud/swan/pull/924
}

// reports are in the order of their selection.
var reports = []report{
	{
		url:       "https://github.com/py-sherlock/sherlock/issues/66",
		mechanism: "an extension runs the release script",
		name:      "extendReleases", port: extendReleases,
		found: "overlap/deleted/renewal",
	},
	{
		url:       "https://github.com/bandwidth-throttle/token-bucket/issues/8",
		mechanism: "the key of a client that died stays for ever",
		name:      "noExpiry", port: noExpiry,
		found: "stuck/leaked/no-ttl",
	},
	{
		url:       "https://github.com/nateware/redis-objects/issues/254",
		mechanism: "by default the key has no expiry, and outlives a power failure",
		name:      "noExpiry", port: noExpiry,
		found: "stuck/leaked/no-ttl",
	},
	{
		url:       "https://github.com/Abilityai/trinity/pull/2047",
		mechanism: "a leader releases by GET, then DEL",
		name:      "getThenDelete", port: getThenDelete,
		found: "overlap/deleted/release",
	},
	{
		url:       "https://github.com/redis/redis-py/issues/554",
		mechanism: "SETNX and PEXPIRE are separate requests",
		name:      "setThenExpire", port: setThenExpire,
		found: "stuck/leaked/no-ttl",
	},
	{
		url:       "https://github.com/amphp/redis/issues/61",
		mechanism: "a waiter that timed out stays queued, and is given the lock",
		name:      "abandonedTicket", port: abandonedTicket,
		found: "stuck/leaked/abandoned", miss: "the twin fails too",
	},
	{
		url:       "https://github.com/redisson/redisson/issues/2037",
		mechanism: "renewal goes on for ever after the key is gone",
		name:      "endlessRenewal", port: endlessRenewal,
		miss:  "no check counts the requests that follow a loss",
		since: "warning endless-renewal",
	},
	{
		url:       "https://github.com/ujeenet/rustango/pull/1265",
		mechanism: "a counter admits the holder, and a second request stores its token",
		name:      "counterThenReceipt", port: counterThenReceipt,
		found: "overlap/deleted/clean-up",
	},
	{
		url:       "https://github.com/KanishJebaMathewM/Truxify/pull/11861",
		mechanism: "a second release of an expired hold throws",
		name:      "secondRelease", port: secondRelease,
		miss: "a repeated release may return any error",
	},
	{
		url:       "https://github.com/ionelmc/python-redis-lock/pull/18",
		mechanism: "with renewal, the key and the wait get no expiry",
		name:      "zeroExpiry", port: zeroExpiry,
		found: "stuck/asleep/no-retry",
	},
	{
		url:       "https://github.com/wolph/portalocker/issues/144",
		mechanism: "a holder's second acquire orphans its renewer",
		name:      "unguardedHandle", port: unguardedHandle,
		miss: "no holder of a lock that is not reentrant acquires again",
	},
	{
		url:       "https://github.com/appstrate/appstrate/pull/1417",
		mechanism: "a hold that must outlast its lease is never renewed",
		name:      "neverRenewed", port: neverRenewed,
		found: "lease/unrenewed/never-started",
	},
	{
		url:       "https://github.com/triggerdotdev/trigger.dev/pull/4540",
		mechanism: "a release discards the record that reclaims a slot before it frees the slot",
		name:      "recordBeforeSlot", port: recordBeforeSlot,
		found: "stuck/leaked/failed-release",
	},
	{
		url:       "https://github.com/mike-marcacci/node-redlock/issues/299",
		mechanism: "the deadline counts from the first of an acquire's attempts",
		name:      "deadlineBeforeRetries", port: deadlineBeforeRetries,
		miss:  "a deadline that is too early breaks no guarantee",
		since: "warning expired-grant",
	},
	{
		url:       "https://github.com/apache/curator/issues/878",
		mechanism: "a query for the leader fails if a listed node has just been deleted",
		name:      "leaderReadAfterList", port: leaderReadAfterList,
		found: "errors/needless/query",
	},
	{
		url:       "https://github.com/saltstack/salt/pull/33663",
		mechanism: "a release without an identifier deletes nothing",
		name:      "releaseWithoutIdentifier", port: releaseWithoutIdentifier,
		found: "stuck/leaked/release",
	},
	{
		url:       "https://github.com/apache/curator/issues/1161",
		mechanism: "a candidate whose predecessor has just gone queues again, which can repeat for ever",
		name:      "resetWithoutPredecessor", port: resetWithoutPredecessor,
		miss: "no run repeats the race without end, and the lock promises no order",
	},
	{
		url:       "https://github.com/apache/pulsar/issues/17759",
		mechanism: "after a reconnection the holder deletes and recreates its node in a loop",
		name:      "endlessRevalidation", port: endlessRevalidation,
		found: "overlap/deleted/background",
	},
	{
		url:       "https://github.com/AOL-archive/micro-server/pull/98",
		mechanism: "a holder that acquires again queues behind itself",
		name:      "queuesBehindItself", port: queuesBehindItself,
		found: "stuck/unknown/pending",
	},
	{
		url:       "https://github.com/samuel/go-zookeeper/pull/10",
		mechanism: "a waiter whose predecessor has just gone waits without a watch",
		name:      "waitOnNoWatch", port: waitOnNoWatch,
		found: "stuck/asleep/missed-release",
	},
	{
		url:       "https://github.com/Ahoo-Wang/Simba/pull/440",
		mechanism: "an election that is won after its stop makes the client the owner again",
		name:      "lateCallback", port: lateCallback,
		miss:  "the wrong state shows only in a query between a late grant and the next acquire",
		since: "query/answered/locally",
	},
}
