//go:build !linux

package realload

import "time"

// alarm is needed only on Linux.
type alarm struct{}

func newAlarm() (*alarm, error) { return &alarm{}, nil }

func (*alarm) set(time.Duration) {}

func (*alarm) close() {}
