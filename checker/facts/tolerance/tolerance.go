// Package tolerance has the thresholds on which the checker and the stages around it must agree.
package tolerance

import "time"

const (
	// StaleAnswer is how old an answer about other clients may be. Releases finish in the background, and followers and
	// client-side caches lag.
	StaleAnswer = 100 * time.Millisecond
	// LeftoverLeases is how long what an acquire has left can last. A delayed request may give it a second lease.
	LeftoverLeases = 2
)

// Clock is by how much a client and a server may disagree about a lease. Their clocks may run 1 % apart, and the server
// counts whole milliseconds at both ends.
func Clock(lease time.Duration) time.Duration { return lease/100 + 2*time.Millisecond }

// TTL is by how much a lock's TTL may differ from its lease, through a margin or rounding.
func TTL(lease time.Duration) time.Duration { return lease / 10 }

// TimedOut reports whether a call has used up its timeout, which is 0 if it has none. A lock may give up 1 % early,
// because it rounds the time or its clock runs fast.
func TimedOut(timeout, took time.Duration) bool {
	return timeout > 0 && took >= timeout-timeout/100-time.Nanosecond
}
