//go:build !linux && !darwin

package locker

import "time"

// Other systems never report a suspension.

func timeSinceBoot() time.Duration { return 0 }
func timeAwake() time.Duration     { return 0 }
