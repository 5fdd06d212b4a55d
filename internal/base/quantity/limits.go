package quantity

import "time"

const (
	// LongestLease is that of a job or a leader loop.
	LongestLease = 7 * 24 * time.Hour
	// LongestSpan bounds every duration of a scenario. It leaves room for a hundred such leases, or two years.
	LongestSpan = 1000 * 24 * time.Hour
)
