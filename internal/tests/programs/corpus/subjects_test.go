package corpus

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/dev/verify"
)

var (
	votedMajority  = warned(guarded("voted-majority", picklock.Lock{Renews: true, Servers: 3}, inTTL.newVoted))
	votedTimestamp = warned(guarded("voted-timestamp", renews, inTimestamp.newVoted))
	votedField     = warned(guarded("voted-field", renews, inField.newVoted))
	localDepth     = warned(guarded("local-depth", picklock.Lock{Reentrant: true}, newDepth))
	pulsing        = warned(guarded("pulse", renews, newPulse))
	waitingLine    = warned(guarded("line", mutexOnly, newLine))
	eagerRenewer   = warned(guarded("eager-renewer", renews, newEager))
	fieldJob       = jobDesign("job-field", (*billing).inHash, nil)

	// lateRival comes when c1 has held the lock for three leases.
	lateRival = clients(holds("0s", "4s"), holds("3s", "100ms")) + "heal: 5s\nuntil: 6s\n"
)

// subjectRows pin what a rule or a cause is about: which server, key, field, process and call.
var subjectRows = []row{
	// An assumed deadline does not excuse a success that comes after it.
	{
		design: localDepth, bug: reentryAsks, defect: "overlap/unchecked/no-write", blames: "depthLock.enter",
		suite: "reentry-after-loss", scenario: clients("lock, wait 1400ms, lock, unlock, unlock", holds("1100ms", "600ms")),
	},

	// A fault excuses a lapse only if it left no time to renew, on each server and also without a TTL.
	{
		design: votedMajority, bug: renewalReloaded, defect: "overlap/unrenewed/unanswered", blames: "votedLock.vote.func1",
		suite: "steps", scenario: lateRival + faults("down redis1 for 1ms at 300ms", "down redis2 for 1ms at 700ms"),
	},
	{
		design: votedMajority, label: "two servers in turn", defect: noDeadline,
		blames: "votedLock.vote.func1", scenario: lateRival + faults("cut c1-redis1 for 1100ms reset at 300ms", "cut c1-redis2 for 1100ms reset at 1600ms"),
	},
	{
		design: votedMajority, label: "one server of a bare majority", defect: noDeadline,
		blames: "votedLock.vote.func1", scenario: lateRival + faults("cut c1-redis3 for 500ms reset at start", "cut c1-redis1 for 1200ms reset at 1400ms"),
	},
	{
		design: votedTimestamp, bug: renewalReloaded, defect: "overlap/unrenewed/unanswered", blames: "votedLock.vote.func1",
		suite: "steps", scenario: lateRival + faults("down redis for 1ms at 300ms"),
	},
	{
		design: votedTimestamp, label: "long outage", defect: noDeadline,
		blames: "votedLock.vote.func1", scenario: lateRival + faults("down redis for 1100ms at 300ms"),
	},
	{
		design: pulsing, label: "outage after the first lease", defect: noDeadline,
		blames: "pulseLock.try", scenario: lateRival + faults("down redis for 1ms at 100ms", "cut c1-redis for 1200ms reset at 1600ms"),
	},

	// A field's TTL is a lease, whether or not the hash ends with it.
	{
		design: fieldJob, bug: fullFieldTTL, defect: "overlap/outlived/not-renewed", blames: "billing.inHash",
		scenario: clients("run 600ms", "wait 200ms, run 50ms"),
	},
	{
		design: votedField, bug: fullFieldTTL, defect: "overlap/expired/short-ttl", blames: "votedLock.vote.func1",
		scenario: clients(holds("0s", "180ms"), holds("150ms", "10ms")),
	},

	// The lease is that of the session's key, and the constructor has started its renewer.
	{
		design: pulsing, bug: heartbeatTimeout, defect: "lease/unrenewed/too-late", blames: "pulseLock.beat",
		scenario: clients(holds("0s", "600ms"), holds("700ms", "10ms")) +
			faults("lose request of c1>redis silent on c1 before PEXPIRE #2"),
	},
	// The session that expires is that of c1's previous process.
	{
		design: tickets, bug: "yields-to-self", defect: "stuck/asleep/no-retry", blames: "ticketQueue.leave",
		scenario: clients(holds("0s", "500ms")) + faults("restart c1 as new at 200ms"),
	},
	// c2's call has returned, so it is no waiter. Its place keeps c3 out.
	{
		design: waitingLine, bug: placesLapse, defect: "stuck/leaked/abandoned", blames: "lineLock.try",
		scenario: clients(holds("0s", "2200ms"), "wait 100ms, lock for 905ms, unlock", holds("200ms", "10ms")) +
			"heal: 0s\n",
	},
	// Only the former primary has c3's place. The new one has c2's, which had been served.
	{
		design: waitingLine, bug: placesLapse, label: "failover", defect: "stuck/leaked/restored", blames: "lineLock.try",
		scenario: clients(holds("0s", "300ms"), holds("50ms", "10ms"), "wait 100ms, lock for 50ms, unlock",
			holds("1s", "10ms")) + "replicas: 1\n" + faults("fail over server after winning request of acquire of c2"),
	},
	// The key of an attempt whose reply was lost would expire, if the waiting call did not renew it.
	{
		design: eagerRenewer, bug: renewsOnlyHold, defect: "stuck/leaked/lost-reply", blames: "eagerLock.try",
		scenario: inTurn + faults("lose reply to acquire of c1"),
	},
}

// checkSubject expects the verifier to refuse a cause that is about another session, call, server or key, and one
// that omits the renewals of a leftover.
func (r row) checkSubject(t *testing.T, res *result) {
	t.Helper()
	if !res.violated || !slices.Contains([]string{"fixed-ttl", "yields-to-self", placesLapse, renewsOnlyHold}, r.bug) {
		return
	}
	tl, v := res.Timeline, res.choice.Violation
	data := cause.Join(tl, tl.Header.Lock, res.Evidence)
	c, log := data.Explain(v), *res.Evidence
	switch own := c.Clauses[0]; {
	case r.bug == renewsOnlyHold:
		c.Clauses = slices.DeleteFunc(c.Clauses, func(x cause.Clause) bool { return x.Fact == cause.Prolonged })
	case r.bug == "fixed-ttl":
		log.LockKeys = []string{"unrelated"}
	case r.label == "failover":
		c.Clauses[0].Value = own.Request.Written(own.Value.Key)
	case r.bug == placesLapse:
		c.Kind = cause.StuckAsleepNotified
		c.Clauses = []cause.Clause{{Fact: cause.Silent, Request: own.Request}}
	default:
		orphan := slices.IndexFunc(data.Entries, func(e *ledger.Entry) bool { return e.Orphaned })
		c.Kind = cause.StuckAsleepSession
		c.Clauses = []cause.Clause{{Fact: cause.SessionExpired, Request: data.Entries[orphan]}}
	}
	if verify.Headline(tl, &log, v, c) == nil {
		t.Errorf("the verifier accepts the false cause %s", c.Kind.Name)
	}
}
