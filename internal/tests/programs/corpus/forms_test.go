package corpus

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

// formsRows are the mutants of forms.Forms. A row's bug is the safeguard that its lock lacks.
var formsRows = []row{
	{
		design: form("string"), bug: "release checks the owner",
		defect: "overlap/deleted/clean-up", blames: "client.deleteString", violates: checker.MutualExclusion,
	},
	{
		design: form("string"), bug: "the key has a TTL",
		defect: "stuck/leaked/no-ttl", blames: "client.setString", violates: checker.Liveness,
		scenario: clients(holds("0s", "100ms"), holds("500ms", "50ms")) + faults("crash c1 at 50ms"),
	},
	{
		design: form("string"), bug: "each attempt has its own token",
		defect: "overlap/identity/reused", blames: "client.run", violates: checker.MutualExclusion,
	},
	{
		design: form("string"), bug: "an attempt of unknown outcome is cleaned up",
		defect: "stuck/leaked/lost-reply", blames: "client.setString", violates: checker.Liveness,
	},
	{
		design: form("string"), bug: "the lease counts from before the request",
		defect: "overlap/expired/late-start", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("string"), bug: "an error does not count as success",
		defect: "overlap/unchecked/no-write", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("prefix"), bug: "key and TTL are set in one request",
		defect: "stuck/leaked/no-ttl", blames: "client.setString", violates: checker.Liveness,
	},
	{
		design: form("wrapped"), bug: "release does not need the context of the acquire",
		defect: "errors/needless/release", blames: "newWrapped.func4", violates: checker.Errors,
	},
	{
		design: form("wrapped"), bug: "a waiter waits for its whole timeout",
		warning: scenarios.UndeclaredError,
	},
	{
		design: form("wrapped"), bug: "a try that does not wait for the lock still waits for the server",
		defect: "errors/needless/acquire", blames: "newWrapped.func3", violates: checker.Errors,
	},
	{
		design: form("wrapped"), bug: "an expired hold counts as released",
		defect: "stuck/retrying/release", blames: "client.run", violates: checker.Liveness,
	},
	{
		design: form("wrapped"), bug: "the lease counts from the winning attempt",
		defect: "stuck/retrying/livelock", blames: "client.run", violates: checker.Liveness,
		scenario: clients(holds("0s", "100ms"), holds("20ms", "5ms")) + faults("crash c1 at 50ms"),
	},
	{
		design: form("wrapped"), bug: "a request is sent once",
		defect: "stuck/leaked/lost-reply", blames: "client.setString", violates: checker.Liveness,
	},
	{
		design: form("brief"), bug: "a lease below a second still sets a TTL",
		defect: "stuck/leaked/no-ttl", blames: "newBrief.func1", violates: checker.Liveness,
	},
	{
		design: form("brief"), bug: "a lease below a second is not rounded to zero",
		defect: "overlap/expired/short-ttl", blames: "newBrief.func1", violates: checker.MutualExclusion,
	},
	{
		design: form("registry"), bug: "unlock frees the local mutex even after an error",
		defect: "stuck/asleep/no-request", blames: "newRegistry.func2", violates: checker.Liveness,
	},
	{
		design: form("shared"), bug: "threads that share a lock have a token each",
		defect: "overlap/identity/shared", blames: "client.run", violates: checker.MutualExclusion,
	},
	{
		design: form("json"), bug: "the key is checked and created in one request",
		defect: "overlap/overwritten/acquire", blames: "client.makeInSteps", violates: checker.MutualExclusion,
	},
	{
		design: form("json"), bug: "release compares and deletes in one request",
		defect: "overlap/deleted/release", blames: "client.deleteJSON", violates: checker.MutualExclusion,
	},
	{
		design: form("hash"), bug: "re-entry increments the hold count",
		defect: "overlap/deleted/inner-release", blames: "hashLock.set", violates: checker.MutualExclusion,
	},
	{
		design: form("hash"), bug: "re-entry checks the owner",
		defect: "overlap/overwritten/reentry", blames: "hashLock.set", violates: checker.MutualExclusion,
	},
	{
		design: form("hash"), bug: "the owner ID includes the thread",
		defect: "overlap/identity/reused", blames: "hashLock.set", violates: checker.MutualExclusion,
	},
	{
		design: form("hash-channel"), bug: "a waiter also polls",
		defect: "stuck/asleep/no-retry", blames: "hashChannel.enter", violates: checker.Liveness,
	},
	{
		design: form("hash-channel"), bug: "only the last unlock frees the lock",
		defect: "overlap/deleted/inner-release", blames: "client.run", violates: checker.MutualExclusion,
	},
	{
		design: form("hash-channel"), bug: "release checks the owner",
		defect: "overlap/deleted/inner-release", blames: "client.run", violates: checker.Liveness,
	},
	{
		design: form("hash-channel"), bug: "each attempt has its own token",
		defect: "overlap/identity/reused", blames: "client.run", violates: checker.MutualExclusion,
	},
	{
		design: form("hash-channel"), bug: "the owner ID includes the thread",
		defect: "overlap/identity/shared", blames: "hashChannel.enter", violates: checker.MutualExclusion,
	},
	{
		design: form("hash-renewing"), bug: "updates of the hold count are idempotent",
		defect: "stuck/leaked/renewed", blames: "newHashRenewing.func2.1", violates: checker.Liveness,
	},
	{
		design: form("deadline"), bug: "the server's clock decides expiry",
		defect: "overlap/expired/clock", blames: "deadlineLock.setByOwnClock", violates: checker.MutualExclusion,
	},
	{
		design: form("deadline"), bug: "an expired lock is checked and replaced in one request",
		defect: "overlap/overwritten/acquire", blames: "deadlineLock.setInSteps", violates: checker.MutualExclusion,
	},
	{
		design: form("deadline"), bug: "the loser of a takeover leaves the winner's key alone",
		defect: "overlap/overwritten/getset", blames: "deadlineLock.exchange", violates: checker.MutualExclusion,
	},
	{
		design: form("transaction"), bug: "acquire watches the key",
		defect: "overlap/overwritten/acquire", blames: "newTransaction.func1", violates: checker.MutualExclusion,
	},
	{
		design: form("transaction"), bug: "release watches the key",
		defect: "overlap/deleted/release", blames: "client.release", violates: checker.MutualExclusion,
	},
	{
		design: form("fenced"), bug: "the fencing token is counted in the request that wins",
		defect: "token/counted/separately", blames: "newFenced.func1", violates: checker.TokenOrder,
	},
	{
		design: form("fenced"), bug: "the fencing token is counted by the server",
		defect: "token/counted/on-client", blames: "client.setString", violates: checker.TokenOrder,
	},
	{
		design: form("observed"), bug: "a renewal changes the key's version",
		defect: "overlap/overwritten/acquire", blames: "observedLock.replace", violates: checker.MutualExclusion,
	},
	{
		design: form("observed"), bug: "only the observed value is replaced",
		defect: "overlap/overwritten/acquire", blames: "observedLock.replace", violates: checker.MutualExclusion,
	},
	{
		design: form("observed"), bug: "the holder stops before others may start",
		defect: "overlap/overwritten/acquire", blames: "observedLock.replace", violates: checker.MutualExclusion,
	},
	{
		design: form("renewing"), bug: "the hold is renewed",
		defect: "lease/unrenewed/never-started", blames: "client.setString", violates: checker.Renewal,
	},
	{
		design: form("renewing"), bug: "unlock ends the renewal",
		defect: "stuck/leaked/renewed", blames: "client.extendString", violates: checker.Liveness,
	},
	{
		design: form("renewing"), bug: "renewal checks the owner",
		defect: "overlap/overwritten/renewal", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("renewing"), bug: "a refused renewal ends the hold",
		defect: "overlap/unrenewed/refused", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("renewing"), bug: "a failed renewal extends nothing",
		defect: "overlap/unrenewed/unanswered", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("renewing"), bug: "the lease counts from before the request",
		defect: "overlap/expired/late-start", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("alarm"), bug: "a failed renewal extends nothing",
		defect: "overlap/unrenewed/unanswered", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("alarm"), bug: "renewal does not recreate the key",
		defect: "stuck/leaked/renewed", blames: "client.setString", violates: checker.Liveness,
	},
	{
		design: form("alarm"), bug: "renewal comes before the lease is over",
		defect: "lease/unrenewed/never-started", blames: "client.setString", violates: checker.Renewal,
	},
	{
		design: form("alarm"), bug: "unlock ends the renewal",
		defect: "stuck/leaked/renewed", blames: "client.extendString", violates: checker.Liveness,
	},
	{
		design: form("alarm"), bug: "renewal checks the owner",
		defect: "overlap/overwritten/renewal", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("alarm"), bug: "each hold has a renewal of its own",
		defect: "overlap/unrenewed/stopped", blames: "client.extendString", violates: checker.MutualExclusion,
	},
	{
		design: form("signal"), bug: "a waiter also polls",
		defect: "stuck/asleep/no-retry", blames: "client.awaitSignal", violates: checker.Liveness,
	},
	{
		design: form("signal"), bug: "a woken waiter checks again",
		defect: "overlap/overwritten/acquire", blames: "newSignal.func1.1", violates: checker.MutualExclusion,
	},
	{
		design: form("queue"), bug: "crashed waiters are removed from the queue",
		defect: "stuck/leaked/crash", blames: "queueLock.ask", violates: checker.Liveness,
		scenario: clients(holds("0s", "300ms"), holds("50ms", "5ms"), holds("100ms", "5ms")) +
			faults("crash c2 at 200ms"),
	},
	{
		design: form("queue"), bug: "a waiter that gives up leaves the queue",
		defect: "stuck/leaked/abandoned", blames: "queueLock.ask", violates: checker.Liveness,
	},
	{
		design: form("queue"), bug: "only the head of the queue may acquire",
		defect: "order/unknown/overtaken", blames: "queueLock.ask", violates: checker.Order,
	},
	{
		design: form("channel"), bug: "a waiter also polls",
		defect: "stuck/asleep/no-retry", blames: "client.setString", violates: checker.Liveness,
	},
	{
		design: form("channel"), bug: "a woken waiter checks again",
		defect: "overlap/overwritten/acquire", blames: "newChannel.func1.1", violates: checker.MutualExclusion,
	},
	{
		design: form("channel"), bug: "a waiter subscribes before it checks",
		defect: "stuck/asleep/missed-release", blames: "newChannel.func1", violates: checker.Liveness,
	},
	{
		design: form("redlock3"), bug: "the quorum counts unreachable servers too",
		defect: "overlap/unchecked/minority", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("redlock3"), bug: "release goes to every server",
		defect: "stuck/leaked/release", blames: "client.run", violates: checker.Liveness,
	},
	{
		design: form("redlock5"), bug: "a majority is more than half",
		defect: "overlap/unchecked/minority", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("redlock5"), bug: "the lease counts from before the request",
		defect: "overlap/expired/late-start", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("replicated"), bug: "acquire waits for replication",
		defect: "overlap/lost/failover", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("redlock-replicated"), bug: "acquire waits for replication",
		defect: "overlap/lost/failover", blames: "client.setString", violates: checker.MutualExclusion,
	},
	{
		design: form("session"), bug: "a client whose session has ended begins a new one",
		defect: "errors/needless/acquire", blames: "sessionLock.tryLock", violates: checker.Liveness,
		scenario: clients(holds("100ms", "5ms")+", repeat") + faults("cut c1-redis for 1500ms at 300ms") +
			"until: 10s\ngrace: 5s",
	},
	{
		design: form("zk-queue"), bug: "a woken waiter checks again",
		defect: "overlap/unchecked/wake-up", blames: "zkQueue.watchIfThere", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-queue"), bug: "a waiter checks that its node still exists",
		defect: "overlap/unchecked/own-node", blames: "zkQueue.nodes", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-queue"), bug: "a waiter watches its predecessor",
		defect: "stuck/asleep/wrong-node", blames: "zkQueue.watchIfThere", violates: checker.Liveness,
	},
	{
		design: form("zk-queue"), bug: "a node that is gone is not waited for",
		defect: "stuck/asleep/missed-release", blames: "zkQueue.watchIfThere", violates: checker.Liveness,
	},
	{
		design: form("zk-queue"), bug: "a waiter that gives up leaves the queue",
		defect: "stuck/leaked/abandoned", blames: "zkQueue.lock", violates: checker.Liveness,
	},
	{
		design: form("zk-queue"), bug: "nodes are ordered by their numbers",
		defect: "overlap/unchecked/order", blames: "zkQueue.nodes", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-queue"), bug: "a lost session ends the hold",
		defect: "overlap/outlived/no-deadline", blames: "zkQueue.nodes", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-queue"), bug: "a waiter also polls",
		missed: "only a lost event needs it, and ZooKeeper loses none",
	},
	{
		design: form("zk-queue"), bug: "a failed cleanup is retried",
		defect: "stuck/leaked/failed-release", blames: "zkQueue.unlock", violates: checker.Liveness,
	},
	{
		design: form("zk-queue"), bug: "a node is found again after a lost create reply",
		defect: "stuck/leaked/lost-reply", blames: "zkQueue.lock", violates: checker.Liveness,
	},
	{
		design: form("zk-queue"), bug: "session expiry wakes a waiter",
		defect: "stuck/asleep/session", blames: "zkQueue.watchIfThere", violates: checker.Liveness,
	},
	{
		design: form("zk-queue"), bug: "the search for a lost node follows a sync",
		defect: "stuck/leaked/lost-reply", blames: "zkQueue.lock", violates: checker.Liveness,
	},
	{
		design: form("zk-beside"), bug: "only nodes of the lock are in the queue",
		defect: "stuck/leaked/foreign", blames: "zkQueue.lock", violates: checker.Liveness,
	},
	{
		design: form("zk-node"), bug: "a woken waiter checks again",
		defect: "overlap/unchecked/no-write", blames: "zkNode.create", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-node"), bug: "the node is ephemeral",
		defect: "stuck/leaked/no-ttl", blames: "zkNode.create", violates: checker.Liveness,
	},
	{
		design: form("zk-node"), bug: "release checks the owner",
		defect: "overlap/deleted/acquire", blames: "zkNode.remove", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-node"), bug: "an attempt of unknown outcome is cleaned up",
		defect: "stuck/leaked/lost-reply", blames: "zkNode.create", violates: checker.Liveness,
	},
	{
		design: form("zk-node"), bug: "the token is kept until the release has worked",
		defect: "stuck/leaked/failed-release", blames: "zkNode.unlock", violates: checker.Liveness,
	},
	{
		design: form("zk-nested"), bug: "a failed renewal extends nothing",
		defect: "overlap/expired/session", blames: "nodeExists.func1", violates: checker.MutualExclusion,
	},
	{
		design: form("zk-nested"), bug: "only the last unlock frees the lock",
		defect: "overlap/deleted/inner-release", blames: "zkQueue.remove", violates: checker.MutualExclusion,
	},
}
