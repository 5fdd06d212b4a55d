package runner

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/chance"
)

// policy is all that a run does differently for a built-in and a user-supplied lock. It is chosen once.
type policy struct {
	// ownClient says that the lock brings a client library. It then speaks the wire protocol, is constructed on its
	// machine since it may connect, and may fail or back off in ways of its own.
	ownClient bool
	// readsRecords says that the recorder interprets the lock's data. Otherwise it records which requests changed data.
	readsRecords bool
	// seed makes the randomness of the process that of the run.
	seed func(t *testing.T, seed uint64)
	// assume is the deadline by which the workload goes where the lock states none; zero = it relies on the hold until
	// the lock signals a loss. granted says that the latest call has begun or extended a lease.
	assume func(c *client, granted bool) time.Time
	// contextEnd is when the context of a successful acquire is cancelled.
	contextEnd contextEnd
}

type contextEnd int

const (
	onReturn      contextEnd = iota
	beforeRelease            // a release must not need it
	afterRelease             // renewals may be tied to it
)

func policyFor(entry *impl.Entry) policy {
	if !entry.Library {
		return policy{
			readsRecords: true, seed: func(*testing.T, uint64) {}, assume: func(*client, bool) time.Time { return time.Time{} },
		}
	}
	p := policy{ownClient: true, seed: chance.Seed, assume: (*client).assumeLease, contextEnd: beforeRelease}
	if entry.Guarantees.Renewed {
		p.assume, p.contextEnd = (*client).assumeRenewed, afterRelease
	}
	return p
}
