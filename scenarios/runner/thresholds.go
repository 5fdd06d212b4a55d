package runner

import "time"

// The thresholds of the experiments. A part is a divisor of the lease.
const (
	// usualLease stands in where a lock declares none. longLease is what the suite's long-lease scenarios ask for.
	usualLease = 10 * time.Second
	longLease  = time.Minute

	// An acquire that takes an expiryPart has waited for an expiry. It can be told from an uncontended one only if that
	// takes less than a promptPart.
	expiryPart = 2
	promptPart = 8
	// longestBriefWait is enough for an uncontended acquire under any lease.
	longestBriefWait = time.Second
	// settleTime lets a release take effect that the lock finishes in the background.
	settleTime = 20 * time.Millisecond

	// attempts is how often a probe must fail, one bound apart. A correct handle may still have a dead connection in its
	// pool, or meet what a crashed client left behind.
	attempts = 5
	// boundsPerCall is how long a call may take: one bound for the leftovers, and one for its own backoff.
	boundsPerCall = 2
	// An extension must move the deadline by a movedPart of the time that has passed. Locks keep margins of their own.
	movedPart = 2
	// A hold that lasts for a lease and an overrunPart has been renewed, even if the key's TTL has a margin.
	overrunPart = 4
	// longestIdle outlasts a TTL of a year.
	longestIdle = 400 * 24 * time.Hour
	// mostContended bounds the handles that get the probes with a rival, whose cost grows with the number of clients.
	mostContended = 8

	// mostKeys bounds the keys that are deleted, each in a run of its own.
	mostKeys = 16
	// ttlSlack is by what factor a TTL may differ from a lease that it follows.
	ttlSlack = 2
	// overlong is after how many leases a crashed holder's lease counts as far longer than declared.
	overlong = 3
	// firstAttempt covers the requests with which a waiter begins.
	firstAttempt = 200 * time.Millisecond
	// slowPoll is a pause between attempts that is close to the shortest grace of the long-lease scenarios. One of more
	// than a pollPart is no polling, but a wait for the expiry.
	slowPoll = 4 * time.Second
	pollPart = 3
	// pollSpread is how much longer than the measured pause a random one may be.
	pollSpread = 2
	// A release without a connection gets a failurePart to fail, so that its hold outlasts the repetitions.
	failurePart = 4
	// slowTry is far longer than one attempt takes, with the retries that libraries make.
	slowTry = 10 * time.Second
)

// pastLease is how long a hold must last to need a renewal.
func pastLease(c *client) time.Duration { return c.lease() + c.lease()/overrunPart }
