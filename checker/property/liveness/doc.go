// Package liveness checks that a lock keeps serving its clients: no call fails without a fault, waiters enter in time
// and in order, and nothing is left behind.
package liveness

import "github.com/picklock-dev/picklock/checker/timeline"

const none = timeline.None
