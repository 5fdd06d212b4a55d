// Package jobs checks the properties of a job and of a leader loop, whose lock is hidden inside the user's code.
package jobs

import "github.com/picklock-dev/picklock/checker/timeline"

const none = timeline.None
