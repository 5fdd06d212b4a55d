package redislock

import (
	"fmt"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/impl"
)

// Entries returns what the catalogue is to know of this package.
func Entries() []impl.Entry {
	return []impl.Entry{
		getSetEntry(), classicEntry(), repairedEntry(), setNXEntry(), pubSubEntry(), redlockEntry(), lockerEntry(),
	}
}

// checkSettings checks what all locks of this package ask of their settings.
func checkSettings(entry impl.Entry, settings impl.Settings) error {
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
	return nil
}
