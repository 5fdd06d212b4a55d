package corpus

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// newLingering keeps its key for a moment after Unlock. An acquire in that time reuses it, with the same deadline and
// without a request.
func newLingering(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	var release *time.Timer // nil during a hold
	until := func() time.Time { return l.deadline(l.sent) }
	lock := func(ctx context.Context) error {
		if release == nil || time.Until(until()) < l.lease/2 || !release.Stop() {
			if err := l.polling(l.try)(ctx); err != nil {
				return err
			}
		}
		release = nil
		return nil
	}
	unlock := func(context.Context) error {
		if release != nil {
			return errNotHeld
		}
		token := l.token
		release = time.AfterFunc(l.lease/100, func() { _ = l.release(l.running, token) })
		return nil
	}
	return picklock.Mutex{Lock: lock, Unlock: unlock, Until: until}
}
