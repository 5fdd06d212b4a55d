//go:build !unix

package realload

import "time"

// cpuTime is how much CPU this process has used; zero if that is unknown.
func cpuTime() time.Duration { return 0 }
