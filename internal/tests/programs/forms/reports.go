package forms

// Report is a public report of a bug in a lock that people used.
type Report struct {
	Product string
	Threads string // "owner/repository#1,2" or an address, with spaces between several
	Bug     string // what went wrong
}

// KnownBug is one that Form has without Safeguard.
type KnownBug struct {
	Form, Safeguard string
	Reports         []Report
}

// KnownBugs are the bugs of public reports, by how they came about.
var KnownBugs = []KnownBug{
	{"hash", ownerOnEntry, []Report{
		{"Redisson", "redisson/redisson#84", "a re-entry overwrites the key of the next holder"},
	}},
	{"channel", subscribeFirst, []Report{
		{"Redisson", "redisson/redisson#1763", "the unlock falls between a failed try and the subscription"},
	}},
	{"hash-renewing", levelInRequest, []Report{
		{"Redisson", "redisson/redisson#1966", "an acquire that is sent again counts twice, and one unlock is not enough"},
		{"Redisson", "redisson/redisson#4109", "an acquire without a reply has counted, and is never released"},
		{"Redisson", "redisson/redisson#4822,4706,4621", "each try that fails for want of a replica adds a level"},
	}},
	{"queue", deadEntries, []Report{
		{"Redisson", "redisson/redisson#1104,2099", "a dead waiter at the head of the queue blocks the rest"},
	}},
	{"channel", fallback, []Report{
		{"Redisson", "redisson/redisson#2883,3730", "lease expiry publishes no message, so waiters are not woken"},
	}},
	{"signal", fallback, []Report{
		{"Redisson", "redisson/redisson#5761", "a waiter that leaves uses up the signal, and the next one sleeps on"},
	}},
	{"alarm", earlyRenewal, []Report{
		{"Redisson", "redisson/redisson#3484", "the pause between renewals follows the longer lease of another thread"},
		{"Redisson", "redisson/redisson#5698,5697", "the renewal comes when the lease is over"},
	}},
	{"string", aLease, []Report{
		{"Redisson", "redisson/redisson#4818,5623", "a hold gets the hour of an earlier one, and its holder dies"},
		{"machinery", "RichardKnop/machinery#655", "a point in time is taken for a duration: the lease lasts for decades"},
		{"sidekiq-unique-jobs", "zoolutions/sidekiq-unique-jobs#604", "the only one who frees locks of the dead is dead"},
	}},
	{"alarm", renewalForEachHold, []Report{
		{"Redisson", "redisson/redisson#2515,3712,3714", "after a renewal that failed the next hold is not renewed"},
	}},
	{"renewing", stopOnUnlock, []Report{
		{"Redisson", "redisson/redisson#7251", "the renewal of a lock goes on after its last unlock"},
	}},
	{"redlock3", releaseEverywhere, []Report{
		{"Redisson", "redisson/redisson#1606", "a server that took the lock and lost the reply is not unlocked"},
	}},
	{"redlock-replicated", replicaHeard, []Report{
		{"Redisson", "redisson/redisson#1445", "one server of a bare majority restarts empty"},
	}},
	{"redlock5", startBeforeRequest, []Report{
		{"redsync", "go-redsync/redsync#72", "the votes count although the last reply came after the lease"},
	}},
	{"wrapped", sentOnce, []Report{
		{"go-redis", "redis/go-redis#2985", "SETNX is sent again and refused by the key it has made itself"},
	}},
	{"renewing", refusedRenewal, []Report{
		{"redislock", "bsm/redislock#88", "a hold that is gone is refreshed again and again while its holder works on"},
		{"cozy-stack", "linagora/cozy-stack#4911", "the worker is not notified that the renewal was refused"},
	}},
	{"wrapped", fullWait, []Report{
		{"redislock", "bsm/redislock#28,74", "a waiter gives up after one lease, whatever its timeout"},
	}},
	{"hash", threadInName, []Report{
		{"redislock", "bsm/redislock#51", "two workers with the same token both acquire the lock"},
	}},
	{"wrapped", contextOfRelease, []Report{
		{"ncps", "kalbasit/ncps#913", "the unlock uses the context of a request that has ended"},
	}},
	{"deadline", serversClock, []Report{
		{"machinery", "RichardKnop/machinery#741", "each worker checks the deadline against its own clock"},
		{"retools", "bbangert/retools#18", "a client whose clock is ahead takes a live lock over"},
		{"redis-lock", "errorception/redis-lock#30", "how long a dead lock lives depends on the clocks of two machines"},
	}},
	{"wrapped", startOfTry, []Report{
		{"node-redlock", "mike-marcacci/node-redlock#296,169", "the lease counts from the first try, and is over on arrival"},
	}},
	{"wrapped", expiredIsReleased, []Report{
		{"node-redlock", "mike-marcacci/node-redlock#65,131,313,362", "the unlock of a hold that is over tries for ever"},
	}},
	{"string", cleanUp, []Report{
		{"node-redlock", "mike-marcacci/node-redlock#369", "a client is kept out by what its last try has left"},
		{"Hazelcast", "hazelcast/hazelcast#7343", "a call that timed out has taken the lock"},
	}},
	{"alarm", noRevival, []Report{
		{"redlock-rb", "leandromoreira/redlock-rb#36", "extending a hold that is over makes a new key"},
		{"RedLock.net", "samcook/RedLock.net#64", "an extension that arrives after the unlock makes the key again"},
		{"RedLock.net", "samcook/RedLock.net#48,93", "a holder that was replaced extends, and believes it holds again"},
	}},
	{"shared", tokenForEachThread, []Report{
		{"redis-py", "redis/redis-py#416", "a thread unlocks with the token of the thread that came after it"},
		{"aredis", "NoneGG/aredis#119", "a task unlocks with the token of another task of its thread"},
	}},
	{"transaction", watchOnRelease, []Report{
		{"redis-py", "redis/redis-py#1031", "the key is watched, but not deleted in a transaction"},
	}},
	{"prefix", leaseAtOnce, []Report{
		{"redis-py", "redis/redis-py#818,902", "a client dies between making the key and giving it a lease"},
	}},
	{"zk-node", tokenUntilReleased, []Report{
		{"redis-py", "redis/redis-py#4258", "the token is gone before the release has worked"},
	}},
	{"brief", wholeLease, []Report{
		{"redis-py", "redis/redis-py#4279", "renewing with a lease of zero deletes the key"},
		{"reinhardt", "kent8192/reinhardt-web#2719", "half a second is cut down to zero, and the key is gone at once"},
	}},
	{"renewing", ownerOnRenewal, []Report{
		{"redbeat", "sibson/redbeat#128", "a scheduler that has lost the lock extends the hold of the next one"},
	}},
	{"replicated", replicaHeard, []Report{
		{"redbeat", "sibson/redbeat#163", "a replica takes over that has not replicated the lock"},
	}},
	{"registry", localRelease, []Report{
		{"Spring", "spring-projects/spring-integration#1888", "after a lease has run out the process locks itself out"},
	}},
	{"hash-channel", threadInName, []Report{
		{"Spring", "spring-projects/spring-integration#8572,11044,11113", "two threads of one process count as one owner"},
	}},
	{"wrapped", timeForTry, []Report{
		{"Spring", "spring-projects/spring-integration#1863,1913", "a try with a zero timeout never succeeds"},
	}},
	{"string", ownerOnRelease, []Report{
		{"ShedLock", "lukas-krecan/ShedLock#2584", "a job that took too long deletes the lock of the next one"},
	}},
	{"deadline", winnersRecord, []Report{
		{"jedis-lock", "abelaska/jedis-lock#5,8,9", "the loser's GETSET leaves its name, and it re-enters as the owner"},
		{"DistributedLock", "winflex/DistributedLock#1,2", "after a crash several threads take the expired key over"},
		{"DistributeLearning", "appleappleapple/DistributeLearning#2", "a take-over writes a deadline that has passed"},
	}},
	{"deadline", takeOverAtOnce, []Report{
		{"YiiRedis", "phpnode/YiiRedis#18", "an expired key is deleted, when it is already the new holder's"},
		{
			"redis-mutex, redis-lock", "kenn/redis-mutex#6 errorception/redis-lock#4",
			"a key that has just gone is taken for an expired one, and overwritten",
		},
		{
			"a snippet in many blogs", "https://blog.csdn.net/NetSnake_/article/details/81227269",
			"a key without a lease is taken for an expired one, and overwritten",
		},
	}},
	{"brief", someLease, []Report{
		{"phpredis", "phpredis/phpredis#640", "a lease of zero is dropped, and the key stays for ever"},
	}},
	{"string", errorsAreNoSuccess, []Report{
		{"sim", "simstudioai/sim#6864,4722", "an error is treated as success"},
		{"libkv", "docker/libkv#186", "after an error a second write is taken for success"},
	}},
	{"observed", compareAndSwap, []Report{
		{
			"sidekiq-unique-jobs", "zoolutions/sidekiq-unique-jobs#580,559,779",
			"a cleaner deletes what has changed since it looked",
		},
	}},
	{"zk-nested", failedRenewal, []Report{
		{"Curator", "apache/curator#727", "a holder that is partitioned works on while the next one enters"},
		{"Vespa", "vespa-engine/vespa#3340", "a new session takes over quietly, and the holder works on without the lock"},
		{"go-zookeeper, libkv", "samuel/go-zookeeper#20 docker/libkv#156", "a holder is never notified of a lost lock"},
	}},
	{"zk-queue", leaveQueue, []Report{
		{"Curator", "apache/curator#600", "a thread that is interrupted leaves its node in the queue"},
		{"kazoo", "python-zk/kazoo#429", "a try that fails keeps its place in the queue"},
		{"zk, Twitter Commons", "zk-ruby/zk#49 twitter-archive/commons#99", "a waiter that gives up leaves its node"},
	}},
	{"zk-queue", cleanUpAgain, []Report{
		{"Curator", "apache/curator#726", "a second interrupt ends the clean-up after the first"},
		{"Curator", "apache/curator#1193", "an unlock fails, and the next lock waits for the client's own node"},
		{"zk", "zk-ruby/zk#54", "a clean-up fails while the connection is away, and is forgotten"},
		{
			"DistributedLock (.NET)", "madelson/DistributedLock#156",
			"the deletion is lost with a connection, and not repeated",
		},
	}},
	{"zk-queue", lostNode, []Report{
		{"Curator", "apache/curator#155", "the connection breaks after the node was made, and nobody deletes it"},
		{"kazoo", "python-zk/kazoo#170", "after an outage clients wait for nodes of their own"},
		{"go-zookeeper", "samuel/go-zookeeper#229,237", "a call that fails forgets the node it has made"},
		{"Accumulo", "apache/accumulo#637,1866", "a node that was made without a reply is made again"},
	}},
	{"zk-queue", syncFirst, []Report{
		{"Curator", "apache/curator#784", "a server that lags does not show the first node, and a second is made"},
	}},
	{"zk-beside", lockNodesOnly, []Report{
		{"kazoo", "python-zk/kazoo#309", "a node that is no lock comes first, for ever"},
	}},
	{"zk-nested", lastLevelFrees, []Report{
		{"kazoo", "python-zk/kazoo#292", "the first of two unlocks frees the lock"},
	}},
	{"zk-node", ownerOnRelease, []Report{
		{"zk", "zk-ruby/zk#34", "a client that was away deletes a node of the same name, which is another's"},
	}},
	{"zk-queue", sessionWakes, []Report{
		{"Twitter Commons", "twitter-archive/commons#20", "a waiter ignores that its session has ended, and sleeps on"},
		{"etcd", "etcd-io/etcd#19597", "a waiter whose lease has expired is not notified"},
	}},
	{"zk-queue", watchedNodeExists, []Report{
		{"Helix", "apache/helix#44", "the node before goes while it is about to be watched, and the waiter sleeps on"},
		{"a blog's recipe", "draveness/blog-comments#114", "a waiter watches the number before its own, which has left"},
	}},
	{"zk-queue", orderByNumber, []Report{
		{"ZooKeeper", "apache/zookeeper#413", "the queue is in the order of sessions, not of arrival"},
	}},
	{"zk-queue", rightNode, []Report{
		{"ZooKeeper", "apache/zookeeper#662", "a waiter watches the wrong node"},
	}},
	{"zk-queue", ownNode, []Report{
		{"etcd", "etcd-io/etcd#11456,9921,11429", "a waiter gets the lock after its own lease has ended"},
	}},
	{"renewing", failedRenewal, []Report{
		{"Consul", "hashicorp/consul#18271,8736", "renewals fail, and the holder is not notified for minutes"},
	}},
	{"alarm", stopOnUnlock, []Report{
		{"Consul", "hashicorp/consul#4935", "the holder has given up, and the renewal goes on"},
	}},
	{"session", newSessions, []Report{
		{"Hazelcast", "hazelcast/hazelcast#17260", "after a split a client's session is unknown"},
	}},
	{"redlock3", majorityOfServers, []Report{
		{"Hazelcast", "https://jepsen.io/analyses/hazelcast-3-8-3", "both sides of a split grant the lock"},
	}},
}

