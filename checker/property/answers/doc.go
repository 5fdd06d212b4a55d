// Package answers checks that the results of a lock's calls are linearizable: they fit one lock object that handled the
// calls one at a time. It also has the named models, and draws Porcupine's page.
package answers

import "github.com/picklock-dev/picklock/checker/timeline"

const none = timeline.None
