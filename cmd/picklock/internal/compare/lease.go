package compare

import (
	"fmt"
	"slices"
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

func parseLease(text string) (time.Duration, error) {
	lease, err := quantity.ParseDuration(text)
	if err != nil || !isValidLease(lease) {
		return 0, fmt.Errorf("want whole milliseconds from %s to %s, such as 30s", quantity.Length(shortestLease),
			quantity.Length(longestLease))
	}
	return lease, nil
}

func isValidLease(lease time.Duration) bool {
	return lease >= shortestLease && lease <= longestLease && lease%time.Millisecond == 0
}

// leasesOf lists the different leases of some cells. A column's file can state its own.
func leasesOf(cells []*cell) (all []string) {
	for _, c := range cells {
		if lease := quantity.Literal(c.lease); !slices.Contains(all, lease) {
			all = append(all, lease)
		}
	}
	return all
}

// leaseSentence is "" if the leases differ. Each row then states its own.
func (t *table) leaseSentence() string {
	if leases := leasesOf(t.applicable()); len(leases) == 1 {
		return "The lease is " + leases[0] + "."
	}
	return ""
}
