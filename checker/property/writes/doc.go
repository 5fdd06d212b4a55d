// Package writes checks what calls did to the lock's records and to the protected resource: grants, releases,
// refusals, renewals, leases and fencing tokens.
package writes

import "github.com/picklock-dev/picklock/checker/timeline"

const none = timeline.None
