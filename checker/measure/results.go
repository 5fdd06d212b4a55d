package measure

import "github.com/picklock-dev/picklock/checker"

// These are, with mutual exclusion and linearizability, the five results of the table of "picklock compare". A sweep
// or an envelope of a lock has a verdict on each. A gate has none of these three.
const (
	// StaleWrite is violated if the resource accepts a write of one hold after a write of a later hold.
	StaleWrite checker.Property = "stale-write"
	// Stuck is violated if a client waits in vain after the faults, although nobody holds the lock.
	Stuck checker.Property = "stuck"
	// TokenRefused is violated if the resource rejects a write of the rightful holder.
	TokenRefused checker.Property = "token-refused"
)

// IsResult reports whether a property is one of those three.
func IsResult(p checker.Property) bool { return p == StaleWrite || p == Stuck || p == TokenRefused }