// Unbuilt is a report of a bug that no form has.
type Unbuilt struct {
	Report
	Why string
}

const (
	countsNoRequests = "extra requests break no guarantee; a waiter that never pauses gets a warning"
	noOverflow       = "it only raises the warning `sequence-overflow`"
)

// OtherReports are those.
var OtherReports = []Unbuilt{
	{Report{"Redisson", "redisson/redisson#6025", "left-over permits let a waiter ask without a pause"}, countsNoRequests},
	{Report{"redislock", "bsm/redislock#58", "the pause between tries never grows"}, countsNoRequests},
	{
		Report{"python-redis-lock", "ionelmc/python-redis-lock#14", "a left-over signal wakes a waiter for nothing"},
		countsNoRequests,
	},
	{
		Report{"redsync", "go-redsync/redsync#149", "each server that restarts empty is lost to the extension"},
		"a hold may end when servers lose their keys, if its holder is notified",
	},
	{
		Report{"Hazelcast", "hazelcast/hazelcast#15927,14961", "members that rejoin keep the lock of a dead one"},
		"a data grid whose members part and join is not simulated",
	},
	{Report{"kazoo", "python-zk/kazoo#730,606", "the numbers of nodes overflow, and newcomers come first"}, noOverflow},
	{Report{"go-zookeeper", "go-zookeeper/zk#65", "negative numbers of nodes lose their sign"}, noOverflow},
	{
		Report{"redsync", "go-redsync/redsync#81", "unlock does not say why it found nothing"},
		"error texts are not checked",
	},
	{
		Report{"Spring", "spring-projects/spring-integration#2557", "each try leaves a node that nobody waits for"},
		"leftovers that block nobody only raise the warning `leaked-nodes`",
	},
	{
		Report{"kazoo", "python-zk/kazoo#490", "watches for nodes that are gone pile up"},
		"it only raises the warning `leftover`",
	},
	{
		Report{"Accumulo", "apache/accumulo#6197", "an event that comes late makes its handler fail"},
		"the lock itself is right; its program dies",
	},
	{
		Report{"etcd", "etcd-io/etcd#11457", "a write arrives after the lease and undoes that of the next holder"},
		"no lock can prevent that where no token is checked: the suite logs it as a limitation",
	},
}

// Refuted is a report of what cannot happen. Form works in the same way, and must pass.
type Refuted struct {
	Report
	Form, Why string
}

// RefutedReports are those.
var RefutedReports = []Refuted{
	{
		Report{"python-redis-lock", "ionelmc/python-redis-lock#27", "another client gets between two commands of a script"},
		"signal", "a server runs a script as one command",
	},
	{
		Report{"redlock-rb", "leandromoreira/redlock-rb#99", "another client gets between two commands of a script"},
		"redlock3", "a server runs a script as one command",
	},
	{
		Report{"Curator", "apache/curator#1046,1157", "the event comes between setting the watch and waiting for it"},
		"zk-queue", "the event is kept for who waits next",
	},
}
