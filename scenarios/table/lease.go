package table

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

const (
	// builtInLease is the default of both Lockers.
	builtInLease = 10 * time.Second
	// With a shorter lease, the latency of the network alone would use it up.
	shortestLease = 200 * time.Millisecond
	longestLease  = 10 * time.Minute
	// syncTimeout is the syncLimit of Debian's ZooKeeper, which does not depend on the session.
	syncTimeout = 10 * time.Second
)

// ParseLease reads a lease that every lock can be given.
func ParseLease(text string) (time.Duration, error) {
	lease, err := quantity.ParseDuration(text)
	if err != nil {
		return 0, err
	}
	if !isValidLease(lease) {
		return 0, fmt.Errorf("want whole milliseconds from %s to %s, such as 30s", quantity.Length(shortestLease),
			quantity.Length(longestLease))
	}
	return lease, nil
}

func isValidLease(lease time.Duration) bool {
	return lease >= shortestLease && lease <= longestLease && lease%time.Millisecond == 0
}
