// Package findings has what every property is given and gives back: the options, the list of its violations, and its
// verdict.
package findings

import "github.com/picklock-dev/picklock/checker/timeline"

const none = timeline.None
