package redislock

import (
	"context"
	"fmt"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/timeserver"
)

// timeSourceOf returns the clock by which a GetSet writes and checks expiry times.
func timeSourceOf(entry impl.Entry, env impl.Environment, settings impl.Settings) (impl.TimeSource, error) {
	knobs := entry.ReadKnobs(settings)
	local := knobs.Choice(impl.ClockKnob, "server", impl.LocalClock) == impl.LocalClock
	timeout := knobs.Duration("time-timeout", time.Millisecond, time.Hour)
	published := knobs.Choice("time-published", "on", "off") == "on"
	switch err := knobs.Err(); {
	case err != nil:
		return nil, err
	case local && published:
		return nil, fmt.Errorf("%s: time-published=on needs the time server; leave it out, or clock=local", entry.Name)
	case local:
		return machineClock{env.Clock}, nil
	}
	return timeserver.NewClient(timeserver.ClientOptions{
		Address: env.TimeServer, Dial: env.Dial, Clock: env.Clock, Timeout: timeout,
		Published: published, Context: env.Context,
	}), nil
}

// machineClock is the wall clock of the lock's own machine.
type machineClock struct{ clock clockwork.Clock }

// Millis implements impl.TimeSource.
func (c machineClock) Millis(context.Context) (int64, error) { return c.clock.Now().UnixMilli(), nil }
