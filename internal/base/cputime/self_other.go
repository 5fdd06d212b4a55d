//go:build !unix && !windows

package cputime

import "time"

// Self is the CPU time that this process has used; zero if that is unknown.
func Self() time.Duration { return 0 }
