package redislock

import (
	"fmt"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// Entries returns what the catalogue is to know of this package.
func Entries() []impl.Entry {
	return []impl.Entry{
		getSetEntry(), classicEntry(), repairedEntry(), setNXEntry(), pubSubEntry(), redlockEntry(), lockerEntry(),
	}
}

// checkSettings checks what all locks of this package ask of their settings and environment.
func checkSettings(entry impl.Entry, env impl.Environment, settings impl.Settings) error {
	if err := entry.Validate(settings); err != nil {
		return err
	}
	if settings.Lease.Milliseconds() == 0 {
		return fmt.Errorf("%s: the lease of %v is below one millisecond, the unit of the server", entry.Name, settings.Lease)
	}
	if !utf8.ValidString(settings.Owner.Machine) {
		return fmt.Errorf("%s: Owner.Machine %q is not UTF-8 and cannot be part of a record", entry.Name,
			settings.Owner.Machine)
	}
	needed := locker.NeedClock | locker.NeedRedis
	switch {
	case entry.Servers:
		needed = locker.NeedRuntime | locker.NeedRedises
	case entry.Guarantees.NotifiesLoss: // all but the two GETSET locks that keep their bugs
		needed |= locker.NeedRuntime
	case entry.TimeServer:
		needed |= locker.NeedDial
	}
	return locker.CheckEnvironment(entry.Name, env, needed)
}
