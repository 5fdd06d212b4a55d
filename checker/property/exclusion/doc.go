// Package exclusion checks that no two clients hold a lock, or lead, at one time. Read it in this order:
//
//   - conflict.go has the rule that says which holds may be open together. It counts permits, and asks
//     timeline.Access which holds are rivals.
//   - holdmodel.go gives that rule to Porcupine, which decides. The sweep in exclusion.go cross-checks it and words the
//     overlaps.
//   - exemption.go has the one rule by which an overlap is excused, and its table. holds.go applies it to each hold
//     while the timeline is derived, so that every property sees the same claims.
//
// A measurement excuses nothing, and has a model of its own in package anomaly.
package exclusion

import "github.com/picklock-dev/picklock/checker/timeline"

const none = timeline.None
