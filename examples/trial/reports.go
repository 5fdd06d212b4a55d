package trial

import "github.com/picklock-dev/picklock"

// report is a public bug report and what the default suite made of it.
type report struct {
	url, mechanism string
	// name is that of the port. A report that picklock cannot express has neither.
	name string
	port func(broken bool) picklock.Lock

	found   string // the first defect of the broken port; "" for a miss
	miss    string // the reason for a miss
	warning string // that a missed bug gets
}

// Port returns the port of that name, or nil. With broken set to false it makes the repaired twin.
func Port(name string) func(broken bool) picklock.Lock {
	for _, r := range reports {
		if r.name == name {
			return r.port
		}
	}
	return nil
}

// reports are in the order in which the searches returned them.
var reports = []report{
	{
		url:       "https://github.com/AlphaYu/adnc/pull/22",
		mechanism: "an acquire that backs out prefixes the key twice, and so leaves it",
		name:      "doubledPrefix", port: doubledPrefix,
		miss: "no run makes an acquire back out",
	},
	{
		url:       "https://github.com/spring-projects/spring-integration/issues/11146",
		mechanism: "two held keys share one of 256 local locks, so one is not deleted",
		name:      "sharedBucket", port: sharedBucket,
		miss: "a release is skipped, but the key that stays for one lease breaks no check",
	},
	{
		url:       "https://github.com/ionelmc/python-redis-lock/issues/6",
		mechanism: "the key has no expiry",
		name:      "noExpiry", port: noExpiry,
		found: "stuck/leaked/no-ttl",
	},
	{
		url:       "https://github.com/dv/redis-semaphore/issues/49",
		mechanism: "a permit is popped, and its holder recorded in a second request",
		name:      "popThenRecord", port: popThenRecord,
		found: "stuck/leaked/permit",
	},
	{
		url:       "https://github.com/symfony/symfony/pull/37977",
		mechanism: "the set of holders expires before their leases",
		name:      "shortLivedSet", port: shortLivedSet,
		found: "overlap/expired/short-ttl",
	},
	{
		url:       "https://github.com/bluele/redis-semaphore/issues/2",
		mechanism: "each constructor resets the permits",
		name:      "resetByConstructor", port: resetByConstructor,
		found: "overlap/deleted/background",
	},
	{
		url:       "https://github.com/wangfeiing/rwlock/issues/2",
		mechanism: "the reader's script lacks an argument",
		name:      "missingArgument", port: missingArgument,
		found: "errors/needless/acquire",
	},
	{
		url:       "https://github.com/ctfer-io/ctfd-chall-manager/pull/167",
		mechanism: "the last reader cannot release what the first reader took",
		name:      "firstReadersGate", port: firstReadersGate,
		found: "stuck/leaked/release",
	},
	{
		url:       "https://github.com/wolph/portalocker/issues/143",
		mechanism: "two tries of a free lock both fail, the election's winner too",
		name:      "refusedWinner", port: refusedWinner,
		miss: "a refusal during another client's acquire is accepted",
	},
	{
		url:       "https://github.com/triggerdotdev/trigger.dev/pull/4918",
		mechanism: "a leader whose renewal fails stays leader",
		name:      "leaderAfterLoss", port: leaderAfterLoss,
		found: "overlap/unrenewed/gave-up",
	},
	{
		url:       "https://github.com/1024pix/pix/issues/12490",
		mechanism: "a renewal counts the deadline from the acquire",
		name:      "fixedDeadline", port: fixedDeadline,
		found: "errors/needless/loss-signal",
	},
	{
		url:       "https://github.com/kenn/redis-mutex/issues/5",
		mechanism: "GETSET after a release overwrites the next holder's value",
		name:      "swapAfterRelease", port: swapAfterRelease,
		found: "overlap/overwritten/acquire",
	},
	{
		url:       "https://github.com/redisson/redisson/pull/93",
		mechanism: "a waiter does not try again after subscribing",
		name:      "lateSubscription", port: lateSubscription,
		found: "stuck/asleep/missed-release",
	},
	{
		url:       "https://github.com/bloomberg/pybossa/pull/753",
		mechanism: "holders are counted and added in separate requests",
		name:      "countThenJoin", port: countThenJoin,
		found: "overlap/unchecked/limit",
	},
	{
		url:       "https://github.com/xing4git/blog/issues/1",
		mechanism: "reading the node to watch fails if it has just been deleted",
		name:      "readOfDeletedNode", port: readOfDeletedNode,
		warning: "contended-error", miss: "only a warning",
	},
	{
		url:       "https://github.com/Netflix/conductor/pull/1791",
		mechanism: "the release goes to a new object that knows of no hold",
		name:      "releaseOnNewObject", port: releaseOnNewObject,
		found: "stuck/leaked/release",
	},
	{
		url:       "https://github.com/saltstack/salt/pull/33735",
		mechanism: "a forced acquire waits when all permits are taken",
		miss:      "inexpressible: there is no forced acquire",
	},
	{
		url:       "https://github.com/shayhatsor/zookeeper/issues/26",
		mechanism: "a waiter watches a predecessor that is already gone",
		name:      "watchOnDeletedNode", port: watchOnDeletedNode,
		found: "stuck/asleep/missed-release",
	},
	{
		url:       "https://github.com/Dataman-Cloud/swan/pull/924",
		mechanism: "a candidate goes on after its node was deleted by hand",
		name:      "candidateWithoutNode", port: candidateWithoutNode,
		miss: "no run has a candidate look for the leader without its node",
	},
	{
		url:       "https://github.com/vert-x3/vertx-zookeeper/issues/33",
		mechanism: "a hold belongs to the process, and outlives the instance that took it",
		miss:      "inexpressible: nothing shuts down part of a process",
	},
	{
		url:       "https://github.com/apache/incubator-heron/pull/1543",
		mechanism: "the lock's parent node stays when its job is removed",
		miss:      "inexpressible: nothing disposes of a lock",
	},
}
