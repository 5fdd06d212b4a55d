package impl

import (
	"context"
	"errors"
	"fmt"
)

// ReadWriter is a Lock that readers can share.
type ReadWriter interface {
	// Reader returns the lock whose Lock and Unlock acquire and release for reading.
	Reader() Lock
}

// Extender is a Lock whose holder extends its lease by hand.
type Extender interface {
	// Extend gives the current hold a full lease from now. It fails if the hold is gone.
	Extend(ctx context.Context) error
}

// MaxPermits bounds the permits of a semaphore under test, since each needs a client of its own.
const MaxPermits = 64

// Check reports a kind of lock that contradicts itself.
func (g Guarantees) Check() error {
	switch {
	case g.Permits < 0 || g.Permits > MaxPermits:
		return fmt.Errorf("%d Permits: want 1 to %d; 2 or 3 are enough to test a semaphore", g.Permits, MaxPermits)
	case g.Keys < 0:
		return fmt.Errorf("%d Keys: want 1 for independent keys, or more for a hold of several", g.Keys)
	case g.Permits > 1 && g.ReadWrite:
		return errors.New("both Permits and ReadWrite: a semaphore has no readers; leave one out")
	case g.Permits > 1 && g.Reentrant:
		return errors.New("both Permits and Reentrant: a second acquire of a semaphore takes a second permit; leave one out")
	case g.Downgrades && !g.ReadWrite:
		return errors.New("no ReadWrite, which Downgrades needs: set both")
	case g.PermitsPerCall && g.Permits < 2:
		return errors.New("no Permits, which PermitsPerCall needs: set Permits to 2 or more")
	case g.Permits > 1 && g.Keys > 0:
		return errors.New("both Permits and Keys: test the keys with one permit, in a test of their own")
	}
	return nil
}
